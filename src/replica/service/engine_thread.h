/*
 * The engine validates requests and gets the cluster to agree on ("decide") them. The engine thread
 * is its only caller, and accepts submissions (requests with a callback) from any thread.
 * Submissions that arrive while a batch is being decided form the next batch (group commit). A
 * single request does not wait for others.
 */
#ifndef REPLICA_SERVICE_ENGINE_THREAD_H
#define REPLICA_SERVICE_ENGINE_THREAD_H

#include "replica/engine.h"

struct engine_thread;

enum { ENGINE_QUEUE_MAX = 65536 }; /* the limit on undecided submissions */

/* Work for the engine thread, which runs it between two calls of engine_run. Make the task the
 * first member of a struct of your own. */
struct engine_task {
	/* Does the work and frees the struct. If engine is NULL, the thread has ended, and the
	 * function must only free the struct. */
	void (*run)(struct engine_task *task, struct engine *engine);
	struct engine_task *next;
};

/* Make the queues. Tasks and submissions may be queued before the thread
 * starts. */
struct engine_thread *engine_thread_create(struct engine *engine);

/*
 * Start the thread.
 * @return OK; ERR_BUSY if no thread can be made.
 */
enum status engine_thread_start(struct engine_thread *thread);

/* Queue a task. Tasks run in order. Any thread may call it. */
void engine_thread_post(struct engine_thread *thread, struct engine_task *task);

/*
 * Queue a submission. Its done() is called when the request has been decided. If the submission
 * cannot be queued, done() is called at once, with ERR_BUSY if the queue is full or with ERR_CLOSED
 * after engine_thread_stop. Any thread may call this.
 */
void engine_thread_submit(struct engine_thread *thread, struct submission *submission);

/* Feed the systemd watchdog, unless that was done recently. Call this on the
 * engine thread during long work. */
void engine_thread_feed_watchdog(struct engine_thread *thread);

/* Update what engine_thread_status and engine_thread_cluster return. Call this on the engine thread
 * before answering a change, because the client may ask for the status right afterwards. */
void engine_thread_refresh(struct engine_thread *thread);

/* Copy the engine's status as of the last decision. Any thread may call this. */
void engine_thread_status(struct engine_thread *thread, struct engine_status *out);

/* Copy the cluster's members and their state as of the last decision. Any thread may call this. */
void engine_thread_cluster(struct engine_thread *thread, struct engine_cluster *out);

/*
 * Decide the queued requests, transfer the leadership, and stop the thread if
 * it was started. The caller may then use the engine. Other threads may still
 * submit and post.
 */
void engine_thread_stop(struct engine_thread *thread);

/* Free `thread`. Call engine_thread_stop first. No thread may submit or post any more. */
void engine_thread_destroy(struct engine_thread *thread);

#endif
