/*
 * engine: a request becomes a durable, visible change, also after a restart.
 * Uses real files in a temporary directory.
 */
#include "model/version.h"
#include "unit/force.h"
#include "unit/replica/fixture.h"

#include "replica/internal.h"
#include "replica/trim.h"
#include "model/account.h"
#include "model/key.h"
#include "crypto/crypto.h"
#include "crypto/seal.h"
#include "storage/snapshot_send.h"
#include "storage/store/store.h"
#include "base/sys/clock.h"
#include "unit/set_up.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

/* The store says so many more times that it is behind. */
static unsigned n_behind;
/* The store says that bulk changes wait. */
static bool is_bulk_waiting;
/* The monotonic clock is ahead by so much. The store's thread reads it too. */
static _Atomic uint64_t skipped_ms;

uint64_t __real_clock_mono_ms(void);
uint64_t __wrap_clock_mono_ms(void);
bool __real_store_is_behind(struct store *store);
bool __wrap_store_is_behind(struct store *store);
bool __real_store_has_bulk_pending(struct store *store);
bool __wrap_store_has_bulk_pending(struct store *store);

uint64_t
__wrap_clock_mono_ms(void)
{
	return __real_clock_mono_ms() + skipped_ms;
}

bool
__wrap_store_is_behind(struct store *store)
{
	if (n_behind == 0)
		return __real_store_is_behind(store);
	n_behind--;
	return true;
}

bool
__wrap_store_has_bulk_pending(struct store *store)
{
	return is_bulk_waiting || __real_store_has_bulk_pending(store);
}

