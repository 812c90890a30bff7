/*
 * Work queues, and the pool of worker threads that serves them. Each class of
 * work has a queue; doc/architecture.md lists them.
 *
 * A queue runs one job at a time, so its jobs share data without locks, and a
 * flood occupies one worker only. The pool starts another worker when a queue
 * has work and all workers are busy, so a job may block without delaying other
 * queues. Spare workers exit after two idle seconds. Serial dispatch queues and
 * the workqueues of Linux follow the same model.
 *
 * Within a queue the accounts take turns, and the jobs of one account run in
 * order. So a carrier that sends many jobs delays only itself:
 *
 *	queue -> job of 1510 -> job of 5678 -> job of 9ABC
 *	           |              |
 *	         job of 1510    job of 5678
 *
 * A queue allocates nothing. Its owner provides the jobs and limits their
 * number. Any thread may call the functions, unless one says otherwise.
 */
#ifndef BASE_SYS_WORK_QUEUE_H
#define BASE_SYS_WORK_QUEUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

/* A thread cannot raise its priority again, so each has its own workers. */
enum work_priority {
	WORK_NORMAL,
	/* As priority_lower, and two jobs at a time at most. Such a job must
	 * not add to a normal queue: a new worker would inherit its nice
	 * value. */
	WORK_BACKGROUND,
};

/* A job. It may free or add itself while it runs. */
struct work_item {
	/* Set by the owner, who zeroes the other members: */
	void (*run)(void *arg);
	void *arg;
	uint64_t account;
	/* Private: */
	bool is_queued;
	struct work_item *next;      /* of the same account */
	struct work_item *last;      /* in an account's first job only */
	TAILQ_ENTRY(work_item) turn; /* likewise */
};

struct work_queue;

/*
 * Create a queue. The first one starts the pool, and aborts if no thread can be
 * started.
 * @param name a literal of at most 15 characters. A worker has the name of the
 * queue that it served last.
 * @return never NULL.
 */
struct work_queue *work_queue_create(const char *name,
    enum work_priority priority);

/* Close a queue, wait for its running job, and free it. The last one stops the
 * pool. Its own jobs must not call this. NULL is allowed. */
void work_queue_destroy(struct work_queue *queue);

/* Drop the waiting jobs, and all that are added later. Does not wait. */
void work_queue_close(struct work_queue *queue);

/* Whether a queue is closed. A long job polls this to cancel itself. */
bool work_queue_is_closed(struct work_queue *queue);

/* Add a job, unless it is waiting already. */
void work_queue_add(struct work_queue *queue, struct work_item *job);

/* Add a job, and start no job of this queue for `delay_ms`. A periodic job
 * calls this at the end of each run. */
void work_queue_schedule(struct work_queue *queue, struct work_item *job,
    unsigned delay_ms);

/* Called by the running job: run it again at its account's next turn, before
 * the account's other jobs. */
void work_queue_yield(struct work_queue *queue);

/* The number of jobs that wait or run. */
size_t work_queue_length(struct work_queue *queue);

/* Wait until no job waits or runs. The queue's own jobs must not call this. */
void work_queue_wait(struct work_queue *queue);

#endif
