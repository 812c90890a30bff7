/*
 * Turns the numbers, ranges and blocks that a call names into the subjects of
 * its edit. A range stands for each of its numbers, whatever is stored there.
 * The functions run on the thread of their call.
 */
#include "api/numbers/number_edit.h"

#include "nameserver/image_states.h"

/* Whether a subject is among the first n of the edit. */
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
	if (edit->is_for_port && !http_block_to_range(call, &range))
		return false;
	if (edit->is_for_port && range.is_block)
		return http_refuse(call, 422, ERROR_CODE_LENGTH, field,
		    "the numbers of %s do not have one known length: name them, or their range "
		    "FIRST..LAST",
		    range_format(text, range));
	const uint64_t n = range_size(range);
	if (n > RANGE_NUMBERS_MAX - edit->n_subjects)
		return http_refuse(call, 413, ERROR_CODE_TOO_LARGE, field,
		    "a call takes at most %d numbers: split the range", RANGE_NUMBERS_MAX);
	const size_t n_earlier = edit->n_subjects; /* a range cannot repeat its own numbers */
	for (uint64_t i = 0; i < n; i++) {
		const struct range one = range_take(&range, 1);
		const struct subject subject = { one.first, one.is_block };
		if (is_selected(edit, n_earlier, subject))
			return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
			    "%s is named twice", subject_format(text, subject));
		edit->continues_range[edit->n_subjects] = i > 0;
		edit->subjects[edit->n_subjects++] = subject;
	}
	return true;
}

static void
warn_left_out(struct http_call *call, struct range shorter)
{
	struct warning warning = { .code = WARNING_CODE_SHORTER_NUMBER,
		.subject = { .tn = shorter.first },
		.count = range_size(shorter) };
	char text[RANGE_TEXT];

	if (warning.count == 0)
		return;
	reason_set(&warning.reason,
	    "the range does not include %s, although numbers here can be that short",
	    range_format(text, shorter));
	http_warn(call, &warning);
}

/* Warn of each possible number N that is left out, although a range has all the
 * numbers that are n digits longer. @return as number_state_find. */
static enum status
warn_shorter(struct number_edit *edit, struct number_reader *reader, struct range range, unsigned n)
{
	const unsigned n_digits = tn_count(range.first);
	struct range prefixes = { .first = tn_prefix(range.first, n_digits - n),
		.last = tn_prefix(range.last, n_digits - n) };
	struct range left_out = { 0 };
	struct number_state state;

	while (range_size(prefixes) > 0) {
		const struct subject number = { .tn = range_take(&prefixes, 1).first };
		const struct range below = range_of_block(number.tn, n_digits);
		if (tn_compare(below.first, range.first) < 0 ||
		    tn_compare(below.last, range.last) > 0 ||
		    is_selected(edit, edit->n_subjects, number))
			continue;
		const enum status status = number_state_find(&state, reader, number);
		if (status != OK)
			return status;
		if (state.status == NUMBER_INVALID || state.digits.max == 0 ||
		    range_extend(&left_out, number))
			continue;
		warn_left_out(edit->call, left_out);
		left_out = (struct range){ number.tn, number.tn, false };
	}
	warn_left_out(edit->call, left_out);
	return OK;
}

/* Call warn_shorter for each length. @return false: the call is refused. */
static bool
check_shorter(struct number_edit *edit, struct range range)
{
	struct http_call *call = edit->call;
	struct image_view view;

	if (range_size(range) < 10)
		return true;
	const struct image_version *version = http_version_acquire(call);
	enum status status = version != NULL ? OK : ERR_BUSY;
	if (status == OK) {
		image_view_init(&view, version);
		struct number_reader *reader = number_reader_make(&call->arena, &view.view);
		for (unsigned n = 1, size = 10; size <= range_size(range) && status == OK;
		    n++, size *= 10)
			status = warn_shorter(edit, reader, range, n);
	}
	http_version_release(call);
	return status == OK || http_refuse_no_zone(call);
}

static const char *
number_field(struct http_call *call, size_t i)
{
	const size_t cap = sizeof "/numbers/" + 20;
	char *field = arena_alloc(&call->arena, cap);

	snprintf(field, cap, "/numbers/%zu", i);
	return field;
}

bool
edit_read_numbers(struct number_edit *edit)
{
	struct http_call *call = edit->call;
	const json_t *numbers = json_object_get(call->body, "numbers");
	const size_t n = json_array_size(numbers);

	if (n == 0 || n > RANGE_NUMBERS_MAX)
		return http_refuse(call, n == 0 ? 400 : 413,
		    n == 0 ? ERROR_CODE_FORMAT : ERROR_CODE_TOO_LARGE, "/numbers",
		    "expected 1 to %d numbers or blocks, as in [\"+12015550123\"]",
		    RANGE_NUMBERS_MAX);
	struct range *ranges = arena_alloc(&call->arena, n * sizeof *ranges);
	edit_select_none(edit);
	for (size_t i = 0; i < n; i++) {
		const char *field = number_field(call, i);
		if (!json_is_string(json_array_get(numbers, i)))
			return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
			    "expected strings, as in \"numbers\": [\"+12015550123\"]; for "
			    "different values at each number, POST a CSV file to /v1/imports");
		const char *text = edit_read_string(edit, json_array_get(numbers, i), field);
		if (text == NULL || !http_read_range(call, text, field, &ranges[i]) ||
		    !edit_select(edit, ranges[i], field))
			return false;
	}
	for (size_t i = 0; i < n; i++) {
		if (!check_shorter(edit, ranges[i]))
			return false;
	}
	return true;
}
