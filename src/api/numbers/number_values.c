/*
 * Converts the values in a call's JSON body, such as `route` and `pin`, into the records of an edit
 * (number_edit.h). The body is a merge patch (RFC 7396) of the API schema Values. The conversion
 * reads no state, so its result is the same on every server. The rules validate the values later.
 */
#include "api/numbers/number_edit.h"

#include "api/routes.h"
#include "csv/values.h"
#include "dns/rdata.h"
#include "model/attribute.h"

#include <string.h>

/* The object whose members are being converted. */
struct group {
	struct number_edit *edit;
	const char *field;
};

/* Make the JSON pointer of a member (RFC 6901). */
static const char *
member_field(struct number_edit *edit, const char *parent, const char *name)
{
	char *field = arena_alloc(&edit->call->arena, strlen(parent) + 2 * strlen(name) + 2);
	char *at = stpcpy(stpcpy(field, parent), "/");

	for (; *name != '\0'; name++) {
		if (*name == '~' || *name == '/')
			at = stpcpy(at, *name == '~' ? "~0" : "~1");
		else
			*at++ = *name;
	}
	*at = '\0';
	return field;
}

/* Make the JSON pointer of the value, or array element, that is being converted. */
static const char *
current_field(const struct value_sink *sink)
{
	const struct group *group = sink->arg;
	const char *field = member_field(group->edit, group->field, sink->value->name);
	char index[16];

	snprintf(index, sizeof index, "%d", sink->element);
	return sink->element < 0 ? field : member_field(group->edit, field, index);
}

static void
add_change(struct value_sink *sink, struct request_rr rr)
{
	const struct group *group = sink->arg;

	edit_add(group->edit,
	    (struct edit_record){ .section = SECTION_UPDATE,
		.top = sink->value->is_private ? "w" : NULL,
		.is_label = attribute_find(blob_of_text(sink->value->name)) == ATTRIBUTE_LABEL,
		.type = rr.type,
		.rclass = rr.rclass,
		.ttl = rr.rclass == CLASS_IN ? group->edit->ttl : 0,
		.rdata = rr.rdata,
		.field = current_field(sink) });
}

/* Add the records for n values to the edit.
 * @param field the JSON pointer of the object that has the values. */
static bool
set_values(struct number_edit *edit, const struct value *values, size_t n, const char *field)
{
	struct group group = { edit, field };
	struct value_sink sink = { .add = add_change, .arg = &group };

	for (size_t i = 0; i < n; i++) {
		if (json_is_null(values[i].json) && strcmp(values[i].name, "inherit") == 0)
			return http_refuse(edit->call, 422, ERROR_CODE_INVALID_VALUE,
			    member_field(edit, field, "inherit"),
			    "inherit cannot be removed: set it to table or defaults");
		if (json_is_string(values[i].json) && json_string_length(values[i].json) == 0 &&
		    strncmp(values[i].name, "x-", 2) != 0)
			return http_refuse(edit->call, 422, ERROR_CODE_INVALID_VALUE,
			    member_field(edit, field, values[i].name),
			    "%s: it is empty; to remove a value, send null", values[i].name);
	}
	if (values_convert(&sink, values, n))
		return true;
	return http_refuse(edit->call, sink.has_wrong_type ? 400 : 422,
	    sink.has_wrong_type ? ERROR_CODE_FORMAT : ERROR_CODE_INVALID_VALUE,
	    current_field(&sink), "%.40s: %s", sink.value->name, sink.error);
}

/* Add records for those members of an object that name a value of a number, such as `cnam`. Ignore
 * all other members. */
static bool
set_members(struct number_edit *edit, json_t *object, const char *field)
{
	struct value *values =
	    arena_alloc(&edit->call->arena, json_object_size(object) * sizeof *values);
	const char *name;
	json_t *json;
	size_t n = 0;

	json_object_foreach(object, name, json)
	{
		const struct value_type *type = value_type_find(name);
		if (type != NULL)
			values[n++] =
			    (struct value){ name, json, type->form, value_is_private(type) };
	}
	return set_values(edit, values, n, field);
}

