/*
 * The conditions of an exact selection, such as my-account=C12. A condition compares a value byte
 * for byte, whether it is a number's own or inherited. An empty text means that the value is not
 * set. A value that is a list, such as `contact`, matches by any element. All functions run on the
 * thread of their call.
 */
#ifndef API_NUMBERS_CONDITIONS_H
#define API_NUMBERS_CONDITIONS_H

#include "api/numbers/holder_view.h"

enum { CONDITIONS_MAX = 8 };

/* Where a value is found. */
enum condition_kind {
	CONDITION_PUBLIC,    /* in a public TXT or CERT record */
	CONDITION_ROUTE,     /* in NAPTR records, which a suspension may have parked */
	CONDITION_LINE_TYPE, /* public, or else in the carrier's own record */
	CONDITION_ENTRY,     /* `route_entry`: the prefix whose entry supplies the route */
	CONDITION_HOLDER,    /* `ocn` */
	CONDITION_PRIVATE,   /* only in the number's own whois data */
	CONDITION_SUSPENDED, /* there, or in that of the number that it extends */
	CONDITION_LABEL,     /* there too, or in the private table */
	CONDITION_RESERVED,  /* `reserved_for`, in the private table */
};

struct condition {
	enum condition_kind kind;
	const char *name; /* in lower case */
	struct blob value;
};

struct conditions {
	struct condition items[CONDITIONS_MAX];
	size_t n;
};

/*
 * Read the parameters `where`, each of the form NAME=VALUE. There may be none.
 * @param out points into the call's arena.
 * @return false if the call has been refused.
 */
bool conditions_read_parameter(struct conditions *out, struct http_call *call);

/* Like conditions_read_parameter, for the optional object `where` in the body. */
bool conditions_read_member(struct conditions *out, struct http_call *call);

/* Make a condition without a value, for condition_value.
 * @return false if `name` is not that of a value that is text. */
bool condition_make(struct condition *out, struct arena *arena, struct blob name);

/* Whether some condition is of this kind. */
bool conditions_have(const struct conditions *conditions, enum condition_kind kind);

/* Whether a condition is about data that only the holder sees. */
static inline bool
condition_is_private(const struct condition *condition)
{
	return condition->kind >= CONDITION_PRIVATE;
}

/*
 * Find the value that a condition names in some records, without inheritance. Of a list, this is
 * the element that equals the condition's text, or else any.
 * @return empty if there is none. It points into the records or into `arena`.
 */
struct blob condition_value_in(
    const struct condition *condition, struct blob rrsets, struct arena *arena);

/* Like condition_value_in, but find the own or inherited value of a number or prefix.
 * @param view must have its answer, unless the condition is private. */
struct blob condition_value(
    const struct condition *condition, const struct holder_view *view, struct arena *arena);

/* Whether a number or prefix has the value that a condition names, but only by inheritance. */
bool condition_is_inherited(
    const struct condition *condition, const struct holder_view *view, struct arena *arena);

/* Find the prefix of the routing table entry from which a number inherits the public value that a
 * condition names. @return no digits if the value does not come from an entry. */
struct tn condition_find_entry(
    const struct condition *condition, const struct holder_view *view, struct arena *arena);

/* Whether all conditions hold for a number or prefix. */
bool conditions_hold(
    const struct conditions *conditions, const struct holder_view *view, struct arena *arena);

/*
 * A quick test for an assigned number that is no extension. It needs only the number's whois data
 * and its holder's private table, and ignores the conditions on public values.
 * @return false only if conditions_hold would.
 */
bool conditions_may_hold(const struct conditions *conditions, struct tn number, struct blob whois,
    const struct private_table *table, struct blob ocn);

#endif
