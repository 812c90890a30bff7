/*
 * When a carrier loses a block, a timer starts for its routing table entries there
 * (rules/numbering/lost_block_rule.h). A timer is one TXT record at a private name:
 *
 *	1201555.1510._lost._registry  TXT "expire=2027-04-05"
 *	1201556.1510._lost._registry  TXT "watch=2027-04-05"
 *
 * Blocks that were lost before cluster version 2 have no timers. So the change to that version adds
 * a TXT record at _lost._registry, which the leader deletes once it has started them.
 *
 * Any thread may call these functions.
 */
#ifndef MODEL_ENTRY_TIMER_H
#define MODEL_ENTRY_TIMER_H

#include "base/arena.h"
#include "model/scope.h"

enum { ENTRY_TIMER_DAYS = 90 };

struct entry_timer {
	struct tn prefix;
	char ocn[OCN_TEXT];
	uint64_t due_ms; /* the beginning of a day in UTC; since 1970 */
	/* The timer has run out before, and left entries that were in use. When it is due, it
	 * deletes nothing. It only looks whether one of them has become unused. */
	bool is_watching;
};

/* _lost._registry, above all timers. */
extern const struct blob entry_timer_subtree;

/* Return the name of a carrier's timer for a prefix. @param ocn must be valid. */
struct owner entry_timer_owner(struct tn prefix, struct blob ocn);

/* Return the TXT rdata of a timer that starts now, in the arena. */
struct blob entry_timer_write(struct arena *arena, uint64_t now_ms, bool is_watching);

/* Read a timer. @return false if the name and its records are not a timer. */
bool entry_timer_read(struct entry_timer *out, struct blob owner, struct blob rrsets);

#endif
