/*
 * The state of the query threads, and the callbacks that net runs on them (net/net.h).
 */
#ifndef E164D_QUERY_THREAD_H
#define E164D_QUERY_THREAD_H

#include "e164d/update_handler.h"
#include "nameserver/query.h"
#include "serving/serving.h"

/* The parts of the query path that need a TSIG key or a DNSSEC key. A registrar has them, but a
 * secondary does not. */
struct keyed_handlers {
	struct key_use *key_use;
	struct update_env update;
	struct whois_handler *whois;
	struct xfr_handler *xfr;
	const struct signing_table *signing;
	struct signer signer; /* each thread gets a copy */
	/* Tells whether this registrar is sure to have the cluster's latest changes. It is called
	 * when a secondary polls with a signed query. */
	bool (*is_current)(void *arg);
	void *arg;
};

struct query_threads;

/*
 * Make the state of all query threads, and set serving->threads, serving->network_counts and
 * serving->key_counts. All arguments must outlive the result.
 * @param handlers NULL for a secondary. A secondary's keyring is empty, so no message ever needs
 * a handler.
 * @return never NULL.
 */
struct query_threads *query_threads_create(
    struct serving *serving, const struct query_env *env, const struct keyed_handlers *handlers);

/* Call this after net_stop. NULL is allowed. */
void query_threads_destroy(struct query_threads *threads);

/* Get the callbacks for net_start. */
struct net_service query_threads_service(struct query_threads *threads);

/* Pass the setting allow-query and the rate limits on to the query threads, which apply them from
 * their next batch of messages. Any thread may call this. */
void query_threads_configure(struct query_threads *threads, const struct conf *conf);

#endif
