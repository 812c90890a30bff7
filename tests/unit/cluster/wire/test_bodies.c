/*
 * cluster/wire/forward, cluster/wire/pull, cluster/wire/join: bodies of frames,
 * doc/internals/peer-protocol.md. Each reads back as what was written; nothing shorter,
 * longer or out of its range is accepted.
 */
#include "model/version.h"
#include "unit/unit.h"

#include "cluster/wire/forward.h"
#include "cluster/wire/join.h"
#include "cluster/wire/pull.h"
#include "model/event.h"
#include "unit/blob.h"

static uint8_t space[8192];

/* Every prefix of a body, and the body with a byte more, is malformed. */
#define ASSERT_EXACT(read, out, body)                                                              \
	do {                                                                                       \
		for (size_t cut_ = 0; cut_ < (body).len; cut_++)                                   \
			assert_int_equal(                                                          \
			    read(out, (struct blob){ (body).data, cut_ }), ERR_MALFORMED);         \
		assert_int_equal(                                                                  \
		    read(out, (struct blob){ (body).data, (body).len + 1 }), ERR_MALFORMED);       \
	} while (0)

/* Rule: a forwarded request arrives as it was, with its tag. */
TEST(forward_read__written__same)
{
	static const struct request_rr changes[] = {
		{ .owner = BYTES("\1"
				 "1\1"
				 "2"),
		    .type = 16,
		    .rclass = 1,
		    .ttl = 300,
		    .rdata = BYTES("\10ocn=1510") },
	};
	struct request in = { .channel = CHANNEL_UPDATE,
		.changes = changes,
		.n_changes = 1,
		.actor = { .role = ROLE_AUTHORITY } };
	struct request out;
	struct reason reason = { "" };
	struct arena arena;
	struct blob body = { 0 };
	uint64_t tag = 0;

	arena_init(&arena);
	assert_int_equal(forward_write(&arena, &body, 77, &in), OK);
	assert_int_equal(forward_read(&arena, &tag, &out, body, &reason), OK);
	assert_int_equal(tag, 77);
	assert_int_equal(out.channel, CHANNEL_UPDATE);
	assert_int_equal(out.n_changes, 1);
	assert_true(blob_equal(out.changes[0].rdata, changes[0].rdata));
	body.len--;
	assert_int_equal(forward_read(&arena, &tag, &out, body, &reason), ERR_MALFORMED);
	assert_int_equal(tag, 77); /* so that the refusal finds its way */
	body.len = 7;
	assert_int_equal(forward_read(&arena, &tag, &out, body, &reason), ERR_MALFORMED);
	assert_int_equal(tag, 0);
	arena_fini(&arena);
}

static void
assert_same_outcome(const struct outcome *a, const struct outcome *b)
{
	ASSERT_SAME(a, b, validated);
	ASSERT_SAME(a, b, slot);
	ASSERT_SAME(a, b, is_dry);
	ASSERT_SAME(a, b, rcode);
	ASSERT_SAME(a, b, error_code);
	ASSERT_SAME(a, b, at);
	ASSERT_SAME(a, b, reason);
	ASSERT_SAME(a, b, subject.tn);
	ASSERT_SAME(a, b, n_warnings);
	ASSERT_SAME(a, b, event_kinds);
	assert_true(blob_equal(a->dry_events, b->dry_events));
	for (size_t i = 0; i < a->n_warnings; i++) {
		ASSERT_SAME(a, b, warnings[i].code);
		ASSERT_SAME(a, b, warnings[i].change);
		ASSERT_SAME(a, b, warnings[i].count);
		ASSERT_SAME(a, b, warnings[i].subject.tn);
		ASSERT_SAME(a, b, warnings[i].subject.is_block);
		ASSERT_SAME(a, b, warnings[i].reason);
	}
}

static struct arena results;

static enum status
read_result(struct forward_result *out, struct blob body)
{
	return forward_result_read(&results, out, body);
}

static struct blob
one_event(void)
{
	const struct history_event event = {
		.kind = EVENT_PORTED, .number = tn_of_nibbles(0x12, 2), .to = "1510"
	};

	return events_encode(&results, &event, 1);
}

