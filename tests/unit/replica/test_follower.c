/*
 * engine: a follower. r1 starts as the sole leader; r2 joins, follows and
 * forwards. The test carries their messages, so it can stop at any moment.
 */
#include "model/version.h"
#include "unit/force.h"
#include "unit/replica/fixture.h"

#include "replica/internal.h"
#include "replica/trim.h"
#include "paxos/internal.h"
#include "replica/setup/recover.h"
#include "model/key.h"
#include "model/registrar.h"
#include "crypto/crypto.h"
#include "crypto/tls.h"
#include "crypto/seal.h"
#include "unit/fake_clock.h"
#include "unit/set_up.h"

#include <sys/stat.h>
#include <sys/wait.h>

enum { MAIL_MAX = 64 };

/* A registrar, and its messages to the other one. */
struct member {
	struct engine *engine;
	char state[TEMP_PATH_MAX * 2];
	struct paxos_message mail[MAIL_MAX]; /* without values, as r2 never votes */
	unsigned n_mail;
	uint64_t tag; /* of the last forwarded request */
	unsigned n_forwarded;
	unsigned n_flushed; /* the value of n_forwarded at the last flush */
	uint32_t asked;     /* the last registrar that was asked for changesets */
	unsigned n_asked;
	enum engine_membership_state membership_state; /* last reported */
	bool is_slow;                                  /* time passes whenever it says busy */
};

static struct member r1;
static struct member r2;
static uint64_t r2_nonce; /* of its start */
static struct arena slots_arena;

static void
on_send(void *arg, uint32_t to, const struct paxos_message *message)
{
	struct member *node = arg;

	(void)to;
	if (node->n_mail < MAIL_MAX)
		node->mail[node->n_mail++] = *message;
}

static enum status
on_forward(void *arg, uint32_t to, uint64_t tag, const struct request *request)
{
	struct member *node = arg;

	assert_int_equal(to, 1);
	assert_int_not_equal(request->time_signed_s, 0); /* signed, so that its reply is cached */
	node->tag = tag;
	node->n_forwarded++;
	return OK;
}

static void
on_flush(void *arg)
{
	struct member *node = arg;

	node->n_flushed = node->n_forwarded;
}

static void
on_fetch(void *arg, uint32_t from, uint64_t after_slot)
{
	struct member *node = arg;

	(void)after_slot;
	node->asked = from;
	node->n_asked++;
}

static void
on_busy(void *arg)
{
	const struct member *node = arg;

	if (node->is_slow)
		clock_pass(PAXOS_HEARTBEAT_MS);
}

static void
on_membership_state(void *arg, enum engine_membership_state membership_state)
{
	struct member *node = arg;

	node->membership_state = membership_state;
}

/* The changeset of a slot that r1 has applied. */
static struct blob
applied_value(uint64_t slot)
{
	struct blob value;

	assert_int_equal(store_changeset(engine_store(r1.engine), slot, &slots_arena, &value), OK);
	return value;
}

static struct engine_config
config_of(struct member *node, const char *name)
{
	return (struct engine_config){
		.state = node->state,
		.registrar = name,
		.image_bytes = conf.image_bytes,
		.segment_len = conf.segment_bytes,
		.send = on_send,
		.forward = on_forward,
		.flush = on_flush,
		.fetch = on_fetch,
		.on_membership_state = on_membership_state,
		.busy = on_busy,
		.fatal = on_fatal,
		.arg = node,
	};
}

static struct submission *
submit(struct engine *engine, struct request request)
{
	struct submission *submission = calloc(1, sizeof *submission);

	assert_non_null(submission);
	arena_init(&submission->arena);
	submission->request = request;
	submission->done = on_done;
	sec_random(&submission->request.id, HASH_LEN);
	engine_submit(engine, submission);
	engine_run(engine);
	return submission;
}

static void
forget(struct submission *submission)
{
	arena_fini(&submission->arena);
	free(submission);
}

/* Change the state of a registrar's record; r1 decides it. */
static void
step_of(uint32_t id, enum registrar_state state)
{
	const struct registrar_record now = { .state = state, .id = id };
	const char name[] = { 'r', (char)('0' + id), '\0' };
	struct registrar_table table = *engine_members(r1.engine);
	struct registrar_step how = { .table = &table,
		.name = name,
		.apex = &engine_identity(r1.engine)->zone,
		.now = &now };
	struct request request = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" } };
	struct arena arena;
	struct owner owner;
	struct blob before = { .data = NULL };

	arena_init(&arena);
	assert_int_equal(registrar_owner(&owner, name), OK);
	if (registrar_find(&table, name) != NULL) {
		uint8_t rdata[REGISTRAR_RDATA_MAX];
		const struct record record = { .type = TYPE_REGISTRAR_RECORD,
			.rdata = { rdata,
			    registrar_encode(rdata, &registrar_find(&table, name)->record) } };
		assert_int_equal(rrsets_build(&arena, &before, &record, 1), OK);
	}
	how.before = before;
	assert_int_equal(registrar_request(&arena, &request, &how), OK);
	struct submission *submission = submit(r1.engine, request);
	assert_ptr_equal(submission->arg, submission);
	assert_int_equal(submission->outcome.rcode, 0);
	forget(submission);
	arena_fini(&arena);
}

static void
step(enum registrar_state state)
{
	step_of(2, state);
}

/* Make the directory of r2, as join does. */
static void
make_r2(void)
{
	const struct journal_config journal = { .directory = r2.state,
		.files = &file_ops_system,
		.hash = &hash_ops_sodium,
		.registrar = 2,
		.segment_len = conf.segment_bytes };
	struct identity identity = *engine_identity(r1.engine);
	struct engine_config config = config_of(&r2, "r2");
	char path[STATE_FILE_MAX];
	struct state_dir made;

	identity.id = 2;
	snprintf(identity.registrar, sizeof identity.registrar, "r2");
	assert_int_equal(state_dir_create(&made, r2.state, &identity, &reason), OK);
	assert_int_equal(secrets_save(engine_secrets(r1.engine),
			     state_dir_file(path, &made, "secrets"), &reason),
	    OK);
	assert_int_equal(tls_file_make(state_dir_file(path, &made, "tls.pem"), "r2", &reason), OK);
	assert_int_equal(journal_create(&journal, &reason), OK);
	assert_int_equal(state_dir_finish(&made, &reason), OK);
	assert_int_equal(engine_open_dir(&r2.engine, &config, &made, &reason), OK);
}

static struct engine_status
status_of(const struct engine *engine)
{
	struct engine_status status;

	engine_status(engine, &status);
	return status;
}

/* Give r2 the changesets that it lacks. */
static void
catch_up(void)
{
	uint64_t last = status_of(r1.engine).slot_applied;

	for (uint64_t slot = status_of(r2.engine).slot_applied + 1; slot <= last; slot++)
		assert_int_equal(engine_on_changeset(r2.engine, 1, applied_value(slot)), OK);
}

static int
setup(void **state)
{
	(void)state;
	memset(&r1, 0, sizeof r1);
	memset(&r2, 0, sizeof r2);
	arena_init(&slots_arena);
	fixture_make(1);
	temp_dir_file(r1.state, &dir, "r1");
	temp_dir_file(r2.state, &dir, "r2");
	struct engine_config config = config_of(&r1, "r1");
	r1.engine = fixture_open(&config);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	engine_close(r1.engine);
	if (r2.engine != NULL)
		engine_close(r2.engine);
	arena_fini(&slots_arena);
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

static void
hear_leader(void)
{
	clock_pass(250); /* a heartbeat is due */
	engine_run(r1.engine);
	for (unsigned i = 0; i < r1.n_mail; i++)
		assert_int_equal(engine_on_message(r2.engine, &r1.mail[i]), OK);
	r1.n_mail = 0;
}

/* Bring r2 up to date: it is a member, has all slots, and knows the leader. */
static void
join(void)
{
	engine_tick(r1.engine);
	step(REGISTRAR_INVITED);
	step(REGISTRAR_JOINING);
	make_r2();
	catch_up();
	hear_leader();
	assert_string_equal(status_of(r2.engine).leader, "r1");
}

/* Carry all messages of both, except for values. */
static void
talk(void)
{
	while (r1.n_mail + r2.n_mail > 0) {
		const struct member one = r1;
		const struct member two = r2;
		r1.n_mail = 0;
		r2.n_mail = 0;
		for (unsigned i = 0; i < one.n_mail; i++)
			assert_int_equal(engine_on_message(r2.engine, &one.mail[i]), OK);
		for (unsigned i = 0; i < two.n_mail; i++)
			assert_int_equal(engine_on_message(r1.engine, &two.mail[i]), OK);
	}
}

static struct request
add_number(void)
{
	static const uint8_t rdata[] = "\10ocn=1510";
	static const struct request_rr rr = {
		.owner = { (const uint8_t *)"\0011\0012", 4 },
		.type = 16,
		.rclass = 1,
		.ttl = 300,
		.rdata = { rdata, 9 },
	};

	struct request request = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r2" },
		.changes = &rr,
		.n_changes = 1 };
	force_request(&request);
	return request;
}

