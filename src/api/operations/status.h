/* Helpers that are shared by the API routes for a server's operator. Any thread may call these
 * functions. */
#ifndef API_OPERATIONS_STATUS_H
#define API_OPERATIONS_STATUS_H

#include "api/operations/metrics.h"
#include "http/call.h"

/* Cast a number to the type that the format "I" of json_pack expects. */
#define JSON_INT(number) ((json_int_t)(number))

/* Make a JSON string of a text that need not be UTF-8. Never NULL. */
json_t *status_text_of(const char *text);

/* Add the DNSSEC statistics to an object, as members whose names begin with "dnssec". */
void status_add_dnssec(json_t *out, const struct engine_dnssec *now);

/*
 * Refuse the call with 503 unless this registrar has caught up with a leader and accepts changes.
 * Call this before answering that something does not exist, if the client would then give up: a
 * registrar that is behind may just not know of it yet.
 * @return false if the call has been refused.
 */
bool status_check_ready(struct http_call *call);

/* Run the health checks, and send the failed ones to the other servers of the cluster. This reads
 * files, so a thread that answers DNS queries must not call it. */
void status_share_checks(struct service *service);

/* Answer with the metrics of a sample. Add the queries of each network and key if the caller may
 * see them. @param sample is freed. */
void status_reply_metrics(
    struct http_call *call, struct health_sample *sample, enum metrics_source source);

/* Log that the operator has sent a command to this server process.
 * @param what the command, such as "reload". */
void status_log_request(const struct http_call *call, const char *what);

#endif
