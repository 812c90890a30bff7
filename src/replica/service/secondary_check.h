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
	/* A secondary counts as behind once it has lacked one of our serials for this long. */
	SECONDARY_BEHIND_MS = 60 * 1000,
	/*
	 * A secondary counts as ahead if we have not reached its serial after this long. The delay
	 * is needed because the secondary may also transfer from another registrar, which may get
	 * each change before we do.
	 */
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
	/* The secondary's serial is newer than ours, so it accepts no changes from us (RFC 1982,
	 * RFC 1995 2). */
	SECONDARY_NEWER,
};

struct secondary_check {
	enum secondary_state state;
	uint32_t serial;      /* the last serial that the secondary reported */
	uint32_t awaited;     /* a serial of ours that the secondary lacked */
	uint64_t since_ms;    /* since when it has lacked `awaited`, or 0 if it lacks no serial */
	uint32_t ahead;       /* a serial of the secondary's that we lacked */
	uint64_t ahead_ms;    /* since when we have lacked `ahead`, or 0 if we lack no serial */
	uint64_t asked_ms;    /* when the first still unanswered SOA query was sent, or 0 */
	uint64_t reminded_ms; /* when secondary_check_remind last returned true */
};

/* Name of a state, as in `status --json`. */
const char *secondary_state_name(enum secondary_state state);

/*
 * Record the serial of a secondary.
 * @param there the secondary's serial.
 * @param here our serial.
 * @param now_ms monotonic, above 0.
 * @return true if the state has changed.
 */
bool secondary_check_update(
    struct secondary_check *check, uint32_t there, uint32_t here, uint64_t now_ms);

/*
 * Restart the timer after which a secondary counts as ahead. Call this before
 * secondary_check_update whenever this registrar lacks changes, or cannot tell whether it does. A
 * secondary may then rightly be ahead, because it also transfers from other registrars.
 */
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
