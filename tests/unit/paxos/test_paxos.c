/*
 * paxos: a cluster with one voter. Each step is recorded as "event -> writes;
 * chosen value; role".
 */
#include "unit/paxos/toy_hash.h"
#include "unit/unit.h"

#include "paxos/paxos.h"

#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum { STORY_CAP = 2048, SPACE = 16 };

struct story {
	struct paxos px;
	struct paxos_output out;
	char text[STORY_CAP];
	size_t len;
	unsigned n_chosen; /* by the last step */
	uint8_t space[2][SPACE];
};

__attribute__((format(printf, 2, 3))) static void
tell(struct story *story, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	int n = vsnprintf(story->text + story->len, STORY_CAP - story->len, format, args);
	va_end(args);
	assert_true(n >= 0 && (size_t)n < STORY_CAP - story->len);
	story->len += (size_t)n;
}

static void
tell_write(struct story *story, const struct paxos_write *w)
{
	unsigned long long round = w->ballot.round;
	unsigned long long slot = w->slot;

	switch (w->kind) {
	case PAXOS_WRITE_PROMISE:
		tell(story, " promise %llu.%u", round, w->ballot.registrar);
		break;
	case PAXOS_WRITE_ACCEPTED:
		tell(story, " accepted s%llu %llu.%u %.*s#%u", slot, round, w->ballot.registrar,
		    (int)w->value.len, (const char *)w->value.data, w->hash.bytes[0]);
		break;
	case PAXOS_WRITE_CHOSEN:
		tell(story, " chosen-record s%llu#%u", slot, w->hash.bytes[0]);
		break;
	}
}

/* The caller's duty after a chosen value, with a state that only counts. */
static enum status
apply(struct paxos *px, struct paxos_output *out)
{
	const struct paxos_event applied = {
		.kind = PAXOS_APPLIED,
		.now_ms = px->now_ms,
		.state = { .slot = out->chosen[0].slot, .hash = out->chosen[0].hash },
	};

	return paxos_step(px, &applied, out);
}

static enum status
step(struct story *story, const char *name, const struct paxos_event *event)
{
	static const char *const roles[] = { "follower", "candidate", "preparing", "leader" };
	enum status status = paxos_step(&story->px, event, &story->out);

	tell(story, "%s ->", name);
	if (status != OK) {
		tell(story, " %s\n", status_text(status));
		return status;
	}
	for (unsigned i = 0; i < story->out.n_writes; i++)
		tell_write(story, &story->out.writes[i]);
	for (unsigned i = 0; i < story->out.n_chosen; i++)
		tell(story, " CHOSEN s%llu %.*s", (unsigned long long)story->out.chosen[i].slot,
		    (int)story->out.chosen[i].value.len,
		    (const char *)story->out.chosen[i].value.data);
	story->n_chosen = story->out.n_chosen;
	if (story->n_chosen > 0)
		status = apply(&story->px, &story->out);
	tell(story, "; %s%s\n", roles[story->px.role], paxos_ready(&story->px) ? ", ready" : "");
	return status;
}

static enum status
start(struct story *story, const struct paxos_durable *durable)
{
	const struct paxos_membership alone = {
		.voters = { durable->registrar },
		.n_voters = 1,
	};
	const struct paxos_start word = {
		.durable = durable,
		.membership = &alone,
		.state = { .slot = durable->applied_slot, .hash = durable->applied_hash },
		.space = { story->space[0], story->space[1] },
		.space_len = SPACE,
		.nonce = 1,
		.hash = &toy_hash_ops,
	};

	return step(story, "start",
	    &(struct paxos_event){ .kind = PAXOS_START, .now_ms = 1000, .start = &word });
}

static enum status
submit(struct story *story, const char *value)
{
	return step(story, "submit",
	    &(struct paxos_event){ .kind = PAXOS_SUBMIT,
		.now_ms = 2000,
		.value = { (const uint8_t *)value, strlen(value) },
		.hash = { { (uint8_t)value[0] } } });
}

