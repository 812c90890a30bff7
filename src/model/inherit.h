/*
 * Sorts records into the categories by which they are inherited. A name inherits records from its
 * enclosing block or number, except in the categories in which it has a record of its own
 * (zone/inheritance.h).
 *
 *	category       records
 *	call route     NAPTR sip, voice:*, h323, iax
 *	routing number NAPTR pstn:*; TXT lrn=
 *	a service      other NAPTR, by the name before the colon
 *	an attribute   TXT attribute=value
 *	a type         all others: CERT, URI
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
	CATEGORY_ROUTE_BIT = 1, /* set in all categories of NAPTR records */
	CATEGORY_CALL_ROUTE = CATEGORY_ROUTE_BIT,
	CATEGORY_LRN = 2 | CATEGORY_ROUTE_BIT,
	/* The record TXT route=none. A name does not inherit it if it has a call route of its
	 * own. */
	CATEGORY_ROUTE_NONE = 4,
};

/*
 * Find the category of a record.
 * @param rdata well formed.
 * @return a constant above, or a hash of the category that is the same on
 * every machine.
 */
uint64_t inherit_category(uint16_t type, struct blob rdata);

/* Whether route=none keeps a name from inheriting a category. The routing number is still
 * inherited. Without it, a switch would treat a ported number as if it had not moved. */
static inline bool
inherit_stops_at_route_none(uint64_t category)
{
	return (category & CATEGORY_ROUTE_BIT) != 0 && category != CATEGORY_LRN;
}

#endif
