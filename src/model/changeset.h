/*
 * Changeset: the value of a slot, the entry of the journal, and what registrars
 * send each other, all in one encoding (doc/disk-format.md draws it). It has a
 * header and one part for each request that the slot decided. Any thread may
 * call these functions, each with an arena of its own.
 */
#ifndef MODEL_CHANGESET_H
#define MODEL_CHANGESET_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/status.h"
#include "model/request.h"
#include "model/rrset.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	CHANGESET_MAX = 4 * 1024 * 1024, /* bytes encoded */
	CHANGESET_TRANSACTIONS_MAX = 4096,
	/* bytes in front of the first part, without and with the longest name
	 * of a proposer */
	CHANGESET_HEADER_LEN = 89,
	CHANGESET_HEADER_MAX = CHANGESET_HEADER_LEN + REGISTRAR_NAME_MAX,
};

/*
 * Digest of a whole state: the sum of one hash for each record, in four 64-bit
 * lanes. Applying a change costs only the hashes of the records that it removes
 * and adds. It finds registrars whose states differ; it does not withstand a
 * forger.
 */
struct digest {
	uint64_t lane[4];
};

/* Change of the records at one name, as rrsets_diff makes it. */
struct name_change {
	struct blob owner;
	struct blob removed;
	struct blob added;
};

/* The result of a request. */
struct cached_reply {
	struct hash id; /* of the request */
	uint64_t time_signed_s;
	uint16_t rcode;      /* RFC 2136 2.2 */
	uint16_t error_code; /* enum error_code */
};

struct transaction {
	enum channel channel;
	struct actor actor;
	struct cached_reply cached_reply;
	const struct name_change *changes; /* owners strictly ascend */
	size_t n_changes;
	/* what it did, in the words of model/event.h; len 0: nothing that
	 * concerns a carrier */
	struct blob events;
	/* that of the changeset, for the history; not encoded with the part */
	struct blob proposer;
};

struct changeset_header {
	uint64_t slot;
	uint64_t time_ms;     /* leader's clock; it may fall (cluster_time.c) */
	uint32_t serial;      /* of the state after this slot */
	struct hash previous; /* BLAKE2b of the last changeset; 0 in slot 1 */
	struct digest before; /* of the state that it is applied to */
	/* Name of the leader that made the value. It stays if another leader
	 * has to propose the value again. */
	struct blob proposer;
};

/*
 * Encode a changeset. It must be one that changeset_decode accepts.
 * @param out in arena.
 * @return OK; ERR_TOO_LONG: above CHANGESET_MAX or CHANGESET_TRANSACTIONS_MAX.
 */
MUST_CHECK enum status changeset_encode(struct arena *arena, struct blob *out,
    const struct changeset_header *header,
    const struct transaction *transactions, size_t n_transactions);

/*
 * Decode and check bytes from a disk or a peer. Blobs point into data.
 * @param parts, n_transactions out, array in arena.
 * @return OK; ERR_MALFORMED; ERR_NEWER: another format version.
 */
MUST_CHECK enum status changeset_decode(struct arena *arena,
    struct changeset_header *header, const struct transaction **transactions,
    size_t *n_transactions, struct blob data);

/*
 * Decode only the header, whose proposer points into data. The rest is not
 * checked.
 * @return as changeset_decode.
 */
MUST_CHECK enum status changeset_peek(struct changeset_header *header,
    struct blob data);

/*
 * Encoded length of a part, bytes. A changeset has CHANGESET_HEADER_LEN, the
 * proposer's name and the lengths of its parts.
 */
size_t transaction_len(const struct transaction *transaction);

/* Whether a part changes a name at or below top. */
bool transaction_changes_below(const struct transaction *transaction,
    struct blob top);

/* Encoded length of one change, bytes. */
size_t name_change_len(const struct name_change *change);

/*
 * Apply the change of a name to a digest: subtract the removed records, add the
 * added ones. 
 */
void digest_change(struct digest *digest, const struct hash_ops *hash,
    const struct name_change *change);

/* Add a whole node, to compute a digest from nothing. */
void digest_node(struct digest *digest, const struct hash_ops *hash,
    struct blob owner, const struct node *node);

/* Compare two digests. */
bool digest_equal(const struct digest *a, const struct digest *b);

/* The bytes of a digest, as in a changeset (network order). */
struct hash digest_hash(const struct digest *digest);

#endif
