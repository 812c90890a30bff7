/*
 * Work queues, and the pool of worker threads that serves them. Each class of
 * work has a queue; doc/internals/source.md lists them.
 *
 * A queue runs one job at a time unless it is widened, so its jobs share data
 * without locks, and a flood of jobs occupies only one worker. The pool starts
 * another worker when a queue has work and all workers are busy, so a job may
 * block without delaying other queues. Spare workers exit after two idle
 * seconds. Dispatch queues and the workqueues of Linux follow the same model.
 *
 * Each job belongs to an account, such as a carrier (model/account.h), which is
 * charged for the time that the job takes. Accounts with waiting jobs get equal
 * shares of the time (Goyal, Vin, Cheng: "Start-time fair queueing", 1996), and
 * the jobs of one account start in order. So a carrier that sends many or slow
 * jobs delays only itself. Here 1510, 5678 and 9ABC are accounts:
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

/* Each priority has its own pool of workers, because a thread that has lowered
 * its priority cannot raise it again. */
enum work_priority {
	WORK_NORMAL,
	/* Runs at a low CPU priority (priority_lower in base/sys/thread.h), at
	 * most two jobs at a time. A background job must not add jobs to a
	 * normal queue: that may start a worker, which would inherit the low
	 * priority. */
	WORK_BACKGROUND,
};

/* A job. While it runs, it may free itself, or add itself to the queue again. */
struct work_item {
	/* Set by the owner, who zeroes the other members: */
	void (*run)(void *arg);
	void *arg;
	uint64_t account;
	/* Private: */
	bool is_queued;
	struct work_item *next; /* the next job of the same account */
	/* The remaining members are valid only in an account's first waiting job. `last` is that
	 * account's last job. */
	struct work_item *last;
	/* The account's start tag in fair queueing. The account with the lowest tag runs next. */
	uint64_t start;
	TAILQ_ENTRY(work_item) turn; /* links the accounts in order of `start` */
};

struct work_queue;

/*
 * Create a queue. Creating the first queue of a priority starts its pool, and aborts the process if
 * no thread can be started.
 * @param name a literal of at most 15 characters. A worker thread takes the name of the queue that
 * it served last.
 * @return never NULL.
 */
struct work_queue *work_queue_create(const char *name, enum work_priority priority);

/* Let a new queue of normal priority run `width` jobs at a time, and at most
 * `account_width` of one account. Its jobs must not yield or add themselves. */
void work_queue_widen(struct work_queue *queue, unsigned width, unsigned account_width);

/* Close a queue, wait for its running job, and free it. Destroying a pool's last queue stops the
 * pool. The queue's own jobs must not call this. NULL is allowed. */
void work_queue_destroy(struct work_queue *queue);

/* Drop the waiting jobs, and all that are added later. Does not wait. */
void work_queue_close(struct work_queue *queue);

/* Whether a queue is closed. A long job polls this to cancel itself. */
bool work_queue_is_closed(struct work_queue *queue);

/* Add a job, unless that job is already waiting in the queue. */
void work_queue_add(struct work_queue *queue, struct work_item *job);

/* Add a job, and start no job of this queue for `delay_ms`. A periodic job
 * calls this at the end of each run. */
void work_queue_schedule(struct work_queue *queue, struct work_item *job, unsigned delay_ms);

/* A running job calls this to be run again at its account's next turn, ahead of that account's
 * other jobs. */
void work_queue_yield(struct work_queue *queue);

/* The number of jobs that wait or run. */
size_t work_queue_length(struct work_queue *queue);

/* Wait until no job waits or runs. The queue's own jobs must not call this. */
void work_queue_wait(struct work_queue *queue);

#endif