static int
setup(void **state)
{
	(void)state;
	skipped_ms = 0;
	fixture_make(41);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

/* How often the image was made from the store. */
static unsigned n_made;
/* How often the first change waited for a check of the store. */
static unsigned n_read;

static void
on_progress(void *arg, const char *what)
{
	(void)arg;
	n_made += strcmp(what, "building the image from the store") == 0;
	n_read += strcmp(what, "checking the store") == 0;
}

/* How often the engine said that it is busy. */
static unsigned n_busy;

/* A batch that will appear full after the next request is validated. */
static struct batch *crowded;

static void
on_busy(void *arg)
{
	(void)arg;
	if (crowded != NULL && crowded->machine->next.is_open) {
		crowded->bytes = CHANGESET_MAX;
		crowded = NULL;
	}
	n_busy++;
}

static struct engine *
open_engine(void)
{
	struct engine_config config = fixture_config();

	config.progress = on_progress;
	config.busy = on_busy;
	n_made = 0;
	n_read = 0;
	n_busy = 0;
	return fixture_open(&config);
}

/* Make a submission that adds TXT text at the name of a number. */
static void
make_add(struct submission *submission, const char *digits, const char *text)
{
	struct owner owner = { 0 };

	memset(submission, 0, sizeof *submission);
	arena_init(&submission->arena);
	for (const char *c = digits; *c != '\0'; c++)
		assert_int_equal(owner_push(&owner, c, 1), OK);
	uint8_t rdata[256];
	rdata[0] = (uint8_t)strlen(text);
	memcpy(rdata + 1, text, rdata[0]);
	struct request_rr rr = {
		.owner = { arena_copy(&submission->arena, owner.bytes, owner.len), owner.len },
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.ttl = 300,
		.rdata = { arena_copy(&submission->arena, rdata, rdata[0] + 1u), rdata[0] + 1u },
	};
	submission->request = (struct request){
		.channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		.changes = arena_copy(&submission->arena, &rr, sizeof rr),
		.n_changes = 1,
	};
	force_request(&submission->request);
	submission->done = on_done;
}

static void
add_number(struct engine *engine, const char *digits, const char *text)
{
	struct submission submission;

	make_add(&submission, digits, text);
	engine_submit(engine, &submission);
	assert_null(submission.arg);
	engine_run(engine);
	assert_ptr_equal(submission.arg, &submission);
	assert_int_equal(submission.status, OK);
	assert_int_equal(submission.outcome.rcode, 0);
	arena_fini(&submission.arena);
}

/* Whether the number has records in the published version. */
static bool
is_there(struct engine *engine, const char *digits)
{
	struct owner owner = { 0 };
	struct arena arena;
	struct node node;

	for (const char *c = digits; *c != '\0'; c++)
		assert_int_equal(owner_push(&owner, c, 1), OK);
	arena_init(&arena);
	image_get(engine_version(engine), owner_blob(&owner), &arena, &node);
	arena_fini(&arena);
	return node.rrsets.len > 0;
}

static struct engine_status
status_of(const struct engine *engine)
{
	struct engine_status status;

	engine_status(engine, &status);
	return status;
}

/* Rule: init makes slot 1 with the serial that was asked for, and SOA and NS
 * records. */
TEST(init_cluster__new_directory__slot_1, FIXTURE)
{
	struct arena arena;
	struct node node;
	struct rrset rrset;

	struct engine *engine = open_engine();
	assert_int_equal(status_of(engine).slot_applied, 1);
	assert_int_equal(status_of(engine).serial, 41);
	arena_init(&arena);
	image_get(engine_version(engine), (struct blob){ 0 }, &arena, &node);
	assert_true(rrset_find(node.rrsets, TYPE_SOA, &rrset));
	assert_true(rrset_find(node.rrsets, TYPE_NS, &rrset));
	arena_fini(&arena);
	engine_close(engine);
}

/* E1: a request that is answered is applied, visible and durable; slot and
 * serial have risen by 1. */
TEST(engine_run__add__visible_and_there_after_restart, FIXTURE)
{
	struct engine *engine = open_engine();
	assert_false(is_there(engine, "12015550123"));
	add_number(engine, "12015550123", "ocn=1510");
	assert_true(is_there(engine, "12015550123"));
	struct engine_status before = status_of(engine);
	assert_int_equal(before.slot_applied, 2);
	assert_int_equal(before.serial, 42);
	engine_close(engine);

	engine = open_engine();
	assert_true(is_there(engine, "12015550123"));
	struct engine_status after = status_of(engine);
	assert_int_equal(after.slot_applied, 2);
	assert_int_equal(after.serial, 42);
	assert_true(digest_equal(&before.digest, &after.digest));
	engine_close(engine);
}

/* Rule: an addition that changes nothing takes a slot, but the serial stays. */
TEST(engine_run__same_add_again__serial_stays, FIXTURE)
{
	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	struct engine_status before = status_of(engine);
	add_number(engine, "12015550123", "ocn=1510");
	struct engine_status after = status_of(engine);
	assert_int_equal(after.slot_applied, before.slot_applied + 1);
	assert_int_equal(after.serial, before.serial);
	assert_true(digest_equal(&before.digest, &after.digest));
	engine_close(engine);
}

/* Rule: requests that wait together become one slot and one step of the
 * serial. */
TEST(engine_run__batch__one_slot, FIXTURE)
{
	enum { N = 50 };
	static struct submission all[N];

	struct engine *engine = open_engine();
	struct engine_status before = status_of(engine);
	for (unsigned i = 0; i < N; i++) {
		char digits[16];
		snprintf(digits, sizeof digits, "1201555%04u", i);
		make_add(&all[i], digits, "ocn=1510");
		engine_submit(engine, &all[i]);
	}
	assert_int_equal(engine_waiting(engine), N);
	engine_run(engine);
	for (unsigned i = 0; i < N; i++) {
		assert_int_equal(all[i].status, OK);
		assert_int_equal(all[i].slot, before.slot_applied + 1);
		arena_fini(&all[i].arena);
	}
	assert_int_equal(status_of(engine).serial, before.serial + 1);
	assert_int_equal(status_of(engine).usage.numbers, N);
	engine_close(engine);
}

enum { BULK = 8000 }; /* names of one request; the store lets them gather */

/* Make a key, give it another secret, or revoke it. */
enum key_act { KEY_ADD, KEY_ROTATE, KEY_REVOKE };

static void
change_key(struct engine *engine, const struct dname *name, enum key_act act)
{
	static const uint8_t secret[32] = { 7 };
	uint8_t sealed[sizeof secret + SEAL_EXTRA];
	struct key_record key = {
		.role = ROLE_CARRIER, .ocn = "1510", .algorithm = MAC_SHA256, .made_ms = 1
	};
	struct submission submission;
	struct owner owner;
	struct node before;
	enum status status = OK;

	make_add(&submission, "1", "x");
	key.sealed.data = sealed;
	key.sealed.len = secret_seal(sealed, secret, sizeof secret, engine_secrets(engine));
	assert_int_equal(key_owner(&owner, name), OK);
	assert_int_equal(
	    store_get(engine_store(engine), owner_blob(&owner), &submission.arena, &before), OK);
	if (act == KEY_ADD) {
		status = key_add_request(
		    &submission.arena, &submission.request, name, &key, before.rrsets);
	} else {
		assert_int_equal(key_read(&key, before.rrsets), OK);
		key.version += act == KEY_ROTATE;
		if (act == KEY_REVOKE) {
			key.state = KEY_REVOKED;
			key.sealed.len = 0;
		}
		status = key_replace_request(
		    &submission.arena, &submission.request, name, &key, before.rrsets);
	}
	assert_int_equal(status, OK);
	engine_submit(engine, &submission);
	engine_run(engine);
	assert_int_equal(submission.status, OK);
	assert_int_equal(submission.outcome.rcode, 0);
	arena_fini(&submission.arena);
}

/* Make a change of the carrier 1510, signed with a key of change_key. */
static void
make_carrier_add(struct submission *submission, const struct dname *key, const char *digits)
{
	make_add(submission, digits, "cnam=ACME");
	submission->request.channel = CHANNEL_UPDATE;
	submission->request.actor = (struct actor){ .role = ROLE_CARRIER,
		.ocn = "1510",
		.key = *key,
		.key_version = 1,
		.registrar = "r1" };
}

static uint64_t
history_bytes(const struct engine *engine)
{
	return history_quota_usage(engine->batch.history_quota, account_of_carrier("1510"))
	    .history_bytes;
}

/* Submit a carrier's change. @return the history that it was charged. */
static uint64_t
charge_of(struct engine *engine, struct submission *submission)
{
	const uint64_t before = history_bytes(engine);

	engine_submit(engine, submission);
	while (submission->arg == NULL)
		engine_run(engine);
	assert_string_equal(submission->outcome.reason.text, "");
	arena_fini(&submission->arena);
	return history_bytes(engine) - before;
}

/* Rule: a carrier is charged once for a request that is validated twice,
 * because it did not fit the batch or because its batch was dropped. */
TEST(batch_fill__validated_twice__charged_once, FIXTURE)
{
	struct engine *engine = open_engine();
	struct queue waiting = { .first = NULL };
	struct submission submission;
	struct dname key;

	assert_int_equal(dname_parse(&key, "acme.", 5, NULL), OK);
	change_key(engine, &key, KEY_ADD);
	add_number(engine, "12345", "ocn=1510");
	add_number(engine, "12346", "ocn=1510");
	add_number(engine, "12347", "ocn=1510");
	make_carrier_add(&submission, &key, "12345");
	/* no decay during the test */
	history_quota_advance(engine->batch.history_quota, UINT64_MAX);
	const uint64_t once = charge_of(engine, &submission);
	assert_true(once > 0);

	crowded = &engine->batch;
	make_carrier_add(&submission, &key, "12346");
	assert_int_equal(charge_of(engine, &submission), once);
	assert_null(crowded);

	make_carrier_add(&submission, &key, "12347");
	queue_append(&waiting, &submission);
	assert_int_equal(batch_fill(&engine->batch, &waiting, &reason), OK);
	assert_int_equal(engine->batch.n, 1);
	batch_return(&engine->batch, &waiting);
	assert_int_equal(history_bytes(engine), 2 * once);
	arena_fini(&submission.arena);
	engine_close(engine);
}

static void
let_debts_drain(void *arg)
{
	(void)arg;
	skipped_ms = FAIR_SHARE_DEBT_MS;
}

/* Rule: a carrier's requests keep their order, even if its debt drains while
 * the first of them yields to somebody else's. */
TEST(batch_fill__debt_drains_meanwhile__order_kept, FIXTURE)
{
	struct engine *engine = open_engine();
	struct fair_share *fair_share = &engine->batch.fair_share;
	struct submission first;
	struct submission other;
	struct submission second;
	struct dname key;

	assert_int_equal(dname_parse(&key, "acme.", 5, NULL), OK);
	change_key(engine, &key, KEY_ADD);
	add_number(engine, "12345", "ocn=1510");
	make_carrier_add(&first, &key, "12345");
	make_add(&other, "12346", "ocn=5678");
	make_carrier_add(&second, &key, "12345");

	fair_share->accounts[0].account = account_of_carrier("1510");
	fair_share->accounts[0].paid_ms = clock_mono_ms() + FAIR_SHARE_DEBT_MS;
	engine->batch.busy = let_debts_drain;
	engine_submit(engine, &first);
	engine_submit(engine, &other);
	engine_submit(engine, &second);
	while (!engine_is_idle(engine))
		engine_run(engine);
	/* the two are the same change, so only the earlier one has an effect */
	assert_int_equal(first.n_changed, 1);
	assert_int_equal(second.n_changed, 0);
	assert_true(other.slot < first.slot);
	arena_fini(&first.arena);
	arena_fini(&other.arena);
	arena_fini(&second.arena);
	engine_close(engine);
}

/* Rule: without space in the reply cache a request is throttled and takes no
 * slot, but a repeat still gets its first result. */
TEST(batch_fill__reply_cache_full__only_repeats_pass, FIXTURE)
{
	struct engine *engine = open_engine();
	const uint64_t now_s = clock_wall_ms() / 1000;
	struct submission all[3]; /* a request, its repeat, and another */
	struct dname key;

	assert_int_equal(dname_parse(&key, "acme.", 5, NULL), OK);
	change_key(engine, &key, KEY_ADD);
	add_number(engine, "12345", "ocn=1510");
	engine->batch.machine->reply_cache.max = engine->batch.machine->reply_cache.n + 1;
	for (size_t i = 0; i < 3; i++) {
		make_carrier_add(&all[i], &key, "12345");
		memset(&all[i].request.id, i < 2 ? 1 : 2, sizeof all[i].request.id);
		all[i].request.time_signed_s = now_s;
		all[i].request.fudge_s = FUDGE_MAX_S;
		engine_submit(engine, &all[i]);
		while (all[i].arg == NULL)
			engine_run(engine);
		assert_int_equal(all[i].status, OK);
		assert_int_equal(all[i].slot, all[0].slot);
		assert_int_equal(
		    all[i].outcome.error_code, i < 2 ? ERROR_CODE_NONE : ERROR_CODE_THROTTLED);
		arena_fini(&all[i].arena);
	}
	engine_close(engine);
}

/* Rule: the requests of a paused carrier wait in their order, and do not fail.
 * Others go on, and the engine sleeps until the pause ends. A repeat of a
 * decided request then gets its first result. */
TEST(engine_run__carrier_paused__its_requests_wait, FIXTURE)
{
	static const char *const digits[] = { "12345", "12345", "12346" };
	struct engine *engine = open_engine();
	struct fair_share *fair_share = &engine->batch.fair_share;
	const uint64_t end_ms = clock_mono_ms() + 3600 * 1000;
	const uint64_t now_s = clock_wall_ms() / 1000;
	struct submission all[3]; /* a request, its repeat, and another */
	struct dname key;

	assert_int_equal(dname_parse(&key, "acme.", 5, NULL), OK);
	change_key(engine, &key, KEY_ADD);
	add_number(engine, "12345", "ocn=1510");
	add_number(engine, "12346", "ocn=1510");
	for (size_t i = 0; i < 3; i++) {
		make_carrier_add(&all[i], &key, digits[i]);
		memset(&all[i].request.id, i < 2 ? 1 : 2, sizeof all[i].request.id);
		all[i].request.time_signed_s = now_s;
		all[i].request.fudge_s = FUDGE_MAX_S;
	}
	(void)charge_of(engine, &all[0]);

	fair_share->accounts[0].account = account_of_carrier("1510");
	fair_share->accounts[0].paid_ms = end_ms;
	fair_share->accounts[0].resume_ms = end_ms;
	engine_submit(engine, &all[1]);
	engine_submit(engine, &all[2]);
	add_number(engine, "12347", "ocn=5678");
	assert_null(all[1].arg);
	assert_null(all[2].arg);
	/* nor does a batch that has space take them */
	struct queue *waiting = &engine->requests.waiting;
	assert_int_equal(batch_fill(&engine->batch, waiting, &reason), OK);
	assert_int_equal(waiting->n, 2);
	assert_ptr_equal(waiting->first, &all[1]);
	engine_run(engine);
	assert_true(engine->retry_ms > 0 && engine->retry_ms <= end_ms);

	fair_share->accounts[0].resume_ms = clock_mono_ms();
	while (!engine_is_idle(engine))
		engine_run(engine);
	for (size_t i = 1; i < 3; i++) {
		assert_int_equal(all[i].status, OK);
		assert_int_equal(all[i].outcome.rcode, 0);
		arena_fini(&all[i].arena);
	}
	assert_int_equal(all[1].slot, all[0].slot);
	assert_int_equal(all[2].slot, all[0].slot + 2);
	engine_close(engine);
}

static void
submit_and_fini(struct engine *engine, struct submission *submission)
{
	engine_submit(engine, submission);
	engine_run(engine);
	assert_int_equal(submission->status, OK);
	assert_int_equal(submission->outcome.rcode, 0);
	arena_fini(&submission->arena);
}

/* Make released numbers available at once: aging=0 at 1201._pool. */
static void
open_pool_without_aging(struct engine *engine)
{
	struct submission submission;
	struct owner owner = { 0 };

	make_add(&submission, "1", "aging=0");
	struct request_rr rr = submission.request.changes[0];
	assert_int_equal(owner_push(&owner, "_pool", 5), OK);
	assert_int_equal(owner_push(&owner, "1201", 4), OK);
	rr.owner = owner_blob(&owner);
	submission.request.changes = &rr;
	submit_and_fini(engine, &submission);
}

/* Rule: when a number stops aging, its whois data go, whether or not the
 * store has written them yet. */
TEST(engine_run__number_released__whois_data_gone, FIXTURE)
{
	static const char *const numbers[] = { "12015550001", "12015550002" };
	struct submission submission;
	struct arena arena;

	struct engine *engine = open_engine();
	open_pool_without_aging(engine);
	for (unsigned i = 0; i < 2; i++) {
		char whois[16];
		snprintf(whois, sizeof whois, "w%s", numbers[i]);
		add_number(engine, numbers[i], "ocn=1510");
		add_number(engine, whois, "name=x");
		if (i == 0)
			store_wait(engine_store(engine), status_of(engine).slot_applied);
		make_add(&submission, numbers[i], "status=released");
		submit_and_fini(engine, &submission);
	}
	arena_init(&arena);
	for (unsigned i = 0; i < 2; i++) {
		struct owner owner = { 0 };
		struct node node;
		assert_int_equal(owner_push(&owner, "w", 1), OK);
		for (const char *c = numbers[i]; *c != '\0'; c++)
			assert_int_equal(owner_push(&owner, c, 1), OK);
		assert_int_equal(
		    store_get(engine_store(engine), owner_blob(&owner), &arena, &node), OK);
		assert_int_equal(node.rrsets.len, 0);
	}
	arena_fini(&arena);
	engine_close(engine);
}

/* Make a request that adds the text at n numbers. */
static void
make_bulk(struct submission *submission, unsigned n, const char *text)
{
	char digits[24];

	make_add(submission, "1", text);
	struct request_rr *all = arena_alloc(&submission->arena, n * sizeof *all);
	for (unsigned i = 0; i < n; i++) {
		struct owner owner = { 0 };
		snprintf(digits, sizeof digits, "1201555%04u", i);
		for (const char *c = digits; *c != '\0'; c++)
			assert_int_equal(owner_push(&owner, c, 1), OK);
		all[i] = submission->request.changes[0];
		all[i].owner.data = arena_copy(&submission->arena, owner.bytes, owner.len);
		all[i].owner.len = owner.len;
	}
	submission->request.changes = all;
	submission->request.n_changes = n;
}

/* Rule: expensive requests are spread over several slots, even if their
 * transactions are short. Otherwise the leader would be silent for too long. */
TEST(engine_run__much_work__several_slots, FIXTURE)
{
	enum { N = 4000, REQUESTS = 2 * ENGINE_BATCH_WORK / N };
	static struct submission all[REQUESTS];
	size_t work = 0;

	SLOW_TEST();
	struct engine *engine = open_engine();
	for (unsigned i = 0; i < REQUESTS; i++) {
		make_bulk(&all[i], N, "ocn=1510"); /* only the first one changes anything */
		engine_submit(engine, &all[i]);
	}
	while (!engine_is_idle(engine))
		engine_run(engine);
	for (unsigned i = 0; i < REQUESTS; i++) {
		assert_int_equal(all[i].outcome.rcode, 0);
		if (i > 0 && all[i].slot != all[i - 1].slot)
			work = 0;
		assert_true(work < ENGINE_BATCH_WORK);
		work += all[i].outcome.work;
		arena_fini(&all[i].arena);
	}
	assert_true(all[REQUESTS - 1].slot > all[0].slot);
	engine_close(engine);
}

/* Rule: after a batch that was full by its bytes, the next one is empty
 * again. */
TEST(engine_run__after_a_full_batch__goes_on, FIXTURE)
{
	enum { N = 5000 };
	static struct submission bulk;
	char text[251] = "x-note=";

	SLOW_TEST();
	memset(text + 7, 'a', sizeof text - 8);
	struct engine *engine = open_engine();
	make_bulk(&bulk, N, text);
	engine_submit(engine, &bulk);
	engine_run(engine);
	assert_int_equal(bulk.outcome.rcode, 0);
	assert_int_equal(status_of(engine).usage.numbers, N);
	arena_fini(&bulk.arena);
	add_number(engine, "12025550123", "ocn=1510");
	engine_close(engine);
}

/* --- the image's file */

static char *
image_path(char out[2 * TEMP_PATH_MAX])
{
	return temp_dir_file(out, &dir, "r1/image");
}

static size_t
read_image(uint8_t *out, size_t cap)
{
	char path[2 * TEMP_PATH_MAX];
	FILE *in = fopen(image_path(path), "rb");

	assert_non_null(in);
	size_t len = fread(out, 1, cap, in);
	assert_true(len > 0 && len < cap);
	fclose(in);
	return len;
}

static void
write_image(const uint8_t *data, size_t len)
{
	char path[2 * TEMP_PATH_MAX];
	FILE *out = fopen(image_path(path), "wb");

	assert_non_null(out);
	assert_int_equal(fwrite(data, 1, len, out), len);
	assert_int_equal(fclose(out), 0);
}

/* Open the engine, check the number, add another one. @return whether the
 * image was made from the store. */
static bool
is_made_anew(const char *digits)
{
	struct engine *engine = open_engine();
	bool is_made = n_made == 1;

	assert_true(is_there(engine, digits));
	engine_close(engine);
	return is_made;
}

/* E5: after a clean end the image comes from its file, and can be changed. */
TEST(engine_open__closed_before__image_from_its_file, FIXTURE)
{
	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	struct digest digest = status_of(engine).digest;
	engine_close(engine);
	engine = open_engine();
	assert_int_equal(n_made, 0);
	struct digest again = status_of(engine).digest;
	assert_true(digest_equal(&digest, &again));
	add_number(engine, "12015550124", "ocn=1510");
	assert_true(is_there(engine, "12015550123"));
	engine_close(engine);
	assert_false(is_made_anew("12015550124"));
}

/* E11: a store that was closed cleanly is not checked before the first
 * change; one that was left open is, if the system has started again. */
TEST(engine_run__first_change__store_known_or_read, FIXTURE)
{
	char path[2 * TEMP_PATH_MAX];

	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	engine_close(engine);
	engine = open_engine();
	add_number(engine, "12015550124", "ocn=1510");
	assert_int_equal(n_made + n_read, 0);
	engine_close(engine);
	pid_t pid = fork();
	if (pid == 0) {
		(void)open_engine();
		_exit(0);
	}
	int wait_status = 0;
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_int_equal(wait_status, 0);
	assert_int_equal(unlink(temp_dir_file(path, &dir, "r1/store/RUNNING")), 0);
	engine = open_engine();
	assert_int_equal(n_made + n_read, 0);
	add_number(engine, "12015550125", "ocn=1510");
	assert_int_equal(n_read, 1);
	/* the callback that feeds the watchdog is called for each name */
	assert_true(n_busy > 2);
	engine_close(engine);
}

/* E5: a zone cache that is modified, truncated or extended is ignored; the
 * start is only slower. */
TEST(engine_open__zone_cache_changed__made_of_the_store, FIXTURE)
{
	enum { CAP = 1 << 20 };

	SLOW_TEST();
	uint8_t *data = malloc(CAP);
	assert_non_null(data);
	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	engine_close(engine);
	size_t len = read_image(data, CAP - 1);
	for (size_t at = 0; at < len; at += at < 512 ? 37 : len / 7) {
		data[at] ^= 4;
		write_image(data, len);
		data[at] ^= 4;
		assert_true(is_made_anew("12015550123"));
	}
	for (size_t cut = 0; cut < len; cut += len / 3) {
		write_image(data, cut);
		assert_true(is_made_anew("12015550123"));
	}
	data[len] = 0;
	write_image(data, len + 1);
	assert_true(is_made_anew("12015550123"));
	write_image(data, len);
	assert_false(is_made_anew("12015550123"));
	free(data);
}

/* Add or remove a text in the whois data of a number. */
static void
change_whois(struct engine *engine, const char *digits, const char *text, uint16_t rclass)
{
	struct submission submission;
	char labels[24];

	snprintf(labels, sizeof labels, "w%s", digits);
	make_add(&submission, labels, text);
	struct request_rr rr = submission.request.changes[0];
	rr.rclass = rclass;
	rr.ttl = rclass == CLASS_IN ? rr.ttl : 0;
	submission.request.changes = &rr;
	engine_submit(engine, &submission);
	engine_run(engine);
	assert_int_equal(submission.status, OK);
	assert_int_equal(submission.outcome.rcode, 0);
	arena_fini(&submission.arena);
}

static uint64_t
private_bytes(const struct engine *engine)
{
	return image_carrier(engine->machine.image, "1510").private_bytes;
}

/* E5, E11: after a kill the image comes from its older file and the journal,
 * and is the one that the store gives. The store is not read. */
TEST(engine_open__killed_after_changes__image_from_file_and_journal, FIXTURE)
{
	char path[2 * TEMP_PATH_MAX];
	int wait_status = 0;

	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	change_whois(engine, "12015550123", "zip=07030", CLASS_IN);
	const uint64_t before = private_bytes(engine);
	engine_close(engine);
	pid_t pid = fork();
	if (pid == 0) {
		engine = open_engine();
		change_whois(engine, "12015550123", "assignee=A. Person", CLASS_IN);
		change_whois(engine, "12015550123", "zip=07030", CLASS_NONE);
		add_number(engine, "12015550124", "ocn=1510");
		change_whois(engine, "12015550124", "zip=07031", CLASS_IN);
		store_wait(engine_store(engine), status_of(engine).slot_applied);
		add_number(engine, "12015550125", "ocn=1510");
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_int_equal(wait_status, 0);
	engine = open_engine();
	assert_true(is_there(engine, "12015550124"));
	assert_true(is_there(engine, "12015550125"));
	add_number(engine, "12015550126", "ocn=1510");
	assert_int_equal(n_made + n_read, 0);
	const struct image_usage usage = status_of(engine).usage;
	const uint64_t after = private_bytes(engine);
	assert_true(before > 0 && after > before);
	engine_close(engine);
	assert_int_equal(unlink(image_path(path)), 0);
	engine = open_engine();
	assert_int_equal(n_made, 1);
	assert_int_equal(status_of(engine).usage.records, usage.records);
	assert_int_equal(private_bytes(engine), after);
	engine_close(engine);
}

/* E5: an older zone cache is ignored if the journal does not continue it. */
TEST(engine_open__zone_cache_of_another_history__made_of_the_store, FIXTURE)
{
	char command[4 * TEMP_PATH_MAX];
	char path[2 * TEMP_PATH_MAX];

	snprintf(
	    command, sizeof command, "cd %s && cp -a r1 other", temp_dir_file(path, &dir, "."));
	assert_int_equal(system(command), 0);
	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	engine_close(engine);
	snprintf(command, sizeof command, "cd %s && mv r1 gone && mv other r1", path);
	assert_int_equal(system(command), 0);
	engine = open_engine();
	add_number(engine, "12015550124", "ocn=1510");
	add_number(engine, "12015550125", "ocn=1510");
	engine_close(engine);
	snprintf(command, sizeof command, "cd %s && cp gone/image r1", path);
	assert_int_equal(system(command), 0);
	assert_true(is_made_anew("12015550124"));
}

/* Let the store write all slots. The next one then gathers for a while. */
static void
wait_for_store(struct engine *engine)
{
	store_wait(engine_store(engine), status_of(engine).slot_applied);
}

static void
add_bulk(struct engine *engine, unsigned turn)
{
	struct submission bulk;
	char text[24];

	wait_for_store(engine);
	snprintf(text, sizeof text, "x-turn%u=1", turn);
	make_bulk(&bulk, BULK, text);
	engine_submit(engine, &bulk);
	engine_run(engine);
	assert_ptr_equal(bulk.arg, &bulk);
	assert_int_equal(bulk.outcome.rcode, 0);
	arena_fini(&bulk.arena);
}

/* Make bulk changes until a writer is forked. @return how many. */
static unsigned
begin_cache(struct engine *engine)
{
	unsigned turn = 0;

	add_number(engine, "12025550123", "ocn=1510");
	while (engine->zone_cache.new_slot == 0 && turn < 10)
		add_bulk(engine, turn++);
	assert_int_not_equal(engine->zone_cache.new_slot, 0);
	return turn;
}

/* Let the writer end, and the engine see that. */
static void
wait_for_writer(struct engine *engine)
{
	siginfo_t info;

	if (engine->zone_cache.writer != 0)
		assert_int_equal(
		    waitid(P_PID, (id_t)engine->zone_cache.writer, &info, WEXITED | WNOWAIT), 0);
	engine_run(engine);
}

/* Make bulk changes until the complete image.new waits for the store. */
static void
write_ahead(struct engine *engine)
{
	(void)begin_cache(engine);
	wait_for_writer(engine);
}

static bool
has_file(const char *name)
{
	char path[2 * TEMP_PATH_MAX];

	return access(temp_dir_file(path, &dir, name), F_OK) == 0;
}

/* Run `work` in a process that ends without closing its engine. */
static void
kill_after(void (*work)(struct engine *engine))
{
	int wait_status = 0;

	pid_t pid = fork();
	if (pid == 0) {
		work(open_engine());
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_int_equal(wait_status, 0);
}

static void
go_on_after_file(struct engine *engine)
{
	char path[2 * TEMP_PATH_MAX];

	assert_int_equal(unlink(image_path(path)), 0);
	add_bulk(engine, begin_cache(engine)); /* while the writer runs */
	wait_for_writer(engine);
	change_whois(engine, "12025550123", "zip=07030", CLASS_IN);
	wait_for_store(engine);
	add_number(engine, "12025550124", "ocn=1510");
}

/* E5: after a kill during an import the image comes from a file that was
 * written meanwhile, and is the one that the store gives. */
TEST(engine_open__killed_in_bulk_changes__image_from_file_and_journal, FIXTURE)
{
	char path[2 * TEMP_PATH_MAX];

	SLOW_TEST();
	kill_after(go_on_after_file);
	struct engine *engine = open_engine();
	assert_int_equal(n_made + n_read, 0);
	assert_true(is_there(engine, "12025550124"));
	const struct image_usage usage = status_of(engine).usage;
	const uint64_t bytes = private_bytes(engine);
	assert_true(usage.records > 3 * BULK && bytes > 0);
	engine_close(engine);
	assert_int_equal(unlink(image_path(path)), 0);
	engine = open_engine();
	assert_int_equal(status_of(engine).usage.records, usage.records);
	assert_int_equal(private_bytes(engine), bytes);
	engine_close(engine);
}

/* E5: a file waits until the store has its slot. If it is in place although the
 * store lacks that slot, as after a power cut, it is ignored. */
TEST(engine_open__zone_cache_ahead_of_the_store__made_of_the_store, FIXTURE)
{
	char from[2 * TEMP_PATH_MAX];
	char path[2 * TEMP_PATH_MAX];

	SLOW_TEST();
	kill_after(write_ahead);
	assert_int_equal(rename(temp_dir_file(from, &dir, "r1/image.new"), image_path(path)), 0);
	struct engine *engine = open_engine();
	assert_int_equal(n_made, 1);
	assert_true(status_of(engine).usage.records > 2 * BULK);
	engine_close(engine);
}

/* Rule: a file that waits for the store expires, too. It may have personal data
 * that were deleted since. */
TEST(engine_tick__image_expired__waiting_file_removed, FIXTURE)
{
	SLOW_TEST();
	struct engine *engine = open_engine();
	write_ahead(engine);
	const bool was_there = has_file("r1/image.new");
	engine->is_zone_cache_expired = true;
	engine_tick(engine);
	wait_for_store(engine);
	engine_run(engine);
	assert_true(was_there);
	assert_false(has_file("r1/image.new") || has_file("r1/image"));
	engine_close(engine);
}

static ino_t
image_inode(void)
{
	char path[2 * TEMP_PATH_MAX];
	struct stat info;

	assert_int_equal(stat(image_path(path), &info), 0);
	return info.st_ino;
}

/* Rule: the cache is written after many changes, not after a few and not for
 * a pause. The old one stays until the store has the slot of the new one. */
TEST(engine_run__many_changes__cache_replaced_after_the_store, FIXTURE)
{
	SLOW_TEST();
	struct engine *engine = open_engine();
	const ino_t old = image_inode();
	(void)signal(SIGCHLD, SIG_IGN); /* as some supervisors leave it */
	assert_true(begin_cache(engine) > 1);
	wait_for_writer(engine);
	assert_true(has_file("r1/image.new") && image_inode() == old);
	wait_for_store(engine);
	engine_run(engine);
	assert_true(image_inode() != old);
	add_number(engine, "12025550124", "ocn=1510");
	wait_for_store(engine);
	for (unsigned i = 0; i < 3; i++) {
		engine_tick(engine);
		engine_run(engine);
		assert_false(has_file("r1/image.new"));
	}
	engine_close(engine);
}

/* Rule: an import postpones the cache until it ends, but not without limit. */
TEST(zone_cache_is_due__during_an_import__later, FIXTURE)
{
	struct engine *engine = open_engine();
	struct zone_cache cache = engine->zone_cache;
	const size_t len = image_memory(engine->machine.image).len;
	engine->machine.n_changed = 1;
	zone_cache_on_slot(&cache, ZONE_CACHE_SLACK_LEN + len / 2);
	assert_true(zone_cache_is_due(&cache));
	engine->machine.n_changed = 1000;
	zone_cache_on_slot(&cache, 0);
	assert_int_not_equal(cache.bulk_until_ms, 0);
	cache.bulk_until_ms = UINT64_MAX;
	cache.replay_len = ZONE_CACHE_SLACK_LEN + len / 2;
	assert_false(zone_cache_is_due(&cache));
	cache.replay_len += 2 * len;
	assert_true(zone_cache_is_due(&cache));
	engine_close(engine);
}

static bool is_child_limited;

/* Let the writes of a new child fail with EFBIG. */
static void
limit_child(void)
{
	if (!is_child_limited)
		return;
	(void)signal(SIGXFSZ, SIG_IGN);
	(void)setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 1024, 1024 });
}

/* Rule: if the writer fails, the old cache stays, and the engine does not try
 * again at once. */
TEST(engine_run__cache_writer_fails__old_cache_stays, FIXTURE)
{
	struct engine *engine = open_engine();
	const ino_t old = image_inode();
	add_number(engine, "12025550123", "ocn=1510");
	wait_for_store(engine);
	assert_int_equal(pthread_atfork(NULL, NULL, limit_child), 0);
	is_child_limited = true;
	zone_cache_begin(&engine->zone_cache);
	is_child_limited = false;
	wait_for_writer(engine);
	engine_run(engine);
	assert_true(!has_file("r1/image.new") && image_inode() == old);
	engine_close(engine);
}

/* Rule: whenever the store catches up, a request that waited for it is decided,
 * or the engine asks to be run again. */
TEST(engine_run__store_catches_up_meanwhile__request_not_forgotten, FIXTURE)
{
	struct submission submission;

	struct engine *engine = open_engine();
	for (unsigned n = 1; n <= 4; n++) {
		make_add(&submission, "12025550123", "ocn=1510");
		engine_submit(engine, &submission);
		n_behind = n;
		engine_run(engine);
		n_behind = 0;
		assert_null(submission.arg);
		assert_true(engine->retry_ms != UINT64_MAX);
		engine_run(engine);
		assert_ptr_equal(submission.arg, &submission);
		arena_fini(&submission.arena);
	}
	engine_close(engine);
}

/* Rule: while bulk changes wait for the store, the control socket pauses. A
 * later UPDATE is still validated. */
TEST(engine_run__bulk_waits_for_store__only_control_socket_pauses, FIXTURE)
{
	struct submission import;
	struct submission update;

	struct engine *engine = open_engine();
	make_add(&import, "12025550123", "ocn=1510");
	make_add(&update, "12025550124", "ocn=1510");
	update.request.channel = CHANNEL_UPDATE; /* it has no key, and is refused */
	engine_submit(engine, &import);
	engine_submit(engine, &update);
	is_bulk_waiting = true;
	engine_run(engine);
	is_bulk_waiting = false;
	assert_ptr_equal(update.arg, &update);
	assert_int_equal(update.status, OK);
	assert_null(import.arg);
	assert_in_range(engine->retry_ms, 1, UINT64_MAX - 1); /* no busy loop */
	engine_run(engine);
	assert_true(is_there(engine, "12025550123"));
	arena_fini(&import.arena);
	arena_fini(&update.arena);
	engine_close(engine);
}

/* E1: after kill -9, everything that was answered is there, however far the
 * store was. */
TEST(engine_open__killed_while_adding__all_answered_there, FIXTURE)
{
	enum { ROUNDS = 8 };
	uint64_t expected = 0;

	SLOW_TEST();
	for (unsigned round = 0; round < ROUNDS; round++) {
		int pipe_fds[2];
		assert_int_equal(pipe(pipe_fds), 0);
		pid_t child = fork();
		if (child == 0) {
			struct engine *engine = open_engine();
			for (unsigned i = 0;; i++) {
				char digits[16];
				snprintf(digits, sizeof digits, "1%03u%07u", round, i);
				add_number(engine, digits, "ocn=1510");
				if (write(pipe_fds[1], ".", 1) != 1)
					_exit(1);
			}
		}
		close(pipe_fds[1]);
		uint64_t answered = 0;
		char byte;
		while (answered < 30 + 17 * round && read(pipe_fds[0], &byte, 1) == 1)
			answered++;
		kill(child, SIGKILL);
		while (read(pipe_fds[0], &byte, 1) == 1)
			answered++;
		close(pipe_fds[0]);
		assert_int_equal(waitpid(child, NULL, 0), child);
		expected += answered;

		struct engine *engine = open_engine();
		uint64_t numbers = status_of(engine).usage.numbers;
		/* one more may have been durable before it was answered */
		assert_true(numbers == expected || numbers == expected + 1);
		expected = numbers;
		engine_close(engine);
	}
}

/* Rule: with less free space than low_disk_bytes, changes are refused with a
 * reason, and nothing of them is done. */
TEST(engine_submit__disk_nearly_full__refused, FIXTURE)
{
	struct engine_config config = fixture_config();
	struct submission submission;
	struct engine_status before;
	struct engine_status after;

	config.low_disk_bytes = UINT64_MAX;
	struct engine *engine = fixture_open(&config);
	engine_status(engine, &before);
	make_add(&submission, "12125550100", "ocn=1510");
	submission.done = on_done;
	engine_submit(engine, &submission);
	engine_run(engine);
	assert_ptr_equal(submission.arg, &submission);
	assert_int_equal(submission.status, ERR_FULL);
	assert_non_null(strstr(submission.outcome.reason.text, conf.state));
	engine_status(engine, &after);
	assert_int_equal(after.slot_applied, before.slot_applied);
	arena_fini(&submission.arena);
	engine_close(engine);
}

/* Rule: a change that the image has no space for is refused with the name of
 * the setting; the zone is served as before. */
TEST(engine_submit__image_full__refused_in_words, FIXTURE)
{
	enum { N = 500, ROUNDS = 40 };
	static struct submission all[N];
	struct submission *last = &all[N - 1];

	conf.image_bytes = 2 << 20;
	struct engine *engine = open_engine();
	last->status = OK;
	for (unsigned round = 0; round < ROUNDS && last->status == OK; round++) {
		for (unsigned i = 0; i < N; i++) {
			char digits[16];
			char text[201];
			snprintf(digits, sizeof digits, "1201%07u", round * N + i);
			snprintf(text, sizeof text, "x-note=%0190u", round * N + i);
			make_add(&all[i], digits, text);
			engine_submit(engine, &all[i]);
		}
		engine_run(engine);
		for (unsigned i = 0; i < N; i++)
			arena_fini(&all[i].arena);
	}
	assert_int_equal(last->status, ERR_NO_SPACE);
	assert_non_null(strstr(last->outcome.reason.text, "setting 'zone-max-size'"));
	assert_non_null(strstr(last->outcome.reason.text, "of 2 MiB"));
	const struct image_usage usage = status_of(engine).usage;
	assert_int_equal(usage.max, 2 << 20);
	assert_in_range(usage.used, usage.max / 2, usage.max);
	assert_true(is_there(engine, "12010000000"));
	engine_close(engine);
}

/* Make a value for the next slot that removes a record where there is none. */
static struct blob
make_poison(struct arena *arena, const struct engine_status *now, const struct hash *previous)
{
	static const uint8_t rdata[] = { 1, 'x' };
	const struct record record = {
		.type = TYPE_TXT, .ttl = 300, .rdata = { rdata, sizeof rdata }
	};
	const struct changeset_header header = { .version = VERSION_FIRST,
		.slot = now->slot_applied + 1,
		.serial = now->serial,
		.previous = *previous,
		.before = now->digest };
	struct owner owner = { 0 };
	assert_int_equal(owner_push(&owner, "nothing", 7), OK);
	struct name_change change = { .owner = owner_blob(&owner) };
	const struct transaction transaction = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		.changes = &change,
		.n_changes = 1 };
	struct blob value;

	assert_int_equal(rrsets_build(arena, &change.removed, &record, 1), OK);
	assert_int_equal(changeset_encode(arena, &value, &header, &transaction, 1), OK);
	return value;
}