static enum status
persisted(struct story *story, uint64_t write_seq)
{
	return step(story, "persisted",
	    &(struct paxos_event){
		.kind = PAXOS_PERSISTED, .now_ms = 3000, .write_seq = write_seq });
}

static enum status
timeout(struct story *story, uint64_t now_ms)
{
	return step(
	    story, "timeout", &(struct paxos_event){ .kind = PAXOS_TIMEOUT, .now_ms = now_ms });
}

static const struct paxos_durable fresh = { .registrar = 7, .incarnation = 1 };

/* Rule: round first, then registrar id. */
TEST(ballot_compare__pairs__total_order)
{
	static const struct ballot order[] = { { 0, 0 }, { 0, 1 }, { 1, 0 }, { 1, 5 }, { 2, 1 } };
	int n = sizeof order / sizeof order[0];

	for (int i = 0; i < n; i++) {
		for (int j = 0; j < n; j++)
			assert_int_equal(ballot_compare(order[i], order[j]), i < j ? -1 : i > j);
	}
}

/* Rule: the promise is durable first, then the accepted value, then it is
 * chosen. The CHOSEN record waits for the next write. */
TEST(paxos_step__first_run__golden)
{
	struct story story = { 0 };

	assert_int_equal(start(&story, &fresh), OK);
	assert_int_equal(persisted(&story, 1), OK);
	assert_int_equal(submit(&story, "alpha"), OK);
	assert_int_equal(persisted(&story, 2), OK);
	assert_int_equal(submit(&story, "beta"), OK);
	assert_int_equal(persisted(&story, 4), OK);
	assert_int_equal(story.out.deadline_ms, 3000 + PAXOS_FLUSH_DELAY_MS);
	assert_int_equal(timeout(&story, 3000 + PAXOS_FLUSH_DELAY_MS), OK);
	assert_int_equal(story.out.deadline_ms, UINT64_MAX);
	assert_string_equal(story.text,
	    "start -> promise 1.7; preparing\n"
	    "persisted ->; leader, ready\n"
	    "submit -> accepted s1 1.7 alpha#97; leader\n"
	    "persisted -> CHOSEN s1 alpha; leader, ready\n"
	    "submit -> chosen-record s1#97 accepted s2 1.7 beta#98; leader\n"
	    "persisted -> CHOSEN s2 beta; leader, ready\n"
	    "timeout -> chosen-record s2#98; leader, ready\n");
}

/* P4, P7: after a restart, an accepted value that may be chosen is proposed
 * again, byte for byte and in a new ballot, before any fresh value. */
TEST(paxos_step__restart_with_accepted__re_proposal)
{
	struct story story = { 0 };
	static const uint8_t value[] = "old";
	const struct paxos_durable durable = {
		.registrar = 7,
		.incarnation = 3,
		.promised = { 5, 9 },
		.applied_slot = 41,
		.accepted = { .is_set = true,
		    .slot = 42,
		    .ballot = { 4, 7 },
		    .hash = { { 111 } },
		    .value = { value, 3 } },
	};

	assert_int_equal(start(&story, &durable), OK);
	assert_int_equal(submit(&story, "early"), ERR_NOT_LEADER);
	assert_int_equal(persisted(&story, 1), OK);
	assert_memory_equal(story.out.writes[0].value.data, value, 3);
	assert_int_equal(submit(&story, "early"), ERR_BUSY);
	assert_int_equal(persisted(&story, 2), OK);
	assert_int_equal(submit(&story, "new"), OK);
	assert_string_equal(story.text,
	    "start -> promise 6.7; preparing\n"
	    "submit -> not the leader\n"
	    "persisted -> accepted s42 6.7 old#111; leader\n"
	    "submit -> busy, try again\n"
	    "persisted -> CHOSEN s42 old; leader, ready\n"
	    "submit -> chosen-record s42#111 accepted s43 6.7 new#110; leader\n");
}

