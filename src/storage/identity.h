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
	/* The cluster version (model/version.h) that a build must support to use this directory. */
	uint8_t version;
	char registrar[64];
	/* The registrar's id in the cluster. It is never 0, and never reused. */
	uint32_t id;
	uint8_t cluster[PEER_CLUSTER_LEN];
	struct dname zone;
	/* Why this registrar must not vote any more, for example because it has
	 * lost state. One line; empty if it may vote. */
	char lost_vote_reason[REASON_CAP];
};

/*
 * The id of the registry: the first half of its cluster id. `e164ctl init` generates it, and it
 * never changes. `e164ctl recover` and the restore of a backup regenerate only the second half.
 */
uint64_t identity_registry(const uint8_t cluster[PEER_CLUSTER_LEN]);

/* Give the identity a new cluster id within the same registry, so that members of the old cluster
 * cannot connect. This also lets the registrar vote again, because it has made no Paxos promises in
 * the new cluster. */
void identity_leave_cluster(struct identity *identity);

/* Format an identity. @return its length without NUL. */
size_t identity_write(char text[IDENTITY_CAP], const struct identity *identity);

/*
 * Parse an identity.
 * @param text has `len` bytes, and space for a NUL after them. `len` must be less than
 * IDENTITY_CAP.
 * @param path of the file, for error messages.
 * @return OK; ERR_NOT_OURS if it is not an e164d file; ERR_NEWER if this build is too old for the
 * file; ERR_CORRUPT. Errors set `reason`.
 */
enum status identity_read(
    struct identity *out, char *text, size_t len, const char *path, struct reason *reason);

#endif
