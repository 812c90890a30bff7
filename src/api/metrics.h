/*
 * Metrics in the Prometheus text format, version 0.0.4. metrics.def lists them.
 * Any thread may call these functions.
 */
#ifndef API_METRICS_H
#define API_METRICS_H

#include "api/health_sample.h"
#include "base/bytes.h"

#include <stdbool.h>

/* Format all metrics. @return the text, never NULL; the caller frees it. */
char *metrics_format(const struct health_sample *sample);

/*
 * e164-web fetches the metrics of its registrar with the query "metrics.e164d
 * CH TXT". The answer is one TXT record whose strings hold the text. The
 * registrar answers only on a connection that the proxy opened for itself
 * (net/proxy.h), so no client of e164-web can send this query.
 */

/* The query, in static storage. */
struct blob metrics_query(void);

/* Whether a message is exactly that query. */
bool metrics_is_query(struct blob message);

/* Write the answer. Sets the sticky error of w if the text does not fit. */
void metrics_answer_write(struct writer *w, const char *text);

/* Extract the text from an answer.
 * @param w has space for message.len bytes.
 * @return false if the message is not such an answer. */
bool metrics_answer_read(struct writer *w, struct blob message);

#endif
