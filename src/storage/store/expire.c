/*
 * Deletes the oldest changesets, one row at a time. The writer is paused
 * meanwhile, because only one transaction may be open. Runs on a worker.
 */
#include "storage/store/internal.h"

/* A busy writer adds many rows between two pauses, and expiry must keep up. */
enum { ROWS_PER_PAUSE = 256 };

enum status
store_expire(struct store *store, uint64_t slot, uint64_t keep_len, struct reason *reason)
{
	struct store_position at;
	int error = 0;

	/* Do not start on a nearly full disk. A write would then wait for space, and so block both
	 * the readers and the job that frees space. */
	if (!space_is_enough(store)) {
		reason_set(reason, "there is too little disk space to remove old changes");
		return ERR_FULL;
	}
	writer_count_dump(store, 1);
	while (error == 0 && store_changes_len(store) > keep_len) {
		writer_pause(store, &at);
		if (store->has_failed)
			error = DB_NOTFOUND;
		for (int i = 0;
		    i < ROWS_PER_PAUSE && error == 0 && store_changes_len(store) > keep_len; i++)
			error = changes_delete_first(store, slot, at.slot);
		if (error != 0 && error != DB_NOTFOUND)
			env_fail(store, error, "remove old changes");
		writer_resume(store);
	}
	writer_count_dump(store, -1);
	return store_has_failed(store, reason) ? ERR_IO : OK;
}
