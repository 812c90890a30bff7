/*
 * replica/intake/pin_worker, with a hash that is as slow as a test wants.
 */
#include "unit/unit.h"

#include "model/account.h"
#include "model/pin.h"
#include "model/failed_attempts.h"
#include "model/rrset.h"
#include "replica/intake/pin_worker.h"
#include "replica/service/service.h"
#include "unit/fake_clock.h"

#include <pthread.h>
#include <string.h>

static const struct blob number = { (const uint8_t *)"\0011\0012", 4 };
static struct attempts_record attempts; /* of the only carrier */
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t came = PTHREAD_COND_INITIALIZER;
static const struct conf conf;
static unsigned n_submitted;
static unsigned n_undone;
static unsigned n_looks;           /* reads of the store */
static uint64_t slow_ms;           /* time that each hash takes */
static struct pin_record verifier; /* of the number; no passes: it has none */
static char hashed[32];            /* the first character of each PIN */
static void (*during_hash)(void);  /* called once */

enum status __wrap_pin_verifier_check(bool *is_right, const struct pin_record *against,
    struct blob pin, const struct cluster_secrets *secrets, struct hasher *hasher);

/* Every PIN is right, if the number has one. */
enum status
__wrap_pin_verifier_check(bool *is_right, const struct pin_record *against, struct blob pin,
    const struct cluster_secrets *secrets, struct hasher *hasher)
{
	(void)secrets;
	(void)hasher;
	hashed[strlen(hashed)] = pin.len > 0 ? (char)pin.data[0] : '-';
	clock_pass(slow_ms);
	if (during_hash != NULL)
		during_hash();
	during_hash = NULL;
	*is_right = against != NULL;
	return OK;
}

enum status __wrap_service_get(
    struct service *arg, struct blob owner, struct arena *arena, struct node *out);

/* The store has the verifier and a count of failed attempts. */
enum status
__wrap_service_get(struct service *arg, struct blob owner, struct arena *arena, struct node *out)
{
	uint8_t rdata[ATTEMPTS_RDATA_LEN];
	const struct record record = { .type = TYPE_ATTEMPTS_RECORD,
		.rdata = { rdata, sizeof rdata } };
	struct owner wanted;

	(void)arg;
	n_looks++;
	*out = (struct node){ 0 };
	pin_owner(&wanted, number);
	if (blob_equal(owner, owner_blob(&wanted)) && verifier.passes > 0) {
		uint8_t bytes[PIN_RDATA_LEN];
		const struct record pin = { .type = TYPE_PIN_RECORD,
			.rdata = { bytes, sizeof bytes } };
		pin_encode(bytes, &verifier);
		return rrsets_build(arena, &out->rrsets, &pin, 1);
	}
	attempts_owner(&wanted, number);
	if (!blob_equal(owner, owner_blob(&wanted)))
		return OK;
	attempts_encode(rdata, &attempts);
	return rrsets_build(arena, &out->rrsets, &record, 1);
}

static void
count(unsigned *n)
{
	pthread_mutex_lock(&mutex);
	++*n;
	pthread_cond_signal(&came);
	pthread_mutex_unlock(&mutex);
}

void __wrap_engine_thread_submit(struct engine_thread *arg, struct submission *submission);

void
__wrap_engine_thread_submit(struct engine_thread *arg, struct submission *submission)
{
	(void)arg;
	(void)submission;
	count(&n_submitted);
}

static void
done(struct submission *submission)
{
	(void)submission;
	count(&n_undone);
}

/* Wait until so many jobs have been submitted or returned. */
static void
wait_for(unsigned n)
{
	pthread_mutex_lock(&mutex);
	while (n_submitted + n_undone < n)
		pthread_cond_wait(&came, &mutex);
	pthread_mutex_unlock(&mutex);
}

enum { STORIES = 3 };

/* A carrier's message. It presents the carrier's OCN as its PIN, pins.n times. */
static struct story {
	struct pin_result results[UPDATE_PINS_MAX];
	struct update_pin pin[UPDATE_PINS_MAX];
	struct update_pins pins;
	struct submission submission;
	struct pin_job job;
} stories[STORIES];
static struct pin_worker *worker;

static void
story_init(struct story *story, const char *ocn)
{
	*story = (struct story){
		.pins = { .pins = story->pin, .n = 1 },
		.submission = { .done = done, .request.actor.role = ROLE_CARRIER },
		.job = { .submission = &story->submission,
		    .pins = &story->pins,
		    .account = account_of_carrier(ocn),
		    .since_ms = clock_mono_ms() },
	};
	ocn_copy(story->submission.request.actor.ocn, blob_of_text(ocn));
	arena_init(&story->submission.arena);
	for (size_t i = 0; i < UPDATE_PINS_MAX; i++) {
		story->results[i].number = number;
		story->pin[i] = (struct update_pin){ .pin = blob_of_text(ocn),
			.result = &story->results[i],
			.class.kind = NAME_PIN };
	}
}