/* E6: the leader's result alone is no answer; r2 has to apply the slot
 * first. */
TEST(engine_on_result__slot_not_here_yet__answered_when_it_is, FIXTURE)
{
	join();
	struct submission *asked = submit(r2.engine, add_number());
	assert_int_equal(r2.n_forwarded, 1);
	struct submission *there = submit(r1.engine, asked->request);
	assert_ptr_equal(there->arg, there);
	engine_on_result(r2.engine, r2.tag, there);
	engine_run(r2.engine);
	assert_null(asked->arg);
	catch_up();
	assert_ptr_equal(asked->arg, asked);
	assert_int_equal(asked->status, OK);
	assert_int_equal(asked->slot, status_of(r2.engine).slot_applied);
	const struct digest one = status_of(r1.engine).digest;
	const struct digest two = status_of(r2.engine).digest;
	assert_true(digest_equal(&one, &two));
	forget(there);
	forget(asked);
}

/* Rule: the turn that forwards a request also flushes it, so that it never waits for more
 * traffic. */
TEST(engine_run__request_forwarded__flushed_in_the_same_turn, FIXTURE)
{
	join();
	struct submission *asked = submit(r2.engine, add_number());
	assert_int_equal(r2.n_flushed, 1);
	engine_cancel(r2.engine);
	forget(asked);
}

/* E7: a request is forwarded again if the other registrar is not the leader, or
 * the connection breaks. */
TEST(engine_on_result__not_leader__asked_again, FIXTURE)
{
	const struct submission no = { .status = ERR_NOT_LEADER };

	join();
	struct submission *asked = submit(r2.engine, add_number());
	engine_on_result(r2.engine, r2.tag, &no);
	engine_run(r2.engine);
	assert_int_equal(r2.n_forwarded, 1); /* after a pause */
	clock_pass(20);
	engine_run(r2.engine);
	assert_int_equal(r2.n_forwarded, 2);
	engine_on_disconnect(r2.engine, 1);
	engine_run(r2.engine);
	assert_int_equal(r2.n_forwarded, 3);
	assert_null(asked->arg);
	struct submission *there = submit(r1.engine, asked->request);
	struct submission *again = submit(r1.engine, asked->request);
	forget(again);
	engine_on_result(r2.engine, r2.tag, there);
	catch_up();
	assert_ptr_equal(asked->arg, asked);
	forget(there);
	forget(asked);
}

/* E7: a late result for a request from before a restart is not mistaken for the
 * result of another request. */
TEST(engine_on_result__asked_before_the_restart__ignored, FIXTURE)
{
	struct engine_config config = config_of(&r2, "r2");

	join();
	struct submission *before = submit(r2.engine, add_number());
	const uint64_t tag = r2.tag;
	before->since_ms -= ENGINE_TIMEOUT_MS;
	engine_run(r2.engine);
	engine_close(r2.engine);
	r2.engine = NULL;
	assert_int_equal(engine_open(&r2.engine, &config, &reason), OK);
	hear_leader();
	struct submission *asked = submit(r2.engine, add_number());
	assert_int_equal(r2.n_forwarded, 2);
	struct submission *there = submit(r1.engine, before->request);
	engine_on_result(r2.engine, tag, there);
	catch_up();
	assert_null(asked->arg);
	struct submission *answer = submit(r1.engine, asked->request);
	engine_on_result(r2.engine, r2.tag, answer);
	catch_up();
	assert_ptr_equal(asked->arg, asked);
	forget(there);
	forget(answer);
	forget(before);
	forget(asked);
}

/* Rule: the leader's time is used for requests of the control socket. With a
 * wrong clock of our own the leader would refuse them all. */
TEST(engine_run__own_clock_off__dated_by_the_leaders, FIXTURE)
{
	const uint64_t hour_s = 3600;

	join();
	clock_pass(250);
	engine_run(r1.engine);
	struct paxos_message *word = &r1.mail[0];
	while (word->kind != PAXOS_HEARTBEAT)
		word++;
	word->wall_ms += hour_s * 1000;
	assert_int_equal(engine_on_message(r2.engine, word), OK);
	struct submission *asked = submit(r2.engine, add_number());
	assert_int_equal(r2.n_forwarded, 1);
	uint64_t signed_s = asked->request.time_signed_s;
	asked->since_ms -= ENGINE_TIMEOUT_MS;
	engine_run(r2.engine);
	forget(asked);
	assert_int_equal(signed_s, word->wall_ms / 1000);
}

/* An operator accepts a clock of r1 that is so far off. */
static void
accept_clock(uint64_t off_ms)
{
	fake_wall_off_ms = off_ms;
	clock_guard_accept(&r1.engine->clock_guard);
	engine_tick(r1.engine);
	if (engine_lacks_reply_cache(r1.engine))
		assert_int_equal(engine_load_reply_cache(r1.engine, &reason), OK);
	engine_run(r1.engine);
	store_wait(engine_store(r1.engine), status_of(r1.engine).slot_applied);
}

static bool
never_stop(void *arg)
{
	(void)arg;
	return false;
}

/* Accept a clock that is ten hours behind, and then one that is off_ms off.
 * @return whether slot 1 expires, with a retention period of one hour. */
static bool
expires_after_rewind(uint64_t off_ms)
{
	struct trim trim = { .engine = r1.engine,
		.journal_bytes = 1 << 30,
		.retention_bytes = 1 << 30,
		.retention_ms = 3600 * 1000,
		.should_stop = never_stop };

	accept_clock(0 - 10 * trim.retention_ms);
	assert_true(status_of(r1.engine).time_ms < fake_clock_ms - trim.retention_ms);
	accept_clock(off_ms);
	while (trim_step(&trim, &reason) == OK)
		continue;
	accept_clock(0);
	return store_first_slot(engine_store(r1.engine)) > 1;
}

/* Rule: if a clock that is behind was accepted by mistake, changes still expire
 * by their own time. One that is dated in the future does not stay for ever. */
TEST(trim_step__time_went_back__own_time, FIXTURE)
{
	assert_false(expires_after_rewind(0));
	assert_true(expires_after_rewind(0 - UINT64_C(8) * 3600 * 1000));
}

/* Rule: if our wall clock jumps, the cluster's time does not jump with it, not
 * even until the next heartbeat. */
TEST(engine_tick__own_clock_jumps__cluster_time_stays, FIXTURE)
{
	const uint64_t hour_ms = 3600 * 1000;

	join();
	const uint64_t cluster_ms = clock_wall_ms();
	clock_guard_accept(&r2.engine->clock_guard);
	fake_wall_off_ms = 0 - hour_ms;
	engine_tick(r2.engine);
	const struct engine_status behind = status_of(r2.engine);
	const bool is_slot_blamed = r2.engine->monitor.is_ahead;
	struct submission *asked = submit(r2.engine, add_number());
	const uint64_t signed_s = asked->request.time_signed_s;
	asked->since_ms -= ENGINE_TIMEOUT_MS;
	engine_run(r2.engine);
	forget(asked);
	const uint64_t jumped_ms = r2.engine->clock_ms;
	fake_wall_off_ms = hour_ms;
	clock_guard_accept(&r2.engine->clock_guard);
	engine_tick(r2.engine);
	clock_pass(2 * PAXOS_ELECTION_MS); /* the leader is silent */
	engine_run(r2.engine);
	engine_tick(r2.engine);
	fake_wall_off_ms = 0;

	assert_false(engine_has_leader(r2.engine));
	assert_int_equal(behind.skew_ms, hour_ms);
	assert_int_equal(behind.ahead_ms, 0);
	assert_false(is_slot_blamed);
	assert_int_equal(jumped_ms, 0); /* nothing expires */
	assert_int_equal(signed_s, cluster_ms / 1000);
	assert_int_equal(r2.engine->clock_ms, cluster_ms); /* nothing ages early */
}

/* Rule: each turn decides something, even if the process did not run for
 * most of it: init and recover have only one turn. */
TEST(engine_run__turn_over_at_once__one_batch_decided, FIXTURE)
{
	fake_look_ms = 10;
	struct submission *asked = submit(r1.engine, add_number());
	fake_look_ms = 0;
	assert_ptr_equal(asked->arg, asked);
	assert_int_equal(asked->outcome.rcode, 0);
	forget(asked);
}

/* Rule: the leader sends heartbeats while it validates a long request, or the
 * others would elect a new leader. */
