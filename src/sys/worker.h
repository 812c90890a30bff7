/*
 * A thread that sleeps until there is work, and ends when its owner says so.
 * The owner keeps the work itself, in a queue or a counter under `mutex`, and
 * signals `wake` after adding some.
 */
#ifndef SYS_WORKER_H
#define SYS_WORKER_H

#include "base/status.h"

#include <pthread.h>
#include <stdbool.h>

struct worker {
	pthread_t id;
	pthread_mutex_t mutex;
	pthread_cond_t wake;
	bool is_stopping; /* under the mutex */
};

/*
 * Initialise the worker, and call run(arg) on a new thread.
 * @return OK; ERR_BUSY if no thread can be made: do not call worker_stop then.
 */
MUST_CHECK enum status worker_start(struct worker *worker,
    void *(*run)(void *arg), void *arg);

/* Tell the thread to stop, and wait until `run` has returned. Another thread
 * calls this. */
void worker_stop(struct worker *worker);

/*
 * Sleep until `wake` is signalled. The worker's thread calls this with the
 * mutex held, and looks for work again afterwards.
 * @return false, at once, if the thread is to stop.
 */
bool worker_wait(struct worker *worker);

/*
 * Sleep for a time; only worker_stop ends it early. The worker's thread calls
 * this without the mutex.
 * @param ms 0: do not sleep. @return false if the thread is to stop.
 */
bool worker_pause(struct worker *worker, unsigned ms);

#endif