/* E14: if a chosen slot cannot be applied, a start serves the state before it,
 * and refuses changes with a reason. */
TEST(engine_open__chosen_slot_not_applicable__state_before_it, FIXTURE)
{
	const struct journal_config config = { .directory = conf.state,
		.files = &file_ops_system,
		.hash = &hash_ops_sodium,
		.registrar = 1 };
	struct paxos_durable durable;
	struct journal *journal = NULL;
	struct submission submission;
	struct arena arena;

	struct engine *engine = open_engine();
	add_number(engine, "12015550123", "ocn=1510");
	const struct engine_status now = status_of(engine);
	engine_close(engine);
	arena_init(&arena);
	assert_int_equal(journal_open(&journal, &config, &arena, now.slot_applied, NULL, NULL,
			     &durable, &reason),
	    OK);
	struct paxos_write writes[] = {
		{ .kind = PAXOS_WRITE_ACCEPTED,
		    .slot = now.slot_applied + 1,
		    .ballot = { durable.promised.round + 1, 1 },
		    .value = make_poison(&arena, &now, &durable.applied_hash) },
		{ .kind = PAXOS_WRITE_CHOSEN, .slot = now.slot_applied + 1 },
	};
	hash_ops_sodium.blake2b(&writes[0].hash, writes[0].value.data, writes[0].value.len);
	writes[1].hash = writes[0].hash;
	assert_int_equal(journal_append(journal, writes, 2, &reason), OK);
	journal_close(journal);
	arena_fini(&arena);

	for (int i = 0; i < 2; i++) {
		engine = open_engine();
		assert_int_equal(status_of(engine).slot_applied, now.slot_applied);
		assert_true(is_there(engine, "12015550123"));
		engine_tick(engine);
		make_add(&submission, "12015550124", "ocn=1510");
		engine_submit(engine, &submission);
		engine_run(engine);
		assert_int_equal(submission.status, ERR_FULL);
		assert_non_null(strstr(submission.outcome.reason.text, "cannot be applied"));
		arena_fini(&submission.arena);
		engine_close(engine);
	}
}