TEST(engine_run__long_validation__heard_meanwhile, FIXTURE)
{
	enum { N = 2048 };
	static struct request_rr rrs[N];
	static uint8_t owners[N][8];
	struct request request = add_number();
	unsigned n_heard = 0;

	join();
	for (unsigned i = 0; i < N; i++) {
		rrs[i] = request.changes[0];
		for (unsigned at = 0; at < 4; at++) {
			owners[i][2 * at] = 1;
			owners[i][2 * at + 1] = (uint8_t)('a' + (i >> (4 * at) & 15));
		}
		rrs[i].owner = (struct blob){ owners[i], sizeof owners[i] };
	}
	request.changes = rrs;
	request.n_changes = N;
	r1.is_slow = true;
	struct submission *asked = submit(r1.engine, request);
	assert_int_equal(asked->outcome.rcode, 0);
	for (unsigned i = 0; i < r1.n_mail; i++)
		n_heard += r1.mail[i].kind == PAXOS_HEARTBEAT;
	assert_true(n_heard > 2); /* one may belong to the next turn */
	forget(asked);
}

/* P11: status shows while the others have not yet confirmed what this
 * registrar promised. */
TEST(engine_status__others_have_not_answered__not_met, FIXTURE)
{
	join();
	assert_true(status_of(r1.engine).is_handshake_done); /* of all voters */
	assert_false(status_of(r2.engine).is_handshake_done);
	talk();
	assert_true(status_of(r2.engine).is_handshake_done);
}

/* Rule: a corrupt changeset, or one for another slot, changes nothing. */
TEST(engine_on_changeset__not_the_next__refused, FIXTURE)
{
	uint8_t spoilt[4096];

	join();
	struct submission *there = submit(r1.engine, add_number());
	struct submission *more = submit(r1.engine, add_number());
	uint64_t at = status_of(r2.engine).slot_applied;
	assert_int_equal(engine_on_changeset(r2.engine, 1, applied_value(at + 2)), ERR_STALE);
	assert_int_equal(engine_on_changeset(r2.engine, 1, applied_value(at)), OK);
	assert_in_range(applied_value(at + 1).len, 1, sizeof spoilt);
	memcpy(spoilt, applied_value(at + 1).data, applied_value(at + 1).len);
	assert_int_equal(engine_on_changeset(
			     r2.engine, 1, (struct blob){ spoilt, applied_value(at + 1).len - 1 }),
	    ERR_MALFORMED);
	assert_int_equal(status_of(r2.engine).slot_applied, at);
	catch_up();
	assert_int_equal(status_of(r2.engine).slot_applied, at + 2);
	forget(there);
	forget(more);
}

static struct blob make_value(struct arena *arena, struct blob *(*side)(struct name_change *));
static struct blob *removed(struct name_change *change);

/* Rule: a changeset that does not follow from this registrar's state is
 * refused, and the process continues: its sender's memory may be corrupt. */
TEST(engine_on_changeset__of_another_state__refused, FIXTURE)
{
	uint8_t other[4096];
	struct arena arena;

	join();
	struct submission *there = submit(r1.engine, add_number());
	uint64_t at = status_of(r2.engine).slot_applied;
	struct blob value = applied_value(at + 1);
	assert_in_range(value.len, 1, sizeof other);
	memcpy(other, value.data, value.len);
	other[24] ^= 1; /* the hash of the slot before */
	assert_int_equal(
	    engine_on_changeset(r2.engine, 1, (struct blob){ other, value.len }), ERR_DIVERGED);
	arena_init(&arena);
	assert_int_equal(
	    engine_on_changeset(r2.engine, 1, make_value(&arena, removed)), ERR_DIVERGED);
	arena_fini(&arena);
	catch_up();
	assert_int_equal(status_of(r2.engine).slot_applied, at + 1);
	forget(there);
}

/* Rule: a value that nobody could apply is not accepted: once chosen, it
 * would end the whole cluster. No correct registrar sends one. */
TEST(engine_on_message__value_spoilt__refused, FIXTURE)
{
	join();
	struct submission *there = submit(r1.engine, add_number());
	uint64_t slot = status_of(r1.engine).slot_applied;
	clock_pass(250); /* a heartbeat is due */
	engine_run(r1.engine);
	struct paxos_message m = r1.mail[r1.n_mail - 1];
	assert_int_equal(m.kind, PAXOS_HEARTBEAT);
	m.kind = PAXOS_ACCEPT;
	m.slot = slot;
	m.value = applied_value(slot);
	m.value.len--;
	assert_int_equal(engine_on_message(r2.engine, &m), ERR_BAD_VALUE);
	m.value.len++;
	m.slot++; /* for another slot */
	assert_int_equal(engine_on_message(r2.engine, &m), ERR_BAD_VALUE);
	m.slot--;
	assert_int_equal(engine_on_message(r2.engine, &m), OK);
	forget(there);
}

/* Make r2 a voter in a cluster of four, as far as it knows. */
static void
join_three(void)
{
	struct engine_config config = config_of(&r1, "r1");

	join();
	engine_close(r1.engine);
	config.is_sole_voter = true; /* the other two do not exist */
	r1.engine = fixture_open(&config);
	step(REGISTRAR_VOTER);
	for (uint32_t id = 3; id <= 4; id++) {
		step_of(id, REGISTRAR_INVITED);
		step_of(id, REGISTRAR_JOINING);
		step_of(id, REGISTRAR_VOTER);
	}
	catch_up();
	assert_int_equal(status_of(r2.engine).voters, 4);
}

/* The last message of r2. */
static struct paxos_message
word_of_r2(enum paxos_message_kind kind)
{
	for (unsigned i = 0; i < r2.n_mail; i++) {
		if (r2.mail[i].kind == kind)
			return r2.mail[i];
	}
	fail_msg("r2 has not said it");
	return r2.mail[0];
}

/* Make a value for r2's next slot, from r2's state. */
static struct blob
value_with(
    struct arena *arena, struct transaction transaction, uint64_t time_ms, const char *proposer)
{
	const struct engine_status now = status_of(r2.engine);
	struct changeset_header header = { .version = VERSION_MAX,
		.slot = now.slot_applied + 1,
		.time_ms = time_ms != 0 ? time_ms : now.time_ms,
		.serial = now.serial,
		.before = now.digest,
		.proposer = blob_of_text(proposer) };
	struct blob value;

	transaction.channel = CHANNEL_CONTROL;
	transaction.actor = (struct actor){ .role = ROLE_AUTHORITY, .registrar = "r1" };
	const struct blob last = applied_value(now.slot_applied);
	hash_ops_sodium.blake2b(&header.previous, last.data, last.len);
	assert_int_equal(changeset_encode(arena, &value, &header, &transaction, 1), OK);
	return value;
}

static struct blob
value_of(struct arena *arena, const struct name_change *change, uint64_t time_ms)
{
	return value_with(arena,
	    (struct transaction){ .changes = change, .n_changes = change != NULL }, time_ms, "r1");
}

/* Make a value that removes a number that does not exist, or adds a name. */
static struct blob
make_value(struct arena *arena, struct blob *(*side)(struct name_change *))
{
	const struct request_rr *rr = add_number().changes;
	const struct record record = { .type = rr->type, .ttl = rr->ttl, .rdata = rr->rdata };
	struct name_change change = { .owner = rr->owner };

	assert_int_equal(rrsets_build(arena, side(&change), &record, 1), OK);
	return value_of(arena, &change, 0);
}

static struct blob *
removed(struct name_change *change)
{
	return &change->removed;
}

static struct blob *
added(struct name_change *change)
{
	change->owner = blob_of_text("\1w\3www"); /* it needs no event */
	return &change->added;
}

static struct blob *
removed_private(struct name_change *change)
{
	static const char *const labels[] = { "_registry", "_pin", "1201" };
	static struct owner owner;

	owner = (struct owner){ 0 };
	for (size_t i = 0; i < 3; i++)
		assert_int_equal(owner_push(&owner, labels[i], strlen(labels[i])), OK);
	change->owner = owner_blob(&owner);
	return &change->removed;
}

/* Give r2 a message of a registrar that has the same state. @return its
 * answer. */
static enum paxos_message_kind
answer_to(struct paxos_message m)
{
	const struct engine_status now = status_of(r2.engine);
	const struct blob last = applied_value(now.slot_applied);

	m.run = (struct paxos_run){ .incarnation = 100, .nonce = 1 };
	if (m.applied_slot == 0)
		m.applied_slot = now.slot_applied;
	hash_ops_sodium.blake2b(&m.applied_hash, last.data, last.len);
	m.wall_ms = clock_wall_ms();
	hash_ops_sodium.blake2b(&m.hash, m.value.data, m.value.len);
	hash_ops_sodium.blake2b(&m.accepted.hash, m.accepted.value.data, m.accepted.value.len);
	r2.n_mail = 0;
	assert_int_equal(engine_on_message(r2.engine, &m), OK);
	return r2.n_mail > 0 ? r2.mail[0].kind : 0;
}

