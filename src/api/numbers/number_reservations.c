/*
 * Converts the members `reserved_for` and `reserved_until` into the records of an edit
 * (number_edit.h). A reservation lies in its carrier's private table, and the rules decide whether
 * a number can have one. The functions run on the thread of their call.
 */
#include "api/numbers/number_edit.h"

#include "base/rfc3339.h"
#include "base/text.h"
#include "csv/date_spelling.h"
#include "dns/rdata.h"
#include "model/attribute.h"

#include <string.h>

bool
edit_names_reservation(const struct number_edit *edit)
{
	return json_object_get(edit->call->body, "reserved_for") != NULL ||
	    json_object_get(edit->call->body, "reserved_until") != NULL;
}

/* Append a record that adds or deletes an attribute in a carrier's private table.
 * @param value NULL to delete the attribute, whatever its value is. */
static void
add_attribute(struct number_edit *edit, const char *ocn, uint16_t rclass, enum attribute_id id,
    const char *value)
{
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(text, sizeof text, "%s%s%s", attribute_name(id), value != NULL ? "=" : "",
	    value != NULL ? value : "");
	edit_add_text(edit,
	    (struct edit_record){ .section = SECTION_UPDATE,
		.top = "w",
		.table = ocn,
		.rclass = rclass,
		.field = id == ATTRIBUTE_RESERVED_FOR ? "/reserved_for" : "/reserved_until" },
	    text);
}

/* Read the member `reserved_for`. @return NULL if the call has been refused. */
static const char *
read_quote(struct number_edit *edit, const json_t *value)
{
	const char *quote = edit_read_string(edit, value, "/reserved_for");

	if (quote == NULL || quote[0] != '\0')
		return quote;
	http_refuse(edit->call, 422, ERROR_CODE_INVALID_VALUE, "/reserved_for",
	    "the text of the reservation is empty: say what the numbers are reserved for");
	return NULL;
}

/* Find the carrier that reserves. Unless the call names one, the authority reserves for the carrier
 * that holds all the numbers.
 * @return its OCN, or NULL if the call has been refused. */
static const char *
read_carrier(struct number_edit *edit)
{
	struct http_call *call = edit->call;
	char *ocn = arena_alloc(&call->arena, OCN_TEXT);
	char text[SUBJECT_TEXT];

	if (call->caller == CALLER_SUBSCRIBER) {
		http_refuse(
		    call, 403, ERROR_CODE_NOT_AUTHORIZED, NULL, "a reservation needs a key");
		return NULL;
	}
	if (json_object_get(call->body, "carrier") != NULL || http_default_carrier(call)[0] != '\0')
		return edit_read_ocn(edit, "/carrier", http_default_carrier(call));
	for (size_t i = 0; i < edit->n_subjects; i++) {
		struct number_state state;
		if (!http_find_state(call, edit->subjects[i], &state))
			return NULL;
		if (i == 0 && ocn_is_valid(state.holder))
			ocn_copy(ocn, state.holder);
		if (ocn[0] != '\0' && blob_is(state.holder, ocn))
			continue;
		http_refuse(call, 409, ERROR_CODE_NOT_ALLOCATED, "/numbers",
		    "%s: it is not in a block of %s: reserve the free numbers of one carrier",
		    subject_format(text, edit->subjects[i]), i == 0 ? "any carrier" : ocn);
		return NULL;
	}
	return ocn;
}

/* Append the record that sets or removes the end of the reservation.
 * @return false if the call has been refused. */
static bool
add_until(struct number_edit *edit, const char *ocn, const json_t *until)
{
	char text[TIME_TEXT];
	struct period period;
	struct reason why;

	if (json_is_null(until)) {
		add_attribute(edit, ocn, CLASS_NONE, ATTRIBUTE_RESERVED_UNTIL, NULL);
		return true;
	}
	const char *given = edit_read_string(edit, until, "/reserved_until");
	if (given == NULL)
		return false;
	if (!date_spelling_read_period(&period, given, &why))
		return http_refuse(edit->call, 422, ERROR_CODE_INVALID_VALUE, "/reserved_until",
		    "'%.60s' is invalid; %s", given, why.text);
	add_attribute(
	    edit, ocn, CLASS_IN, ATTRIBUTE_RESERVED_UNTIL, time_format(text, period.last_ms));
	return true;
}

bool
edit_add_reservation(struct number_edit *edit)
{
	const json_t *given = json_object_get(edit->call->body, "reserved_for");
	const json_t *until = json_object_get(edit->call->body, "reserved_until");
	const char *quote = NULL;

	if (edit_count_values(edit).n_all > 0)
		return http_refuse(edit->call, 400, ERROR_CODE_FORMAT, "",
		    "a reserved number is still free, and has no values: set them when you "
		    "allocate "
		    "it");
	if (given != NULL && !json_is_null(given) && (quote = read_quote(edit, given)) == NULL)
		return false;
	const char *ocn = read_carrier(edit);
	if (ocn == NULL)
		return false;
	if (given != NULL)
		add_attribute(edit, ocn, quote != NULL ? CLASS_IN : CLASS_NONE,
		    ATTRIBUTE_RESERVED_FOR, quote);
	/* The rules remove the old end along with the old text. */
	return until == NULL || json_is_null(given) || add_until(edit, ocn, until);
}

bool
edit_take_reservation(struct number_edit *edit, const char *ocn)
{
	const json_t *given = json_object_get(edit->call->body, "reserved_for");

	if (json_object_get(edit->call->body, "reserved_until") != NULL)
		return http_refuse(edit->call, 400, ERROR_CODE_FORMAT, "/reserved_until",
		    "an allocation ends a reservation: to reserve the numbers, change them "
		    "instead");
	if (given == NULL)
		return true;
	const char *quote = read_quote(edit, given);
	if (quote != NULL)
		add_attribute(edit, ocn, CLASS_NONE, ATTRIBUTE_RESERVED_FOR, quote);
	return quote != NULL;
}