/* Rule: a directory whose init did not finish cannot be opened. */
TEST(engine_open__no_first_slot__refused, FIXTURE)
{
	struct identity identity = { .version = VERSION_FIRST, .registrar = "r1", .id = 1 };
	struct engine_config config = fixture_config();
	struct state_dir state_dir;
	struct engine *engine = NULL;
	char path[2 * TEMP_PATH_MAX];

	config.state = temp_dir_file(path, &dir, "half");
	assert_int_equal(state_dir_create(&state_dir, path, &identity, &reason), OK);
	state_dir_close(&state_dir);
	assert_int_not_equal(engine_open(&engine, &config, &reason), OK);
	assert_null(engine);
	assert_true(reason.text[0] != '\0');
}

/* Sign and submit a request that adds a text at a number. @return its
 * submission. */
static uint16_t
send_signed(struct engine *engine, const char *digits, uint64_t signed_s, uint64_t *slot)
{
	struct submission submission;

	make_add(&submission, digits, "ocn=1510");
	submission.request.time_signed_s = signed_s;
	submission.request.fudge_s = 300;
	submission.request.id.bytes[0] = 7;
	engine_submit(engine, &submission);
	engine_run(engine);
	assert_ptr_equal(submission.arg, &submission);
	assert_int_equal(submission.status, OK);
	*slot = submission.slot;
	arena_fini(&submission.arena);
	return submission.outcome.rcode;
}

