/*
 * Switches send the calls for a routing number (LRN) to the carrier of the LRN's block. So a block
 * must not leave its carrier while that carrier's numbers store an LRN in it. No index leads from a
 * block to those numbers, and the search is too slow for the rules, which check only a carrier's
 * default LRN (rules/numbering/route_rule.h). This runs on a worker thread.
 */
#ifndef API_NUMBERS_LRN_USERS_H
#define API_NUMBERS_LRN_USERS_H

#include "api/numbers/number_edit.h"

/* How the prefixes of an edit leave their carrier. */
enum block_departure {
	BLOCKS_TRANSFERRED, /* The carrier loses whole blocks and parts of blocks. */
	BLOCKS_WITHDRAWN,   /* The carrier loses only whole blocks. */
};

/* Refuse an edit of the authority that takes such a block from its carrier, unless it is forced.
 * @return false if the call has been refused. */
bool lrn_users_check(struct number_edit *edit, enum block_departure departure);

#endif
