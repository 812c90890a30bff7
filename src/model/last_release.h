/*
 * The day on which a number or block was last released. It tells a client that the number may have
 * had another subscriber since that day, so it is kept beyond the aging period and the history.
 * Each of these private names has one record, shown with its offset and length. N is a number, and
 * P is the prefix of a block:
 *
 *	N._released._registry    0 10  the date, as in 2027-02-18
 *	*.P._released._registry  0 10  the date for a block
 *	_released._registry      0 2   a mask; bit n is set if some P has n digits
 *
 * The mask in the last record lets a look-up skip most prefixes of a number: it need only try the
 * lengths at which some block has a date.
 *
 * The assignments and allocations inside a released block stay in service, so the block's date does
 * not apply to them. An assignment or allocation that is made there later gets a copy of the date.
 * Any thread may call these functions.
 */
#ifndef MODEL_LAST_RELEASE_H
#define MODEL_LAST_RELEASE_H

#include "base/bytes.h"
#include "model/private_type.h"

/* _released._registry. */
extern const struct blob last_release_subtree;

/* Return the date in the records at the _released name of a number or block; empty if there is
 * none. */
struct blob last_release_date(struct blob rrsets);

/* Return the mask of prefix lengths in the records at last_release_subtree; 0 if there is none. */
uint16_t last_release_lengths(struct blob rrsets);

#endif
