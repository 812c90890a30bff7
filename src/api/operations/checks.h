/*
 * Health checks: evaluates a sample of a registrar's state (health_sample.h)
 * for operators and monitoring systems. checks.def lists the checks. Any thread
 * may call these functions.
 */
#ifndef API_OPERATIONS_CHECKS_H
#define API_OPERATIONS_CHECKS_H

#include "api/operations/health_sample.h"
#include "base/reason.h"

/* The values are the exit codes of monitoring plugins, and appear in a
 * metric. */
enum health_level { HEALTH_OK, HEALTH_WARNING, HEALTH_CRITICAL };

enum health_check {
#define CHECK(name, help) HEALTH_CHECK_##name,
#include "api/operations/checks.def"
#undef CHECK
	HEALTH_CHECKS
};

/* The result of one check. */
struct health_finding {
	const char *name; /* of the check; static */
	enum health_level level;
	/* The problem and its remedy. With HEALTH_OK: a remark, or "". */
	struct reason text;
};

/* Run all checks. */
void health_evaluate(struct health_finding out[HEALTH_CHECKS], const struct health_sample *sample);

/*
 * Whether the registrar has caught up with a leader and accepts changes.
 * @param now_ms the monotonic time. It is needed to detect a stalled engine, whose last status may
 * still look good.
 */
bool health_is_ready(const struct engine_status *status, uint64_t now_ms);

#endif
