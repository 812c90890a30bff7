/*
 * The keeper: a thread that writes changed pages a few at a time, and makes
 * checkpoints, so that recovery takes little time and the log stays short.
 */
#include "store/internal.h"

#include "sys/priority.h"
#include "sys/span.h"

enum {
	QUIET_ROUNDS = 20, /* without changes before a checkpoint */
};

/* Wait for the next round. @param slot out: the last one that was written.
 * @return false: stop. */
static bool
rest(struct store *store, uint64_t *slot)
{
	const struct timespec until = span_end(KEEPER_MS);

	pthread_mutex_lock(&store->lock);
	int error = 0;
	while (!store->is_keeper_stopping && error == 0)
		error = pthread_cond_timedwait(&store->keeper_changed,
		    &store->lock, &until);
	bool is_stopping = store->is_keeper_stopping;
	*slot = store->applied.slot;
	pthread_mutex_unlock(&store->lock);
	return !is_stopping;
}

static void *
run(void *arg)
{
	struct store *store = arg;
	DB_ENV *env = store->env;
	uint64_t slot = 0;
	uint64_t slot_before = 0;
	unsigned n_quiet = 0; /* rounds */

	priority_lower();
	while (rest(store, &slot) && !store->has_failed) {
		int n_written = 0;
		int error = env->memp_trickle(env, TRICKLE_PERCENT, &n_written);
		n_quiet = slot == slot_before ? n_quiet + 1 : 0;
		slot_before = slot;
		/* When nothing has changed for some rounds, a checkpoint
		 * disturbs nobody, and the next start has nothing to
		 * recover. 0, 0: if anything was written since the last one. */
		bool is_now = n_quiet == QUIET_ROUNDS;
		if (error == 0)
			error = env->txn_checkpoint(env,
			    is_now ? 0 : CHECKPOINT_KB,
			    is_now ? 0 : CHECKPOINT_MIN, 0);
		if (error != 0)
			env_fail(store, error, "make a checkpoint");
	}
	return NULL;
}

int
keeper_start(struct store *store)
{
	int error = pthread_create(&store->keeper, NULL, run, store);

	store->is_keeper_started = error == 0;
	return error;
}
