/*
 * POST /v1/lookups looks up many numbers in one consistent version of the zone, and shows only
 * their public values. It runs in the queue of reads, which charges the caller's account for the
 * time spent, so a long list costs more than a short one.
 */
#include "api/numbers/number_lookup.h"
#include "api/routes.h"
#include "base/check.h"
#include "csv/csv_write.h"
#include "http/fields.h"
#include "nameserver/image_states.h"
#include "serving/no_engine.h"

#include <stdlib.h>
#include <string.h>

enum {
	NUMBERS_MAX = 1000,
	/* The limit on the answer, in bytes. NUMBERS_MAX alone would not bound the memory and time
	 * of a call, because other carriers decide how many records their numbers have. */
	ANSWER_MAX = 8 << 20,
};

static const char *const columns[] = { "text", "number", "status", "ocn", "carrier", "ported",
	"lrn", "line_type", "mcc", "mnc", "error", NULL };

/* Between `text` and `error`, the CSV has this many columns about the number and its carrier. */
enum { NUMBER_COLUMNS = 2, HOLDER_COLUMNS = 7 };

struct lookups {
	struct http_call *call;
	const struct dial_plan *plan;
	const struct image_version *version;
	bool is_csv;
	FILE *out;
	struct arena scratch; /* reset for each number */
};

/* --- one number */

/* Write one item of the JSON answer. @param facts NULL if the text is not a number. */
static void
write_item(struct lookups *lookups, struct blob text, const struct number_facts *facts)
{
	struct json_text item = { .arena = &lookups->scratch };

	json_text_open(&item, NULL, '{');
	json_text_blob(&item, "text", text);
	if (facts == NULL) {
		json_text_string(&item, "error", error_code_id(ERROR_CODE_NOT_A_NUMBER));
	} else {
		json_text_open(&item, "result", '{');
		number_describe(&item, &lookups->scratch, lookups->version, facts);
		number_add_certificates(&item, facts->answer);
		json_text_close(&item, '}');
	}
	json_text_close(&item, '}');
	const struct blob line = json_text_end(&item);
	(void)fwrite(line.data, 1, line.len - 1, lookups->out); /* without its newline */
}

static void
write_holder(struct csv_writer *row, struct lookups *lookups, const struct number_facts *facts)
{
	const struct number_holder holder =
	    number_find_holder(&lookups->scratch, lookups->version, facts);

	csv_write_token(row, facts->state->holder);
	csv_write_text(row, holder.name);
	csv_write_token(row, blob_of_text(facts->state->is_ported ? "true" : "false"));
	csv_write_token(row, facts->state->lrn);
	csv_write_text(row, holder.line_type);
	csv_write_token(row, holder.mcc);
	csv_write_token(row, holder.mnc);
}

static void
write_empty(struct csv_writer *row, unsigned n_cells)
{
	for (unsigned i = 0; i < n_cells; i++)
		csv_write_value(row, NULL);
}

/* Write one row of the CSV answer. @param facts NULL if the text is not a number. */
static void
write_row(struct lookups *lookups, struct blob text, const struct number_facts *facts)
{
	struct csv_writer row = { .out = lookups->out };
	char number[SUBJECT_TEXT];

	csv_write_token(&row, text);
	if (facts == NULL) {
		write_empty(&row, NUMBER_COLUMNS + HOLDER_COLUMNS);
		csv_write_text(&row, blob_of_text(error_code_id(ERROR_CODE_NOT_A_NUMBER)));
	} else {
		csv_write_token(&row, blob_of_text(subject_format(number, facts->subject)));
		csv_write_text(&row, blob_of_text(number_status_name(facts->state->status)));
		if (number_is_held(facts->state))
			write_holder(&row, lookups, facts);
		else
			write_empty(&row, HOLDER_COLUMNS);
		write_empty(&row, 1);
	}
	csv_end_row(&row);
}

