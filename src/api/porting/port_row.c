/* Searches and exports the items of a list of port orders. */
#include "api/porting/port_row.h"

#include "api/numbers/search_text.h"
#include "base/text.h"
#include "csv/csv_write.h"

#include <string.h>

/* --- searching */

/* Copy the digits of a text that has nothing else but the separators of a telephone number. For any
 * other text, `out` is empty. */
static void
read_digits(char out[TN_DIGITS_MAX + 1], const char *text)
{
	size_t n = 0;

	for (; *text != '\0'; text++) {
		if (ascii_is_digit((uint8_t)*text) && n < TN_DIGITS_MAX)
			out[n++] = *text;
		else if (strchr("+ -./()", *text) == NULL)
			break;
	}
	out[*text == '\0' ? n : 0] = '\0';
}

bool
port_search_read(struct port_search *out, struct http_call *call)
{
	const char *text = http_parameter(call, "q");
	const struct dial_plan *plan;
	struct spelling spelling;
	struct reason unused;

	*out = (struct port_search){ .text = text };
	if (text == NULL)
		return true;
	if (!search_text_fold(call, &out->text) || (plan = http_dial_plan(call)) == NULL)
		return false;
	read_digits(out->digits, text);
	if (spelling_read(&spelling, blob_of_text(text), &plan->country, &unused) == OK &&
	    range_size(spelling.range) == 1)
		out->number = spelling.range.first;
	return true;
}

/* Whether a string, or one inside an array or object, contains the search text. */
static bool
has_text(json_t *value, const char *search)
{
	if (json_is_string(value))
		return search_text_is_in(blob_of_text(json_string_value(value)), search);
	for (size_t i = 0; i < json_array_size(value); i++) {
		if (has_text(json_array_get(value, i), search))
			return true;
	}
	for (void *at = json_object_iter(value); at != NULL;
	    at = json_object_iter_next(value, at)) {
		if (has_text(json_object_iter_value(at), search))
			return true;
	}
	return false;
}

static bool
is_number_found(const struct port_search *search, struct tn number)
{
	char digits[TN_DIGITS_MAX + 1];

	if (tn_count(search->number) > 0 && tn_is_prefix(search->number, number))
		return true;
	/* Digits after a plus sign are the beginning of a number, not just any part. */
	(void)tn_digits(digits, number);
	const char *found = search->digits[0] != '\0' ? strstr(digits, search->digits) : NULL;
	return search->text[0] == '+' ? found == digits : found != NULL;
}

bool
port_search_matches(
    const struct port_search *search, const json_t *item, const struct port_order *order)
{
	static const char *const members[] = { "values", "subscriber", "claimant", "reference" };
	char id[ACTION_TEXT];

	if (search->text == NULL || strcmp(search->text, action_format(id, &order->id)) == 0)
		return true;
	for (size_t i = 0; i < order->n_numbers; i++) {
		if (is_number_found(search, order->numbers[i].tn))
			return true;
	}
	for (size_t i = 0; i < sizeof members / sizeof members[0]; i++) {
		if (has_text(json_object_get(item, members[i]), search->text))
			return true;
	}
	return false;
}

/* --- CSV */

const char *const port_row_columns[] = { "id", "state", "numbers", "count", "from", "from_name",
	"to", "to_name", "created", "due", "activation", "overdue", "ready", "consent_at", "proof",
	"closed", "ended_by", "cause", "locked", "reference", "claimant", NULL };

void
port_row_write(FILE *out, json_t *item)
{
	const json_t *from = json_object_get(item, "from");
	const json_t *to = json_object_get(item, "to");
	json_t *row =
	    json_pack("{sO?,sO?,sO?,sO?,sO?,sO?}", "numbers", json_object_get(item, "ranges"),
		"from", json_object_get(from, "ocn"), "from_name", json_object_get(from, "name"),
		"to", json_object_get(to, "ocn"), "to_name", json_object_get(to, "name"),
		"claimant", json_object_get(json_object_get(item, "claimant"), "name"));

	json_object_update_missing(row, item);
	csv_write_object(out, port_row_columns, row);
	json_decref(row);
}
