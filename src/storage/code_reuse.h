/*
 * Finds out when a carrier's code was given out again. The authority may remove a carrier, and
 * later add another company with the same OCN. The history names both by that code, but all that
 * precedes the addition belongs to the predecessor, and must not reach the new carrier.
 *
 * A slot is a changeset's position in the cluster's log. This reads the disk; any thread may call
 * it.
 */
#ifndef STORAGE_CODE_REUSE_H
#define STORAGE_CODE_REUSE_H

#include "storage/store/store.h"

/* The request that added a carrier whose code had been in use before. */
struct code_reuse {
	uint64_t slot; /* 0 if there is none */
	uint64_t time_ms;
};

/*
 * Find the last reuse of a code. An undo that brings a removed carrier back is no reuse. The search
 * reads at most 10,000 changes of the carrier's record. If there are more, it reports the last one
 * that it has read, so that a carrier cannot uncover its predecessor by making changes.
 * @param after search only the slots after this one.
 * @return OK; ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
enum status code_reuse_find(
    struct code_reuse *out, struct store *store, const char *ocn, uint64_t after);

#endif
