/*
 * The objects of the running server. server.c starts and stops them; the other
 * files in this folder wire them together.
 */
#ifndef E164D_INTERNAL_H
#define E164D_INTERNAL_H

#include "base/sys/thread.h"
#include "base/sys/work_queue.h"
#include "e164d/rate_limit.h"
#include "e164d/update_handler.h"
#include "e164d/whois_handler.h"
#include "e164d/xfr_handler.h"
#include "http/server.h"
#include "nameserver/dnssec_proof.h"
#include "nameserver/query.h"
#include "replica/engine.h"
#include "replica/intake/pin_worker.h"
#include "replica/intake/subscriber_worker.h"
#include "replica/intake/update_reader.h"
#include "replica/service/service.h"

#include <pthread.h>

/* State of one query thread. */
struct query_thread {
	struct server *server;
	struct publish_reader *reader;
	struct query_view view;     /* set during a batch of queries */
	struct thread_stats *stats; /* in service.threads */
	struct update_handler *update;
	struct query_client client;
	const struct net_origin *origin; /* of the current message */
	struct cookie_keys cookie_keys;
	uint32_t cookie_day; /* the last day that has a key there */
	/* the source of these keys */
	const struct cluster_secrets *cookie_secrets;
	unsigned n_batches;
	uint64_t began_us;  /* of this batch; 0: it is not timed */
	uint64_t n_earlier; /* queries before this batch */
	unsigned n_in_turn; /* messages in this batch */
	/* first clock reading of this batch; 0: none yet */
	uint64_t turn_us;
	uint64_t n_signed;       /* signatures made up to the last reading */
	uint64_t limited_s;      /* when it last logged a rate-limited client */
	unsigned limits_version; /* last applied by this thread */
	struct network_acl allow_query;
	struct proof proof;
};

struct server {
	struct conf *conf;
	struct service service;
	struct secondary *secondary;    /* NULL in a registrar */
	struct state_dir secondary_dir; /* locked while `secondary` exists */
	struct http_server *socket;
	struct http_server *http; /* NULL without listen.http(s) */
	struct query_env query_env;
	struct update_env update_env;
	struct rate_limit *rate_limit;
	_Atomic unsigned limits_version; /* incremented by each reload */
	pthread_mutex_t allow_query_mutex;
	struct network_acl allow_query; /* query threads copy it */
	struct whois_handler *whois;
	struct xfr_handler *xfr;
	struct trim_job *trim_job;
	struct pool_watch *pool_watch;
	struct subscriber_worker *subscribers;
	struct hasher *subscriber_hasher;
	struct hasher *hasher;
	struct work_queue *reader; /* parses long UPDATE messages */
	struct pin_worker *pins;
	struct work_queue *health_queue;
	struct work_item health_job;
	struct work_queue *key_use_queue;
	struct work_item key_use_job;
	int signals;                        /* a signalfd */
	struct query_thread *query_threads; /* conf->threads entries */
};

#endif
