/*
 * A stream is a separate connection between registrars for one long or rare
 * task (an RPC): catching up, transferring a snapshot, or joining. At each
 * end a dedicated thread sends and receives frames with blocking I/O.
 * Backpressure bounds the memory use, and consensus messages (cluster/peers.h)
 * never queue behind a bulk transfer.
 */
#ifndef CLUSTER_STREAM_H
#define CLUSTER_STREAM_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"
#include "base/sys/tls.h"
#include "cluster/wire/frame.h"
#include "cluster/wire/greeting.h"
#include "net/resolver.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

enum {
	STREAM_RESOLVE_MS = 12000, /* allows for two dead servers in resolv.conf */
	STREAM_DIAL_MS = 5000,     /* the timeout for connection, handshake and greeting */
	STREAM_STALL_MS = 30000,   /* the timeout without progress */
};

struct link;
struct stream;

/* How this registrar identifies itself. */
struct peer_self {
	const struct tls *tls;
	uint8_t cluster[PEER_CLUSTER_LEN];
	uint32_t registrar; /* our id, or 0 while we are asking to join */
	uint32_t conf;      /* a hash of the settings that all registrars must share */
};

/* Queue the greeting with which each connection begins. */
void peer_self_greet(const struct peer_self *self, struct link *link, enum peer_purpose purpose);

/* The registrar to connect to. */
struct peer_target {
	struct endpoint address;
	struct hash key; /* the hash of its TLS key, from tls_ops.peer_key */
};

/* A request, and the registrar that it goes to. */
struct stream_rpc {
	const struct peer_self *self;
	const struct peer_target *target;
	enum peer_frame type; /* one of the RPCs */
	struct blob request;  /* its body; PEER_FIRST_MAX bytes at most */
	/* A descriptor that cancels the stream with ERR_CLOSED when it becomes readable, or -1 for
	 * none. */
	int stop;
};

/*
 * Connect, check the other end's key, and send the request. This is for programs that have no
 * struct peers, such as `e164ctl join`. Others use peers_start_rpc. If the target is a host name,
 * its addresses are tried in turn until one presents the expected key.
 * @param rpc need not outlive the call, but the stream keeps using rpc->stop.
 * @return OK, and then pass the stream to stream_close. Otherwise one of these, with reason:
 * ERR_NOT_RUNNING (no answer at that address, or an unresolvable name), ERR_NOT_OURS (the other end
 * has another key or cluster), ERR_REFUSED (it does not know us), ERR_STALE (it says that we were
 * removed from the cluster), ERR_BUSY (it has too many streams), ERR_NEWER (no common version),
 * ERR_TIMED_OUT, ERR_CLOSED, ERR_MALFORMED, ERR_IO.
 */
enum status stream_open(struct stream **out, const struct stream_rpc *rpc, struct reason *reason);

/* Turn a link into a stream, after the greeting. @param link closed with the
 * stream. */
struct stream *stream_from_link(struct link *link, int stop);

/* Close a stream, after flushing it for a limited time. NULL is allowed. */
void stream_close(struct stream *stream);

/*
 * Send one frame, blocking while the other end is slow. Small frames are
 * buffered; stream_receive and stream_close flush them.
 * @param body at most PEER_BODY_MAX bytes; copied.
 * @return OK; ERR_CLOSED (the other end is gone, or `stop` is readable);
 * ERR_TIMED_OUT (no progress for STREAM_STALL_MS).
 */
enum status stream_send(struct stream *stream, enum peer_frame type, struct blob body);

/*
 * Wait for the next frame.
 * @param body out: valid until the next call.
 * @return OK; ERR_CLOSED or ERR_TIMED_OUT as stream_send; ERR_MALFORMED or ERR_TOO_LONG if the
 * input is not a valid frame.
 */
enum status stream_receive(struct stream *stream, enum peer_frame *type, struct blob *body);

/*
 * Stream threads: each runs one function over one stream. Their number is
 * bounded, and a request beyond the limit fails at once. Thread-safe.
 */

enum stream_kind {
	STREAM_OWN,       /* this registrar has opened it */
	STREAM_OF_PEER,   /* another registrar of the cluster has opened it */
	STREAM_OF_JOINER, /* a registrar that wants to join has opened it */
	STREAM_KINDS
};

enum { STREAM_THREADS = 18 }; /* the sum of the limits on each kind */

/* The function that a stream thread runs. It must return once the descriptor `stop` is readable. */
typedef void stream_run_fn(void *job, int stop);

struct stream_thread {
	pthread_t thread;
	bool is_started; /* `thread` exists, and must be joined */
	bool is_running;
	enum stream_kind kind;
	struct hash key; /* the key of the other end */
	int stop;        /* signaled to cancel `run`; open only while is_running */
	stream_run_fn *run;
	void *job;
	struct stream_threads *threads;
};

struct stream_threads {
	pthread_mutex_t mutex;
	bool is_closing;
	struct stream_thread thread[STREAM_THREADS];
};

/* Initialize an empty table. */
void stream_threads_init(struct stream_threads *threads);

/*
 * Run a function on a thread of its own.
 * @param key the key of the registrar at the other end.
 * @param job the argument of `run`, which frees it. On failure it stays the caller's.
 * @return OK; ERR_BUSY if the limit for this kind is reached, or there is no descriptor; ERR_CLOSED
 * if stream_threads_end was called.
 */
enum status stream_threads_run(struct stream_threads *threads, enum stream_kind kind,
    const struct hash *key, stream_run_fn *run, void *job);

/* Tell the threads whose other end has this key to stop. This does not wait for them. */
void stream_threads_stop(struct stream_threads *threads, const struct hash *key);

/* Tell all stream threads to stop, and wait until they have ended. */
void stream_threads_end(struct stream_threads *threads);
void stream_threads_fini(struct stream_threads *threads);

#endif
