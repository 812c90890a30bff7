/*
 * Long replies of the control socket. A REPLY describes the version of the zone
 * that is read; DATA and PROGRESS follow; END reports success or an error. The
 * version stays the same throughout. Memory use does not grow with the reply:
 * one block of output and one name. All functions run on the client's thread.
 */
#ifndef API_LONG_REPLY_H
#define API_LONG_REPLY_H

#include "replica/service/utilization.h"
#include "rules/available_numbers.h"

#include <stdbool.h>

struct session;

/* Send the public names at and below `subtree`. */
void reply_walk(struct session *session, const struct owner *subtree);

/* Send all public names that begin with a prefix, which may be empty; if
 * with_whois, each number with its whois data. */
void reply_export(struct session *session, struct tn prefix, bool with_whois);

/* Send numbers that may be allocated now. */
void reply_available_numbers(struct session *session,
    const struct available_numbers_query *order);

/* Send how pools, blocks and carriers use their numbers. */
void reply_report(struct session *session,
    const struct utilization_query *order);

#endif
