/*
 * Sorts records into categories, the unit of overriding. A name inherits
 * records from its enclosing block or number, except in the categories in which
 * it has a record of its own (zone/inheritance.h).
 *
 *	category        records
 *	calls          NAPTR sip, pstn:*, voice:*, h323, iax; TXT lrn=
 *	a service      other NAPTR, by the name before the colon
 *	an attribute   TXT attribute=value; each lock= value separately
 *	a type         all others: CERT, URI, LOC
 *
 * For example, a number with its own sms:tel still inherits the block's call
 * route, and one with its own cnam= still inherits x-site=. Any thread may call
 * these functions.
 */
#ifndef MODEL_INHERIT_H
#define MODEL_INHERIT_H

#include "base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	INHERIT_ROUTES = 1, /* this bit is set in calls and in all services */
	INHERIT_CALLS = INHERIT_ROUTES,
};

/*
 * Find the category of a record.
 * @param rdata well formed.
 * @return INHERIT_CALLS, or a hash of the category that is the same on every
 * machine.
 */
uint64_t inherit_category(uint16_t type, struct blob rdata);

#endif
