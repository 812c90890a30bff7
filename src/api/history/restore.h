/*
 * A restore (POST /v1/undo with `key`) gives each name that stolen keys have changed the records
 * from before the first such change. The three stages run on a dedicated thread:
 *
 * 1. damage.c adds up the difference of each name.
 * 2. restore_plan.c decides which names are restored, and describes the changes.
 * 3. restore_send.c submits the earlier records, once the authority has confirmed the plan.
 *
 * A plan depends only on the call and on the history up to a slot, and the plan's id ends in that
 * slot. So the confirming call finds the same plan at any registrar, however busy the registry is.
 * That call skips only the names that have changed since.
 */
#ifndef API_HISTORY_RESTORE_H
#define API_HISTORY_RESTORE_H

#include "api/history/damage.h"
#include "import/guard.h"

/* The totals of a plan. Each member counts names. */
struct restore_totals {
	uint64_t n_added;
	uint64_t n_changed;
	uint64_t n_removed;
	uint64_t n_kept;
	uint64_t n_assignments; /* assignments that end */
	uint64_t n_ports;       /* reversed ports and block transfers */
	uint64_t n_releases;    /* reversed releases */
	uint64_t n_subscribers; /* numbers whose subscriber data is restored */
	uint64_t n_left_out;
};

struct restore {
	struct http_call *call;
	struct dname apex;
	bool is_forced;
	struct damage damage;
	struct damaged **names; /* see damage_list */
	size_t n_names;

	struct guard guard;
	struct restore_totals totals;
	uint64_t n_restored;
	uint64_t n_errors;
};

/* --- restore_plan.c */

/* Make the plan, and set job->guard and job->totals.
 * @param is_shown whether to write the plan to the stream too. */
void restore_plan(struct restore *job, bool is_shown);

/* Whether a name's earlier records are restored. A name that changes after the plan is skipped. */
bool restore_goes_back(const struct restore *job, const struct damaged *name);

/* Get the RESTORE_* flags to send for a name (rules/history/restore_rule.h). */
unsigned restore_flags(const struct restore *job, const struct damaged *name);

/* Write an error to the stream for each damaged name that the plan does not restore, unless the
 * client has left it out. */
void restore_report_kept(struct restore *job);

/* Write an error or a warning to the stream. @param name NULL if the line is not about a name. */
void restore_fail(struct restore *job, const struct damaged *name, const char *code,
    const char *format, ...) __attribute__((format(printf, 4, 5)));
void restore_warn(struct restore *job, const struct damaged *name, enum warning_code code,
    const char *format, ...) __attribute__((format(printf, 4, 5)));

/* --- restore_send.c */

/* Carry out the plan, and write an error for each name that fails.
 * @return false: the work was interrupted, and needs a second run. */
bool restore_send(struct restore *job);

#endif
