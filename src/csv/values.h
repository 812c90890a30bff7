/*
 * Converts the values of a number or block, such as its route or its subscriber's name, into the
 * changes (as in a DNS UPDATE) that set them, whatever was there before. Request bodies and CSV
 * rows share this code; api/numbers/number_json.c is the inverse. The conversion reads no state,
 * and leaves the checking of values to the rules. Any thread may call these functions.
 */
#ifndef CSV_VALUES_H
#define CSV_VALUES_H

#include "base/arena.h"
#include "model/request.h"

#include <jansson.h>

/* How a value is stored in records. Values are added in the order of this enum. The forms that are
 * NAPTR records come last, because the rules blame a conflict among NAPTR records on the last
 * change of a number. */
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
	/* Settings, such as `inherit`, are written like public values, but DNS does not serve
	 * them. */
	GROUP_SETTINGS,
};

/* What sets a few values apart from all others. */
enum value_sort {
	SORT_PLAIN,
	SORT_SUSPENSION, /* `suspended`, which no file has as a column */
	SORT_LABELS,     /* "my-", which stands for all labels (model/label.h) */
	SORT_OWN,        /* "x-", which stands for all public values with that prefix */
};

struct value_type {
	const char *name;
	enum value_form form;
	enum value_group group;
	/* A block can have this value, but a number or a routing table entry cannot. */
	bool is_for_blocks;
	const char *label; /* the value's name in the web console; may be empty */
	enum value_sort sort;
};

struct value {
	const char *name;
	json_t *json; /* null removes the value */
	enum value_form form;
	bool is_private; /* the value is private data about the subscriber */
	/* A string may be given here, with `json` NULL, which saves allocating it. */
	const char *text;
};

/* Receives the changes that values_convert makes, or the error if a value is malformed. */
struct value_sink {
	/* This is called for each change. `rr` has no owner and no TTL, and is valid only during
	 * the call. */
	void (*add)(struct value_sink *sink, struct request_rr rr);
	void *arg;
	/* The value that the current change or the error is about. */
	const struct value *value;
	int element; /* the index in that value's array, or -1 if there is none */
	const char *error;
	char advice[256];    /* private: error may point here */
	bool has_wrong_type; /* the error is about the JSON type */
};

/*
 * Step through the writable values, in the order of an export's columns. The last two, "my-" and
 * "x-", stand for all names with those prefixes.
 * @param type the previous result, or NULL to get the first.
 * @return NULL after the last.
 */
const struct value_type *value_type_next(const struct value_type *type);

/* Find the value that a column heading means. "Caller name", caller_name and CNAM all mean "cnam".
 * @return the name of the value, or `heading` itself if no value matches. */
const char *value_name_of(const char *heading);

/*
 * Find the label that a heading means. "My-Account", my_account and "My account" all mean
 * "my-account". Underscores become hyphens, unless the heading begins with "my-".
 * @param heading is respelled in place. The result may still be no valid name.
 * @return false, with the heading unchanged, if it means no label.
 */
bool value_respell_label(char *heading);

/*
 * Convert a value as a person types it (doc/reference/attributes.md) to its JSON form.
 * @return a new reference, or NULL if the text is malformed. values_convert refuses that NULL.
 */
json_t *value_from_text(enum value_form form, struct blob text);

/* Copy a text to an arena as a string, for the member `text` of a value. */
const char *value_copy_text(struct arena *arena, struct blob text);

/* Remove the blanks and punctuation from a routing number, in place. Anything
 * but a string, including NULL, is left alone. */
void value_compact_lrn(json_t *lrn);

/* Look up a value by its name. @return NULL if there is no such value. */
const struct value_type *value_type_find(const char *name);

/* Remove all members of a JSON object except the values that belong to `group`. */
void values_keep_group(json_t *values, enum value_group group);

/* Whether values of this form are JSON arrays, with any number of elements. */
static inline bool
value_is_list(enum value_form form)
{
	return form == FORM_ATTRIBUTES || form == FORM_NAPTRS;
}

/* Whether values of this form are JSON strings. */
static inline bool
value_is_string(enum value_form form)
{
	return form != FORM_COORDINATES && !value_is_list(form);
}

/* Whether a value is private data about the subscriber. */
static inline bool
value_is_private(const struct value_type *type)
{
	return type->group == GROUP_PRIVATE;
}

/* Whether a type is that of the labels, the only private values that a prefix can have too. */
static inline bool
value_is_label(const struct value_type *type)
{
	return type->sort == SORT_LABELS;
}

/* Whether a type stands for all names that begin with its own, as "my-" and "x-" do. */
static inline bool
value_is_pattern(const struct value_type *type)
{
	return type->sort == SORT_LABELS || type->sort == SORT_OWN;
}

/* Whether an export always has a column with the name of this type. */
static inline bool
value_is_fixed_column(const struct value_type *type)
{
	return type->sort == SORT_PLAIN;
}

/* Whether only a number can have this value, because it is private and no label. */
static inline bool
value_needs_subscriber(const struct value_type *type)
{
	return value_is_private(type) && !value_is_label(type);
}

/* Whether it makes sense to remove this value from a block (if is_block) or from a number. It does
 * not for a setting, or for a value that such a name cannot have. */
static inline bool
value_is_removable(const struct value_type *type, bool is_block)
{
	return type->group != GROUP_SETTINGS &&
	    !(is_block ? value_needs_subscriber(type) : type->is_for_blocks);
}

/* Pass the changes for the values of one number or block to a sink.
 * @return false, with sink->error, at the first malformed value. */
bool values_convert(struct value_sink *sink, const struct value *values, size_t n);

#endif
