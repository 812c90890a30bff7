/*
 * The plan of one simulated run. The same plan always gives the same run, event
 * for event.
 */
#ifndef SIM_PLAN_H
#define SIM_PLAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum mode {
	MODE_SAFETY,   /* faults until the end */
	MODE_LIVENESS, /* in the end a quorum is healed, and must make progress */
};

enum { FAULTS_MAX = 1024 }; /* scheduled in one run */

struct plan {
	uint64_t seed; /* of the plan and its faults */
	uint32_t luck; /* second seed, for everything but the faults */
	enum mode mode;
	unsigned n_voters;   /* at the beginning */
	unsigned voters_max; /* that the cluster may grow to */
	unsigned n_clients;
	bool is_porting;                  /* they mostly set PINs and port numbers */
	uint64_t n_events;                /* at least */
	uint64_t kinds;                   /* mask of enum fault_kind */
	unsigned often;                   /* half of the faults are of this kind; FAULT_KINDS:
	                    * no preference */
	uint8_t left_out[FAULTS_MAX / 8]; /* faults left out, by number */
	bool is_journal_real;             /* src/storage/journal on files, not records in memory */
	const char *directory;            /* for these files, empty */
	uint64_t traced_from;             /* event; UINT64_MAX: not traced */
};

/* Make the plan of a seed. @param large up to 20 voters instead of 7. */
void plan_make(struct plan *plan, uint64_t seed, bool large);

/* Apply an option of the command line, such as "voters" with "3".
 * @return false if option or value is wrong. */
bool plan_set(struct plan *plan, const char *name, const char *value);

/* Print the command line that repeats the run. */
void plan_print(const struct plan *plan, bool large);

/* Is this fault left out? */
static inline bool
plan_leaves_out(const struct plan *plan, unsigned fault)
{
	return (plan->left_out[fault / 8] >> fault % 8 & 1) != 0;
}

/* Leave this fault out. */
static inline void
plan_leave_out(struct plan *plan, unsigned fault)
{
	plan->left_out[fault / 8] |= (uint8_t)(1 << fault % 8);
}

#endif