/* Rule: a result has all that the handler needs for its answer. */
TEST(forward_result_read__written__same)
{
	static struct forward_result in = { .tag = 5,
		.status = OK,
		.leader = 3,
		.slot = 1000,
		.hash = { { 1, 2 } },
		.n_changed = 2,
		.outcome = { .validated = VALIDATED_REPEAT,
		    .slot = 999,
		    .rcode = 6,
		    .error_code = ERROR_CODE_PREREQ_RRSET_MISSING,
		    .at = 4,
		    .reason = { "why" },
		    .is_dry = true,
		    .n_warnings = OUTCOME_WARNINGS_MAX } };
	static struct warning warnings[OUTCOME_WARNINGS_MAX];
	static struct forward_result out;

	in.outcome.warnings = warnings;
	in.outcome.event_kinds = UINT64_C(1) << 40 | 2;
	in.outcome.dry_events = one_event();
	in.outcome.subject.tn = tn_of_nibbles(0x49, 2);
	for (size_t i = 0; i < OUTCOME_WARNINGS_MAX; i++) {
		warnings[i].code = WARNING_CODE_NO_ROUTE;
		warnings[i].count = 2 * i;
		warnings[i].subject = (struct subject){ tn_of_nibbles(i % 10, 1), i % 2 };
		in.outcome.warnings[i].change = i;
		memset(in.outcome.warnings[i].reason.text, 'w', REASON_CAP - 1);
	}
	memset(in.outcome.reason.text, 'r', REASON_CAP - 1);
	struct blob body = forward_result_write(&results, &in);
	assert_int_equal(read_result(&out, body), OK);
	ASSERT_SAME(&in, &out, tag);
	ASSERT_SAME(&in, &out, status);
	ASSERT_SAME(&in, &out, leader);
	ASSERT_SAME(&in, &out, slot);
	ASSERT_SAME(&in, &out, hash);
	ASSERT_SAME(&in, &out, n_changed);
	assert_same_outcome(&in.outcome, &out.outcome);
	body.len--;
	assert_int_equal(read_result(&out, body), ERR_MALFORMED);
}

static enum status
forward_outcome(struct outcome outcome)
{
	struct forward_result result = { .tag = 1, .outcome = outcome };

	return read_result(&result, forward_result_write(&results, &result));
}

/* Rule: subjects, warnings and events from a peer are checked. */
TEST(forward_result_read__hostile__malformed)
{
	static struct warning many[OUTCOME_WARNINGS_MAX + 1];
	struct warning bad[] = {
		{ .subject.tn = tn_of_nibbles(0x1a, 2) },
		{ .subject.tn = { tn_of_nibbles(0x12, 2).packed | 1 } },
		{ .subject.is_block = true },
		{ .count = UINT64_MAX },
	};
	const struct blob events = one_event();
	const struct outcome outcomes[] = {
		{ .subject = bad[0].subject },
		{ .dry_events = events },
		{ .is_dry = true, .dry_events = { events.data, events.len - 1 } },
		{ .warnings = many, .n_warnings = OUTCOME_WARNINGS_MAX + 1 },
	};

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		struct outcome one = { .warnings = &bad[i], .n_warnings = 1 };
		assert_int_equal(forward_outcome(one), ERR_MALFORMED);
	}
	for (size_t i = 0; i < sizeof outcomes / sizeof outcomes[0]; i++)
		assert_int_equal(forward_outcome(outcomes[i]), ERR_MALFORMED);
	arena_reset(&results);
}

/* Rule: a newer leader's warnings are passed on with their messages, also if it summarizes more
 * codes than this release has. */
TEST(forward_result_read__unknown_warnings__passed_on)
{
	enum { N = OUTCOME_WARNINGS_LISTED + WARNING_CODE_COUNT + 1 };
	static struct warning warnings[N] = {
		[N - 1] = { .code = WARNING_CODE_COUNT, .count = 3, .reason = { "news" } },
	};
	struct forward_result in = { .tag = 1,
		.outcome = { .warnings = warnings, .n_warnings = N } };
	struct forward_result out;

	assert_int_equal(read_result(&out, forward_result_write(&results, &in)), OK);
	warnings[N - 1].code = WARNING_CODE_OTHER;
	assert_same_outcome(&in.outcome, &out.outcome);
	arena_reset(&results);
}

/* Rule: a failure comes as the failure that it was. */
TEST(forward_result_read__failed__status)
{
	struct forward_result in = { .tag = 5, .status = ERR_NOT_LEADER, .leader = 2 };
	static struct forward_result out;
	struct writer w = writer_make(space, sizeof space);

	const struct blob written = forward_result_write(&results, &in);
	write_bytes(&w, written.data, written.len);
	struct blob body = { space, writer_len(&w) };
	assert_int_equal(read_result(&out, body), OK);
	assert_int_equal(out.status, ERR_NOT_LEADER);
	assert_int_equal(out.leader, 2);
	ASSERT_EXACT(read_result, &out, body);
}

/* Rule: three kinds of PULL; a snapshot has no first slot, but when it goes
 * on. */
