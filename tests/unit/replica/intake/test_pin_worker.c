/*
 * replica/intake/pin_worker, with a disk that is as slow as a test wants.
 */
#include "unit/unit.h"

#include "model/pin.h"
#include "model/failed_attempts.h"
#include "model/rrset.h"
#include "replica/intake/pin_worker.h"
#include "unit/fake_clock.h"

#include <pthread.h>

static const struct blob number = { (const uint8_t *)"\0011\0012", 4 };
static struct attempts_record attempts; /* of the only carrier */
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t came = PTHREAD_COND_INITIALIZER;
static const struct conf conf;
static unsigned n_submitted;
static unsigned n_undone;
static unsigned n_looks; /* reads of the store */
static uint64_t slow_ms; /* time that each read takes */

enum status __wrap_service_get(struct service *arg, struct blob owner,
    struct arena *arena, struct node *out);

/* The number has no PIN, but a count of failed attempts. */
enum status
__wrap_service_get(struct service *arg, struct blob owner, struct arena *arena,
    struct node *out)
{
	uint8_t rdata[ATTEMPTS_RDATA_LEN];
	const struct record record = { .type = TYPE_ATTEMPTS_RECORD,
		.rdata = { rdata, sizeof rdata } };
	struct owner wanted;

	(void)arg;
	n_looks++;
	clock_pass(slow_ms);
	*out = (struct node){ 0 };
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

void __wrap_engine_thread_submit(struct engine_thread *arg,
    struct submission *submission);

void
__wrap_engine_thread_submit(struct engine_thread *arg,
    struct submission *submission)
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

/* A message of a carrier with one PIN, and the worker that checks it. */
struct story {
	struct pin_result result;
	struct update_pin pin;
	struct update_pins pins;
	struct submission submission;
	struct pin_job job;
	struct pin_worker *pool;
};

static int
setup(void **state)
{
	static struct service service;
	static const struct cluster_secrets secrets = { .pepper = { 1 } };
	static struct story story;

	story = (struct story){
		.result = { .number = number },
		.pin = { .result = &story.result,
		    .pin = { (const uint8_t *)"493821", 6 } },
		.pins = { .pins = &story.pin, .n = 1 },
		.submission = { .done = done,
		    .request.actor = { .role = ROLE_CARRIER, .ocn = "1510" } },
		.job = { .submission = &story.submission,
		    .pins = &story.pins,
		    .since_ms = clock_mono_ms() },
	};
	attempts = (struct attempts_record){ .ocn = "1510" };
	n_submitted = 0;
	n_undone = 0;
	n_looks = 0;
	slow_ms = 0;
	arena_init(&story.submission.arena);
	*state = &story;
	story.pool = pin_worker_start(&service, &secrets, &conf, NULL);
	return 0;
}

static int
teardown(void **state)
{
	struct story *story = *state;

	pin_worker_stop(story->pool);
	arena_fini(&story->submission.arena);
	return 0;
}

/*
 * Rule: while an OCN is in backoff, its PINs are not hashed. Validation has the
 * last word. If the backoff is over because our clock was behind, the request
 * comes back as stale, and the PIN is checked after all.
 */
static void
pin_worker_again__clock_is_behind__checked(void **state)
{
	struct story *story = *state;

	attempts.wrong = ATTEMPTS_ALLOWANCE + 1;
	attempts.last_ms = clock_wall_ms() + UINT64_C(3600) * 1000;
	pin_worker_submit(story->pool, &story->job);
	wait_for(1);
	assert_int_equal(story->result.outcome, PIN_NOT_CHECKED);
	clock_pass(1000);
	assert_true(pin_worker_again(story->pool, &story->job));
	wait_for(2);
	assert_int_equal(story->result.outcome, PIN_IS_WRONG);
}

/* Rule: a try that is counted as wrong has cost a hash, also if its text cannot
 * be a PIN. Otherwise counts could be caused cheaply at every number. */
static void
pin_worker_submit__no_pin_at_all__as_a_wrong_one(void **state)
{
	struct story *story = *state;

	story->pins.pins[0].pin = (struct blob){ .data = NULL };
	pin_worker_submit(story->pool, &story->job);
	wait_for(1);
	assert_int_equal(story->result.outcome, PIN_IS_WRONG);
	/* the verifier, the three counts, and the limit of the OCN */
	assert_int_equal(n_looks, 5);
}

/* Rule: if checking a PIN took so long that the client has got SERVFAIL, the
 * request is not submitted. */
static void
pin_worker_submit__checked_too_late__given_up(void **state)
{
	struct story *story = *state;

	slow_ms = PIN_WAIT_MS;
	pin_worker_submit(story->pool, &story->job);
	wait_for(1);
	assert_int_equal(n_submitted, 0);
	assert_int_equal(story->submission.status, ERR_BUSY);
}

/* Rule: a PIN that cannot be checked in the time that is left is not checked at
 * all. Otherwise, in a flood, every check would end too late. */
static void
pin_worker_submit__hardly_time_left__not_looked_at(void **state)
{
	struct story *story = *state;

	clock_pass(PIN_WAIT_MS - 1);
	pin_worker_submit(story->pool, &story->job);
	wait_for(1);
	assert_int_equal(n_submitted, 0);
	assert_int_equal(story->submission.status, ERR_BUSY);
	assert_int_equal(n_looks, 0);
}

#define CASE(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(pin_worker_again__clock_is_behind__checked),
		CASE(pin_worker_submit__no_pin_at_all__as_a_wrong_one),
		CASE(pin_worker_submit__checked_too_late__given_up),
		CASE(pin_worker_submit__hardly_time_left__not_looked_at),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