/* M10: a repeated request gets its first result and slot, and decides
 * nothing, also after a restart. */
TEST(engine_submit__repeat__first_result, FIXTURE)
{
	struct engine *engine = open_engine();
	uint64_t first = 0;
	uint64_t again = 0;

	assert_int_equal(engine_load_reply_cache(engine, &reason), OK);
	uint64_t now_s = (uint64_t)time(NULL); /* close to the engine's clock */
	assert_int_equal(send_signed(engine, "123", now_s, &first), 0);
	assert_int_equal(send_signed(engine, "124", now_s, &again), 0);
	assert_int_equal(again, first);
	assert_false(is_there(engine, "124"));
	assert_int_equal(status_of(engine).slot_applied, first);
	engine_close(engine);
	engine = open_engine();
	assert_int_equal(engine_load_reply_cache(engine, &reason), OK);
	assert_int_equal(send_signed(engine, "124", now_s, &again), 0);
	assert_int_equal(again, first);
	assert_false(is_there(engine, "124"));
	engine_close(engine);
}

/* M10: the size limit spares the changesets whose replies are cached. */
TEST(engine_load_reply_cache__size_limit_0__first_result, FIXTURE)
{
	struct engine *engine = open_engine();
	struct trim trim = { .engine = engine, .journal_bytes = 1 << 30 };
	const uint64_t now_s = (uint64_t)time(NULL);
	uint64_t first = 0;
	uint64_t again = 0;

	assert_int_equal(send_signed(engine, "123", now_s, &first), 0);
	store_wait(engine_store(engine), first);
	assert_int_equal(trim_step(&trim, &reason), ERR_NOT_FOUND);
	engine_close(engine);
	engine = open_engine();
	assert_int_equal(engine_load_reply_cache(engine, &reason), OK);
	assert_int_equal(send_signed(engine, "124", now_s, &again), 0);
	assert_int_equal(again, first);
	engine_close(engine);
}

