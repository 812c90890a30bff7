/*
 * Takes the place of engine_thread_submit, through the linker.
 */
#include "unit/api/held.h"

#include "base/check.h"
#include "replica/service/engine_thread.h"

static struct held *current;

void __wrap_engine_thread_submit(struct engine_thread *arg,
    struct submission *submission);

void
__wrap_engine_thread_submit(struct engine_thread *arg,
    struct submission *submission)
{
	struct held *held = current;

	(void)arg;
	pthread_mutex_lock(&held->mutex);
	require(held->n_kept < HELD_MAX);
	held->kept[held->n_kept++] = submission;
	pthread_cond_broadcast(&held->changed);
	pthread_mutex_unlock(&held->mutex);
}

void
held_init(struct held *held)
{
	*held = (struct held){ .n_kept = 0 };
	pthread_mutex_init(&held->mutex, NULL);
	pthread_cond_init(&held->changed, NULL);
	current = held;
}

void
held_fini(struct held *held)
{
	pthread_cond_destroy(&held->changed);
	pthread_mutex_destroy(&held->mutex);
}

void
held_wait(struct held *held, size_t n)
{
	pthread_mutex_lock(&held->mutex);
	while (held->n_kept < n)
		pthread_cond_wait(&held->changed, &held->mutex);
	pthread_mutex_unlock(&held->mutex);
}

size_t
held_count(struct held *held)
{
	pthread_mutex_lock(&held->mutex);
	size_t n = held->n_kept;
	pthread_mutex_unlock(&held->mutex);
	return n;
}

void
held_return(struct held *held, size_t i, enum status status, uint16_t rcode)
{
	pthread_mutex_lock(&held->mutex);
	struct submission *submission = held->kept[i];
	held->kept[i] = NULL;
	pthread_mutex_unlock(&held->mutex);
	submission->status = status;
	submission->outcome = (struct outcome){ .rcode = rcode, .at = 1 };
	submission->slot = 100 + i;
	submission->done(submission);
}
