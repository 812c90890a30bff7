/*
 * Decides what belongs to the subscriber of a number. These "leavings" end when the number is
 * handed over (successor_rule.h). They are everything at the number except:
 *
 * - the attributes with the flag NUMBER_FACT, and the NAPTR records of the routing number;
 * - the registry's own records, such as the numbering record;
 * - a route that a synced list supplies, and a delegation;
 * - whatever the request itself sets.
 *
 * So a new attribute is the subscriber's unless its row says otherwise. These functions return as
 * described in validation.h. The engine thread calls them.
 */
#ifndef RULES_ACCESS_LEAVINGS_H
#define RULES_ACCESS_LEAVINGS_H

#include "rules/validation.h"

/* There is a word for each attribute, and a few for other things. */
enum { LEAVINGS_MAX = ATTRIBUTE_COUNT + 16 };

struct leavings {
	/* A word for each kind of leaving, such as "PIN". NULL ends the list. */
	const char *words[LEAVINGS_MAX + 1];
	bool has_secret; /* the leavings include a PIN, port code or contact */
};

/* Whether a record of this kind is the subscriber's. */
bool leavings_include(uint16_t type, struct blob rdata);

/* Add a word to the list, unless the list has it already. */
void leavings_add(struct leavings *leavings, const char *word);

/* List what a hand-over of this number would end. Call this after pin_rule_settle. */
enum status leavings_find(
    struct leavings *out, struct validation *validation, struct write_set_name *number);

/* Remove the leavings of a number, with its extensions, PIN and port code. The contact log is left
 * to contact_rule.h. */
enum status leavings_drop(struct validation *validation, struct write_set_name *number);

#endif
