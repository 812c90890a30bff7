/*
 * Converts the schema Values, a merge patch (RFC 7396), into the records of an
 * edit. It reads no state, so the result is the same at every registrar. The
 * rules check the values.
 */
#include "api/number_edit.h"

#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/rdata_value.h"
#include "model/route_template.h"

#include <string.h>

/* A member of `properties`, `subscriber` or `locks`. */
struct member {
	const char *name;
	json_t *value;
	const char *field;
	const char *top; /* "w" for the subscriber's, else NULL */
};

typedef bool member_fn(struct number_edit *edit, const struct member *member);

/* Make the JSON pointer of a member (RFC 6901). */
static const char *
member_field(struct number_edit *edit, const char *parent, const char *name)
{
	char *field = arena_alloc(&edit->call->arena,
	    strlen(parent) + 2 * strlen(name) + 2);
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

/* A change for a member. Class IN adds, NONE deletes a record, ANY an RRset. */
static struct edit_record
change_of(const struct number_edit *edit, const struct member *member,
    uint16_t rclass, uint16_t type)
{
	return (struct edit_record){ .section = SECTION_UPDATE,
		.top = member->top,
		.type = type,
		.rclass = rclass,
		.ttl = rclass == CLASS_IN ? edit->ttl : 0,
		.field = member->field };
}

static bool
change_text(struct number_edit *edit, const struct member *member,
    uint16_t rclass, const char *text)
{
	edit_add_text(edit, change_of(edit, member, rclass, TYPE_TXT), text);
	return true;
}

static bool
refuse_type(struct number_edit *edit, const struct member *member,
    const char *expected)
{
	return http_refuse(edit->call, 400, ERROR_CODE_FORMAT, member->field,
	    "expected %s", expected);
}

/* Add the rdata that has been written, unless that has failed with `error`. */
static bool
add_rdata(struct number_edit *edit, const struct member *member, uint16_t type,
    const struct writer *w, const char *error)
{
	struct edit_record record = change_of(edit, member, CLASS_IN, type);

	if (error != NULL || w->bad)
		return http_refuse(edit->call, 422, ERROR_CODE_INVALID_VALUE,
		    member->field, "%s",
		    error != NULL ? error : "the value is too long");
	record.rdata = (struct blob){ w->start, writer_len(w) };
	edit_add(edit, record);
	return true;
}

/* --- one member */

static bool
set_attribute(struct number_edit *edit, const struct member *member)
{
	const bool is_null = json_is_null(member->value);
	const char *value = is_null ?
	    "" :
	    edit_read_string(edit, member->value, member->field);
	char text[ATTRIBUTE_RDATA_MAX];

	if (value == NULL)
		return false;
	if (strchr(member->name, '=') != NULL)
		return refuse_type(edit, member, "a name without '='");
	if ((size_t)snprintf(text, sizeof text, "%s=%s", member->name, value) >=
	    sizeof text)
		return http_refuse(edit->call, 422, ERROR_CODE_INVALID_VALUE,
		    member->field, "name and value are too long");
	return is_null ? change_text(edit, member, CLASS_NONE, member->name) :
			 change_text(edit, member, CLASS_IN, text);
}

static bool
set_lock(struct number_edit *edit, const struct member *member)
{
	if (!json_is_boolean(member->value))
		return refuse_type(edit, member, "true or false");
	return change_text(edit, member,
	    json_is_true(member->value) ? CLASS_IN : CLASS_NONE,
	    strcmp(member->name, "all") == 0 ? "lock=all" : "lock=port");
}

static bool
add_route(struct number_edit *edit, const struct member *member)
{
	const char *text = edit_read_string(edit, member->value, member->field);
	uint8_t rdata[ROUTE_RDATA_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	if (text == NULL)
		return false;
	if (strcmp(text, "none") == 0)
		return change_text(edit, member, CLASS_IN, "route=own");
	return add_rdata(edit, member, TYPE_NAPTR, &w,
	    route_template_encode(&w, blob_of_text(text)));
}

static bool
add_naptr(struct number_edit *edit, const struct member *member)
{
	uint8_t rdata[RDATA_VALUE_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	if (!json_is_string(member->value))
		return refuse_type(edit, member, "a string");
	return add_rdata(edit, member, TYPE_NAPTR, &w,
	    naptr_from_text(&w, json_string_value(member->value)));
}

static bool
add_certificate(struct number_edit *edit, const struct member *member)
{
	uint8_t rdata[RDATA_VALUE_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	if (!json_is_string(member->value))
		return refuse_type(edit, member, "a string");
	return add_rdata(edit, member, TYPE_CERT, &w,
	    cert_from_text(&w, json_string_value(member->value)));
}

static bool
add_coordinates(struct number_edit *edit, const struct member *member)
{
	uint8_t rdata[RDATA_VALUE_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);
	double latitude;
	double longitude;

	if (json_unpack(member->value, "[FF!]", &latitude, &longitude) != 0)
		return refuse_type(edit, member, "[latitude, longitude]");
	return add_rdata(edit, member, TYPE_LOC, &w,
	    loc_from_degrees(&w, latitude, longitude));
}

/* Add each element of an array. */
static bool
add_each(struct number_edit *edit, const struct member *member, member_fn *add)
{
	struct member element = *member;
	char index[24];

	if (!json_is_array(member->value))
		return refuse_type(edit, member, "an array");
	for (size_t i = 0; i < json_array_size(member->value) &&
	     edit->n_records <= EDIT_RECORDS_MAX;
	     i++) {
		snprintf(index, sizeof index, "%zu", i);
		element.value = json_array_get(member->value, i);
		element.field = member_field(edit, member->field, index);
		if (json_is_null(element.value))
			return refuse_type(edit, &element, "a string");
		if (!add(edit, &element))
			return false;
	}
	return true;
}

/* --- the objects */

/*
 * The members that are more than one attribute. Their old values are deleted
 * first, by name or by type. NAPTR records are added last, because the rules
 * blame a conflict among them on the last change of a number.
 */
static const struct special {
	const char *name;
	uint16_t type; /* to delete; 0: delete by name */
	bool is_array;
	member_fn *add;
} specials[] = {
	{ "certificate", TYPE_CERT, false, add_certificate },
	{ "coordinates", TYPE_LOC, false, add_coordinates },
	{ "contact", 0, true, set_attribute },
	{ "naptr", 0, true, add_naptr },
	{ "route", 0, false, add_route },
};
enum { SPECIALS = sizeof specials / sizeof specials[0] };

static const struct group {
	const char *name;
	const char *members;
	const char *top;
	member_fn *set;
} groups[] = {
	{ "locks", "port all", NULL, set_lock },
	{ "subscriber", "assignee zip location coordinates contact", "w",
	    set_attribute },
	{ "properties", "route naptr lrn cnam otc certificate location x-",
	    NULL, set_attribute },
};

static bool
set_group(struct number_edit *edit, const struct group *group, json_t *object,
    const char *field)
{
	struct member later[SPECIALS] = { { .value = NULL } };
	struct member member = { .top = group->top };

	if (!http_check_members(edit->call, object, field, group->members))
		return false;
	json_object_foreach(object, member.name, member.value)
	{
		size_t i = 0;
		while (i < SPECIALS &&
		    strcmp(member.name, specials[i].name) != 0)
			i++;
		member.field = member_field(edit, field, member.name);
		if (i < SPECIALS)
			later[i] = member;
		else if (!group->set(edit, &member))
			return false;
	}
	for (size_t i = 0; i < SPECIALS; i++) {
		if (later[i].value != NULL && specials[i].type == 0)
			change_text(edit, &later[i], CLASS_NONE, later[i].name);
		else if (later[i].value != NULL)
			edit_add(edit,
			    change_of(edit, &later[i], CLASS_ANY,
				specials[i].type));
	}
	for (size_t i = 0; i < SPECIALS; i++) {
		if (later[i].value != NULL && !json_is_null(later[i].value) &&
		    !(specials[i].is_array ?
			    add_each(edit, &later[i], specials[i].add) :
			    specials[i].add(edit, &later[i])))
			return false;
	}
	return true;
}

/* Present a PIN as a prerequisite, or set or remove it as a change. */
static bool
add_pin(struct number_edit *edit, enum request_section section,
    const json_t *value, const char *field)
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
	record.is_random_pin = section == SECTION_UPDATE &&
	    strcmp(pin, "random") == 0;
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
	if (!http_check_members(edit->call, values, field,
		"properties subscriber pin locks current_pin reserved"))
		return false;
	const struct member reserved = { .name = "reserved",
		.value = json_object_get(values, "reserved"),
		.field = member_field(edit, field, "reserved") };
	if (reserved.value != NULL && !set_attribute(edit, &reserved))
		return false;
	for (size_t i = 0; i < sizeof groups / sizeof groups[0]; i++) {
		json_t *object = json_object_get(values, groups[i].name);
		if (object != NULL &&
		    !set_group(edit, &groups[i], object,
			member_field(edit, field, groups[i].name)))
			return false;
	}
	return (current == NULL ||
		   add_pin(edit, SECTION_PREREQ, current,
		       member_field(edit, field, "current_pin"))) &&
	    (pin == NULL ||
		add_pin(edit, SECTION_UPDATE, pin,
		    member_field(edit, field, "pin")));
}
