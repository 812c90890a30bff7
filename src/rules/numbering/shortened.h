/*
 * Finds the full number for a shortened one. Callers may omit the final zeros of a number where
 * lengths are open: in Austria and most of Germany, or in a block with lengths such as 9-15
 * (lengths_are_open). So a call to a firm's switchboard +49 30 1234-0 goes to its number
 * +49 30 1234-00 (doc/guides/pbx.md). zone/inheritance.h implements this in the DNS answers, and
 * this file predicts those answers for the rules and for look-ups. The thread that owns the write
 * set calls this.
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
enum status shortened_find_full(
    struct write_set_name **out, struct write_set *write_set, struct write_set_name *name);

/* The longer or shorter forms of a number in an open numbering plan, regardless of what is stored.
 * A port from outside the registry needs them, because its number has no records here yet. */
struct shortened_forms {
	struct tn tn[SHORTENED_MAX]; /* the closest length first */
	unsigned n;
};

/* Return the numbers that append zeros to a switchboard's number, and so may get its calls. */
struct shortened_forms shortened_longer_forms(struct tn switchboard);

/* Return the numbers that omit final zeros of a full number, and whose calls it may therefore
 * get. */
struct shortened_forms shortened_shorter_forms(struct tn full);

#endif
