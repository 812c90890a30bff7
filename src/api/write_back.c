/* Finds what a client has edited, by comparing the body of its PATCH with what a GET would answer
 * now. api/routes.def lists the read-only members of each route. */
#include "api/write_back.h"

/* Coordinates that differ by less than this count as equal, because the API rounds them in its
 * answers. A LOC record cannot express so small a difference. */
static const double tolerance_degrees = 1e-7;

/* Compare two JSON values, allowing for rounded coordinates. If either is NULL, they differ. */
static bool
is_same(const json_t *a, const json_t *b)
{
	if (json_is_number(a) && json_is_real(b)) {
		const double gap = json_number_value(a) - json_real_value(b);
		return gap < tolerance_degrees && -gap < tolerance_degrees;
	}
	if (!json_is_array(a) || !json_is_array(b))
		return json_equal(a, b);
	for (size_t i = 0; i < json_array_size(a); i++) {
		if (!is_same(json_array_get(a, i), json_array_get(b, i)))
			return false;
	}
	return json_array_size(a) == json_array_size(b);
}

static bool
is_edited(const json_t *given, const json_t *current, const char *name)
{
	const json_t *value = json_object_get(given, name);

	return value != NULL && !is_same(value, json_object_get(current, name));
}

static void
drop_unedited(json_t *given, const json_t *current)
{
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe(given, next, name, value)
	{
		const json_t *now = json_object_get(current, name);
		if (is_same(value, now))
			json_object_del(given, name);
		else if (json_is_object(value) && json_is_object(now))
			drop_unedited(value, now);
	}
}

/*
 * Check that the body describes the thing that the path names, and that its `carrier`, if any, is
 * the present holder. Other read-only members may differ from their present values, because the
 * client may be retrying a PATCH that has already changed them.
 * @return false: the call is refused.
 */
static bool
check_subject(struct http_call *call, const json_t *current, const char *id)
{
	const json_t *holder = json_object_get(call->body, "carrier");

	if (is_edited(call->body, current, id))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, NULL,
		    "the member '%s' is read-only, and differs from the path", id);
	return holder == NULL ||
	    json_equal(json_object_get(holder, "ocn"),
		json_object_get(json_object_get(current, "carrier"), "ocn")) ||
	    http_refuse(call, 409, ERROR_CODE_NOT_HOLDER, "/carrier",
		"that carrier is not the holder, and a PATCH cannot change the holder");
}

bool
write_back_reduce(struct http_call *call, json_t *current, const char *id)
{
	const bool is_valid = check_subject(call, current, id);
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe(call->body, next, name, value)
	{
		if (http_list_has(http_read_only_members(call), name))
			json_object_del(call->body, name);
	}
	drop_unedited(call->body, current);
	json_decref(current);
	return is_valid;
}
