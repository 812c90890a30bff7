/*
 * Converts the public and private values of a number or block into the changes that set them,
 * whatever was there before. Request bodies and CSV rows share this code; api/numbers/number_json.c
 * is the inverse. The conversion reads no state, and leaves the checking of values to the rules.
 * Any thread may call these functions.
 */
#ifndef CSV_VALUES_H
#define CSV_VALUES_H

#include "model/request.h"

#include <jansson.h>

/* Values are added in this order. NAPTR records are last, because the rules
 * blame a conflict among them on the last change of a number. */
enum value_form {
	FORM_ATTRIBUTE,
	FORM_CERTIFICATE,
	FORM_COORDINATES,
	FORM_ATTRIBUTES,
	FORM_NAPTRS,
	FORM_BACKUP_ROUTE,
	FORM_ROUTE,
	VALUE_FORMS
};

enum value_group {
	GROUP_PUBLIC = 1,
	GROUP_PRIVATE,
	GROUP_SETTINGS, /* written like a public value, but not served: inherit */
};

struct value_type {
	const char *name;
	enum value_form form;
	enum value_group group;
	bool is_for_blocks; /* neither a number nor an entry can have it */
	const char *label;  /* in the console; may be empty */
};

struct value {
	const char *name;
	json_t *json; /* null removes the value */
	enum value_form form;
	bool is_private; /* the subscriber's */
};

/* Receives changes, or the reason why a value has none. */
struct value_sink {
	/* @param rr has no owner and no TTL, and is valid during the call. */
	void (*add)(struct value_sink *sink, struct request_rr rr);
	void *arg;
	/* What the change or error is about: */
	const struct value *value;
	int element; /* of its array, or -1 */
	const char *error;
	char advice[256];    /* private: error may point here */
	bool has_wrong_type; /* the error is about the JSON type */
};

/*
 * Step through the writable values, in the order of an export's columns. The
 * last one, "x-", stands for all names that begin so.
 * @param type NULL: get the first. @return NULL after the last.
 */
const struct value_type *value_type_next(const struct value_type *type);

/* Translate a heading that a person has read and typed, such as "Caller name", caller_name or CNAM.
 * @return the name of the value, or `heading` itself if no value matches. */
const char *value_name_of(const char *heading);

/*
 * Convert a value as a person types it (doc/reference/attributes.md) to its JSON form.
 * @return a new reference; NULL, which values_convert refuses, if malformed.
 */
json_t *value_from_text(enum value_form form, struct blob text);

/* Remove the blanks and punctuation from a routing number, in place. Anything
 * but a string, including NULL, is left alone. */
void value_compact_lrn(json_t *lrn);

/* Look up a name. @return NULL if there is no such value. */
const struct value_type *value_type_find(const char *name);

/* Remove all members of an object but the values of one group. */
void values_keep_group(json_t *values, enum value_group group);

/* Whether a value has any number of elements. */
static inline bool
value_is_list(enum value_form form)
{
	return form == FORM_ATTRIBUTES || form == FORM_NAPTRS;
}

/* Whether a column is the subscriber's. */
static inline bool
value_is_private(const struct value_type *type)
{
	return type->group == GROUP_PRIVATE;
}

/* Whether a number or block can have a value, and also be without it. */
static inline bool
value_is_removable(const struct value_type *type, bool is_block)
{
	return type->group != GROUP_SETTINGS &&
	    !(is_block ? value_is_private(type) : type->is_for_blocks);
}

/* Pass the changes for the values of one number or block to a sink.
 * @return false, with sink->error, at the first malformed value. */
bool values_convert(struct value_sink *sink, const struct value *values, size_t n);

#endif