/* M10: the same for the last slot before a crash, which the journal has only
 * as accepted: the start decides it again. */
TEST(engine_load_reply_cache__store_gone__last_slot_too, FIXTURE)
{
	struct engine *engine = open_engine();
	struct temp_dir store = { "" };
	uint64_t first = 0;
	uint64_t again = 0;

	uint64_t now_s = (uint64_t)time(NULL);
	assert_int_equal(send_signed(engine, "123", now_s, &first), 0);
	engine_close(engine);
	snprintf(store.path, sizeof store.path, "%.200s/store", conf.state);
	temp_dir_remove(&store);
	engine = open_engine();
	assert_int_equal(engine_load_reply_cache(engine, &reason), OK);
	assert_int_equal(send_signed(engine, "124", now_s, &again), 0);
	assert_int_equal(again, first);
	engine_close(engine);
}

/* M10: the same for the slots before the snapshot from which the store was
 * rebuilt, as after a join. */
TEST(engine_load_reply_cache__from_snapshot__earlier_slots_too, FIXTURE)
{
	struct engine *engine = open_engine();
	struct temp_dir store = { "" };
	char path[STATE_FILE_MAX];
	uint64_t first = 0;
	uint64_t again = 0;

	uint64_t now_s = (uint64_t)time(NULL);
	assert_int_equal(send_signed(engine, "123", now_s, &first), 0);
	add_number(engine, "125", "ocn=1510");
	const struct snapshot_source source = { .store = engine_store(engine), .slot = first + 1 };
	assert_int_equal(snapshot_save(&source, state_dir_file(path, &engine->dir, "snapshot"),
			     NULL, NULL, &reason),
	    OK);
	engine_close(engine);
	snprintf(store.path, sizeof store.path, "%.200s/store", conf.state);
	temp_dir_remove(&store);
	engine = open_engine();
	assert_int_equal(engine_load_reply_cache(engine, &reason), OK);
	assert_int_equal(send_signed(engine, "124", now_s, &again), 0);
	assert_int_equal(again, first);
	engine_close(engine);
}

