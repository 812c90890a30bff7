/*
 * Prevents a wrong system clock from causing anything irreversible. The guard
 * ties clock_wall_ms to the monotonic clock and follows the system clock only
 * in small steps. After a larger jump the process stays on its old time, until
 * the system clock returns or the new time is accepted.
 *
 * A new process has nothing to compare the system clock with. It uses that
 * time, but expires no data during a probation of CLOCK_PROBATION_MS.
 *
 * Any thread may call these functions.
 */
#ifndef REPLICA_CLOCK_GUARD_H
#define REPLICA_CLOCK_GUARD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

enum {
	/* A step of the system clock that is larger than this counts as a jump. If a smaller step
	 * dates slots in the future, signed requests are still well within the TSIG fudge. */
	CLOCK_STEP_MAX_MS = 60 * 1000,
	CLOCK_PROBATION_MS = 6 * 3600 * 1000,
	/* A jump counts as a correction once the other registrars have agreed with it for this many
	 * consecutive calls of clock_guard_update. A leader with a wrong clock steps down sooner
	 * than that. */
	CLOCK_AGREEMENTS = 3,
};

struct clock_guard {
	pthread_mutex_t mutex;
	/* The guard has settled on a time, and no longer adopts the system clock unchecked. */
	bool is_pinned;
	int64_t offset_ms;         /* the time in use minus monotonic time */
	int64_t jump_ms;           /* as in clock_state, at the last update */
	uint64_t probation_end_ms; /* monotonic */
	bool is_confirmed;
	unsigned n_agreements;
};

struct clock_state {
	/* The system clock minus the time in use, or 0 if the system clock has not jumped. */
	int64_t jump_ms;
	uint64_t probation_ms; /* the time left in the probation */
	bool is_trusted;       /* jump_ms and probation_ms are both 0, so data may expire */
	bool is_confirmed;     /* trusted, and confirmed by an operator */
};

/* Start the probation. The first clock_guard_update adopts the system clock, unless the process
 * already uses a very different time, set by an earlier clock_pin. */
void clock_guard_init(struct clock_guard *guard);

/* Free the mutex. */
void clock_guard_fini(struct clock_guard *guard);

/*
 * Compare the system clock with the time in use. Call this about once a second. Two kinds of jump
 * count as corrections, which are followed and restart the probation: a jump to the time of the
 * other registrars, and a jump from before the last slot to after it, as on a machine that booted
 * in 1970.
 * @param others_agree whether the other registrars agree with our system clock.
 * @param slot_ms time of the last slot.
 */
void clock_guard_update(struct clock_guard *guard, bool others_agree, uint64_t slot_ms);

/* An operator has confirmed the system clock: adopt it and end the
 * probation. */
void clock_guard_accept(struct clock_guard *guard);

/* The state as of the last update. */
struct clock_state clock_guard_state(struct clock_guard *guard);

#endif