static int
setup(void **state)
{
	static struct service service;
	static const struct cluster_secrets secrets = { .pepper = { 1 } };

	story_init(&stories[0], "1510");
	story_init(&stories[1], "2510");
	story_init(&stories[2], "3510");
	attempts = (struct attempts_record){ .ocn = "1510" };
	verifier = (struct pin_record){ 0 };
	memset(hashed, 0, sizeof hashed);
	n_submitted = 0;
	n_undone = 0;
	n_looks = 0;
	slow_ms = 0;
	*state = &stories[0];
	worker = pin_worker_start(&service, &secrets, &conf, NULL);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	pin_worker_stop(worker);
	for (size_t i = 0; i < STORIES; i++)
		arena_fini(&stories[i].submission.arena);
	return 0;
}

#define FIXTURE setup, teardown, struct story *story

/*
 * Rule: while an OCN is in backoff, its PINs are not hashed. Validation has the
 * last word. If the backoff is over because our clock was behind, the request
 * comes back as stale, and the PIN is checked after all.
 */
TEST(pin_worker_again__clock_is_behind__checked, FIXTURE)
{
	attempts.wrong = ATTEMPTS_ALLOWANCE + 1;
	attempts.last_ms = clock_wall_ms() + UINT64_C(3600) * 1000;
	pin_worker_submit(worker, &story->job);
	wait_for(1);
	assert_int_equal(story->results[0].outcome, PIN_NOT_CHECKED);
	clock_pass(1000);
	assert_true(pin_worker_again(worker, &story->job));
	wait_for(2);
	assert_int_equal(story->results[0].outcome, PIN_IS_WRONG);
}

/* Rule: a try that is counted as wrong has cost a hash, also if its text cannot
 * be a PIN. Otherwise counts could be caused cheaply at every number. */
TEST(pin_worker_submit__no_pin_at_all__as_a_wrong_one, FIXTURE)
{
	story->pins.pins[0].pin = (struct blob){ .data = NULL };
	pin_worker_submit(worker, &story->job);
	wait_for(1);
	assert_int_equal(story->results[0].outcome, PIN_IS_WRONG);
	/* the verifier, the three counts, and the limit of the OCN */
	assert_int_equal(n_looks, 5);
}

/* Rule: a job that has begun is finished, however long it takes. */
TEST(pin_worker_submit__slow_hashes__finished, FIXTURE)
{
	slow_ms = PIN_WAIT_MS;
	story->pins.n = UPDATE_PINS_MAX;
	pin_worker_submit(worker, &story->job);
	wait_for(1);
	assert_int_equal(n_submitted, 1);
}

static bool
has_left(struct submission *submission)
{
	(void)submission;
	return true;
}

/* Rule: a job that has waited too long, or whose client has left, costs no
 * hash. The next batch goes on. */
TEST(pin_worker_submit__late_or_abandoned__not_begun, FIXTURE)
{
	clock_pass(PIN_WAIT_MS);
	stories[1].job.since_ms = stories[2].job.since_ms = clock_mono_ms();
	stories[1].job.is_abandoned = has_left;
	for (size_t i = 0; i < STORIES; i++) {
		stories[i].pins.n = 3;
		pin_worker_submit(worker, &stories[i].job);
	}
	wait_for(STORIES);
	assert_string_equal(hashed, "333");
	assert_int_equal(stories[0].submission.outcome.error_code, ERROR_CODE_BUSY);
}

static void
submit_others(void)
{
	pin_worker_submit(worker, &stories[1].job);
	pin_worker_submit(worker, &stories[2].job);
}

/* Rule: batches run one after the other, and a single PIN waits for one hash. */
TEST(pin_worker_submit__during_a_batch__only_batches_wait, FIXTURE)
{
	stories[0].pins.n = stories[1].pins.n = 5;
	during_hash = submit_others;
	pin_worker_submit(worker, &stories[0].job);
	wait_for(STORIES);
	assert_string_equal(hashed, "13111122222");
}

/* Rule: however many subscribers wait, a carrier waits for one of them. */
TEST(pin_worker_submit__many_subscribers__one_share, FIXTURE)
{
	stories[0].job.account = account_of_subscriber((struct tn){ 0 });
	stories[1].job.account = stories[0].job.account ^ 1;
	during_hash = submit_others;
	pin_worker_submit(worker, &stories[0].job);
	wait_for(STORIES);
	assert_string_equal(hashed, "132");
}

/* Rule: a right PIN is hashed again only if its verifier has changed. */
TEST(pin_worker_again__same_verifier__not_hashed, FIXTURE)
{
	verifier = (struct pin_record){ .memory_kib = 8, .passes = 1, .salt = { 1 } };
	pin_worker_submit(worker, &story->job);
	wait_for(1);
	assert_true(pin_worker_again(worker, &story->job));
	wait_for(2);
	assert_int_equal(story->results[0].outcome, PIN_IS_RIGHT);
	assert_string_equal(hashed, "1");
	verifier.salt[0]++;
	assert_true(pin_worker_again(worker, &story->job));
	wait_for(3);
	assert_string_equal(hashed, "11");
}

TEST_MAIN(NULL, NULL)