/* Make r2 a voter that has heard of 3 and 4. */
static void
meet_three(void)
{
	join_three();
	r2_nonce = word_of_r2(PAXOS_HELLO).nonce;
	for (uint32_t id = 3; id <= 4; id++)
		(void)answer_to((struct paxos_message){
		    .from = id, .kind = PAXOS_REMEMBER, .nonce = r2_nonce });
	clock_pass(PAXOS_ELECTION_MS); /* it hears r1 no more */
}

/* E12: a value that does not fit the state that it names was made by a
 * registrar with corrupt memory. Once chosen, it would stop the whole
 * cluster. */
TEST(engine_on_message__value_not_applicable__differs, FIXTURE)
{
	struct arena arena;

	meet_three();
	arena_init(&arena);
	struct paxos_message accept = { .kind = PAXOS_ACCEPT,
		.from = 3,
		.ballot = { 100, 3 },
		.value = make_value(&arena, removed),
		.slot = status_of(r2.engine).slot_applied + 1 };
	assert_int_equal(answer_to(accept), PAXOS_DIFFERS);
	accept.value = make_value(&arena, removed_private);
	assert_int_equal(answer_to(accept), PAXOS_DIFFERS);
	accept.value = make_value(&arena, added);
	assert_int_equal(answer_to(accept), PAXOS_ACCEPTED);
	arena_fini(&arena);
}

/* An ACCEPT of registrar 3 for r2's next slot. */
static struct paxos_message
accept_of(struct blob value)
{
	return (struct paxos_message){ .kind = PAXOS_ACCEPT,
		.from = 3,
		.ballot = { 100, 3 },
		.value = value,
		.slot = status_of(r2.engine).slot_applied + 1 };
}

/* Make a transaction that gives +12 to a carrier, and has no event. */
static struct transaction
silent_transaction(struct arena *arena)
{
	const struct name_change change = { .owner = blob_of_text("\0011\0012"),
		.added = { (const uint8_t *)"\0\20\0\0\0\74\0\1\0\11\10ocn=5678", 19 } };

	return (struct transaction){ .changes = arena_copy(arena, &change, sizeof change),
		.n_changes = 1 };
}

/* E12: a value without the events of its changes is neither accepted nor
 * learned. */
TEST(engine_on_message__events_omitted__not_accepted, FIXTURE)
{
	struct history_event event = { .kind = EVENT_ALLOCATED, .to = "5678" };
	struct arena arena;

	meet_three();
	arena_init(&arena);
	struct transaction transaction = silent_transaction(&arena);
	struct blob value = value_with(&arena, transaction, 0, "r3");
	assert_int_equal(answer_to(accept_of(value)), PAXOS_DIFFERS);
	assert_int_equal(engine_on_changeset(r2.engine, 3, value), ERR_DIVERGED);
	assert_true(tn_push(&event.number, 1) && tn_push(&event.number, 2));
	transaction.events = events_encode(&arena, &event, 1);
	value = value_with(&arena, transaction, 0, "r3");
	assert_int_equal(answer_to(accept_of(value)), PAXOS_ACCEPTED);
	arena_fini(&arena);
}

/* E12: the same if the message also confirms the slot before, so that the value
 * cannot be checked when it arrives. */
TEST(engine_on_message__value_behind_a_confirmation__checked, FIXTURE)
{
	struct changeset_header header;
	struct arena arena;

	meet_three();
	arena_init(&arena);
	struct paxos_message m = accept_of(value_of(&arena, NULL, 0));
	assert_int_equal(answer_to(m), PAXOS_ACCEPTED);
	assert_int_equal(changeset_peek(&header, m.value), OK);
	hash_ops_sodium.blake2b(&header.previous, m.value.data, m.value.len);
	m.applied_slot = m.slot;
	m.applied_hash = header.previous;
	m.slot = ++header.slot;
	m.run = (struct paxos_run){ .incarnation = 100, .nonce = 1 };
	const struct transaction transaction = silent_transaction(&arena);
	assert_int_equal(changeset_encode(&arena, &m.value, &header, &transaction, 1), OK);
	hash_ops_sodium.blake2b(&m.hash, m.value.data, m.value.len);
	r2.n_mail = 0;
	assert_int_equal(engine_on_message(r2.engine, &m), OK);
	assert_int_equal(word_of_r2(PAXOS_DIFFERS).slot, m.slot);
	arena_fini(&arena);
}

/* Rule: a voter refuses a proposer that it knows to be false: no voter, or
 * itself. That of a value which is proposed again may be another voter. */
TEST(engine_on_message__false_proposer__not_accepted, FIXTURE)
{
	static const char *const names[] = { "", "r9", "r2", "r1" };
	struct arena arena;

	meet_three();
	arena_init(&arena);
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(answer_to(accept_of(value_with(
				     &arena, (struct transaction){ .n_changes = 0 }, 0, names[i]))),
		    i < 3 ? PAXOS_DIFFERS : PAXOS_ACCEPTED);
	arena_fini(&arena);
}

/* E12, P4: a value that does not fit may be chosen all the same. So a candidate
 * that cannot propose it again does not count the promise that reports it. */
TEST(engine_on_message__promise_of_such_a_value__not_counted, FIXTURE)
{
	struct paxos_message m = { .kind = PAXOS_PREVOTE_GRANTED, .from = 3 };
	struct arena arena;

	meet_three();
	r2.n_mail = 0;
	clock_pass((uint64_t)2 * PAXOS_ELECTION_MS);
	engine_run(r2.engine);
	m.nonce = word_of_r2(PAXOS_PREVOTE).nonce;
	(void)answer_to(m);
	m.from = 4;
	(void)answer_to(m);
	const struct paxos_message prepare = word_of_r2(PAXOS_PREPARE);
	m = (struct paxos_message){
		.kind = PAXOS_PROMISE, .from = 3, .ballot = prepare.ballot, .slot = prepare.slot
	};
	(void)answer_to(m);
	arena_init(&arena);
	m.from = 4;
	m.accepted = (struct accepted){ .is_set = true,
		.slot = m.slot + 1,
		.ballot = { 1, 4 },
		.value = make_value(&arena, removed) };
	(void)answer_to(m);
	assert_false(engine_has_leader(r2.engine));
	m.accepted.value = make_value(&arena, added);
	(void)answer_to(m);
	assert_true(engine_has_leader(r2.engine));
	arena_fini(&arena);
}

/* Rule: if a registrar is asked for changesets and sends none, others are
 * asked, too. */
TEST(engine_run__nothing_comes__another_one_asked, FIXTURE)
{
	join();
	engine_on_connect(r2.engine, 1);
	engine_on_connect(r2.engine, 3);
	struct submission *there = submit(r1.engine, add_number());
	hear_leader();
	engine_run(r2.engine);
	assert_int_equal(r2.asked, 1);
	engine_run(r2.engine);
	assert_int_equal(r2.n_asked, 1);
	clock_pass(1000);
	assert_true(engine_deadline(r2.engine) <= clock_mono_ms());
	engine_run(r2.engine);
	assert_int_equal(r2.n_asked, 2);
	assert_int_equal(r2.asked, 3);
	catch_up();
	engine_on_fetch_end(r2.engine, 1, 0);
	engine_on_fetch_end(r2.engine, 1, 0);
	engine_run(r2.engine);
	assert_int_equal(r2.n_asked, 2);
	forget(there);
}

/* Rule: after fetches that end at once and bring nothing, the pauses grow. A
 * removed registrar fetches nothing. */
TEST(engine_run__refused_again_and_again__asked_less_often, FIXTURE)
{
	enum { STEP_MS = 10, SPAN_MS = 10000 };

	join();
	engine_on_connect(r2.engine, 1);
	struct submission *there = submit(r1.engine, add_number());
	hear_leader();
	for (unsigned ms = 0; ms < SPAN_MS; ms += STEP_MS) {
		unsigned n = r2.n_asked;
		engine_run(r2.engine);
		if (r2.n_asked > n)
			engine_on_fetch_end(r2.engine, 1, 0);
		clock_pass(STEP_MS);
	}
	assert_in_range(r2.n_asked, 10, 20);
	engine_on_removed(r2.engine, 1);
	r2.n_asked = 0;
	clock_pass(SPAN_MS);
	engine_run(r2.engine);
	assert_int_equal(r2.n_asked, 0);
	forget(there);
}

