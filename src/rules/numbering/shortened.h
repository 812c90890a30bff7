/*
 * Shortened numbers. Where lengths are open, callers may omit the final zeros of a number, so a
 * firm's switchboard -0 goes where its number -00 goes (doc/guides/pbx.md). zone/inheritance.h
 * serves this law, and this file predicts it for the rules and for look-ups. The thread that owns
 * the write set calls this.
 */
#ifndef RULES_NUMBERING_SHORTENED_H
#define RULES_NUMBERING_SHORTENED_H

#include "rules/numbering/holder.h"

/*
 * Find the number that a name followed before the request. That is the shortest stored number that
 * only adds zeros to it, unless a stored block lies between the two.
 * @param out NULL if the name is not shortened: it has records or is a block, its lengths are not
 * open, or that number is no assignment.
 * @return as holder_find.
 */
MUST_CHECK enum status shortened_find_full(
    struct write_set_name **out, struct write_set *write_set, struct write_set_name *name);

/* The numbers of an open plan that one number may follow, or that may follow it, whatever is
 * stored. A port-in needs them, because its number has no records yet. */
struct shortened_forms {
	struct tn tn[SHORTENED_MAX]; /* the closest length first */
	unsigned n;
};

/* The numbers that a switchboard may follow. */
struct shortened_forms shortened_longer_forms(struct tn switchboard);

/* The switchboards that may follow a number. */
struct shortened_forms shortened_shorter_forms(struct tn full);

#endif
