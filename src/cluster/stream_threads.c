/*
 * A table of threads. Before a place is used again, its last thread is joined.
 * That does not wait, as the thread has left its function.
 */
#include "cluster/stream_threads.h"

#include "cluster/peers.h"
#include "sys/thread.h"
#include "sys/wakeup.h"

#include <string.h>
#include <unistd.h>

enum { JOINERS_MAX = STREAM_THREADS - PEERS_SERVED_MAX - PEERS_CALLS_MAX };

_Static_assert(JOINERS_MAX == 2, "strangers must not be a burden");

static const unsigned limits[STREAM_KINDS] = {
	[STREAM_OWN] = PEERS_CALLS_MAX,
	[STREAM_OF_PEER] = PEERS_SERVED_MAX,
	[STREAM_OF_JOINER] = JOINERS_MAX,
};

void
stream_threads_init(struct stream_threads *threads)
{
	*threads = (struct stream_threads){ .is_closing = false };
	pthread_mutex_init(&threads->mutex, NULL);
}

static void *
run_thread(void *arg)
{
	struct stream_thread *thread = arg;

	thread->run(thread->job, thread->stop);
	pthread_mutex_lock(&thread->threads->mutex);
	close(thread->stop);
	thread->is_running = false;
	pthread_mutex_unlock(&thread->threads->mutex);
	return NULL;
}

/* A free place; NULL: the limit for this kind is reached. */
static struct stream_thread *
find_free(struct stream_threads *threads, enum stream_kind kind)
{
	struct stream_thread *found = NULL;
	unsigned n = 0;

	for (unsigned i = 0; i < STREAM_THREADS; i++) {
		struct stream_thread *thread = &threads->thread[i];
		if (!thread->is_running)
			found = thread;
		else if (thread->kind == kind)
			n++;
	}
	return n < limits[kind] ? found : NULL;
}

enum status
stream_threads_run(struct stream_threads *threads, enum stream_kind kind,
    const struct hash *key, stream_run_fn *run, void *job)
{
	enum status status = ERR_BUSY;

	pthread_mutex_lock(&threads->mutex);
	struct stream_thread *thread = find_free(threads, kind);
	if (threads->is_closing) {
		status = ERR_CLOSED;
	} else if (thread != NULL) {
		if (thread->is_started)
			pthread_join(thread->thread, NULL);
		*thread = (struct stream_thread){ .is_running = true,
			.kind = kind,
			.key = *key,
			.stop = wakeup_open(),
			.run = run,
			.job = job,
			.threads = threads };
		if (thread->stop >= 0 &&
		    thread_spawn(&thread->thread, "stream", run_thread,
			thread) == 0)
			status = OK;
		else if (thread->stop >= 0)
			close(thread->stop);
		thread->is_started = status == OK;
		thread->is_running = status == OK;
	}
	pthread_mutex_unlock(&threads->mutex);
	return status;
}

void
stream_threads_stop(struct stream_threads *threads, const struct hash *key)
{
	pthread_mutex_lock(&threads->mutex);
	for (unsigned i = 0; i < STREAM_THREADS; i++) {
		const struct stream_thread *thread = &threads->thread[i];
		if (thread->is_running &&
		    memcmp(&thread->key, key, sizeof *key) == 0)
			wakeup_signal(thread->stop);
	}
	pthread_mutex_unlock(&threads->mutex);
}

void
stream_threads_end(struct stream_threads *threads)
{
	pthread_mutex_lock(&threads->mutex);
	threads->is_closing = true;
	for (unsigned i = 0; i < STREAM_THREADS; i++)
		if (threads->thread[i].is_running)
			wakeup_signal(threads->thread[i].stop);
	pthread_mutex_unlock(&threads->mutex);
	for (unsigned i = 0; i < STREAM_THREADS; i++)
		if (threads->thread[i].is_started)
			pthread_join(threads->thread[i].thread, NULL);
}

void
stream_threads_fini(struct stream_threads *threads)
{
	pthread_mutex_destroy(&threads->mutex);
}
