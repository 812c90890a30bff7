/*
 * A list of lines of jobs, one line for each OCN.
 */
#include "doors/pin_queue.h"

#include "base/check.h"

#include <string.h>

void
pin_queue_init(struct pin_queue *queue)
{
	*queue = (struct pin_queue){ .last = &queue->first };
}

static bool
is_same_ocn(const struct pin_job *a, const struct pin_job *b)
{
	const struct actor *x = &a->submission->request.actor;
	const struct actor *y = &b->submission->request.actor;

	/* neither users nor the authority have an OCN */
	return x->role == y->role && strcmp(x->ocn, y->ocn) == 0;
}

static void
append_line(struct pin_queue *queue, struct pin_job *head)
{
	head->next_line = NULL;
	*queue->last = head;
	queue->last = &head->next_line;
}

void
pin_queue_add(struct pin_queue *queue, struct pin_job *job)
{
	struct pin_job *head = queue->current;

	if (head == NULL || !is_same_ocn(head, job)) {
		head = queue->first;
		while (head != NULL && !is_same_ocn(head, job))
			head = head->next_line;
	}
	job->behind = NULL;
	job->line_end = job;
	if (head == NULL) {
		append_line(queue, job);
		return;
	}
	head->line_end->behind = job;
	head->line_end = job;
}

struct pin_job *
pin_queue_begin(struct pin_queue *queue)
{
	struct pin_job *job = queue->first;

	require(queue->current == NULL);
	if (job == NULL)
		return NULL;
	queue->first = job->next_line;
	if (queue->first == NULL)
		queue->last = &queue->first;
	queue->current = job;
	return job;
}

void
pin_queue_pause(struct pin_queue *queue)
{
	require(queue->current != NULL);
	append_line(queue, queue->current);
	queue->current = NULL;
}

void
pin_queue_finish(struct pin_queue *queue)
{
	require(queue->current != NULL);
	struct pin_job *head = queue->current->behind;
	if (head != NULL) {
		head->line_end = queue->current->line_end;
		append_line(queue, head);
	}
	queue->current = NULL;
}