/* Let r2 begin a fetch for a new slot, and end the fetch with or without that slot. */
static void
fetch_once(bool is_empty)
{
	forget(submit(r1.engine, add_number()));
	hear_leader();
	engine_run(r2.engine);
	assert_int_equal(r2.engine->catch_up.n_fetches, 1);
	if (!is_empty)
		catch_up();
	engine_on_fetch_end(r2.engine, 1, 0);
}

/* Return the pause that r2 would make after its last fetch, if it learned of another slot now. */
static uint64_t
next_pause_ms(void)
{
	const struct engine *engine = r2.engine;

	r2.engine->consensus.newest_slot = engine->machine.at.slot + 1;
	return engine_deadline(engine) - engine->catch_up.since_ms;
}

/* Rule: a learner fetches its slots in batches, but hardly pauses while a client waits for one. It
 * still backs off from a registrar that sends nothing. */
TEST(engine_deadline__client_waits_at_learner__short_pause, FIXTURE)
{
	join();
	fetch_once(false);
	assert_int_equal(next_pause_ms(), 50);
	struct submission *asked = submit(r2.engine, add_number());
	struct submission *there = submit(r1.engine, asked->request);
	engine_on_result(r2.engine, r2.tag, there);
	assert_in_range(next_pause_ms(), 1, 5);
	fetch_once(true);
	assert_int_equal(next_pause_ms(), 50);
	catch_up();
	assert_ptr_equal(asked->arg, asked);
	forget(there);
	forget(asked);
}

/* Rule: a timeout blames the lack of a majority only if there is no leader. */
TEST(engine_run__timeout__reason_depends_on_leader, FIXTURE)
{
	join();
	struct submission *slow = submit(r2.engine, add_number());
	slow->since_ms -= ENGINE_TIMEOUT_MS;
	engine_run(r2.engine);
	assert_int_equal(slow->status, ERR_NO_QUORUM);
	assert_null(strstr(slow->outcome.reason.text, "majority"));
	assert_non_null(strstr(slow->outcome.reason.text, "has a leader"));
	struct submission *alone = submit(r2.engine, add_number());
	engine_on_disconnect(r2.engine, 1);
	clock_pass(ENGINE_TIMEOUT_MS);
	engine_run(r2.engine);
	assert_int_equal(alone->status, ERR_NO_QUORUM);
	assert_non_null(strstr(alone->outcome.reason.text, "no majority"));
	forget(alone);
	forget(slow);
}

/* Rule: a request that was lost on the way to the leader expires, however
 * many others are decided meanwhile. */
TEST(engine_run__forwarded_and_lost__given_up, FIXTURE)
{
	join();
	struct submission *lost = submit(r2.engine, add_number());
	struct submission *there = submit(r1.engine, add_number());
	catch_up();
	engine_run(r2.engine);
	assert_null(lost->arg);
	lost->since_ms -= ENGINE_TIMEOUT_MS;
	engine_run(r2.engine);
	assert_ptr_equal(lost->arg, lost);
	assert_int_equal(lost->status, ERR_NO_QUORUM);
	assert_int_equal(status_of(r2.engine).n_timeouts, 1);
	forget(there);
	forget(lost);
}

/* Let seconds pass in which only small messages get through. */
static void
talk_for(unsigned seconds)
{
	for (unsigned i = 0; i < 4 * seconds; i++) {
		hear_leader();
		talk();
		if (i % 4 == 3) {
			engine_tick(r1.engine);
			engine_tick(r2.engine);
		}
	}
}

/* The lag of r2 as the leader sees it. */
static uint64_t
lag_at_leader_ms(void)
{
	static struct engine_cluster cluster;

	memset(&cluster, 0, sizeof cluster);
	engine_cluster(r1.engine, &cluster);
	return cluster.peers[1].lag_ms;
}

/* Rule: one missing slot ages at both ends, through new connections and jumps
 * of the wall clock, until it is applied. */
TEST(engine_tick__one_slot_does_not_arrive__ages_at_both_ends, FIXTURE)
{
	join();
	forget(submit(r1.engine, add_number()));
	talk_for(4);
	engine_on_connect(r1.engine, 2);
	engine_on_connect(r2.engine, 1);
	fake_wall_off_ms = 0 - (uint64_t)3000;
	talk_for(4);
	fake_wall_off_ms = 0;
	assert_int_equal(status_of(r2.engine).lag_ms, 7000);
	assert_int_equal(lag_at_leader_ms(), 7000);
	catch_up();
	hear_leader();
	talk();
	assert_int_equal(status_of(r2.engine).lag_ms, 0);
	assert_int_equal(lag_at_leader_ms(), 0);
}

/* Rule: a slot in flight leaves a follower caught up; one that stays missing
 * does not, although the leader is heard. */
TEST(engine_status__slot_stays_missing__is_not_caught_up, FIXTURE)
{
	meet_three();
	struct paxos_message beat = { .kind = PAXOS_HEARTBEAT, .from = 3, .ballot = { 100, 3 } };

	(void)answer_to(beat);
	(void)answer_to(beat);
	engine_tick(r2.engine);
	beat.applied_slot = status_of(r2.engine).slot_applied + 1;
	(void)answer_to(beat);
	engine_tick(r2.engine);
	assert_true(status_of(r2.engine).is_caught_up);
	engine_tick(r2.engine);
	assert_true(status_of(r2.engine).has_quorum);
	assert_false(status_of(r2.engine).is_caught_up);
}

/* Rule: a proposal that never arrives ages, until a leader abandons it. */
TEST(engine_tick__proposal_does_not_arrive__ages, FIXTURE)
{
	struct paxos_message beat = { .kind = PAXOS_HEARTBEAT, .from = 3, .ballot = { 100, 3 } };

	meet_three();
	beat.slot = status_of(r2.engine).slot_applied + 1;
	for (int i = 0; i < 5; i++) {
		(void)answer_to(beat);
		(void)answer_to(beat);
		engine_tick(r2.engine);
		clock_pass(1000);
	}
	assert_int_equal(status_of(r2.engine).lag_ms, 5000);
	beat.slot = 0;
	(void)answer_to(beat);
	engine_tick(r2.engine);
	assert_int_equal(status_of(r2.engine).lag_ms, 0);
}

/* Rule: a voter that refuses our pre-vote hears a leader, so only our link to
 * that one is down. */
TEST(engine_status__prevote_refused__names_the_leader, FIXTURE)
{
	meet_three();
	r2.n_mail = 0;
	clock_pass((uint64_t)2 * PAXOS_ELECTION_MS);
	engine_run(r2.engine);
	assert_string_equal(status_of(r2.engine).unheard_leader, "");
	(void)answer_to((struct paxos_message){ .kind = PAXOS_REFUSED,
	    .from = 4,
	    .ballot = { 100, 3 },
	    .nonce = word_of_r2(PAXOS_PREVOTE).nonce });
	assert_string_equal(status_of(r2.engine).unheard_leader, "r3");
	clock_pass((uint64_t)2 * PAXOS_ELECTION_MS);
	engine_run(r2.engine);
	assert_string_equal(status_of(r2.engine).unheard_leader, "");
}

/* Rule: while the disk is nearly full, a request that was forwarded before is
 * not refused: the leader may have decided it. */
TEST(engine_run__forwarded_and_disk_low__result_awaited, FIXTURE)
{
	join();
	struct submission *asked = submit(r2.engine, add_number());
	struct submission *lost = submit(r2.engine, add_number());
	assert_int_equal(r2.n_forwarded, 2);
	struct submission no = { .status = ERR_REFUSED };
	r2.engine->monitor.low_disk_bytes = UINT64_MAX;
	engine_run(r2.engine);
	engine_on_disconnect(r2.engine, 1);
	engine_run(r2.engine);
	assert_null(asked->arg);
	assert_null(lost->arg);
	engine_on_result(r2.engine, r2.tag - 1, &no);
	assert_int_equal(asked->status, ERR_REFUSED);
	lost->since_ms -= ENGINE_TIMEOUT_MS;
	engine_run(r2.engine);
	assert_int_equal(lost->status, ERR_NO_QUORUM);
	forget(asked);
	forget(lost);
}

/* Rule: while the disk is nearly full, values of others are not even checked:
 * that would read the store. */
TEST(engine_on_changeset__disk_low__ignored_until_there_is_space, FIXTURE)
{
	static const uint8_t bad[] = "?";

	join();
	struct submission *there = submit(r1.engine, add_number());
	const uint64_t slot = status_of(r2.engine).slot_applied;
	r2.engine->monitor.low_disk_bytes = UINT64_MAX;
	engine_run(r2.engine);
	assert_int_equal(engine_on_changeset(r2.engine, 1, (struct blob){ bad, sizeof bad }), OK);
	assert_int_equal(engine_on_changeset(r2.engine, 1, applied_value(slot + 1)), OK);
	assert_int_equal(status_of(r2.engine).slot_applied, slot);
	r2.engine->monitor.low_disk_bytes = 0;
	engine_run(r2.engine);
	catch_up();
	assert_int_equal(status_of(r2.engine).slot_applied, slot + 1);
	forget(there);
}

