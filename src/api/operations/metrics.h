/*
 * Metrics in the Prometheus text format, version 0.0.4. metrics.def lists them.
 * Any thread may call these functions.
 */
#ifndef API_OPERATIONS_METRICS_H
#define API_OPERATIONS_METRICS_H

#include "api/operations/health_sample.h"

/* Format all metrics. @return the text, never NULL; the caller frees it. */
char *metrics_format(const struct health_sample *sample);

#endif
