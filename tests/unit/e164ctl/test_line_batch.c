/*
 * The lines of a list share calls, and each still gets its own result.
 */
#include "unit/unit.h"

#include "e164ctl/client/line_batch.h"

#include <stdlib.h>

/* Send 1,000 lines to a registrar that refuses every line whose index is a multiple of `step`.
 * @return the number of calls. */
static unsigned
count_calls(unsigned step, bool names_number)
{
	struct line_batch *batch = calloc(1, sizeof *batch);
	char text[RANGE_TEXT];
	unsigned n_calls = 0;

	for (unsigned i = 0; i < 1000; i++) {
		(void)snprintf(text, sizeof text, "+12015550%03u", i);
		assert_true(line_batch_add(batch, text, 0));
	}
	assert_false(line_batch_add(batch, "+12015551000", 0));
	for (unsigned at = 0; at < 1000; n_calls++) {
		json_t *texts = line_batch_next(batch);
		const unsigned n = (unsigned)json_array_size(texts);
		const unsigned bad = (at + step - 1) / step * step;
		(void)snprintf(text, sizeof text, "+12015550%03u", at);
		assert_string_equal(json_string_value(json_array_get(texts, 0)), text);
		if (n > 1 && bad < at + n) {
			const char *number = json_string_value(json_array_get(texts, bad - at));
			line_batch_narrow(batch, n, names_number ? number : "");
		} else {
			line_batch_advance(batch, n, bad >= at + n);
			at += n;
		}
		json_decref(texts);
	}
	assert_true(line_batch_add(batch, "+12015550000", 0));
	free(batch);
	return n_calls;
}

/* A few bad lines cost a few calls, and many cost little more than one call a line. */
TEST(line_batch_next__refusals__few_calls)
{
	assert_in_range(count_calls(1000, true), 3, 4);
	assert_in_range(count_calls(100, true), 20, 50);
	assert_in_range(count_calls(100, false), 20, 250);
	assert_in_range(count_calls(2, true), 1000, 1510);
	assert_in_range(count_calls(1, true), 1000, 1010);
	assert_in_range(count_calls(1, false), 1000, 1010);
}

/* A line whose result could depend on an earlier one waits for the next batch. */
TEST(line_batch_add__overlap_or_other_form__refused)
{
	static const char *const refused[] = { "+4989555100", "+49895551001", "+498955510",
		"+4989*", "+4989555205", "+4989555099..+4989555100", "+49305", "+4940 555100-19",
		"+4940555000..+4940555999", "" };
	struct line_batch *batch = calloc(1, sizeof *batch);

	assert_true(line_batch_add(batch, "+4989555100", 0));
	assert_true(line_batch_add(batch, "+4989555200..+4989555209", 0));
	assert_true(line_batch_add(batch, "+4930*", 0));
	for (size_t i = 0; i < sizeof refused / sizeof refused[0]; i++)
		assert_false(line_batch_add(batch, refused[i], 0));
	assert_true(line_batch_add(batch, "+49895551010", 0));
	free(batch);
}

/* A warning goes to the line of its number or extension, and a summary to the last line. */
TEST(line_batch_divide__warnings__go_to_their_lines)
{
	struct line_batch *batch = calloc(1, sizeof *batch);
	json_t *answer = json_pack("{s[sss],ss,s[{ss}{si}]}", "numbers", "+4911", "+4912", "+4930*",
	    "action_id", "a", "warnings", "number", "+49127", "count", 5);
	json_t *expected = json_pack("[{s[ss],ss,s[{ss}]},{s[s],ss,s[{si}]}]", "numbers", "+4911",
	    "+4912", "action_id", "a", "warnings", "number", "+49127", "numbers", "+4930*",
	    "action_id", "a", "warnings", "count", 5);

	assert_true(line_batch_add(batch, "+4911..+4912", 0));
	assert_true(line_batch_add(batch, "+4930*", 0));
	json_t *answers = line_batch_divide(batch, 2, answer);
	assert_true(json_equal(answers, expected));
	json_decref(answers);
	json_decref(expected);
	json_decref(answer);
	free(batch);
}

TEST_MAIN(NULL, NULL)