/* Rule: a registrar without others serves its zone for as long as its disk is
 * full. */
TEST(engine_tick__no_others_and_disk_low__never_expires, FIXTURE)
{
	static const uint64_t week_ms = UINT64_C(7) * 24 * 3600 * 1000;

	engine_tick(r1.engine);
	r1.engine->monitor.low_disk_bytes = UINT64_MAX;
	for (int i = 0; i < 2; i++) {
		clock_pass(week_ms + 1);
		engine_run(r1.engine);
		engine_tick(r1.engine);
		assert_false(engine_has_leader(r1.engine));
		assert_int_equal(r1.membership_state, ENGINE_CURRENT);
	}
}

/* Rule: a registrar counts as removed when a majority of the other voters
 * that it knows says so; one voter is not enough, and those that do not vote
 * are not counted. It remembers this after a restart. */
TEST(engine_on_removed__word_of_a_quorum__removed, FIXTURE)
{
	struct engine_config config = config_of(&r2, "r2");

	join();
	for (uint32_t i = 2; i < 200; i++)
		engine_on_removed(r2.engine, i);
	assert_false(engine_is_removed(r2.engine));
	assert_string_equal(status_of(r2.engine).role, "joining");
	engine_on_removed(r2.engine, 1); /* all of them vote */
	assert_true(engine_is_removed(r2.engine));
	assert_string_equal(status_of(r2.engine).role, "removed");
	engine_close(r2.engine);
	r2.engine = NULL;
	assert_int_equal(engine_open(&r2.engine, &config, &reason), ERR_REFUSED);
	assert_non_null(strstr(reason.text, "was removed"));
}

/* Rule: a majority of the other voters is enough, without this one's own
 * voice. */
TEST(engine_on_removed__one_of_three_gone__removed, FIXTURE)
{
	join_three();
	engine_on_removed(r2.engine, 2);
	engine_on_removed(r2.engine, 3);
	assert_false(engine_is_removed(r2.engine));
	engine_on_removed(r2.engine, 4);
	assert_true(engine_is_removed(r2.engine));
}

/* Rule: an expired registrar believes a single voter that it knows. */
TEST(engine_on_removed__expired__one_is_enough, FIXTURE)
{
	static const uint64_t week_ms = UINT64_C(7) * 24 * 3600 * 1000;

	join_three();
	engine_tick(r2.engine);
	engine_on_removed(r2.engine, 3);
	clock_pass(week_ms + 1);
	engine_run(r2.engine);
	engine_tick(r2.engine);
	assert_int_equal(r2.membership_state, ENGINE_EXPIRED);
	assert_false(engine_is_removed(r2.engine));
	engine_on_removed(r2.engine, 3); /* each time that it is asked */
	assert_true(engine_is_removed(r2.engine));
}

/* Rule: a leader's claim of a later slot is believed until a quorum denies it, so a faulty leader
 * cannot make the others stop answering. */
TEST(engine_status__quorum_denies_leaders_slot__has_all_slots, FIXTURE)
{
	join_three();
	const uint64_t slot = status_of(r2.engine).slot_applied;
	struct consensus *consensus = &r2.engine->consensus;
	assert_true(status_of(r2.engine).has_all_slots);
	consensus->newest_slot = slot + 1000;
	for (uint32_t id = 3; id <= 4; id++) {
		assert_false(status_of(r2.engine).has_all_slots);
		(void)catch_up_begin(&r2.engine->catch_up, consensus, slot);
		engine_on_fetch_end(r2.engine, id, slot);
	}
	assert_true(status_of(r2.engine).has_all_slots);
	clock_pass(CATCH_UP_DENIAL_MS);
	assert_false(status_of(r2.engine).has_all_slots);
}

/* Rule: a registrar that has heard of no quorum for a week, or for the SOA's
 * EXPIRE, does not serve the zone. The time that has passed counts, even if
 * the wall clock was set meanwhile, or the registrar was down. */
TEST(engine_tick__alone_and_clock_jumps__serves_a_week, FIXTURE)
{
	static const uint64_t day_ms = UINT64_C(24) * 3600 * 1000;
	struct engine_config config = config_of(&r2, "r2");

	join();
	engine_tick(r2.engine);
	clock_pass(2 * PAXOS_ELECTION_MS);
	engine_run(r2.engine);
	assert_false(engine_has_leader(r2.engine));
	fake_wall_off_ms = 365 * day_ms;
	engine_tick(r2.engine);
	assert_int_equal(r2.membership_state, ENGINE_CURRENT);
	fake_wall_off_ms = 0;
	engine_tick(r2.engine);
	engine_close(r2.engine);
	fake_wall_off_ms = 0 - 365 * day_ms;
	assert_int_equal(engine_open(&r2.engine, &config, &reason), OK);
	engine_tick(r2.engine);
	fake_wall_off_ms = 0;
	clock_pass(6 * day_ms);
	engine_tick(r2.engine);
	assert_int_equal(r2.membership_state, ENGINE_CURRENT);
	clock_pass(day_ms + 1);
	engine_tick(r2.engine);
	assert_int_equal(r2.membership_state, ENGINE_EXPIRED);
	hear_leader();
	engine_tick(r2.engine);
	assert_int_equal(r2.membership_state, ENGINE_CURRENT);
}

/* Rule: an expired registrar serves again when it has caught up, not when it
 * hears a leader. A restart, with or without its memory, changes nothing. */
TEST(engine_tick__expired_and_behind__serves_when_caught_up, FIXTURE)
{
	struct engine_config config = config_of(&r2, "r2");
	char path[STATE_FILE_MAX];

	join();
	engine_tick(r2.engine);
	forget(submit(r1.engine, add_number()));
	clock_pass(UINT64_C(8) * 24 * 3600 * 1000);
	for (int i = 0; i < 3; i++) {
		state_dir_file(path, &r2.engine->dir, "peers");
		engine_close(r2.engine);
		if (i == 2)
			assert_int_equal(unlink(path), 0);
		r2.membership_state = ENGINE_CURRENT;
		assert_int_equal(engine_open(&r2.engine, &config, &reason), OK);
		assert_int_equal(r2.membership_state, ENGINE_EXPIRED);
		hear_leader();
		engine_tick(r2.engine);
		assert_true(engine_has_leader(r2.engine));
		assert_int_equal(r2.membership_state, ENGINE_EXPIRED);
	}
	catch_up();
	/* under load, the next slot is always missing */
	step_of(3, REGISTRAR_INVITED);
	hear_leader();
	engine_tick(r2.engine);
	assert_int_equal(r2.membership_state, ENGINE_CURRENT);
}

/* E8: a registrar that has lost promises never votes again in its cluster,
 * whichever registrars it can reach; but it follows the leader. recover makes
 * another cluster of it. */
TEST(engine_open__state_was_lost__follows_only, FIXTURE)
{
	const struct engine_config config = config_of(&r2, "r2");
	struct state_dir opened;

	meet_three();
	(void)answer_to((struct paxos_message){ .kind = PAXOS_REMEMBER,
	    .from = 3,
	    .slot = status_of(r2.engine).slot_applied + 2,
	    .proof = proof_of_vote(&r2.engine->consensus.px, (struct ballot){ 0 },
		status_of(r2.engine).slot_applied + 2),
	    .nonce = r2_nonce });
	for (int i = 0; i < 2; i++) {
		assert_int_not_equal(answer_to((struct paxos_message){
					 .kind = PAXOS_PREPARE, .from = 3, .ballot = { 1000, 3 } }),
		    PAXOS_PROMISE);
		assert_false(status_of(r2.engine).is_handshake_done);
		assert_non_null(strstr(status_of(r2.engine).problem, "r3 remembers more"));
		(void)answer_to((struct paxos_message){
		    .kind = PAXOS_HEARTBEAT, .from = 3, .ballot = { 1000, 3 } });
		assert_string_equal(status_of(r2.engine).leader, "r3");
		engine_close(r2.engine);
		assert_int_equal(engine_open(&r2.engine, &config, &reason), OK);
	}
	engine_close(r2.engine);
	assert_int_equal(state_dir_open(&opened, r2.state, "r2", &reason), OK);
	state_dir_mark_lost(&opened, "");
	state_dir_close(&opened);
	assert_int_equal(engine_open(&r2.engine, &config, &reason), OK);
	assert_string_equal(status_of(r2.engine).problem, "");
}

