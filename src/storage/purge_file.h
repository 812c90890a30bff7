/*
 * <state>/purge records the latest purge of expired data (replica/trim.h), so that a restart
 * neither abandons nor repeats it. A slot is a changeset's position in the cluster's log. The table
 * shows the offset and length of each field of struct purge:
 *
 *	 0   8  slot
 *	 8   8  began_ms
 *	16   8  first_slot
 *	24  32  hash of the above
 */
#ifndef STORAGE_PURGE_FILE_H
#define STORAGE_PURGE_FILE_H

#include "storage/state_dir.h"

struct purge {
	uint64_t slot;     /* the last slot that the purge covers */
	uint64_t began_ms; /* since 1970 */
	/* The slot of the oldest changeset when the purge began, or 0 if the purge has ended. */
	uint64_t first_slot;
};

/* Read the file. If it is missing or corrupt, the result is zeroed, which only
 * makes the next purge due sooner. */
struct purge purge_file_load(const struct state_dir *dir);

/* Replace the file, and sync the state directory. @return as file_replace. */
enum status purge_file_save(
    const struct state_dir *dir, const struct purge *purge, struct reason *reason);

/* Forget all purges, because a peer's snapshot may bring old changes back. */
void purge_file_remove(const struct state_dir *dir);

#endif
