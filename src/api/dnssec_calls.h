/*
 * The call about DNSSEC. It runs on the thread of its client.
 */
#ifndef API_DNSSEC_CALLS_H
#define API_DNSSEC_CALLS_H

#include "api/json_message.h"
#include "replica/service/service.h"

struct session;

/* Have the cluster carry out "order" (enum signing_verb) if the call has one,
 * and describe the state. doc/e164ctl.8.in lists the members of the reply. */
void call_dnssec(struct session *session, const struct json_message *message);

/* Add the figures of DNSSEC to a reply; their names begin with dnssec. */
void dnssec_set_stats(struct json_message *out, struct service *service);

#endif
