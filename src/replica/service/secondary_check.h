/*
 * Determines whether a secondary is up to date: the notifier polls its SOA and
 * compares the serial with ours. Pure functions.
 */
#ifndef REPLICA_SERVICE_SECONDARY_CHECK_H
#define REPLICA_SERVICE_SECONDARY_CHECK_H

#include "dns/name.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	/* A secondary is behind if it lacks a serial of this age. */
	SECONDARY_BEHIND_MS = 60 * 1000,
	/* It is ahead if we have not reached its serial after this long. It may
	 * have the serial from another registrar, which gets each change sooner. */
	SECONDARY_NEWER_MS = 5 * 1000,
	/* Minimum and maximum interval between repeated NOTIFYs. */
	SECONDARY_REMIND_MS = 1000,
	SECONDARY_REMIND_MAX_MS = 60 * 1000,
};

enum secondary_state {
	SECONDARY_UNKNOWN, /* it has not reported its serial yet */
	SECONDARY_CURRENT,
	SECONDARY_BEHIND,
	SECONDARY_SILENT, /* it gives no serial for SECONDARY_BEHIND_MS */
	/* Its serial is newer than ours, so it accepts no changes from us (RFC
	 * 1982, RFC 1995 2). */
	SECONDARY_NEWER,
};

struct secondary_check {
	enum secondary_state state;
	uint32_t serial;      /* of the secondary */
	uint32_t awaited;     /* a serial that it lacked ... */
	uint64_t since_ms;    /* ... at this time; 0: it lacked none */
	uint32_t ahead;       /* a serial of it that we lacked ... */
	uint64_t ahead_ms;    /* ... at this time; 0: we lacked none */
	uint64_t asked_ms;    /* first query that got no serial; 0: none */
	uint64_t reminded_ms; /* time of the last reminder */
};

/* Name of a state, as in `status --json`. */
const char *secondary_state_name(enum secondary_state state);

/*
 * Record the serial of a secondary.
 * @param there its serial.
 * @param here ours.
 * @param now_ms monotonic, above 0.
 * @return true if the state has changed.
 */
bool secondary_check_update(
    struct secondary_check *check, uint32_t there, uint32_t here, uint64_t now_ms);

/* Note that this registrar lacks changes, or cannot know. A secondary may then rightly be ahead,
 * because it also transfers from other registrars. Call this before secondary_check_update. */
void secondary_check_excuse(struct secondary_check *check, uint64_t now_ms);

/* Note that the secondary is asked for its serial. Parameter and result as
 * above. */
bool secondary_check_ask(struct secondary_check *check, uint64_t now_ms);

/*
 * Decide whether to repeat a NOTIFY that the secondary has acknowledged. Its
 * transfer may have failed, and it would then wait for the SOA's RETRY. It is
 * reminded, with exponential back-off, while it lacks a serial or reports none.
 * One that is ahead is not: it would ignore the NOTIFY. Call this before
 * secondary_check_ask.
 */
bool secondary_check_remind(struct secondary_check *check, uint64_t now_ms);

#endif
