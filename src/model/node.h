/*
 * Serializes a sequence of nodes (names with their records) for connections between registrars, the
 * servers of the cluster. Each node is encoded as:
 *
 *	0  1  length of the owner, then the owner
 *	   4  length of the records, then the records (model/rrset.h)
 */
#ifndef MODEL_NODE_H
#define MODEL_NODE_H

#include "base/bytes.h"
#include "base/status.h"
#include "model/rrset.h"

#include <stddef.h>

/* Length of the encoding, bytes. */
size_t node_len(struct blob owner, const struct node *node);

/* Append a node. */
void node_write(struct writer *w, struct blob owner, const struct node *node);

/*
 * Read and check the next node. Blobs point into the bytes that r reads.
 * @return OK; ERR_NOT_FOUND: there are no more; ERR_MALFORMED.
 */
enum status node_read(struct reader *r, struct blob *owner, struct node *out);

#endif
