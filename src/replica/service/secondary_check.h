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
	SECONDARY_SILENT, /* it has given no serial for SECONDARY_BEHIND_MS */
	/* Its serial is newer than ours, so it accepts no changes from us (RFC
	 * 1982, RFC 1995 2). */
	SECONDARY_NEWER,
};

struct secondary_check {
	enum secondary_state state;
	uint32_t serial;      /* of the secondary */
	uint32_t awaited;     /* a serial of ours that the secondary lacked */
	uint64_t since_ms;    /* when it lacked `awaited`; 0 if it lacks none */
	uint32_t ahead;       /* a serial of the secondary's that we lacked */
	uint64_t ahead_ms;    /* when we lacked `ahead`; 0 if we lack none */
	uint64_t asked_ms;    /* the time of the first query that got no serial, or 0 */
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

/*
 * Note that the secondary is being asked for its serial.
 * @param now_ms monotonic, above 0.
 * @return true if the state has changed.
 */
bool secondary_check_ask(struct secondary_check *check, uint64_t now_ms);

/*
 * Decide whether to repeat a NOTIFY that the secondary has acknowledged. Its zone transfer may have
 * failed, and it would then wait for the SOA's RETRY. So a secondary is reminded, with exponential
 * back-off, while it lacks a serial or reports none. A secondary that is ahead is not reminded,
 * because it would ignore the NOTIFY. Call this before secondary_check_ask.
 */
bool secondary_check_remind(struct secondary_check *check, uint64_t now_ms);

#endif
