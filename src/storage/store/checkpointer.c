/*
 * A periodic job that trickles dirty pages to disk and writes checkpoints, to
 * keep recovery fast and the log short.
 */
#include "storage/store/internal.h"

enum {
	QUIET_ROUNDS = 20, /* rounds without changes, after which a checkpoint is made */
};

static void
run_round(void *arg)
{
	struct store *store = arg;
	struct checkpointer *checkpointer = &store->checkpointer;
	DB_ENV *env = store->env;
	int n_written = 0;

	pthread_mutex_lock(&store->lock);
	const uint64_t slot = store->applied.slot;
	pthread_mutex_unlock(&store->lock);
	if (store->has_failed)
		return;
	int error = env->memp_trickle(env, TRICKLE_PERCENT, &n_written);
	checkpointer->n_quiet = slot == checkpointer->slot ? checkpointer->n_quiet + 1 : 0;
	checkpointer->slot = slot;
	/* When the store has been idle for a while, a checkpoint disturbs
	 * nobody and leaves the next start nothing to recover. The thresholds
	 * 0, 0 mean: if anything was written since the last checkpoint. */
	bool is_due = checkpointer->n_quiet == QUIET_ROUNDS;
	if (error == 0)
		error = env->txn_checkpoint(
		    env, is_due ? 0 : CHECKPOINT_KB, is_due ? 0 : CHECKPOINT_MIN, 0);
	if (error != 0)
		env_fail(store, error, "make a checkpoint");
	work_queue_schedule(checkpointer->queue, &checkpointer->job, CHECKPOINTER_MS);
}

void
checkpointer_start(struct store *store)
{
	struct checkpointer *checkpointer = &store->checkpointer;

	checkpointer->queue = work_queue_create("checkpoint", WORK_BACKGROUND);
	checkpointer->job = (struct work_item){ .run = run_round, .arg = store };
	work_queue_schedule(checkpointer->queue, &checkpointer->job, CHECKPOINTER_MS);
}
