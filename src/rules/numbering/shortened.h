/*
 * Shortened numbers. Where lengths are open, callers may omit the final zeros of a number, so calls
 * to a firm's switchboard -0 go to its number -00 (doc/guides/pbx.md). zone/inheritance.h
 * implements this in the DNS answers, and this file predicts those answers for the rules and for
 * look-ups. The thread that owns the write set calls this.
 */
#ifndef RULES_NUMBERING_SHORTENED_H
#define RULES_NUMBERING_SHORTENED_H

#include "rules/numbering/holder.h"

/*
 * Find the full number that a shortened number followed before the request. That is the shortest
 * stored number that only adds zeros to it, unless a stored block lies between the two.
 * @param out NULL if the name is not shortened. That is so if the name is not a number, has
 * records, is delegated, or has lengths that are not open. It is also so if the full number does
 * not exist, is not an assignment, is delegated, or has a CNAME.
 * @return as holder_find.
 */
MUST_CHECK enum status shortened_find_full(
    struct write_set_name **out, struct write_set *write_set, struct write_set_name *name);

/* The longer or shorter forms of a number in an open numbering plan, regardless of what is stored.
 * A port-in needs them, because its number has no records yet. */
struct shortened_forms {
	struct tn tn[SHORTENED_MAX]; /* the closest length first */
	unsigned n;
};

/* Return the full numbers that a switchboard may follow, which add zeros to it. */
struct shortened_forms shortened_longer_forms(struct tn switchboard);

/* Return the switchboards that may follow a number, which omit its final zeros. */
struct shortened_forms shortened_shorter_forms(struct tn full);

#endif
