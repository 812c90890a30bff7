/*
 * The objects of the running server. server.c starts and stops them; the other
 * files in this folder wire them together.
 */
#ifndef E164D_INTERNAL_H
#define E164D_INTERNAL_H

#include "base/sys/thread.h"
#include "base/sys/work_queue.h"
#include "e164d/query_thread.h"
#include "e164d/update_handler.h"
#include "e164d/whois_handler.h"
#include "e164d/xfr_handler.h"
#include "http/server.h"
#include "nameserver/query.h"
#include "replica/engine.h"
#include "replica/intake/pin_worker.h"
#include "replica/intake/subscriber_worker.h"
#include "replica/intake/update_reader.h"
#include "replica/service/service.h"

struct server {
	struct conf *conf;
	struct serving serving;
	int signals;                /* a signalfd */
	struct http_server *socket; /* serves the control socket */
	struct http_server *http;   /* NULL without listen.http and listen.https */
	struct query_env query_env;
	struct query_threads *query_threads;

	/* These are set only in a secondary, by start_secondary. */
	struct secondary *secondary;
	struct state_dir secondary_dir; /* locked while `secondary` exists */

	/* The rest is set only in a registrar, by start_registrar. */
	struct service service;
	struct keyed_handlers handlers;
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
};

#endif
