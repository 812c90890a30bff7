/*
 * A changeset is the value of a slot, one entry of the Paxos log. The journal
 * stores it and registrars exchange it in the same encoding
 * (doc/internals/disk-format.md). It consists of a header and one transaction for each
 * request that the slot decided. Any thread may call these functions, each with
 * its own arena.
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
	/* The length of the header without the proposer's name, and with the longest name. */
	CHANGESET_HEADER_LEN = 89,
	CHANGESET_HEADER_MAX = CHANGESET_HEADER_LEN + REGISTRAR_NAME_MAX,
};

/*
 * Digest of the entire state: the sum of the hashes of all records, in four
 * 64-bit lanes. Applying a change only hashes the records that it removes and
 * adds. The digest detects diverged registrars, but is not secure against
 * forgery.
 */
struct digest {
	uint64_t lane[4];
};

/* The diff of the records at one name, as computed by rrsets_diff. */
struct name_change {
	struct blob owner;
	struct blob removed;
	struct blob added;
};

/* The result of a request, cached to answer its retransmissions. */
struct cached_reply {
	struct hash id; /* the id of the request */
	uint64_t time_signed_s;
	uint16_t rcode;      /* RFC 2136 2.2 */
	uint16_t error_code; /* enum error_code */
	bool is_idempotent;  /* the request had an Idempotency-Key */
};

struct transaction {
	enum channel channel;
	struct actor actor;
	struct cached_reply cached_reply;
	const struct name_change *changes; /* sorted by owner, each owner once */
	size_t n_changes;
	/* What the request did, encoded as in model/event.h. This is empty if the request did
	 * nothing that concerns a carrier. */
	struct blob events;
	struct blob recipients; /* whom to notify of the events (model/recipients.h) */
	/*
	 * A copy of the header's proposer, for the history. It is not encoded with the transaction.
	 */
	struct blob proposer;
};

struct changeset_header {
	/* The cluster version of the state after this slot. The layout of the header is the same in
	 * all versions. */
	uint16_t version;
	uint64_t slot;
	/* The time by the leader's clock. It may be earlier than that of the previous slot
	 * (cluster_time.c). */
	uint64_t time_ms;
	uint32_t serial; /* the zone's SOA serial after this slot */
	/* The BLAKE2b hash of the previous slot's changeset, or zeros in slot 1. */
	struct hash previous;
	struct digest before; /* the digest of the state before this slot */
	/* Name of the leader that created the value. It is preserved if another
	 * leader has to propose the value again. */
	struct blob proposer;
};

/*
 * Assert the invariants of a transaction:
 *
 * 1. Its channel and actor are valid, and its RCODE fits into 12 bits.
 * 2. The owners of its changes are valid and strictly ascend, and none is a
 *    pseudo-name (M5 in doc/internals/invariants.md).
 * 3. Each change removes or adds something (invariant M5).
 * 4. The removed and added records pass rrsets_check (invariant M2).
 * 5. Its events are empty or pass events_check.
 *
 * It is not an invariant that the changes can be applied to the current state, because a faulty
 * peer may send changes that cannot.
 */
void transaction_check_invariants(const struct transaction *transaction);

/*
 * Assert the invariants of a changeset. changeset_decode rejects bytes that
 * violate them, so a leader must never propose such a value.
 *
 * 1. It has at most CHANGESET_TRANSACTIONS_MAX transactions.
 * 2. The proposer's name is empty or a valid registrar name.
 * 3. Each transaction satisfies its own invariants.
 * 4. Its encoding has at most CHANGESET_MAX bytes.
 */
void changeset_check_invariants(const struct changeset_header *header,
    const struct transaction *transactions, size_t n_transactions);

/*
 * Encode a changeset. It must be one that changeset_decode accepts.
 * @param out in arena.
 * @return OK, or ERR_TOO_LONG if it would exceed CHANGESET_MAX or CHANGESET_TRANSACTIONS_MAX.
 */
enum status changeset_encode(struct arena *arena, struct blob *out,
    const struct changeset_header *header, const struct transaction *transactions,
    size_t n_transactions);

/*
 * Decode and validate bytes from a disk or a peer. Blobs point into data.
 * @param transactions, n_transactions out; the array is in arena.
 * @return OK; ERR_MALFORMED; or ERR_NEWER if the changeset's version is above VERSION_MAX. In that
 * case only the header is set.
 */
enum status changeset_decode(struct arena *arena, struct changeset_header *header,
    const struct transaction **transactions, size_t *n_transactions, struct blob data);

/*
 * Decode only the header, whose proposer points into data. The transactions are
 * not checked.
 * @return as changeset_decode.
 */
enum status changeset_peek(struct changeset_header *header, struct blob data);

/* Consecutive transactions of a changeset. */
struct changeset_part {
	size_t first; /* the index of its first transaction in the changeset */
	size_t n;
	struct blob bytes;
	const struct transaction *transactions; /* set by changeset_part_decode */
};

/*
 * Advance to the next part of an encoded changeset, without decoding it. Every part except the last
 * has at least min_len bytes.
 * @param part in, out. Zero it before the first call.
 * @return false at the end, or at malformed bytes.
 */
bool changeset_part_next(struct changeset_part *part, struct blob data, size_t min_len);

/* Decode and validate the transactions of a part. Their field `proposer` is left empty.
 * @return false if they are malformed. */
bool changeset_part_decode(struct changeset_part *part, struct arena *arena);

/*
 * Encoded length of a transaction in bytes. A changeset is as long as its
 * transactions plus CHANGESET_HEADER_LEN and the proposer's name.
 */
size_t transaction_len(const struct transaction *transaction);

/* Return how many bytes of recipients can be added to a transaction that has none yet, so that it
 * still fits into a changeset by itself. */
size_t transaction_recipients_cap(const struct transaction *transaction);

/* Return the index of a transaction's first change whose owner does not sort before `owner`, or
 * n_changes if there is none. The changes at and below a name follow each other from there. */
size_t transaction_first_change_from(const struct transaction *transaction, struct blob owner);

/* Return the change that a transaction makes at a name, or NULL if it makes none there. */
const struct name_change *transaction_change_of(
    const struct transaction *transaction, struct blob owner);

/* Whether a transaction changes a name at or below `subtree`. */
bool transaction_changes_below(const struct transaction *transaction, struct blob subtree);

/* Encoded length of one change, bytes. */
size_t name_change_len(const struct name_change *change);

/*
 * Apply the change of a name to a digest: subtract the removed records, add the added ones.
 */
void digest_change(
    struct digest *digest, const struct hash_ops *hash, const struct name_change *change);

/* Add all records of a node, to compute a digest from scratch. */
void digest_node(
    struct digest *digest, const struct hash_ops *hash, struct blob owner, const struct node *node);

/* Compare two digests. */
bool digest_equal(const struct digest *a, const struct digest *b);

/* The bytes of a digest, as in a changeset (network order). */
struct hash digest_hash(const struct digest *digest);

#endif
