/*
 * Health checks: evaluates a sample of a registrar's state (health_sample.h)
 * for operators and monitoring systems. checks.def lists the checks. Any thread
 * may call these functions.
 */
#ifndef API_OPERATIONS_CHECKS_H
#define API_OPERATIONS_CHECKS_H

#include "api/operations/health_sample.h"
#include "base/reason.h"

/* The numeric values must not change: they are the exit codes of monitoring plugins, and appear in
 * a metric. */
enum health_level { HEALTH_OK, HEALTH_WARNING, HEALTH_CRITICAL };

enum health_check {
#define CHECK(name, help) HEALTH_CHECK_##name,
#include "api/operations/checks.def"
#undef CHECK
	HEALTH_CHECKS
};

/* The result of one check. */
struct health_finding {
	const char *name; /* the name of the check, a static string */
	enum health_level level;
	/* The problem and its remedy. If the level is HEALTH_OK, this is only a remark, or "". */
	struct reason text;
};

/* Run all checks. */
void health_evaluate(struct health_finding out[HEALTH_CHECKS], const struct health_sample *sample);

/*
 * Whether the registrar has caught up with a leader and accepts changes.
 * @param now_ms the monotonic time. It is needed to detect that the engine thread, which applies
 * changes, is stuck. The last status that it published may still look good.
 */
bool health_is_ready(const struct engine_status *status, uint64_t now_ms);

#endif
