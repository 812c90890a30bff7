/*
 * Starts and stops a worker, and lets it sleep.
 */
#include "sys/worker.h"

#include "sys/span.h"

enum status
worker_start(struct worker *worker, void *(*run)(void *arg), void *arg)
{
	worker->is_stopping = false;
	pthread_mutex_init(&worker->mutex, NULL);
	span_cond_init(&worker->wake);
	if (pthread_create(&worker->id, NULL, run, arg) == 0)
		return OK;
	pthread_cond_destroy(&worker->wake);
	pthread_mutex_destroy(&worker->mutex);
	return ERR_BUSY;
}

void
worker_stop(struct worker *worker)
{
	pthread_mutex_lock(&worker->mutex);
	worker->is_stopping = true;
	pthread_cond_signal(&worker->wake);
	pthread_mutex_unlock(&worker->mutex);
	pthread_join(worker->id, NULL);
	pthread_cond_destroy(&worker->wake);
	pthread_mutex_destroy(&worker->mutex);
}

bool
worker_wait(struct worker *worker)
{
	if (worker->is_stopping)
		return false;
	pthread_cond_wait(&worker->wake, &worker->mutex);
	return true;
}

bool
worker_pause(struct worker *worker, unsigned ms)
{
	const struct timespec until = span_end(ms);
	int error = 0;

	pthread_mutex_lock(&worker->mutex);
	while (!worker->is_stopping && error == 0 && ms > 0)
		error = pthread_cond_timedwait(&worker->wake, &worker->mutex,
		    &until);
	bool is_running = !worker->is_stopping;
	pthread_mutex_unlock(&worker->mutex);
	return is_running;
}
