/*
 * Metrics in the Prometheus text format, version 0.0.4. metrics.def lists them.
 * Any thread may call these functions.
 */
#ifndef API_OPERATIONS_METRICS_H
#define API_OPERATIONS_METRICS_H

#include "api/operations/health_sample.h"

/* Which kinds of server export a metric. */
enum metrics_source {
	METRICS_OF_REGISTRAR = 1,
	METRICS_OF_SECONDARY = 2,
	METRICS_OF_BOTH = METRICS_OF_REGISTRAR | METRICS_OF_SECONDARY,
};

/* Format the metrics of one kind of server. @return the text, never NULL; the caller frees it. */
char *metrics_format(const struct health_sample *sample, enum metrics_source source);

#endif
