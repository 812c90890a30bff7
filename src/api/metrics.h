/*
 * Metrics in the text format of Prometheus, version 0.0.4. The table is
 * metrics.def. Any thread may call this.
 */
#ifndef API_METRICS_H
#define API_METRICS_H

#include "api/facts.h"
#include "base/bytes.h"

#include <stdbool.h>

/* Write all metrics. @return the text, never NULL; the caller frees it. */
char *metrics_format(const struct facts *facts);

/*
 * The messages in which e164-web fetches the metrics of its registrar: the
 * query "metrics.e164d CH TXT", and an answer with one TXT record, whose
 * strings are the text. The registrar answers it only on a connection that the
 * proxy has made for itself (net/proxy.h), so no client of e164-web can send
 * it. Any thread may call these functions.
 */

/* The query. It lives as long as the program. */
struct blob metrics_query(void);

/* Whether a message is exactly that query. */
bool metrics_is_query(struct blob message);

/* Write the answer. @param w gets its sticky error if the text does not fit. */
void metrics_answer_write(struct writer *w, const char *text);

/* Read the text of an answer. @param w has space for as many bytes as the
 * message has. @return false: the message is something else. */
bool metrics_answer_read(struct writer *w, struct blob message);

#endif