TEST(pull_read__foreign__checked)
{
	struct pull in = { .kind = PULL_SINCE_SLOT, .value = 41, .last_slot = 50 };
	struct pull out = { .value = 0 };
	struct writer w = writer_make(space, sizeof space);

	pull_write(&w, &in);
	struct blob body = { space, writer_len(&w) };
	assert_int_equal(body.len, 17);
	assert_int_equal(pull_read(&out, body), OK);
	assert_int_equal(out.kind, PULL_SINCE_SLOT);
	assert_int_equal(out.value, 41);
	assert_int_equal(out.last_slot, 50);
	ASSERT_EXACT(pull_read, &out, body);
	space[0] = 5;
	assert_int_equal(pull_read(&out, body), ERR_MALFORMED);
}

/* Rule: an interrupted snapshot is resumed by slots and by the last name
 * that is there. */
TEST(pull_read__resumed_snapshot__checked)
{
	static const struct pull cases[] = {
		{ .kind = PULL_STATE },
		{ .kind = PULL_STATE, .value = 7, .last_slot = 7 },
		{ .kind = PULL_STATE, .value = 7, .last_slot = 9, .names = PULL_NAMES_TO },
		{ .kind = PULL_STATE,
		    .value = 7,
		    .last_slot = 9,
		    .names = PULL_NAMES_TO,
		    .last = { 4, "\1a\1b" } },
		{ .kind = PULL_STATE, .value = 9, .last_slot = 9, .names = PULL_ALL_NAMES },
	};
	static const struct pull wrong[] = {
		{ .kind = PULL_STATE, .last_slot = 7 },
		{ .kind = PULL_STATE, .names = PULL_ALL_NAMES },
		{ .kind = PULL_STATE, .value = 7, .last_slot = 6 },
		{ .kind = PULL_SINCE_SLOT, .names = PULL_ALL_NAMES },
		{ .kind = PULL_STATE,
		    .value = 7,
		    .last_slot = 9,
		    .names = PULL_NAMES_TO,
		    .last = { 4, "\1a\2b" } },
	};
	struct pull out;

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		uint8_t again[PULL_MAX];
		struct writer w = writer_make(space, PULL_MAX);
		struct writer same = writer_make(again, sizeof again);
		pull_write(&w, &cases[i]);
		const struct blob body = { space, writer_len(&w) };
		assert_int_equal(pull_read(&out, body), OK);
		pull_write(&same, &out);
		assert_true(blob_equal(body, (struct blob){ again, writer_len(&same) }));
	}
	for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
		struct writer w = writer_make(space, PULL_MAX);
		pull_write(&w, &wrong[i]);
		assert_int_equal(
		    pull_read(&out, (struct blob){ space, writer_len(&w) }), ERR_MALFORMED);
	}
}

/* Rule: head and end of what is pulled read back. */
TEST(pull_state_read__written__same)
{
	struct pull_state in = { .version = VERSION_FIRST,
		.slot = 9,
		.hash = { { 1 } },
		.digest = { { 2 } },
		.time_ms = 3,
		.serial = 4,
		.n_nodes = 5 };
	struct pull_state out;
	struct pull_end end = { ERR_NOT_FOUND, 77, { "too long ago" } };
	struct pull_end end_out;
	struct writer w = writer_make(space, sizeof space);

	pull_state_write(&w, &in);
	struct blob body = { space, writer_len(&w) };
	assert_int_equal(body.len, PULL_STATE_LEN);
	assert_int_equal(pull_state_read(&out, body), OK);
	assert_int_equal(out.slot, 9);
	assert_memory_equal(&out.digest, &in.digest, sizeof in.digest);
	assert_int_equal(out.n_nodes, 5);
	ASSERT_EXACT(pull_state_read, &out, body);
	w = writer_make(space, sizeof space);
	pull_end_write(&w, &end);
	body.len = writer_len(&w);
	assert_int_equal(pull_end_read(&end_out, body), OK);
	assert_int_equal(end_out.status, ERR_NOT_FOUND);
	assert_int_equal(end_out.chosen_slot, 77);
	assert_string_equal(end_out.reason.text, "too long ago");
	ASSERT_EXACT(pull_end_read, &end_out, body);
}

static const struct invitation invitation = {
	.version = VERSION_FIRST,
	.cluster = "0123456789abcde",
	.id = 4,
	.secret = { 0xe1, 0x64, 0xd1, 0x3f, 0, 0xfb, 0xff },
	.key = { { 9 } },
	.address = { "r1.example.net", 7300 },
	.name = "r4",
	.zone = { 6, "\4e164" },
};

/* Rule: an invitation survives being carried as text, of any length of name,
 * with white space around it. */