/* Request a key for secondaries, as `key add` does. */
static struct submission *
add_key(const char *text)
{
	static const uint8_t secret[32];
	uint8_t sealed[sizeof secret + SEAL_EXTRA];
	struct key_record key = {
		.role = ROLE_TRANSFER, .algorithm = MAC_SHA256, .sealed = { sealed, sizeof sealed }
	};
	struct request request = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" } };
	struct dname name;
	struct arena arena;

	arena_init(&arena);
	secret_seal(sealed, secret, sizeof secret, engine_secrets(r1.engine));
	assert_int_equal(dname_parse(&name, text, strlen(text), NULL), OK);
	assert_int_equal(
	    key_add_request(&arena, &request, &name, &key, (struct blob){ .data = NULL }), OK);
	struct submission *submission = submit(r1.engine, request);
	arena_fini(&arena);
	return submission;
}

/* E10: a change of a key is answered when all connected registrars have it. */
TEST(engine_run__key_added__answered_when_the_others_have_it, FIXTURE)
{
	join();
	engine_on_connect(r1.engine, 2);
	struct submission *number = submit(r1.engine, add_number());
	assert_ptr_equal(number->arg, number); /* messages about keys only */
	struct submission *key = add_key("k1.");
	engine_run(r1.engine);
	assert_null(key->arg);
	catch_up();
	hear_leader();
	talk();
	engine_run(r1.engine);
	assert_ptr_equal(key->arg, key);
	assert_int_equal(key->status, OK);
	assert_int_equal(key->outcome.rcode, 0);
	assert_int_equal(key->slot, status_of(r2.engine).slot_applied);
	assert_int_equal(key->n_changed, 1);
	forget(number);
	forget(key);
}

/* E10: a registrar that is down or silent delays a key change only briefly. */
TEST(engine_run__key_added_and_other_silent__answered_in_time, FIXTURE)
{
	join();
	struct submission *down = add_key("k1.");
	assert_ptr_equal(down->arg, down);
	engine_on_connect(r1.engine, 2);
	struct submission *silent = add_key("k2.");
	clock_pass(PAXOS_ELECTION_MS - 1);
	engine_run(r1.engine);
	assert_null(silent->arg);
	assert_true(engine_deadline(r1.engine) <= clock_mono_ms() + 1);
	clock_pass(1);
	engine_run(r1.engine);
	assert_ptr_equal(silent->arg, silent);
	assert_int_equal(silent->status, OK);
	forget(down);
	forget(silent);
}

static void
join_as_voter(void)
{
	join();
	for (int i = 0; i < 20; i++) {
		clock_pass(250);
		engine_tick(r1.engine); /* makes it a voter when it has caught up */
		engine_run(r1.engine);
		engine_run(r2.engine);
		catch_up();
		talk();
	}
}

static unsigned n_tentative;

static void
on_proposed(struct submission *submission)
{
	n_tentative++;
	engine_on_result(r2.engine, r2.tag, submission);
}

/* Let r1 decide a request. r2 gets only the tentative result, if there is one.
 * @return whether there is. */
static bool
decide_forwarded(struct request request)
{
	struct submission *there = submission_create();
	const uint64_t slot = status_of(r1.engine).slot_applied;

	there->request = request;
	there->proposed = on_proposed;
	n_tentative = 0;
	engine_submit(r1.engine, there);
	engine_run(r1.engine);
	assert_int_equal(status_of(r1.engine).slot_applied, slot + 1);
	return n_tentative > 0;
}

/* E15: a tentative result is the answer once its value is applied. */
TEST(engine_on_result__tentative_value_chosen__answered, FIXTURE)
{
	join();
	struct submission *asked = submit(r2.engine, add_number());
	assert_true(decide_forwarded(asked->request));
	assert_null(asked->arg);
	catch_up();
	assert_ptr_equal(asked->arg, asked);
	assert_int_equal(asked->status, OK);
	assert_int_equal(asked->slot, status_of(r2.engine).slot_applied);
	assert_true(asked->n_changed > 0);
	forget(asked);
}

/* Give r2 a tentative refusal, for a value that will never be chosen. */
static void
refuse_tentatively(void)
{
	const struct submission result = { .slot = status_of(r2.engine).slot_applied + 1,
		.value = { { 1 } },
		.outcome = { .rcode = 6 /* YXDOMAIN */ } };

	engine_on_result(r2.engine, r2.tag, &result);
}

/* E15: if another value wins the slot, the request is forwarded again, and its
 * answer has nothing of the first result. */
TEST(engine_on_result__another_value_wins__asked_again, FIXTURE)
{
	join();
	struct submission *asked = submit(r2.engine, add_number());
	refuse_tentatively();
	step_of(3, REGISTRAR_INVITED);
	catch_up();
	engine_run(r2.engine);
	assert_null(asked->arg);
	assert_int_equal(r2.n_forwarded, 2);
	assert_true(decide_forwarded(asked->request));
	catch_up();
	assert_ptr_equal(asked->arg, asked);
	assert_int_equal(asked->outcome.rcode, 0);
	forget(asked);
}

/* E7: a request with a tentative result is still forwarded again if the
 * connection breaks or the leader steps down, and still times out. */
TEST(engine_on_result__tentative_and_undecided__still_pending, FIXTURE)
{
	const struct submission no = { .status = ERR_NOT_LEADER };

	join();
	struct submission *asked = submit(r2.engine, add_number());
	refuse_tentatively();
	engine_on_disconnect(r2.engine, 1);
	engine_run(r2.engine);
	assert_int_equal(r2.n_forwarded, 2);
	refuse_tentatively();
	engine_on_result(r2.engine, r2.tag, &no);
	clock_pass(20);
	engine_run(r2.engine);
	assert_int_equal(r2.n_forwarded, 3);
	refuse_tentatively();
	clock_pass(ENGINE_TIMEOUT_MS);
	hear_leader();
	engine_run(r2.engine);
	assert_int_equal(asked->status, ERR_NO_QUORUM);
	assert_int_equal(asked->outcome.rcode, 0);
	assert_int_equal(asked->slot, 0);
	forget(asked);
}

/* E10: changes of keys and of the membership have only a final result. */
TEST(requests_on_proposed__key_or_member__no_tentative_result, FIXTURE)
{
	const struct name_change changes[] = { { .owner = key_subtree() },
		{ .owner = registrar_subtree() }, { .owner = blob_of_text("\0011") } };

	join();
	n_tentative = 0;
	for (unsigned i = 0; i < 3; i++) {
		struct submission one = { .proposed = on_proposed,
			.outcome.transaction = { .changes = &changes[i], .n_changes = 1 } };
		requests_on_proposed(&(struct queue){ &one, &one, 1 }, 9, &(struct hash){ { 1 } });
		assert_int_equal(n_tentative, i == 2);
	}
}

/* E9: a recover that ends before the cluster has another id has decided
 * nothing alone. The other registrars may decide otherwise what this one had
 * accepted. */
TEST(recover_alone__ended_before_new_cluster__nothing_decided, FIXTURE)
{
	struct engine_config config = config_of(&r1, "r1");
	const struct known_serials none = { .n = 0 };
	char path[STATE_FILE_MAX];
	struct recovery done;

	join_as_voter();
	const struct dname zone = engine_identity(r1.engine)->zone;
	uint64_t slot = status_of(r1.engine).slot_applied;
	const uint32_t serial = status_of(r1.engine).serial;
	struct submission *asked = submit(r1.engine, add_number());
	assert_int_equal(r1.n_mail, 1);
	assert_int_equal(r1.mail[0].kind, PAXOS_ACCEPT);
	clock_pass(ENGINE_TIMEOUT_MS);
	engine_run(r1.engine);
	assert_int_equal(asked->status, ERR_NO_QUORUM);
	engine_close(r1.engine);
	/* where recover writes the new identity */
	snprintf(path, sizeof path, "%s/identity.new", r1.state);
	assert_int_equal(mkdir(path, 0700), 0);
	assert_int_equal(recover_alone(&conf, &zone, &none, &done, &reason), ERR_IO);
	arena_fini(&done.ended.arena);
	assert_int_equal(rmdir(path), 0);
	assert_int_equal(engine_open(&r1.engine, &config, &reason), OK);
	assert_int_equal(status_of(r1.engine).slot_applied, slot);
	engine_close(r1.engine);
	assert_int_equal(recover_alone(&conf, &zone, &none, &done, &reason), OK);
	arena_fini(&done.ended.arena);
	assert_int_equal(done.n_removed, 1);
	assert_int_equal(engine_open(&r1.engine, &config, &reason), OK);
	/* The value has neither its old slot nor its old serial. */
	const uint64_t moved = store_slot_after(engine_store(r1.engine), slot);
	assert_true(moved > slot + SLOT_BUMP_MIN);
	/* after it: the serial, and the removal of r2 */
	assert_int_equal(status_of(r1.engine).slot_applied, moved + 2);
	assert_int_equal(status_of(r1.engine).serial, serial + moved - slot + 1);
	assert_false(store_slot_of_serial(engine_store(r1.engine), serial + 1, &slot));
	forget(asked);
}

