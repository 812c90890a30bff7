/*
 * A connection between registrars for one long or rare task: fetching missing
 * changesets or a whole state, or joining. At both ends it belongs to a thread
 * of its own, which sends and receives frames one after another and waits while
 * the other end is slow. So it needs little memory, and messages of consensus
 * (cluster/peers.h) never wait behind it.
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
#include "net/net.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

enum {
	STREAM_DIAL_MS = 5000,   /* connection, handshake and greeting */
	STREAM_STALL_MS = 30000, /* without progress */
};

struct link;
struct stream;

/* How this registrar identifies itself. */
struct peer_self {
	const struct tls *tls;
	uint8_t cluster[PEER_CLUSTER_LEN];
	uint32_t registrar; /* own id; 0: none yet, it wants to join */
	uint32_t conf;      /* as in struct software */
};

/* Queue the greeting with which each connection begins. */
void peer_self_greet(const struct peer_self *self, struct link *link,
    enum peer_purpose purpose);

/* The registrar to connect to. */
struct peer_target {
	struct net_address address;
	struct hash key; /* as tls_ops.peer_key gives it */
};

/* A request, and the registrar that it goes to. */
struct stream_call {
	const struct peer_self *self;
	const struct peer_target *target;
	enum peer_frame type; /* one of the calls */
	struct blob request;  /* its body; PEER_FIRST_MAX bytes at most */
	int stop; /* a descriptor: when it is readable, the functions
	           * return ERR_CLOSED; -1: none */
};

/*
 * Connect, check the other end's key, and send the request. For programs
 * without struct peers (e164ctl join); others use peers_call.
 * @param call only `stop` is kept.
 * @return OK, to be given to stream_close; ERR_NOT_RUNNING (no answer at that
 * address), ERR_FOREIGN (another key or cluster), ERR_REFUSED (it does not know
 * us), ERR_STALE (it says that we were removed from the cluster), ERR_BUSY (it
 * has too many streams), ERR_NEWER (another version), ERR_TIMED_OUT,
 * ERR_CLOSED, ERR_MALFORMED, ERR_IO; with reason.
 */
MUST_CHECK enum status stream_open(struct stream **out,
    const struct stream_call *call, struct reason *reason);

/* Make a stream of a link that is greeted already. @param link closed with the
 * stream. */
struct stream *stream_take(struct link *link, int stop);

/* Close it. Frames that were sent still arrive, unless the other end is slow.
 * NULL is allowed. */
void stream_close(struct stream *stream);

/*
 * Send one frame, and wait while the other end is slow. Small frames are
 * collected and sent together; stream_flush, stream_receive and stream_close
 * send the rest.
 * @param body at most PEER_BODY_MAX bytes, not kept.
 * @return OK; ERR_CLOSED (the other end is gone, or `stop` is readable);
 * ERR_TIMED_OUT (no progress for STREAM_STALL_MS).
 */
MUST_CHECK enum status stream_send(struct stream *stream, enum peer_frame type,
    struct blob body);
MUST_CHECK enum status stream_flush(struct stream *stream);

/*
 * Wait for the next frame.
 * @param body out: valid until the next call.
 * @return OK; ERR_CLOSED, ERR_TIMED_OUT as stream_send; ERR_MALFORMED,
 * ERR_TOO_LONG: not a frame.
 */
MUST_CHECK enum status stream_receive(struct stream *stream,
    enum peer_frame *type, struct blob *body);

/*
 * Threads for streams: each runs one function that sends and receives over a
 * struct stream. Their number is fixed; if none is free, the caller is told so
 * at once. Any thread may call these functions.
 */

enum stream_kind {
	STREAM_OWN,       /* this registrar has opened it */
	STREAM_OF_PEER,   /* another registrar of the cluster */
	STREAM_OF_JOINER, /* a registrar that wants to join */
	STREAM_KINDS
};

enum { STREAM_THREADS = 18 }; /* the sum of the limits on each kind */

/* @param stop a descriptor: when it is readable, the function must return. */
typedef void stream_run_fn(void *job, int stop);

struct stream_thread {
	pthread_t thread;
	bool is_started; /* must be joined */
	bool is_running;
	enum stream_kind kind;
	struct hash key; /* of the other end */
	int stop;        /* open while it is running */
	stream_run_fn *run;
	void *job;
	struct stream_threads *threads;
};

struct stream_threads {
	pthread_mutex_t mutex;
	bool is_closing;
	struct stream_thread thread[STREAM_THREADS];
};

/* Begin without threads. */
void stream_threads_init(struct stream_threads *threads);

/*
 * Run a function on a thread of its own.
 * @param key of the registrar at the other end.
 * @param job argument of run, which frees it; stays the caller's on failure.
 * @return OK; ERR_BUSY: the limit for this kind is reached, or there is no
 * descriptor; ERR_CLOSED: stream_threads_end was called.
 */
MUST_CHECK enum status stream_threads_run(struct stream_threads *threads,
    enum stream_kind kind, const struct hash *key, stream_run_fn *run,
    void *job);

/* Stop the functions that talk to the owner of this key. Does not wait. */
void stream_threads_stop(struct stream_threads *threads,
    const struct hash *key);

/* Stop all functions, and wait until they have returned. */
void stream_threads_end(struct stream_threads *threads);
void stream_threads_fini(struct stream_threads *threads);

#endif
