/*
 * This registrar's copy of the state that the cluster decides on: the state
 * machine of Lamport 2001, 3. Each slot of the log changes it once, in order.
 *
 *	replica_begin -> replica_change ... -> replica_commit   the next slot
 *	                                    `> replica_abort    as before
 *
 * Between begin and commit the next state is a candidate: readers still see the
 * state before. The leader makes a candidate while it judges requests, a
 * follower makes one from a changeset (replica_apply). The engine thread.
 */
#ifndef STORAGE_REPLICA_H
#define STORAGE_REPLICA_H

#include "base/arena.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/changeset.h"
#include "model/registrar.h"
#include "paxos/paxos.h"
#include "storage/key_table.h"
#include "storage/key_use.h"
#include "storage/overlay.h"
#include "storage/reply_cache.h"
#include "storage/secrets_table.h"
#include "storage/signing_table.h"
#include "storage/store/store.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct candidate_account;

/* The state after the next slot, while it is made. */
struct candidate {
	struct arena arena;     /* overlay and parts; whoever called
	                         * replica_begin resets it at the end */
	struct overlay overlay; /* whois and private names */
	struct candidate_account
	    *accounts;      /* of private records that changed */
	int64_t more_aging; /* that began, less those that ended */
	struct digest digest;
	uint64_t time_ms; /* of the slot */
	uint32_t serial;
	bool is_open; /* between begin and commit or abort */
};

struct replica {
	struct store_position at; /* after the last applied slot */
	struct image *image;      /* public names; versions for readers */
	void *region;             /* the image's memory; owned */
	size_t region_len;        /* bytes */
	struct store *store;      /* all names, on disk, some slots behind */
	struct candidate next;
	size_t n_changed; /* names in the last applied slot */
	/* Loaded from the store by replica_load_tables, then kept up to date
	 * with each slot. */
	bool has_tables;
	struct secrets_table secrets;
	struct key_table keys;
	struct signing_table signing;
	struct registrar_table members;
	uint64_t members_slot; /* last change of members in this run */
	uint64_t n_aging;      /* released numbers and blocks that rest */
	struct reply_cache reply_cache;
	struct key_use *key_use; /* may be NULL */
};

/*
 * Reserve address space for the image.
 * @param len bytes. @return OK; ERR_NO_SPACE with reason.
 */
MUST_CHECK enum status replica_init(struct replica *replica, size_t len,
    struct reason *reason);

/* Write the store to its end, and free everything. */
void replica_fini(struct replica *replica);

/* Make the image from the store.
 * @return OK; as store_load; ERR_FULL; with reason. */
MUST_CHECK enum status replica_load_image(struct replica *replica,
    struct reason *reason);

/*
 * Read the whole store and compare it with its digest. This finds what the disk
 * has lost or changed. Any thread may call it, one at a time.
 * @param should_stop called for each name; true ends the reading with OK.
 * @return OK; as store_load, with reason: end the process, the next start makes
 * the store again.
 */
MUST_CHECK enum status replica_check_store(struct replica *replica,
    bool (*should_stop)(void *arg), void *arg, struct reason *reason);

/* Load the tables of keys and members from the store. @return as store_walk. */
MUST_CHECK enum status replica_load_tables(struct replica *replica,
    struct reason *reason);

/* The applied state in the form that Paxos compares. */
struct paxos_state replica_state(const struct replica *replica);

/* Free what only versions before this slot need: nobody reads them. */
void replica_release(struct replica *replica, uint64_t oldest_slot);

/* Begin the next state, with the time and serial of the present one. */
void replica_begin(struct replica *replica);

/* Read a name in the candidate.
 * @return OK (no records: rrsets.len 0); as store_get. */
MUST_CHECK enum status replica_get(struct replica *replica, struct blob owner,
    struct arena *arena, struct node *out);

/* Call `each` for all whois and private names of the candidate at or below top.
 * Some come more than once, and some have no records any more. */
MUST_CHECK enum status replica_walk_private(struct replica *replica,
    struct blob top, enum status (*each)(void *arg, struct blob owner),
    void *arg);

/*
 * Change the candidate.
 * @return OK; ERR_FULL: the image has no space: abort; ERR_DIVERGED, ERR_IO,
 * ERR_CORRUPT: the state is damaged: end the process.
 */
MUST_CHECK enum status replica_change(struct replica *replica,
    const struct transaction *transaction);

/*
 * Make the candidate the state after `slot`.
 * @param hash of the slot's changeset. @param parts all that replica_change was
 * given; copied for the store.
 */
void replica_commit(struct replica *replica, uint64_t slot,
    const struct hash *hash, const struct transaction *transactions,
    size_t n_transactions);

/*
 * Count for its account a private change that the store has already, and the
 * image not yet. Give the changes newest first.
 * @return OK; ERR_DIVERGED: it did not lead to the store's records; as
 * store_get.
 */
MUST_CHECK enum status replica_count_stored(struct replica *replica,
    const struct name_change *change);

/* Commit a candidate in which only the image has changed: it has caught up with
 * the store. No reader may use the image yet. */
void replica_commit_image(struct replica *replica);

/* Forget the candidate. */
void replica_abort(struct replica *replica);

/*
 * Apply a chosen changeset: begin, change, commit.
 * @return OK; anything else, with reason: the state is as before.
 */
MUST_CHECK enum status replica_apply(struct replica *replica, uint64_t slot,
    const struct hash *hash, struct blob value, struct reason *reason);

/*
 * Check a changeset of another registrar, before it is accepted or learned.
 * Only a changeset for the next slot can be checked in full.
 * @param out its header. @param fault out: why ERR_DIVERGED; else NULL.
 * @return OK; as changeset_decode; ERR_BAD_VALUE: it is for another slot;
 * ERR_DIVERGED: it names our state and fails verify_transactions. Its maker
 * lies or has damaged memory, or we have.
 */
MUST_CHECK enum status replica_check_value(struct replica *replica,
    uint64_t slot, struct blob value, struct changeset_header *out,
    const char **fault);

/* Say how full the image is, and what the operator can do. */
void replica_explain_full(const struct replica *replica, struct reason *reason);

#endif
