/*
 * Threads for streams: each runs one function that sends and receives over a
 * struct stream. Their number is fixed; if none is free, the caller is told so
 * at once. Any thread may call these functions.
 */
#ifndef CLUSTER_STREAM_THREADS_H
#define CLUSTER_STREAM_THREADS_H

#include "base/hash.h"
#include "base/status.h"

#include <pthread.h>
#include <stdbool.h>

enum stream_kind {
	STREAM_OWN,       /* this registrar has opened it */
	STREAM_OF_PEER,   /* another registrar of the group */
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
