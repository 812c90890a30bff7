/*
 * A link sends and receives frames (cluster/wire/frame.h) over one non-blocking
 * TLS socket. It buffers frames that are unsent or only partly received.
 *
 * It is the layer below both kinds of connection between registrars: the
 * permanent ones for consensus messages (cluster/connection.h), and the
 * temporary ones for RPCs (cluster/stream.h). Only one thread may use a link at
 * a time.
 *
 *	link_put -> out --link_flush--> TLS -> socket
 *	link_next <- in <--link_fill--- TLS <- socket
 *
 * A frame whose body is longer than COMPRESS_ABOVE travels inside a PEER_COMPRESSED frame if that
 * is shorter. Callers never see the wrapper. The wrapper's body is, by offset and length:
 *
 *	 0  8  header of the inner frame
 *	 8  4  length of its compressed body
 *	12     the compressed body, then any zeroes that the wrapper needs to
 *	       reach 1/32 of the uncompressed length
 */
#ifndef CLUSTER_LINK_H
#define CLUSTER_LINK_H

#include "base/bytes.h"
#include "base/status.h"
#include "base/sys/tls.h"
#include "cluster/wire/frame.h"
#include "net/net.h"

#include <stddef.h>
#include <stdint.h>

/* A byte queue whose content is data[start, end). */
struct byte_queue {
	uint8_t *data;
	size_t cap;
	size_t start;
	size_t end;
};

struct link {
	int fd; /* -1 if the link is closed */
	const struct tls *tls;
	struct tls_session *session;
	size_t max; /* maximum body of a received frame, in bytes */
	struct byte_queue in;
	struct byte_queue out;
	struct byte_queue expanded; /* space for a decompressed body */
};

/* How long the other end may be silent. */
enum link_timeouts {
	LINK_MESSAGES, /* a short timeout, to detect failures quickly */
	LINK_RPC,      /* a longer timeout, because the other end may be waiting for a disk */
};

/*
 * Start TLS on a connected or connecting socket.
 * @param out pass it to link_close.
 * @param fd closed with the link, or on failure.
 * @return OK; ERR_FULL if there is no memory.
 */
enum status link_open(struct link *out, int fd, const struct tls *tls, enum tls_side side);

/* Close a link and wipe its queues. Does nothing if it is already closed. */
void link_close(struct link *link);

/* Set the TCP user timeout and keepalive interval. */
void link_set_timeouts(const struct link *link, enum link_timeouts timeout);

/*
 * Start a non-blocking connect. Once the socket is writable, link_connected
 * returns the result.
 * @param fd out. @return OK; ERR_IO with errno.
 */
enum status link_dial(int *fd, const struct net_address *address);

/* Return the result of link_dial: 0 if the socket is connected, or else an errno. */
int link_connected(const struct link *link);

/* Bytes of frames that are not sent yet. */
static inline size_t
link_queued(const struct link *link)
{
	return link->out.end - link->out.start;
}

/* Queue a frame. @param body at most PEER_BODY_MAX bytes; copied. */
void link_put(struct link *link, enum peer_frame type, struct blob body);

/* Send queued frames. @return TLS_DONE if all have been sent. */
enum tls_result link_flush(struct link *link);

/* Receive one TLS record.
 * @return TLS_DONE if data arrived, so that link_next may have a frame. */
enum tls_result link_fill(struct link *link);

/*
 * Dequeue the next complete frame.
 * @param body out: valid until link_fill or the next call.
 * @return OK; ERR_NOT_FOUND if no frame is complete yet; ERR_MALFORMED or ERR_TOO_LONG if the input
 * is not a valid frame, in which case the caller must close the link.
 */
enum status link_next(struct link *link, enum peer_frame *type, struct blob *body);

/* Whether part of a frame has arrived. To be called when link_next has returned
 * ERR_NOT_FOUND. */
static inline bool
link_has_partial_frame(const struct link *link)
{
	return link->in.end > link->in.start;
}

/* Discard everything that has arrived. */
void link_discard_input(struct link *link);

#endif
