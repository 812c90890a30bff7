/*
 * Converts the schema Values, a merge patch (RFC 7396), into the records of an
 * edit. It reads no state, so the result is the same at every registrar. The
 * rules check the values.
 */
#include "api/numbers/number_edit.h"

#include "api/csv/values.h"
#include "api/routes.h"
#include "dns/rdata.h"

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

/* Make the JSON pointer of what is being converted. */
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
		.type = rr.type,
		.rclass = rr.rclass,
		.ttl = rr.rclass == CLASS_IN ? group->edit->ttl : 0,
		.rdata = rr.rdata,
		.field = current_field(sink) });
}

/* @param field the JSON pointer of the object that has the values. */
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
	}
	if (values_convert(&sink, values, n))
		return true;
	return http_refuse(edit->call, sink.has_wrong_type ? 400 : 422,
	    sink.has_wrong_type ? ERROR_CODE_FORMAT : ERROR_CODE_INVALID_VALUE,
	    current_field(&sink), "%.40s: %s", sink.value->name, sink.error);
}

/* @param object NULL: there is none. */
static bool
set_group(struct number_edit *edit, enum value_group which, json_t *object, const char *field)
{
	struct value value = { .is_private = which == GROUP_SUBSCRIBER };
	size_t n = 0;

	if (object == NULL)
		return true;
	if (!http_check_members(edit->call, object, field, value_names(&edit->call->arena, which)))
		return false;
	struct value *values =
	    arena_alloc(&edit->call->arena, json_object_size(object) * sizeof *values);
	json_object_foreach(object, value.name, value.json)
	{
		value.form = value_type_find(value.name)->form;
		values[n++] = value;
	}
	return set_values(edit, values, n, field);
}

/* Convert a member of `fields`. A list may come as several texts.
 * @return as value_from_text. */
static json_t *
read_texts(enum value_form form, json_t *given)
{
	if (json_is_string(given))
		return value_from_text(form, blob_of_text(json_string_value(given)));
	if (!json_is_array(given) || !value_is_list(form))
		return json_incref(given);
	json_t *list = json_array();
	for (size_t i = 0; i < json_array_size(given); i++) {
		const char *text = json_string_value(json_array_get(given, i));
		json_t *part = NULL;
		if (text != NULL)
			part = value_from_text(form, blob_of_text(text));
		if (json_array_extend(list, part) != 0)
			json_array_append_new(list, json_null()); /* refused */
		json_decref(part);
	}
	return list;
}

/* @param out owns its JSON. @return false: the call is refused. */
static bool
read_field(
    struct number_edit *edit, struct value *out, const char *name, json_t *given, const char *field)
{
	const struct value_type *type = value_type_find(name);
	struct http_call *call = edit->call;

	*out = (struct value){ .name = name };
	if (type == NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "unknown attribute '%.60s'; expected one of: %s", name,
		    value_names(&call->arena, GROUP_ANY));
	if (json_is_array(given) && !value_is_list(type->form))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, member_field(edit, field, name),
		    "%.60s takes one value, not several", name);
	out->form = type->form;
	out->is_private = value_is_private(type);
	out->json = read_texts(type->form, given);
	return true;
}

/* Set values given as text, by name alone. @param fields may be NULL. */
static bool
set_fields(struct number_edit *edit, json_t *fields, const char *field)
{
	bool is_valid = true;
	const char *key;
	json_t *given;
	size_t n = 0;

	if (fields == NULL)
		return true;
	if (!json_is_object(fields))
		return http_refuse(
		    edit->call, 400, ERROR_CODE_FORMAT, field, "expected a JSON object");
	struct value *values =
	    arena_alloc(&edit->call->arena, json_object_size(fields) * sizeof *values);
	json_object_foreach(fields, key, given)
	{
		is_valid = read_field(edit, &values[n++], key, given, field);
		if (!is_valid)
			break;
	}
	is_valid = is_valid && set_values(edit, values, n, field);
	for (size_t i = 0; i < n; i++)
		json_decref(values[i].json);
	return is_valid;
}

/* Add or delete a text, as a boolean member says. @param value NULL: do neither. */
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

/* @param locks NULL: there are none. */
static bool
set_locks(struct number_edit *edit, json_t *locks, const char *field)
{
	if (locks != NULL && !http_check_members(edit->call, locks, field, "port"))
		return false;
	return set_flag(
	    edit, json_object_get(locks, "port"), "lock=port", member_field(edit, field, "port"));
}

/* Present a PIN as a prerequisite, or set or remove it as a change. */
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

bool
edit_add_values(struct number_edit *edit, json_t *values, const char *field)
{
	const json_t *pin = json_object_get(values, "pin");
	const json_t *current = json_object_get(values, "current_pin");

	if (values == NULL)
		return true;
	if (!http_check_members(edit->call, values, field, VALUES_MEMBERS))
		return false;
	json_t *fields = json_object_get(values, "fields");
	if (fields != NULL &&
	    (json_object_get(values, "properties") != NULL ||
		json_object_get(values, "subscriber") != NULL))
		return http_refuse(edit->call, 400, ERROR_CODE_FORMAT, field,
		    "expected either fields, or properties and subscriber");
	const struct value reserved = { .name = "reserved",
		.json = json_object_get(values, "reserved") };
	const struct value inherit = { .name = "inherit",
		.json = json_object_get(values, "inherit") };
	if (inherit.json != NULL && json_object_get(fields, "inherit") != NULL)
		return http_refuse(
		    edit->call, 400, ERROR_CODE_FORMAT, field, "inherit is named twice");
	if (!set_values(edit, &reserved, reserved.json != NULL, field) ||
	    !set_values(edit, &inherit, inherit.json != NULL, field))
		return false;
	if (!set_locks(
		edit, json_object_get(values, "locks"), member_field(edit, field, "locks")) ||
	    !set_flag(edit, json_object_get(values, "frozen"), "frozen=yes",
		member_field(edit, field, "frozen")) ||
	    !set_fields(edit, fields, member_field(edit, field, "fields")) ||
	    !set_group(edit, GROUP_SUBSCRIBER, json_object_get(values, "subscriber"),
		member_field(edit, field, "subscriber")) ||
	    !set_group(edit, GROUP_PROPERTIES, json_object_get(values, "properties"),
		member_field(edit, field, "properties")))
		return false;
	return (current == NULL ||
		   add_pin(
		       edit, SECTION_PREREQ, current, member_field(edit, field, "current_pin"))) &&
	    (pin == NULL || add_pin(edit, SECTION_UPDATE, pin, member_field(edit, field, "pin")));
}
