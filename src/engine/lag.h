/*
 * Turns the lag of a registrar from slots into time: it remembers when this
 * registrar first knew of each slot. One missing slot can hold a port, so a
 * count says nothing about how stale the answers are.
 *
 * Times come from the monotonic clock, not from the slots, so a wrong wall
 * clock neither raises an alarm nor hides one. An age is a lower bound: it is
 * never more than the time since the start of the process. The engine thread.
 */
#ifndef ENGINE_LAG_H
#define ENGINE_LAG_H

#include <stdint.h>

enum { LAG_MARKS_MAX = 128 };

/* All zero at first. */
struct lag {
	struct lag_mark {
		uint64_t slot;  /* the slots up to this one were known ... */
		uint64_t at_ms; /* ... at this time */
	} marks[LAG_MARKS_MAX]; /* both fields ascend */
	unsigned n;
};

/* Note the newest slot that is known to be chosen or proposed. It may be lower
 * than before, because a proposal can be abandoned. Call this about once a
 * second. */
void lag_note(struct lag *lag, uint64_t slot, uint64_t now_ms);

/* The age of the slot after applied_slot; 0 if no such slot is known. */
uint64_t lag_age_ms(const struct lag *lag, uint64_t applied_slot,
    uint64_t now_ms);

#endif
