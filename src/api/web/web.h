/*
 * State that all connections of e164-web share.
 */
#ifndef API_WEB_WEB_H
#define API_WEB_WEB_H

#include "api/web/upstream.h"
#include "net/net.h"
#include "net/network.h"

#include <event2/event.h>
#include <sys/queue.h>

#include <stdbool.h>
#include <stddef.h>

enum {
	WEB_NAMES_MAX = 16,
	WEB_NETWORKS_MAX = 16,
	WEB_STATUS_CAP = 600, /* above every HTTP status */
	WEB_CLIENTS_MAX = 512,
	WEB_BODIES_MAX = 64 * 1024 * 1024, /* bytes of all requests together */
	WEB_REQUEST_S = 10,                /* for a whole request */
	WEB_STALL_S = 10,                  /* while a client reads nothing */
	WEB_ANSWER_S = 60, /* the registrar may search a million names */
	WEB_MONITOR_S = 3, /* monitors give up after 10 s as a rule */
	WEB_IDLE_S = 120,  /* between two requests */
};

enum {
	WEB_HOSTS = 4096,
	WEB_HOST_CALLS_MAX = 128,
	WEB_HOST_BODIES_MAX = WEB_BODIES_MAX / 8,
};

/* The share of one host, over all its connections. Without it one host could
 * take all descriptors or all space for bodies. Hosts with the same hash count
 * together. */
struct web_host {
	unsigned
	    n_calls; /* requests that went to the registrar, until answered */
	size_t body_bytes;
};

struct http_client;
struct ssl_ctx_st;

struct web {
	struct event_base *base;
	struct upstream registrar;
	const char *names[WEB_NAMES_MAX]; /* of this server, without port */
	unsigned n_names;
	struct network monitors[WEB_NETWORKS_MAX]; /* may read /metrics */
	unsigned n_monitors;
	uint64_t n_answers[WEB_STATUS_CAP]; /* by status */
	bool is_behind_proxy;
	const char *directory;  /* of the console's files; NULL: built in */
	const char *tiles;      /* address of map tiles; NULL: none */
	struct ssl_ctx_st *tls; /* for new connections; NULL: clear HTTP */
	TAILQ_HEAD(http_client_list, http_client)
	clients; /* longest idle one first */
	unsigned n_clients;
	struct web_host hosts[WEB_HOSTS];
	uint64_t seed;     /* of their hash */
	size_t body_bytes; /* held for all requests */
	bool is_ending;    /* stop the loop with the last connection */
};

#endif
