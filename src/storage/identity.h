/*
 * Reads and writes the file `identity` in the state directory, which says which
 * registrar (node) of which cluster the directory belongs to. It consists of
 * lines of text and a checksum (doc/internals/disk-format.md). Any thread may call these
 * functions.
 */
#ifndef STORAGE_IDENTITY_H
#define STORAGE_IDENTITY_H

#include "base/reason.h"
#include "base/status.h"
#include "cluster/wire/frame.h"
#include "dns/name.h"

#include <stddef.h>
#include <stdint.h>

enum { IDENTITY_CAP = 2560 }; /* bytes of the text, with NUL */

/* `e164ctl init` or `e164ctl join` sets these fields. A running registrar
 * changes only version and lost_vote_reason. */
struct identity {
	uint8_t version; /* the cluster version that the directory needs */
	char registrar[64];
	uint32_t id; /* in the cluster, never 0, never used twice */
	uint8_t cluster[PEER_CLUSTER_LEN];
	struct dname zone;
	/* Why this registrar must not vote any more, for example because it has
	 * lost state. One line; empty if it may vote. */
	char lost_vote_reason[REASON_CAP];
};

/*
 * The id of the registry: the first half of its cluster id. `init` generates
 * it, and it never changes; `recover` and a restore regenerate only the other
 * half.
 */
uint64_t identity_registry(const uint8_t cluster[PEER_CLUSTER_LEN]);

/* Turn an identity into that of a new cluster of the same registry. The old
 * members cannot connect to it, and nothing was promised in it. */
void identity_leave_cluster(struct identity *identity);

/* Format an identity. @return its length without NUL. */
size_t identity_write(char text[IDENTITY_CAP], const struct identity *identity);

/*
 * Parse an identity.
 * @param text len bytes, less than IDENTITY_CAP, and space for a NUL.
 * @param path of the file, for error messages.
 * @return OK; ERR_NOT_OURS: not an e164d file; ERR_NEWER: this build is too
 * old for it; ERR_CORRUPT; with reason.
 */
MUST_CHECK enum status identity_read(
    struct identity *out, char *text, size_t len, const char *path, struct reason *reason);

#endif