/* P8: a promise or vote counts only when its write is durable. */
TEST(paxos_step__older_token__never_before_persisted)
{
	struct story story = { 0 };

	assert_int_equal(start(&story, &fresh), OK);
	assert_int_equal(persisted(&story, 0), OK);
	assert_int_equal(story.px.role, PAXOS_PREPARING);
	assert_int_equal(persisted(&story, 1), OK);
	assert_int_equal(submit(&story, "a"), OK);
	assert_int_equal(persisted(&story, 1), OK);
	assert_int_equal(story.n_chosen, 0);
	assert_int_equal(timeout(&story, 99999), OK);
	assert_int_equal(story.n_chosen, 0);
	assert_int_equal(persisted(&story, 2), OK);
	assert_int_equal(story.n_chosen, 1);
}

/* P6: a repeated PERSISTED hands nothing out a second time. */
TEST(paxos_step__repeated_persisted__chosen_once)
{
	struct story story = { 0 };

	assert_int_equal(start(&story, &fresh), OK);
	assert_int_equal(persisted(&story, 1), OK);
	assert_int_equal(submit(&story, "a"), OK);
	assert_int_equal(persisted(&story, 2), OK);
	assert_int_equal(story.n_chosen, 1);
	assert_int_equal(persisted(&story, 2), OK);
	assert_int_equal(story.n_chosen, 0);
	assert_int_equal(story.px.state.slot, 1);
}

/* Rule: only one slot is undecided at a time. */
TEST(paxos_step__submit_while_undecided__busy)
{
	struct story story = { 0 };

	assert_int_equal(start(&story, &fresh), OK);
	assert_false(paxos_ready(&story.px));
	assert_int_equal(submit(&story, "a"), ERR_NOT_LEADER);
	assert_int_equal(persisted(&story, 1), OK);
	assert_int_equal(submit(&story, "a"), OK);
	assert_false(paxos_ready(&story.px));
	assert_int_equal(submit(&story, "b"), ERR_BUSY);
	assert_int_equal(story.out.n_writes, 0);
}

/* P7: the new ballot is also above a promise to a registrar with a higher
 * id. */
TEST(paxos_step__restart__ballot_above_all)
{
	static const struct ballot promises[] = { { 0, 0 }, { 1, 7 }, { 1, 20 },
		{ UINT64_MAX / 2 - 1, UINT32_MAX } };

	for (size_t i = 0; i < sizeof promises / sizeof promises[0]; i++) {
		struct story story = { 0 };
		struct paxos_durable durable = fresh;
		durable.promised = promises[i];
		assert_int_equal(start(&story, &durable), OK);
		assert_true(ballot_compare(story.px.ballot, promises[i]) > 0);
		assert_int_equal(story.px.ballot.registrar, 7);
	}
}

/* Rule: an impossible durable state is refused, not asserted: it comes from a
 * disk. */
TEST(paxos_step__impossible_state__bad_value)
{
	const struct paxos_durable bad[] = {
		{ .registrar = 0 },
		{ .registrar = 1, .promised = { UINT64_MAX / 2, 1 } },
		{ .registrar = 1, .applied_slot = UINT64_MAX },
		{ .registrar = 1,
		    .promised = { 5, 1 },
		    .applied_slot = 3,
		    .accepted = { .is_set = true, .slot = 5, .ballot = { 5, 1 } } },
		{ .registrar = 1,
		    .promised = { 5, 1 },
		    .applied_slot = 3,
		    .accepted = { .is_set = true, .slot = 3, .ballot = { 5, 1 } } },
		{ .registrar = 1,
		    .promised = { 5, 1 },
		    .applied_slot = 3,
		    .accepted = { .is_set = true, .slot = 4, .ballot = { 5, 2 } } },
		{ .registrar = 1,
		    .promised = { 5, 1 },
		    .applied_slot = 3,
		    .accepted = { .is_set = true,
			.slot = 4,
			.ballot = { 5, 1 },
			.value = { (const uint8_t *)"", SPACE + 1 } } },
	};

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		struct story story = { 0 };
		assert_int_equal(start(&story, &bad[i]), ERR_BAD_VALUE);
		assert_int_equal(story.out.n_writes, 0);
		assert_int_equal(story.px.registrar, 0);
	}
}

