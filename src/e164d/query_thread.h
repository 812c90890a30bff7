/*
 * The callbacks that net runs on the query threads (net/net.h).
 */
#ifndef E164D_QUERY_THREAD_H
#define E164D_QUERY_THREAD_H

#include "net/net.h"

struct server;
struct conf;

/* Get the callbacks for net_start.
 * @param server must outlive them; its query_threads must be allocated before
 * net_start. */
struct net_service query_thread_service(struct server *server);

/* Pass allow-query and the rate limits on to the query threads, which apply
 * them from their next batch. Any thread. */
void query_thread_configure(struct server *server, const struct conf *conf);

#endif
