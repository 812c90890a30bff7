/*
 * Runs the rules so that a failed assertion fails only its request. Validation changes nothing, so
 * aborting the process would protect no data. The crash would also spread: followers resend the
 * request to each new leader, and clients to each registrar. Any thread may call these functions.
 */
#ifndef REPLICA_RULES_GUARD_H
#define REPLICA_RULES_GUARD_H

#include "rules/rules.h"

/* The assertions that have failed since the process started. */
struct rules_failures {
	uint64_t count;
	uint64_t last_ms; /* monotonic; valid if count is not 0 */
};

/*
 * Validate a request, with the parameters and statuses of rules_validate. If an assertion of the
 * rules fails, log assertion-failed and return OK: the outcome is then VALIDATED_DROPPED, with
 * ERROR_CODE_FAILED.
 *
 * Assertions in the functions of `env` stay fatal. They read the store and the image, and send
 * heartbeats, so a failure there means that this registrar is corrupt and must not go on leading.
 */
enum status rules_guard_validate(struct arena *arena, const struct rules_env *env,
    const struct request *request, struct outcome *out);

/* Get the failures so far, for metrics and health checks. */
struct rules_failures rules_guard_failures(void);

#endif
