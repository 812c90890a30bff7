/*
 * The conditions of `export --where ATTRIBUTE=PATTERN`. A pattern is one of the
 * shell (fnmatch(3)). An empty one matches names without the attribute.
 */
#ifndef E164CTL_WHERE_H
#define E164CTL_WHERE_H

#include "base/reason.h"
#include "model/attribute.h"

enum { WHERE_MAX = 16 };

/* All zeroes: no conditions. */
struct where {
	size_t n;
	struct where_condition {
		struct attribute attribute; /* its value is not used */
		const char *pattern;
	} conditions[WHERE_MAX];
	bool needs_whois; /* a condition is on data that are never public */
};

/* Add a condition. @param text must outlive where. @return false, with reason,
 * if it is not a condition, or one too many. */
bool where_add(struct where *where, const char *text, struct reason *reason);

/* Whether all conditions hold for a number's public records and whois data. */
bool where_matches(const struct where *where, struct blob rrsets,
    struct blob whois);

#endif
