/*
 * An undo by key (POST /v1/undo with `key`) reverts all that stolen keys have changed. Each name
 * gets back the records that it had before the first such change. Identifiers call this feature
 * "restore", but it has nothing to do with backups. Its three stages run on a dedicated thread:
 *
 * 1. damage.c finds how each name differs from its state before the theft.
 * 2. restore_plan.c decides which names to revert, and describes the changes. This is the *plan*.
 * 3. restore_send.c submits the earlier records, once the authority has confirmed the plan.
 *
 * A plan depends only on the call and on the history up to a certain slot (a position in the
 * cluster's log). The plan's id ends in the number of that slot. So the call that confirms the id
 * computes the same plan at any registrar, however busy the registry is. That call skips only the
 * names that have changed since the slot.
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
	uint64_t n_subscribers; /* numbers that get earlier subscriber data back */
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
 * @param is_shown whether to send the plan to the client too. */
void restore_plan(struct restore *job, bool is_shown);

/* Whether the undo gives a name its earlier records back. It does not if the name has changed since
 * the plan was made. */
bool restore_reverts(const struct restore *job, const struct damaged *name);

/* Get the RESTORE_* flags to send for a name (rules/history/restore_rule.h). */
unsigned restore_flags(const struct restore *job, const struct damaged *name);

/* Send the client an error for each damaged name that the plan does not revert, unless the client's
 * filters exclude that name. */
void restore_report_kept(struct restore *job);

/* Send the client an error or a warning. @param name NULL if the message is not about a name. */
void restore_fail(struct restore *job, const struct damaged *name, const char *code,
    const char *format, ...) __attribute__((format(printf, 4, 5)));
void restore_warn(struct restore *job, const struct damaged *name, enum warning_code code,
    const char *format, ...) __attribute__((format(printf, 4, 5)));

/* --- restore_send.c */

/* Carry out the plan, and write an error for each name that fails.
 * @return false: the work was interrupted, and needs a second run. */
bool restore_send(struct restore *job);

#endif