/* Rule: retries in one batch produce one transaction, and get its answer. */
TEST(engine_submit__repeat_in_the_batch__waits, FIXTURE)
{
	struct engine *engine = open_engine();
	struct submission copies[3];

	uint64_t before = status_of(engine).slot_applied;
	uint64_t now_s = (uint64_t)time(NULL);
	for (size_t i = 0; i < 3; i++) {
		make_add(&copies[i], "125", "ocn=1510");
		copies[i].request.time_signed_s = now_s;
		copies[i].request.fudge_s = 300;
		copies[i].request.id.bytes[0] = 9;
		engine_submit(engine, &copies[i]);
		assert_null(copies[i].arg);
	}
	engine_run(engine);
	for (size_t i = 0; i < 3; i++) {
		assert_ptr_equal(copies[i].arg, &copies[i]);
		assert_int_equal(copies[i].status, OK);
		assert_int_equal(copies[i].outcome.rcode, 0);
		assert_int_equal(copies[i].slot, before + 1);
		arena_fini(&copies[i].arena);
	}
	engine_close(engine);
}

/* Rule: BADTIME is answered at once, so a replay costs no slot. */
TEST(engine_submit__too_late__no_slot, FIXTURE)
{
	struct engine *engine = open_engine();
	struct submission late;

	uint64_t before = status_of(engine).slot_applied;
	make_add(&late, "125", "ocn=1510");
	late.request.time_signed_s = (uint64_t)time(NULL) - 1000;
	late.request.fudge_s = 65535;
	engine_submit(engine, &late);
	engine_run(engine);
	assert_ptr_equal(late.arg, &late);
	assert_int_equal(late.outcome.error_code, ERROR_CODE_BAD_TIME);
	assert_int_equal(status_of(engine).slot_applied, before);
	arena_fini(&late.arena);
	engine_close(engine);
}