static void
look_up(struct lookups *lookups, struct blob text)
{
	struct spelling spelling;
	struct number_state state;
	struct image_view image;
	struct reason reason;
	struct node answer;
	struct number_facts facts = { .state = &state, .answer = &answer };

	arena_reset(&lookups->scratch);
	const bool is_number = spelling_parse(&spelling, text, lookups->plan, &reason) == OK &&
	    !spelling.range.is_block && range_size(spelling.range) == 1;
	if (is_number) {
		facts.subject.tn = spelling.range.first;
		const struct owner owner = subject_owner(facts.subject, "", "");
		image_get_answer(lookups->version, owner_blob(&owner), &lookups->scratch, &answer);
		image_view_init(&image, lookups->version);
		struct number_reader *reader = number_reader_make(&lookups->scratch, &image.view);
		ensure(number_state_dialed(&state, reader, facts.subject) == OK);
	}
	if (lookups->is_csv)
		write_row(lookups, text, is_number ? &facts : NULL);
	else
		write_item(lookups, text, is_number ? &facts : NULL);
}

/* --- the route */

/* Look up all numbers, and write the whole answer.
 * @return false if the call has been refused, because the answer would be too long. */
static bool
write_answer(struct lookups *lookups, const json_t *numbers)
{
	if (lookups->is_csv)
		csv_write_header(lookups->out, columns);
	else
		fputs("{\"items\": [", lookups->out);
	for (size_t i = 0; i < json_array_size(numbers); i++) {
		if (i > 0 && !lookups->is_csv)
			fputs(", ", lookups->out);
		look_up(lookups, blob_of_text(json_string_value(json_array_get(numbers, i))));
		if (ftell(lookups->out) > ANSWER_MAX)
			return http_refuse(lookups->call, 413, ERROR_CODE_TOO_LARGE, "/numbers",
			    "the answer would exceed %d MiB: send at most %zu of these at a time, "
			    "or ask for CSV",
			    ANSWER_MAX >> 20, i);
	}
	if (!lookups->is_csv)
		fputs("]}\n", lookups->out);
	return true;
}

static bool
check_numbers(struct http_call *call, const json_t *numbers)
{
	char field[sizeof "/numbers/" + 20];

	if (!json_is_array(numbers))
		return http_refuse(
		    call, 400, ERROR_CODE_FORMAT, "/numbers", "expected an array of strings");
	if (json_array_size(numbers) > NUMBERS_MAX)
		return http_refuse(call, 413, ERROR_CODE_TOO_LARGE, "/numbers",
		    "a call looks up at most %d numbers: split the list", NUMBERS_MAX);
	for (size_t i = 0; i < json_array_size(numbers); i++) {
		if (json_is_string(json_array_get(numbers, i)))
			continue;
		snprintf(field, sizeof field, "/numbers/%zu", i);
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "expected a string such as \"+12015550123\"");
	}
	return true;
}

void
http_look_up_numbers(struct http_call *call)
{
	const json_t *numbers = json_object_get(call->body, "numbers");
	struct lookups lookups = { .call = call, .is_csv = http_accepts(call, "text/csv") };
	char *answer = NULL;
	size_t len = 0;

	if (!check_numbers(call, numbers))
		return;
	lookups.plan = http_dial_plan(call);
	if (lookups.plan == NULL)
		return;
	lookups.out = open_memstream(&answer, &len);
	ensure(lookups.out != NULL);
	arena_init(&lookups.scratch);
	lookups.version = http_version_acquire(call);
	const bool is_written =
	    lookups.version != NULL ? write_answer(&lookups, numbers) : http_refuse_no_zone(call);
	http_version_release(call);
	arena_fini(&lookups.scratch);
	ensure(fclose(lookups.out) == 0);
	if (is_written)
		http_reply_bytes(call, 200, lookups.is_csv ? "text/csv" : "application/json",
		    (struct blob){ (const uint8_t *)answer, len });
	free(answer);
}
