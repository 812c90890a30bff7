/*
 * Makes the next segment ahead of time, so that the append that begins it does
 * not wait until tens of megabytes of zeroes are written. A failed attempt is
 * reported only when the segment is needed, after one more attempt.
 */
#include "journal/internal.h"

/* Called by segment_make before each slice. */
static bool
must_stop(void *arg, size_t at)
{
	struct spare *spare = arg;

	pthread_mutex_lock(&spare->lock);
	spare->made_len = at;
	pthread_mutex_unlock(&spare->lock);
	return work_queue_is_closed(spare->queue);
}

static void
make_wanted(void *arg)
{
	struct spare *spare = arg;

	pthread_mutex_lock(&spare->lock);
	const uint32_t number = spare->wanted;
	pthread_mutex_unlock(&spare->lock);
	if (number == 0)
		return;
	spare->status = segment_make(spare->config, number, must_stop, spare,
	    &spare->reason);
	pthread_mutex_lock(&spare->lock);
	if (spare->wanted == number)
		spare->wanted = 0;
	spare->made_len = 0;
	if (spare->status == OK)
		spare->ready = number;
	pthread_mutex_unlock(&spare->lock);
}

void
spare_start(struct spare *spare, const struct journal_config *config)
{
	*spare = (struct spare){ .config = config,
		.queue = work_queue_create("segment", WORK_NORMAL),
		.job = { .run = make_wanted, .arg = spare } };
	pthread_mutex_init(&spare->lock, NULL);
}

void
spare_want(struct spare *spare, uint32_t number)
{
	pthread_mutex_lock(&spare->lock);
	const bool is_new = spare->ready != number && spare->wanted != number;
	if (is_new)
		spare->wanted = number;
	pthread_mutex_unlock(&spare->lock);
	if (is_new)
		work_queue_add(spare->queue, &spare->job);
}

void
spare_have(struct spare *spare, uint32_t number)
{
	pthread_mutex_lock(&spare->lock);
	spare->ready = number;
	pthread_mutex_unlock(&spare->lock);
}

size_t
spare_lacks(struct spare *spare, uint32_t number)
{
	pthread_mutex_lock(&spare->lock);
	size_t lacks = spare->ready == number ?
	    0 :
	    spare->config->segment_len - spare->made_len;
	pthread_mutex_unlock(&spare->lock);
	return lacks;
}

enum status
spare_take(struct spare *spare, uint32_t number, struct reason *reason)
{
	for (int attempt = 0; attempt < 2; attempt++) {
		spare_want(spare, number);
		work_queue_wait(spare->queue);
		if (spare->ready == number)
			return OK;
	}
	*reason = spare->reason;
	return spare->status;
}

void
spare_stop(struct spare *spare)
{
	if (spare->queue == NULL)
		return;
	work_queue_destroy(spare->queue);
	pthread_mutex_destroy(&spare->lock);
}