/* The version of the key in the keyring; 0: it has none. */
static uint32_t
version_of(const struct engine *engine, const struct dname *name)
{
	const struct keyring_key *key = keyring_find(engine_keyring(engine), name);

	return key == NULL ? 0 : key->version;
}

/* Rule: the keyring follows each slot that changes a key, and is the same
 * after a restart. Other slots leave it alone. */
TEST(engine_keyring__keys_change__followed, FIXTURE)
{
	struct engine *engine = open_engine();
	struct dname name;
	struct dname authority;

	assert_int_equal(dname_parse(&name, "Acme.Key.", 9, NULL), OK);
	assert_int_equal(dname_parse(&authority, "authority.", 10, NULL), OK);
	assert_int_equal(version_of(engine, &authority), 1);
	assert_int_equal(version_of(engine, &name), 0);
	change_key(engine, &name, KEY_ADD);
	assert_int_equal(version_of(engine, &name), 1);
	const struct keyring *before = engine_keyring(engine);
	add_number(engine, "12345", "ocn=1510");
	assert_ptr_equal(engine_keyring(engine), before);
	change_key(engine, &name, KEY_ROTATE);
	assert_ptr_not_equal(engine_keyring(engine), before);
	assert_int_equal(version_of(engine, &name), 2);
	engine_close(engine);
	engine = open_engine();
	assert_int_equal(version_of(engine, &name), 2);
	assert_int_equal(keyring_find(engine_keyring(engine), &name)->role, ROLE_CARRIER);
	assert_int_equal(version_of(engine, &authority), 1);
	change_key(engine, &name, KEY_REVOKE);
	assert_int_equal(version_of(engine, &name), 0);
	assert_int_equal(version_of(engine, &authority), 1);
	engine_close(engine);
	engine = open_engine();
	assert_int_equal(version_of(engine, &name), 0);
	engine_close(engine);
}

TEST_MAIN(start_crypto, NULL)
