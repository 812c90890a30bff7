/*
 * Turns the numbers, ranges and blocks that an HTTP call names into the subjects of its edit, that
 * is, the list of numbers and blocks that it changes (number_edit.h). A range stands for each of
 * its numbers, whether or not they have records. The functions run on the thread of their call.
 */
#include "api/numbers/number_edit.h"

/* Whether a number or block is among the edit's first n subjects. */
static bool
is_selected(const struct number_edit *edit, size_t n, struct subject subject)
{
	for (size_t i = 0; i < n; i++) {
		if (edit->subjects[i].tn.packed == subject.tn.packed &&
		    edit->subjects[i].is_block == subject.is_block)
			return true;
	}
	return false;
}

void
edit_select_none(struct number_edit *edit)
{
	edit->subjects =
	    arena_alloc(&edit->call->arena, RANGE_NUMBERS_MAX * sizeof *edit->subjects);
	edit->n_subjects = 0;
}

bool
edit_select(struct number_edit *edit, struct range range, const char *field)
{
	struct http_call *call = edit->call;
	char text[RANGE_TEXT];

	if (!http_authorize_range(call, range))
		return false;
	if (edit->expands_blocks && !http_block_to_range(call, &range))
		return false;
	if (edit->expands_blocks && range.is_block)
		return http_refuse(call, 422, ERROR_CODE_LENGTH, field,
		    "the numbers of %s do not have one known length: name them, or their range "
		    "FIRST..LAST",
		    range_format(text, range));
	const uint64_t n = range_size(range);
	if (n > RANGE_NUMBERS_MAX - edit->n_subjects)
		return http_refuse(call, 413, ERROR_CODE_TOO_LARGE, field,
		    "a call takes at most %d numbers: split the range", RANGE_NUMBERS_MAX);
	/* A range has no duplicates, so compare its numbers only with those selected before it. */
	const size_t n_earlier = edit->n_subjects;
	for (uint64_t i = 0; i < n; i++) {
		const struct range next = range_take(&range, 1);
		const struct subject subject = { next.first, next.is_block };
		if (is_selected(edit, n_earlier, subject))
			return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
			    "%s is named twice", subject_format(text, subject));
		edit->continues_range[edit->n_subjects] = i > 0;
		edit->subjects[edit->n_subjects++] = subject;
	}
	return true;
}

static const char *
number_field(struct http_call *call, size_t i)
{
	const size_t cap = sizeof "/numbers/" + 20;
	char *field = arena_alloc(&call->arena, cap);

	snprintf(field, cap, "/numbers/%zu", i);
	return field;
}

static bool
read_numbers(struct number_edit *edit, bool is_strict)
{
	struct http_call *call = edit->call;
	const json_t *numbers = json_object_get(call->body, "numbers");
	const size_t n = json_array_size(numbers);

	if (n == 0 || n > RANGE_NUMBERS_MAX)
		return http_refuse(call, n == 0 ? 400 : 413,
		    n == 0 ? ERROR_CODE_FORMAT : ERROR_CODE_TOO_LARGE, "/numbers",
		    "expected 1 to %d numbers or blocks, as in [\"+12015550123\"]",
		    RANGE_NUMBERS_MAX);
	edit_select_none(edit);
	for (size_t i = 0; i < n; i++) {
		const char *field = number_field(call, i);
		struct range range;
		if (!json_is_string(json_array_get(numbers, i)))
			return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
			    "expected strings, as in \"numbers\": [\"+12015550123\"]; for "
			    "different values at each number, POST a CSV file to /v1/imports");
		const char *text = edit_read_string(edit, json_array_get(numbers, i), field);
		if (text == NULL)
			return false;
		const bool is_read = is_strict ?
		    http_read_range_strictly(call, text, field, &range) :
		    http_read_range(call, text, field, &range);
		if (!is_read || !edit_select(edit, range, field))
			return false;
	}
	return true;
}

bool
edit_read_numbers(struct number_edit *edit)
{
	return read_numbers(edit, true);
}

bool
edit_read_numbers_or_extensions(struct number_edit *edit)
{
	return read_numbers(edit, false);
}
