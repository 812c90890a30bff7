/*
 * Keeps a wrong system clock from deciding anything irreversible. The guard
 * pins clock_wall_ms to the monotonic clock, and follows the system clock only
 * in small steps. After a larger jump the process goes on with the time that it
 * had, until the system clock is back or the new time is accepted.
 *
 * A new process has nothing to compare the system clock with. It uses that
 * time, but deletes nothing by it for CLOCK_PROBATION_MS.
 *
 * Any thread may call these functions.
 */
#ifndef REPLICA_CLOCK_GUARD_H
#define REPLICA_CLOCK_GUARD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

enum {
	/* A larger step is a jump. Slots that are dated so far ahead still
	 * leave most of the fudge of TSIG. */
	CLOCK_STEP_MAX_MS = 60 * 1000,
	CLOCK_PROBATION_MS = 6 * 3600 * 1000,
	/* updates in a row; a leader with a wrong clock resigns sooner */
	CLOCK_AGREEMENTS = 3,
};

struct clock_guard {
	pthread_mutex_t mutex;
	bool is_pinned;
	int64_t offset_ms;         /* the time in use minus monotonic time */
	int64_t jump_ms;           /* as in clock_state, at the last update */
	uint64_t probation_end_ms; /* monotonic */
	bool is_confirmed;
	unsigned n_agreements;
};

struct clock_state {
	/* the system clock minus the time in use; 0: it has not jumped */
	int64_t jump_ms;
	uint64_t probation_ms; /* that is left */
	bool is_trusted;       /* neither of these: data may expire */
	bool is_confirmed;     /* trusted, on the word of an operator */
};

/* Begin the probation. The first update pins the clock to the system clock,
 * unless the process has inherited a time that is far from it. */
void clock_guard_init(struct clock_guard *guard);

/* Free the mutex. */
void clock_guard_fini(struct clock_guard *guard);

/*
 * Compare the system clock with the time in use. Call this about once a second.
 * Two kinds of jump are corrections, and are followed with a new probation: one
 * to the time of the other registrars, and one from before the last slot to
 * after it, as on a machine that booted in 1970.
 * @param others_agree with the system clock. @param slot_ms of the last slot.
 */
void clock_guard_update(struct clock_guard *guard, bool others_agree,
    uint64_t slot_ms);

/* An operator says that the system clock is right: use it, and end the
 * probation. */
void clock_guard_accept(struct clock_guard *guard);

/* The state as of the last update. */
struct clock_state clock_guard_state(struct clock_guard *guard);

#endif
