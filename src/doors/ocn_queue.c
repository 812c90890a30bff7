/*
 * A list of lines of jobs, one line for each OCN.
 */
#include "doors/ocn_queue.h"

#include "base/check.h"

#include <string.h>

void
ocn_queue_init(struct ocn_queue *queue)
{
	*queue = (struct ocn_queue){ .last = &queue->first };
}

static bool
is_same_ocn(const struct ocn_job *a, const struct ocn_job *b)
{
	const struct actor *x = a->actor;
	const struct actor *y = b->actor;

	/* neither users nor the authority have an OCN */
	return x->role == y->role && strcmp(x->ocn, y->ocn) == 0;
}

static void
append_line(struct ocn_queue *queue, struct ocn_job *head)
{
	head->next_line = NULL;
	*queue->last = head;
	queue->last = &head->next_line;
}

void
ocn_queue_add(struct ocn_queue *queue, struct ocn_job *job,
    const struct actor *actor)
{
	struct ocn_job *head = queue->current;

	job->actor = actor;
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

struct ocn_job *
ocn_queue_begin(struct ocn_queue *queue)
{
	struct ocn_job *job = queue->first;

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
ocn_queue_pause(struct ocn_queue *queue)
{
	require(queue->current != NULL);
	append_line(queue, queue->current);
	queue->current = NULL;
}

void
ocn_queue_finish(struct ocn_queue *queue)
{
	require(queue->current != NULL);
	struct ocn_job *head = queue->current->behind;
	if (head != NULL) {
		head->line_end = queue->current->line_end;
		append_line(queue, head);
	}
	queue->current = NULL;
}
