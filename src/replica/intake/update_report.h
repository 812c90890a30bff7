/*
 * Counts and logs the results of changes, in the same way for DNS UPDATE and
 * for the HTTP API. Counters and log limits belong to the calling thread.
 */
#ifndef REPLICA_INTAKE_UPDATE_REPORT_H
#define REPLICA_INTAKE_UPDATE_REPORT_H

#include "base/sys/log.h"
#include "base/sys/log_limit.h"
#include "nameserver/update.h"
#include "replica/submission.h"
#include "serving/serving.h"

/* Log a refusal. `key` is the name of the client's key, or NULL if there is none. */
void update_log_refusal(enum log_id id, const struct dname *key, const char *client,
    enum error_code error_code, const char *text);

enum { REFUSAL_LOG_BUCKETS = 1021 }; /* a prime */

/* Counts the lines logged in the current rate-limit window. Initialize it with zeroes. */
struct refusal_log {
	struct log_limit limit;
	/* The number of lines that each account has logged. The index is the account modulo the
	 * array's size, so a few accounts share a counter. */
	uint16_t n_of[REFUSAL_LOG_BUCKETS];
};

/*
 * Log a refusal for a known caller. An account (a carrier or other sender) may log only while it
 * has used fewer lines than are still free in the window. Its further refusals are only counted. So
 * a runaway client can neither fill the disk nor hide the refusals of others.
 */
void update_log_refused(struct refusal_log *log, uint64_t account, const struct dname *key,
    const char *client, enum error_code error_code, const char *text);

/* Count a change that is refused before it reaches the engine.
 * @return the answer, which points into refusal. */
struct update_answer update_count_refusal(
    struct update_counters *counters, const struct update_refusal *refusal);

/* Return the text for a client whose request fails with this status. It reveals no file name. */
const char *update_failure_text(enum status status);

/*
 * Count a request that the engine has returned, and log its warning.
 * @param logged out: the text of a refusal that the caller must log, or NULL.
 * @return the answer, which points into submission.
 */
struct update_answer update_count_result(
    struct update_counters *counters, const struct submission *submission, const char **logged);

/* Whether the engine has accepted a request whose sender must be logged: a port, an approval, a
 * change of a key, or a repeated request, which may have been any of these. */
bool update_is_audited(const struct submission *submission);

/* Log a request for which update_is_audited is true. Only repeats are rate-limited, so that the
 * thief of a key cannot hide one change behind others. Any thread may call this. */
void update_log_accepted(const struct submission *submission, const char *client);

#endif
