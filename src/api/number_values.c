/*
 * Converts the schema Values, a merge patch (RFC 7396), into the records of an
 * UPDATE (doc/update.md). It reads no state, so the result is the same at every
 * registrar. The rules check the values.
 */
#include "api/numbers.h"

#include "dns/rdata.h"
#include "model/route_template.h"
#include "model/attribute.h"

#include <stdio.h>
#include <string.h>

const char *
http_read_string(struct http_call *call, const json_t *value, const char *field)
{
	if (!json_is_string(value))
		http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "expected a string");
	else if (json_string_length(value) >= ATTRIBUTE_RDATA_MAX)
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
		    "the value is too long");
	else
		return json_string_value(value);
	return NULL;
}

/* Make the JSON pointer of a member (RFC 6901). */
static const char *
member_field(struct http_call *call, const char *parent, const char *name)
{
	char *field = arena_alloc(&call->arena,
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

static void
add_text(struct http_call *call, const char *top, const char *text)
{
	http_change_add_txt(call, SECTION_UPDATE,
	    subject_owner(call->subject, "", top), CLASS_IN, HTTP_TTL_S, text);
}

static void
delete_text(struct http_call *call, const char *top, const char *text)
{
	http_change_add_txt(call, SECTION_UPDATE,
	    subject_owner(call->subject, "", top), CLASS_NONE, 0, text);
}

static void
delete_rrset(struct http_call *call, const char *label, uint16_t type)
{
	const struct owner owner = subject_owner(call->subject, label, "");

	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){ .owner = owner_blob(&owner),
		.type = type,
		.rclass = CLASS_ANY });
}

/* An UPDATE deletes an attribute by its value, which we do not know. So null
 * first replaces the value with one that every attribute allows. */
static bool
set_attribute(struct http_call *call, const char *top, const char *name,
    const json_t *value, const char *field)
{
	const char *string = json_is_null(value) ?
	    "000" :
	    http_read_string(call, value, field);
	char text[ATTRIBUTE_RDATA_MAX];

	if (string == NULL)
		return false;
	if (strchr(name, '=') != NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "a name must not contain '='");
	if ((size_t)snprintf(text, sizeof text, "%s=%s", name, string) >=
	    sizeof text)
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
		    "name and value are too long");
	add_text(call, top, text);
	if (json_is_null(value))
		delete_text(call, top, text);
	return true;
}

static bool
set_route(struct http_call *call, const json_t *value, const char *field)
{
	const struct owner owner = subject_owner(call->subject, "", "");
	uint8_t rdata[ROUTE_RDATA_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	delete_rrset(call, "", TYPE_NAPTR);
	delete_text(call, "", "route=own");
	if (json_is_null(value))
		return true;
	const char *text = http_read_string(call, value, field);
	if (text == NULL)
		return false;
	if (strcmp(text, "none") == 0) {
		add_text(call, "", "route=own");
		return true;
	}
	const char *error = route_template_encode(&w, blob_of_text(text));
	if (error != NULL)
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
		    "%s", error);
	http_change_add(call, SECTION_UPDATE,
	    (struct request_rr){ owner_blob(&owner), TYPE_NAPTR, CLASS_IN,
		HTTP_TTL_S, { rdata, writer_len(&w) } });
	return true;
}

static bool
set_property(struct http_call *call, const char *name, const json_t *value,
    const char *field)
{
	return strcmp(name, "route") == 0 ?
	    set_route(call, value, field) :
	    set_attribute(call, "", name, value, field);
}

static bool
set_subscriber(struct http_call *call, const char *name, const json_t *value,
    const char *field)
{
	return set_attribute(call, "w", name, value, field);
}

static bool
set_lock(struct http_call *call, const char *name, const json_t *value,
    const char *field)
{
	const char *text = strcmp(name, "all") == 0 ? "lock=all" : "lock=port";

	if (json_is_true(value))
		add_text(call, "", text);
	else if (json_is_false(value))
		delete_text(call, "", text);
	else
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "expected true or false");
	return true;
}

/* The members of Values that are objects. */
static const struct group {
	const char *name;
	const char *members;
	bool (*set)(struct http_call *call, const char *name,
	    const json_t *value, const char *field);
} groups[] = {
	{ "properties", "route lrn cnam otc location x-", set_property },
	{ "subscriber", "assignee zip location", set_subscriber },
	{ "locks", "port all", set_lock },
};

static bool
set_group(struct http_call *call, const struct group *group, json_t *object,
    const char *field)
{
	if (!http_check_members(call, object, field, group->members))
		return false;
	for (void *at = json_object_iter(object); at != NULL;
	     at = json_object_iter_next(object, at)) {
		const char *name = json_object_iter_key(at);
		if (!group->set(call, name, json_object_iter_value(at),
			member_field(call, field, name)))
			return false;
	}
	return true;
}

/* Present a PIN as a prerequisite, or set or remove it as a change. */
static bool
add_pin(struct http_call *call, enum request_section section,
    const json_t *value, const char *field)
{
	if (value == NULL)
		return true;
	if (call->subject.is_block)
		return http_refuse(call, 422, ERROR_CODE_PIN_INVALID, field,
		    "a block has no PIN: its numbers have their own");
	if (section == SECTION_UPDATE && json_is_null(value)) {
		delete_rrset(call, "_pin", TYPE_TXT);
		return true;
	}
	const char *pin = http_read_string(call, value, field);
	if (pin == NULL)
		return false;
	if (section == SECTION_UPDATE && strcmp(pin, "random") == 0)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, field,
		    "random PINs are not supported: choose one");
	http_change_add_txt(call, section,
	    subject_owner(call->subject, "_pin", ""), CLASS_IN, 0, pin);
	return true;
}

bool
http_add_values(struct http_call *call, json_t *values, const char *field)
{
	if (!http_check_members(call, values, field, HTTP_VALUES))
		return false;
	for (size_t i = 0; i < sizeof groups / sizeof groups[0]; i++) {
		const struct group *group = &groups[i];
		json_t *object = json_object_get(values, group->name);
		if (object != NULL &&
		    !set_group(call, group, object,
			member_field(call, field, group->name)))
			return false;
	}
	return add_pin(call, SECTION_PREREQ,
		   json_object_get(values, "current_pin"),
		   member_field(call, field, "current_pin")) &&
	    add_pin(call, SECTION_UPDATE, json_object_get(values, "pin"),
		member_field(call, field, "pin"));
}