/* Rule: a change of the cluster can be renumbered, although its record names
 * the old slot. */
TEST(recover_alone__invitation_accepted__decided, FIXTURE)
{
	const struct registrar_record now = { .state = REGISTRAR_INVITED, .id = 3 };
	struct request request = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" } };
	const struct known_serials none = { .n = 0 };
	struct engine_config config = config_of(&r1, "r1");
	struct recovery done;
	struct arena arena;

	join_as_voter();
	const struct dname zone = engine_identity(r1.engine)->zone;
	const struct registrar_step how = {
		.table = engine_members(r1.engine), .name = "r3", .apex = &zone, .now = &now
	};
	arena_init(&arena);
	assert_int_equal(registrar_request(&arena, &request, &how), OK);
	struct submission *asked = submit(r1.engine, request);
	clock_pass(ENGINE_TIMEOUT_MS);
	engine_run(r1.engine);
	assert_int_equal(asked->status, ERR_NO_QUORUM);
	engine_close(r1.engine);
	assert_int_equal(recover_alone(&conf, &zone, &none, &done, &reason), OK);
	arena_fini(&done.ended.arena);
	assert_int_equal(done.n_removed, 2);
	assert_int_equal(engine_open(&r1.engine, &config, &reason), OK);
	forget(asked);
	arena_fini(&arena);
}

/* Propose to r2 that a name has this record alone. @param type 0: none.
 * @return whether r2 accepts that. */
static bool
accepts_all(const char *owner, const struct record *records, size_t n)
{
	struct name_change change = { .owner = blob_of_text(owner) };
	struct node node;

	assert_int_equal(store_get(engine_store(r2.engine), change.owner, &slots_arena, &node), OK);
	change.removed = node.rrsets;
	assert_int_equal(rrsets_build(&slots_arena, &change.added, records, n), OK);
	struct history_event event = { .kind = EVENT_KEY_CREATED, .detail = blob_of_text("k") };
	if (n > 0 && records[0].type == TYPE_REGISTRAR_RECORD)
		event = (struct history_event){ .kind = EVENT_MEMBER_CHANGED,
			.owner = change.owner,
			.detail = blob_of_text("learner") };
	const struct transaction transaction = { .changes = &change,
		.n_changes = 1,
		.events = events_encode(&slots_arena, &event, n > 0) };
	const struct paxos_message accept = { .kind = PAXOS_ACCEPT,
		.from = 3,
		.ballot = { status_of(r2.engine).round + 1, 3 },
		.value = value_with(&slots_arena, transaction, 0, "r3"),
		.slot = status_of(r2.engine).slot_applied + 1 };
	return answer_to(accept) == PAXOS_ACCEPTED;
}

static bool
accepts(const char *owner, uint16_t type, struct blob rdata)
{
	const struct record record = { .type = type, .rdata = rdata };

	return accepts_all(owner, &record, type != 0);
}

static bool
accepts_registrar(uint32_t id, uint64_t slot)
{
	const struct registrar_record record = {
		.state = REGISTRAR_LEARNER, .id = id, .slot = slot
	};
	uint8_t rdata[REGISTRAR_RDATA_MAX];

	return accepts("\11_registry\12_registrar\2r5", TYPE_REGISTRAR_RECORD,
	    (struct blob){ rdata, registrar_encode(rdata, &record) });
}

static bool
accepts_key(uint32_t version, bool has_alias)
{
	const struct key_record key = { .version = version,
		.state = KEY_ACTIVE,
		.role = ROLE_AUTHORITY,
		.algorithm = MAC_SHA256,
		.sealed = blob_of_text("sealed") };
	uint8_t rdata[KEY_RDATA_MAX];
	const struct record records[] = {
		{ .type = TYPE_KEY_RECORD, .rdata = { rdata, key_encode(rdata, &key) } },
		{ .type = TYPE_CNAME, .rdata = { (const uint8_t *)"", 1 } },
	};

	return accepts_all("\11_registry\4_key\1k", records, has_alias ? 2 : 1);
}

/* E12: a value may fit the state, and still leave one with which no registrar
 * can go on, or start again. */
TEST(engine_on_message__value_leaves_invalid_state__not_accepted, FIXTURE)
{
	const struct blob none = { .data = NULL };

	meet_three();
	uint64_t slot = status_of(r2.engine).slot_applied + 1;
	assert_false(accepts("", 0, none));
	assert_false(accepts_registrar(5, slot + 1));
	assert_false(accepts_registrar(5, slot - 1));
	assert_false(accepts_registrar(4, slot));
	assert_false(accepts_registrar(UINT32_MAX, slot));
	assert_true(accepts_registrar(5, slot));
	assert_false(accepts_key(UINT32_MAX, false));
	assert_false(accepts_key(1, true));
	assert_true(accepts_key(1, false));
}

/* Rule: one registrar cannot move our time by a slot that it calls chosen. If
 * others have the slot, too, our own clock is wrong. */
TEST(engine_on_changeset__dated_ahead__needs_more_voters, FIXTURE)
{
	meet_three();
	uint64_t at = status_of(r2.engine).slot_applied;
	struct blob value = value_of(&slots_arena, NULL, clock_wall_ms() + 3600000);
	for (int i = 0; i < 3; i++)
		assert_int_equal(engine_on_changeset(r2.engine, 3, value), ERR_STALE);
	assert_int_equal(engine_on_changeset(r2.engine, 4, value), OK);
	assert_int_equal(status_of(r2.engine).slot_applied, at + 1);
}

/* Rule: one faulty registrar cannot stop the others by claiming a cluster
 * version that they lack. They neither vote for it, nor call it corrupt, nor
 * exit. */
TEST(engine_on_message__unsupported_version__refused, FIXTURE)
{
	meet_three();
	engine_on_connect(r2.engine, 1);
	engine_on_connect(r2.engine, 4);
	struct blob value = value_of(&slots_arena, NULL, 0);
	uint8_t *bytes = arena_copy(&slots_arena, value.data, value.len);
	put_u16(bytes, VERSION_MAX + 1);
	value.data = bytes;
	assert_int_equal(answer_to(accept_of(value)), 0);
	for (int i = 0; i < 3; i++)
		assert_int_equal(engine_on_changeset(r2.engine, 3, value), ERR_STALE);
}

/* Rule: nobody deletes the cluster version, or sets one that the build lacks. */
TEST(engine_submit__impossible_version__refused, FIXTURE)
{
	join();
	for (size_t n = 1; n <= 2; n++) {
		const struct request_rr changes[] = {
			{ .owner = version_owner,
			    .type = TYPE_CLUSTER_VERSION,
			    .rclass = CLASS_ANY },
			version_change(&slots_arena, VERSION_MAX + 1),
		};
		struct request request = add_number();
		request.channel = CHANNEL_CONTROL;
		request.changes = changes;
		request.n_changes = n;
		struct submission *submission = submit(r1.engine, request);
		assert_non_null(strstr(submission->outcome.reason.text, "cluster version"));
		assert_int_equal(r1.engine->machine.version, VERSION_MAX);
		forget(submission);
	}
}

/* Rule: a registrar keeps its state while a reachable quorum has no newer one.
 * Voters that are down do not prevent it from catching up. */
TEST(engine_may_fetch_snapshot__one_voter_claims_slots__no, FIXTURE)
{
	meet_three();
	engine_on_connect(r2.engine, 1);
	engine_on_connect(r2.engine, 3);
	engine_on_connect(r2.engine, 4);
	r2.engine->catch_up.n_fetches = 2;
	engine_on_fetch_end(r2.engine, 3, 1000);
	assert_false(engine_may_fetch_snapshot(r2.engine));
	engine_on_disconnect(r2.engine, 4);
	assert_false(engine_may_fetch_snapshot(r2.engine));
	r2.engine->catch_up.n_empty_fetches = CATCH_UP_RETRIES;
	assert_true(engine_may_fetch_snapshot(r2.engine));
	engine_on_connect(r2.engine, 4);
	engine_on_fetch_end(r2.engine, 4, 1000);
	assert_true(engine_may_fetch_snapshot(r2.engine));
}

/* P11: a witness needs a proof even if it has never sent us one. */
TEST(engine_on_message__witness_poses_as_old_version__ignored, FIXTURE)
{
	join_three();
	const struct paxos_message lie = { .kind = PAXOS_REMEMBER,
		.from = 3,
		.slot = 1000,
		.nonce = word_of_r2(PAXOS_HELLO).nonce };
	assert_int_equal(engine_on_message(r2.engine, &lie), OK);
	assert_string_equal(status_of(r2.engine).problem, "");
}

TEST_MAIN(start_crypto, NULL)
