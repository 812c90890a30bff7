/*
 * The day on which a number or block was last released. It tells a caller that
 * the number may have another subscriber since then, so it outlasts the aging
 * period and the history. Each private name has one record:
 *
 *	N._released._registry    0 10  the date, as in 2027-02-18
 *	*.P._released._registry  the same
 *	_released._registry      0 2   bit n: some P has n digits
 *
 * The last one saves a look-up most of the prefixes of its number.
 *
 * The assignments and allocations inside a released block stay in service, so
 * its date does not count for them. One that is made later gets a copy.
 * Any thread may call these functions.
 */
#ifndef MODEL_LAST_RELEASE_H
#define MODEL_LAST_RELEASE_H

#include "base/bytes.h"
#include "model/private_type.h"

/* _released._registry. */
extern const struct blob last_release_subtree;

/* Read the records of a number or block. @return the date, or nothing. */
struct blob last_release_date(struct blob rrsets);

/* Read the records at last_release_subtree. */
uint16_t last_release_lengths(struct blob rrsets);

#endif