/* Apply writes to the disk. A crash leaves everything that was written. */
static void
write_down(struct paxos_durable *disk, const struct paxos_output *out)
{
	for (unsigned i = 0; i < out->n_writes; i++) {
		const struct paxos_write *w = &out->writes[i];
		switch (w->kind) {
		case PAXOS_WRITE_PROMISE:
			disk->promised = w->ballot;
			break;
		case PAXOS_WRITE_ACCEPTED:
			assert_int_equal(w->slot, disk->applied_slot + 1);
			disk->accepted = (struct accepted){ true, w->slot, w->ballot, w->hash,
				{ { 0 } }, 0, w->value };
			break;
		case PAXOS_WRITE_CHOSEN:
			disk->applied_slot = w->slot;
			disk->accepted.is_set = false;
			break;
		}
	}
}

enum { SLOTS = 600 };

/* Run until a crash. @param chosen the value of each slot so far. */
static void
live(struct paxos_durable *disk, char *chosen, unsigned *seed)
{
	struct story story = { 0 };
	char value[2] = "";
	uint8_t kept[SPACE];

	if (disk->accepted.is_set) {
		memcpy(kept, disk->accepted.value.data, disk->accepted.value.len);
		disk->accepted.value.data = kept;
	}
	assert_int_equal(start(&story, disk), OK);
	while (disk->applied_slot < SLOTS) {
		uint64_t slot = story.px.state.slot;
		if (story.n_chosen > 0 && slot <= SLOTS) {
			char got = (char)story.px.state.hash.bytes[0];
			assert_true(chosen[slot] == 0 || chosen[slot] == got);
			chosen[slot] = got;
		}
		*seed = *seed * 1103515245 + 12345;
		unsigned dice = *seed >> 16 & 15;
		if (dice == 0)
			break; /* before the write */
		write_down(disk, &story.out);
		if (dice == 1)
			break; /* after it */
		story.len = 0;
		if (story.out.n_writes > 0) {
			assert_int_equal(persisted(&story, story.px.last_seq), OK);
			continue;
		}
		assert_true(paxos_ready(&story.px));
		value[0] = (char)('a' + *seed / 65536 % 26);
		assert_int_equal(submit(&story, value), OK);
	}
	if (disk->accepted.is_set) {
		static uint8_t platter[SPACE];
		memcpy(platter, disk->accepted.value.data, disk->accepted.value.len);
		disk->accepted.value.data = platter;
	}
}

/* P1, P2, P3, P4, P5, P6 over many crashes: after each crash at a random step
 * the restarted machine continues from what was durable and no chosen value
 * changes. */
TEST(paxos_step__crash_anywhere__chosen_never_changes)
{
	static char chosen[SLOTS + 1];
	struct paxos_durable disk = fresh;
	unsigned seed = 4711;

	while (disk.applied_slot < SLOTS)
		live(&disk, chosen, &seed);
	for (int i = 1; i <= SLOTS; i++)
		assert_true(chosen[i] >= 'a' && chosen[i] <= 'z');
}

/* Rule: a caller that skips START, or feeds an unknown sequence number, ends
 * the process. */
static void
expect_abort(void (*run)(void))
{
	int wait_status = 0;
	pid_t pid = fork();

	if (pid == 0) {
		fclose(stderr);
		run();
		_exit(0);
	}
	assert_true(pid > 0);
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_true(!WIFEXITED(wait_status) || WEXITSTATUS(wait_status) != 0);
}

static void
run_without_start(void)
{
	struct paxos px = { 0 };
	struct paxos_output out;
	struct paxos_event event = { .kind = PAXOS_TIMEOUT };

	if (paxos_step(&px, &event, &out) != OK)
		_exit(0);
}

static void
run_unknown_token(void)
{
	struct story story = { 0 };

	if (start(&story, &fresh) == OK && persisted(&story, 2) == OK)
		_exit(0);
}

TEST(paxos_step__caller_bug__aborts)
{
	expect_abort(run_without_start);
	expect_abort(run_unknown_token);
}

TEST_MAIN(NULL, NULL)