TEST(invitation_parse__carried__same)
{
	struct invitation in = invitation;
	struct invitation out;
	char text[INVITATION_TEXT + 3] = " ";
	struct reason reason = { "" };

	for (size_t len = 1; len <= REGISTRAR_NAME_MAX; len++) {
		memset(in.name, 'n', len);
		invitation_format(text + 1, &in);
		assert_null(strpbrk(text + 1, " +/=\n"));
		strcat(text, "\n");
		assert_int_equal(invitation_parse(&out, text, &reason), OK);
		ASSERT_SAME(&in, &out, cluster);
		ASSERT_SAME(&in, &out, id);
		ASSERT_SAME(&in, &out, secret);
		ASSERT_SAME(&in, &out, key);
		assert_true(endpoint_equal(&in.address, &out.address));
		ASSERT_SAME(&in, &out, name);
		ASSERT_SAME(&in, &out, zone);
	}
}

/* Rule: the terms travel in the first five bytes of the secret. A secret without their tag is
 * refused. */
TEST(invitation_terms__carried__same)
{
	struct invitation in = invitation;
	struct invitation out;
	char text[INVITATION_TEXT];
	struct reason reason = { "" };

	memset(in.secret, 0xff, sizeof in.secret);
	assert_int_equal(
	    invitation_parse(&out, invitation_format(text, &in), &reason), ERR_MALFORMED);
	for (uint8_t bits = 0; bits < 4; bits++) {
		const struct invitation_terms terms = { (bits & 1) != 0, (bits & 2) != 0 };
		const uint8_t begins[] = { 0xe1, 0x64, 0xd1, 0x3f, bits, 0xff };
		invitation_set_terms(&in, terms);
		assert_int_equal(invitation_parse(&out, invitation_format(text, &in), &reason), OK);
		assert_memory_equal(out.secret, begins, sizeof begins);
		assert_int_equal(invitation_terms(&out).is_learner, terms.is_learner);
		assert_int_equal(invitation_terms(&out).is_closed, terms.is_closed);
	}
}

/* Rule: a text that was cut, or is something else, is refused with words. */
TEST(invitation_parse__corrupt__refused)
{
	struct invitation out;
	char text[INVITATION_TEXT];

	invitation_format(text, &invitation);
	for (size_t len = 0; len < strlen(text); len++) {
		struct reason reason = { "" };
		char cut[INVITATION_TEXT];
		memcpy(cut, text, len);
		cut[len] = '\0';
		assert_int_equal(invitation_parse(&out, cut, &reason), ERR_MALFORMED);
		assert_string_not_equal(reason.text, "");
	}
	struct reason reason = { "" };
	text[5] = '*';
	assert_int_equal(invitation_parse(&out, text, &reason), ERR_MALFORMED);
	text[0] = 'Z'; /* a far later version */
	text[5] = 'A';
	assert_int_equal(invitation_parse(&out, text, &reason), ERR_NEWER);
	assert_non_null(strstr(reason.text, "needs cluster version"));
	assert_int_equal(invitation_parse(&out, "nonsense", &reason), ERR_MALFORMED);
}

/* Rule: JOIN has the new registrar's record, which cannot make it a voter. */
TEST(join_read__foreign__checked)
{
	struct join in = { .secret = { 1, 2, 3 },
		.name = "r4",
		.record = { .state = REGISTRAR_JOINING, .id = 4, .peer = invitation.address } };
	struct join out;
	struct writer w = writer_make(space, sizeof space);

	join_write(&w, &in);
	struct blob body = { space, writer_len(&w) };
	assert_int_equal(join_read(&out, body), OK);
	assert_memory_equal(out.secret, in.secret, sizeof in.secret);
	assert_string_equal(out.name, "r4");
	assert_int_equal(out.record.id, 4);
	for (size_t cut = 0; cut < body.len; cut++)
		assert_int_equal(join_read(&out, (struct blob){ space, cut }), ERR_MALFORMED);
	in.record.state = REGISTRAR_VOTER;
	w = writer_make(space, sizeof space);
	join_write(&w, &in);
	assert_int_equal(join_read(&out, body), ERR_MALFORMED);
}

/* Rule: a joiner gets secrets and slot, or nothing. */
TEST(welcome_read__written__same)
{
	struct welcome in = { .secrets = { 1, 2, 3 }, .slot = 12 };
	struct welcome out;
	struct writer w = writer_make(space, sizeof space);

	welcome_write(&w, &in);
	struct blob body = { space, writer_len(&w) };
	assert_int_equal(welcome_read(&out, body), OK);
	assert_memory_equal(out.secrets, in.secrets, sizeof in.secrets);
	assert_int_equal(out.slot, 12);
	ASSERT_EXACT(welcome_read, &out, body);
}

TEST_MAIN(NULL, NULL)
