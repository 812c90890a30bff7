/*
 * Outgoing zone transfers (AXFR, RFC 5936; IXFR, RFC 1995). The query thread hands the connection
 * over to a worker thread. That one worker serves all transfers round-robin, 64 KiB at a time, so a
 * slow secondary delays no other.
 *
 * A transfer needs one of XFR_ACTIVE_MAX *slots* to be sent, and is queued until it gets one. The
 * TSIG keys belong to competing carriers, which must not crowd each other out, and a secondary with
 * a key of its own needs only one transfer at a time. So the oldest transfer of each key, called
 * its *first*, takes precedence. All others are *further* transfers. Together they get only a part
 * of the slots, of the queue and of the worker's time. All keys of one carrier count as one key
 * here.
 *
 * A transfer is aborted if the secondary reads nothing within tcp.write-timeout, or needs eight
 * times that for 64 KiB. While other transfers are queued, the timeout is at most XFR_OVERLOAD_MS,
 * except that a queued further transfer does not shorten the timeout of a first one. A transfer is
 * also aborted if it prevents more than XFR_RETAINED_MAX bytes of old versions of the zone
 * (zone/image.h) from being freed.
 *
 *	query thread                                worker
 *	query_answer: wants_transfer
 *	xfr_handler_accept: net_detach
 *	resume: the connection is idle, queue ----> xfr_step, send, ... in turn
 *	resume: net_release <-- net_post ---------- done or aborted
 */
#ifndef E164D_XFR_HANDLER_H
#define E164D_XFR_HANDLER_H

#include "base/status.h"
#include "nameserver/query.h"
#include "nameserver/xfr/xfr.h"
#include "net/net.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	XFR_ACTIVE_MAX = 256,              /* the number of slots */
	XFR_RESERVED = XFR_ACTIVE_MAX / 4, /* slots that only first transfers get */
	XFR_FURTHER_MAX = XFR_ACTIVE_MAX - XFR_RESERVED,
	XFR_KEY_MAX = XFR_ACTIVE_MAX / 2, /* the most active and queued transfers of one key */
	/* The most active and queued transfers in all. Each holds a TCP connection that cannot be
	 * evicted, so half of this capacity is reserved for keys that have few transfers. */
	XFR_QUEUE_MAX = XFR_ACTIVE_MAX * 4,
	XFR_OVERLOAD_MS = 1000, /* write timeout while others are queued */
	XFR_END_MS = 500,       /* grace period when e164d stops */
	/* A transfer keeps its version of the zone in memory while the zone changes. It is aborted
	 * if the zone's memory grows by more than this many bytes meanwhile. */
	XFR_RETAINED_MAX = 512 * 1024 * 1024,
};

struct service;
struct xfr_handler;

/*
 * Create the handler.
 * @param env, service must outlive it.
 * @return OK; ERR_BUSY if no file descriptor is free.
 */
enum status xfr_handler_start(struct xfr_handler **out, const struct query_env *env,
    struct service *service, const struct net_limits *limits);

/* Change the limits. Any thread may call it. */
void xfr_handler_limit(struct xfr_handler *handler, const struct net_limits *limits);

/* Abort all transfers that do not finish within XFR_END_MS, and all later ones.
 * Any thread may call this. NULL is allowed. */
void xfr_handler_end(struct xfr_handler *handler);

/* Free the handler. All transfers must have ended. NULL is allowed. */
void xfr_handler_stop(struct xfr_handler *handler);

/*
 * Start a transfer. Called by the query thread that received the query.
 * @param in the query; copied.
 * @param result the result of query_answer.
 * @return false if the queue has no space for another transfer of this key.
 */
MUST_CHECK bool xfr_handler_accept(struct xfr_handler *handler, const struct query_view *view,
    const struct net_origin *origin, struct blob in, const struct query_result *result);

#endif
