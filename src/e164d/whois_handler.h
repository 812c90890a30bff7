/*
 * Handles whois queries, which are signed DNS queries for a subscriber's data. They read the disk,
 * so the query thread passes them to a worker and answers when the data comes back. Each account,
 * such as a carrier or a reader's key, has a quota of queries, and the accounts are served
 * round-robin. Beyond the quota, the answer is SERVFAIL.
 *
 *	query thread                                  worker
 *	query_answer: wants_whois
 *	whois_handler_accept: net_defer, queue -----> whois_find: store, image
 *	resume (e164d/deferred.h) <-- net_post -----
 *	    query_answer with the data, net_reply
 */
#ifndef E164D_WHOIS_HANDLER_H
#define E164D_WHOIS_HANDLER_H

#include "base/status.h"
#include "nameserver/query.h"
#include "nameserver/query_counters.h"
#include "net/net.h"

#include <stddef.h>
#include <stdint.h>

enum { WHOIS_JOBS_MAX = 1024 }; /* the most queries that may be unanswered at a time */

struct service;
struct whois_handler;

/* The query thread's state that the answer needs; it must outlive the query. */
struct whois_requester {
	const struct query_view *view; /* set while resume() runs */
	struct query_counters *counters;
	enum query_transport transport;
};

/*
 * Create a handler.
 * @param env, service must outlive it.
 */
struct whois_handler *whois_handler_start(const struct query_env *env, struct service *service);

/* Free a handler. All queries must have been answered. NULL is allowed. */
void whois_handler_stop(struct whois_handler *handler);

/*
 * Accept a query, to be answered later. Called by the query thread that
 * received it.
 * @param in the query; copied.
 * @param result the result of query_answer.
 * @return OK; ERR_BUSY if too many queries are unanswered.
 */
enum status whois_handler_accept(struct whois_handler *handler,
    const struct whois_requester *requester, const struct net_origin *origin, struct blob in,
    const struct query_result *result);

#endif