/* Add a TXT record if `value` is true, or delete it if `value` is false. With NULL, do nothing. */
static bool
set_flag(struct number_edit *edit, const json_t *value, const char *text, const char *field)
{
	if (value == NULL)
		return true;
	if (!json_is_boolean(value))
		return http_refuse(
		    edit->call, 400, ERROR_CODE_FORMAT, field, "expected true or false");
	const struct edit_record record = { .section = SECTION_UPDATE,
		.rclass = json_is_true(value) ? CLASS_IN : CLASS_NONE,
		.ttl = json_is_true(value) ? edit->ttl : 0,
		.field = field };
	edit_add_text(edit, record, text);
	return true;
}

/* Add the record that sets or removes the port lock.
 * @param locks the member `locks`, or NULL if it is absent. */
static bool
set_locks(struct number_edit *edit, json_t *locks, const char *field)
{
	if (locks != NULL && !http_check_members(edit->call, locks, field, "port"))
		return false;
	return set_flag(
	    edit, json_object_get(locks, "port"), "lock=port", member_field(edit, field, "port"));
}

/* Add a PIN record to the edit. In SECTION_PREREQ, the record presents the current PIN as proof. In
 * SECTION_UPDATE, it sets the PIN, or removes it if `value` is a JSON null. */
static bool
add_pin(
    struct number_edit *edit, enum request_section section, const json_t *value, const char *field)
{
	struct edit_record record = { .section = section,
		.label = "_pin",
		.type = TYPE_TXT,
		.rclass = CLASS_IN,
		.field = field };

	if (section == SECTION_UPDATE && json_is_null(value)) {
		record.rclass = CLASS_ANY;
		edit_add(edit, record);
		return true;
	}
	const char *pin = edit_read_string(edit, value, field);
	if (pin == NULL)
		return false;
	record.is_random_pin = section == SECTION_UPDATE && strcmp(pin, "random") == 0;
	edit->has_random_pins = edit->has_random_pins || record.is_random_pin;
	edit_add_text(edit, record, pin);
	return true;
}

/* Add the records for all members of an object of the schema Values.
 * @param field the JSON pointer of that object. */
static bool
add_values(struct number_edit *edit, json_t *values, const char *field)
{
	const json_t *pin = json_object_get(values, "pin");
	const json_t *current = json_object_get(values, "current_pin");
	const struct value reserved = { .name = "reserved",
		.json = json_object_get(values, "reserved") };

	if (!set_values(edit, &reserved, reserved.json != NULL, field) ||
	    !set_locks(
		edit, json_object_get(values, "locks"), member_field(edit, field, "locks")) ||
	    !set_flag(edit, json_object_get(values, "frozen"), "frozen=yes",
		member_field(edit, field, "frozen")) ||
	    !set_members(edit, values, field))
		return false;
	return (current == NULL ||
		   add_pin(
		       edit, SECTION_PREREQ, current, member_field(edit, field, "current_pin"))) &&
	    (pin == NULL || add_pin(edit, SECTION_UPDATE, pin, member_field(edit, field, "pin")));
}

bool
edit_add_values(struct number_edit *edit)
{
	return add_values(edit, edit->call->body, "");
}

bool
edit_add_set(struct number_edit *edit)
{
	json_t *set = json_object_get(edit->call->body, "set");

	return set == NULL ||
	    (http_check_members(edit->call, set, "/set", VALUES_MEMBERS) &&
		add_values(edit, set, "/set"));
}

struct value_counts
edit_count_values(const struct number_edit *edit)
{
	struct value_counts counts = { 0, 0 };
	const char *name;
	json_t *json;

	json_object_foreach(edit->call->body, name, json)
	{
		const struct value_type *type = value_type_find(name);
		counts.n_all += type != NULL || http_list_has(VALUES_MEMBERS, name);
		counts.n_in_table +=
		    type != NULL && (type->group == GROUP_PUBLIC || value_is_label(type));
	}
	return counts;
}
