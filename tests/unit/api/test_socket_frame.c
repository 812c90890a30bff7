/*
 * Frames of the control socket: malformed input is refused.
 */
#include "unit/unit.h"

#include "api/socket_frame.h"
#include "dns/rdata.h"
#include "model/rrset.h"

/* A frame ends with its payload. Bytes after it belong to the next one. */
static void
frame_parse__whole_frame__payload(void **state)
{
	uint8_t data[16] = { 0 };
	struct frame frame;
	size_t used = 0;

	(void)state;
	frame_head(data, FRAME_DATA, 3);
	memcpy(data + FRAME_HEAD, "abcdef", 6);
	assert_int_equal(frame_parse(&frame, (struct blob){ data, 11 }, 100,
			     &used),
	    OK);
	assert_int_equal(used, 8);
	assert_int_equal(frame.kind, FRAME_DATA);
	assert_int_equal(frame.payload.len, 3);
	assert_memory_equal(frame.payload.data, "abc", 3);
}

/* An incomplete frame is not an error: more bytes are needed. */
static void
frame_parse__cut__more_needed(void **state)
{
	uint8_t data[8] = { 0 };
	struct frame frame;

	(void)state;
	frame_head(data, FRAME_CALL, 3);
	for (size_t len = 0; len < 8; len++) {
		size_t used = 99;
		assert_int_equal(frame_parse(&frame, (struct blob){ data, len },
				     100, &used),
		    OK);
		assert_int_equal(used, 0);
	}
}

/* Length 0, a length above the limit or an unknown kind is an error. */
static void
frame_parse__bad_head__malformed(void **state)
{
	static const struct {
		uint8_t head[FRAME_HEAD];
		enum status status;
	} heads[] = {
		{ { 0, 0, 0, 0, 1 }, ERR_MALFORMED },
		{ { 0, 0, 0, 101, 1 }, ERR_MALFORMED },
		{ { 0, 0, 0, 100, 1 }, OK },
		{ { 255, 255, 255, 255, 1 }, ERR_MALFORMED },
		{ { 0, 0, 0, 1, 0 }, ERR_MALFORMED },
		{ { 0, 0, 0, 1, 10 }, ERR_MALFORMED },
		{ { 0, 0, 0, 1, 8 }, OK },
	};

	(void)state;
	for (size_t i = 0; i < sizeof heads / sizeof heads[0]; i++) {
		struct frame frame;
		size_t used = 0;
		if (frame_parse(&frame,
			(struct blob){ heads[i].head, FRAME_HEAD }, 100,
			&used) != heads[i].status)
			fail_msg("head %zu", i);
	}
}

static struct answer
full_answer(void)
{
	struct answer answer = { .tag = 7,
		.status = ERR_BUSY,
		.rcode = 5,
		.error_code = 3,
		.at = 0x01020304,
		.slot = UINT64_MAX,
		.n_changed = 80000,
		.n_warnings = 70000,
		.n_kept = OUTCOME_WARNINGS_MAX };

	reason_set(&answer.reason, "why");
	for (size_t i = 0; i < OUTCOME_WARNINGS_MAX; i++) {
		answer.warnings[i].change = i;
		memset(answer.warnings[i].reason.text, 'w', REASON_CAP - 1);
	}
	return answer;
}

/* An answer reads back as it was written, also the longest one. */
static void
answer_read__written__the_same(void **state)
{
	uint8_t data[ANSWER_MAX];
	struct writer w = writer_make(data, sizeof data);
	struct answer in = full_answer();
	struct answer out;

	(void)state;
	answer_write(&w, &in);
	assert_int_equal(answer_read(&out,
			     (struct blob){ data, writer_len(&w) }),
	    OK);
	assert_int_equal(out.tag, 7);
	assert_int_equal(out.status, ERR_BUSY);
	assert_int_equal(out.rcode, 5);
	assert_int_equal(out.error_code, 3);
	assert_int_equal(out.at, 0x01020304);
	assert_true(out.slot == UINT64_MAX);
	assert_int_equal(out.n_changed, 80000);
	assert_int_equal(out.n_warnings, 70000);
	assert_int_equal(out.n_kept, OUTCOME_WARNINGS_MAX);
	assert_string_equal(out.reason.text, "why");
	assert_int_equal(out.warnings[15].change, 15);
	assert_string_equal(out.warnings[15].reason.text,
	    in.warnings[15].reason.text);
}

/* An answer is refused if bytes are missing or left over. */
static void
answer_read__wrong_length__malformed(void **state)
{
	uint8_t data[ANSWER_MAX] = { 0 };
	struct writer w = writer_make(data, sizeof data);
	struct answer in = full_answer();
	struct answer out;

	(void)state;
	answer_write(&w, &in);
	size_t whole = writer_len(&w);
	for (size_t len = 0; len < whole; len++)
		assert_int_equal(answer_read(&out, (struct blob){ data, len }),
		    ERR_MALFORMED);
	assert_int_equal(answer_read(&out, (struct blob){ data, whole + 1 }),
	    ERR_MALFORMED);
}

/* An unknown status and too many warnings are refused. */
static void
answer_read__bad_values__malformed(void **state)
{
	uint8_t data[ANSWER_MAX] = { 0 };
	struct writer w = writer_make(data, sizeof data);
	struct answer in = { .status = OK };
	struct answer out;

	(void)state;
	answer_write(&w, &in);
	struct blob blob = { data, writer_len(&w) };
	assert_int_equal(answer_read(&out, blob), OK);
	data[4] = STATUS_COUNT;
	assert_int_equal(answer_read(&out, blob), ERR_MALFORMED);
	data[4] = 0;
	data[29] = OUTCOME_WARNINGS_MAX + 1;
	assert_int_equal(answer_read(&out, blob), ERR_MALFORMED);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(frame_parse__whole_frame__payload),
		cmocka_unit_test(frame_parse__cut__more_needed),
		cmocka_unit_test(frame_parse__bad_head__malformed),
		cmocka_unit_test(answer_read__written__the_same),
		cmocka_unit_test(answer_read__wrong_length__malformed),
		cmocka_unit_test(answer_read__bad_values__malformed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
