/*
 * Metrics in the text format of Prometheus, version 0.0.4. The table is
 * metrics.def. Any thread may call this.
 */
#ifndef HEALTH_METRICS_H
#define HEALTH_METRICS_H

#include "health/facts.h"

/* Write all metrics. @return the text, never NULL; the caller frees it. */
char *metrics_format(const struct facts *facts);

#endif
