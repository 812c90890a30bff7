/*
 * Deletes the oldest changesets, one row at a time. The writer is paused for
 * each row, because only one transaction may be open. Runs on a worker.
 */
#include "storage/store/internal.h"

enum status
store_expire(struct store *store, uint64_t slot, uint64_t keep_len,
    struct reason *reason)
{
	struct store_position at;
	int error = 0;

	while (error == 0 && store_changes_len(store) > keep_len) {
		writer_pause(store, &at);
		error = store->has_failed ?
		    DB_NOTFOUND :
		    changes_delete_first(store, slot, at.slot);
		if (error != 0 && error != DB_NOTFOUND)
			env_fail(store, error, "remove old changes");
		writer_resume(store);
	}
	return store_has_failed(store, reason) ? ERR_IO : OK;
}
