/*
 * This registrar's instance of the replicated state machine (Lamport 2001, 3).
 * Each slot of the log is applied once, in order.
 *
 *   begin -> change ... -> commit   the next slot
 *                       `> abort    as before
 *
 * Between begin and commit the next state is a candidate, invisible to readers.
 * The leader builds a candidate while it validates requests; a follower builds
 * one from a changeset (state_machine_apply). Runs on the engine thread.
 */
#ifndef STORAGE_STATE_MACHINE_H
#define STORAGE_STATE_MACHINE_H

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

/* The uncommitted state after the next slot. */
struct candidate {
	/* This holds the overlay and the transactions. The caller of state_machine_begin resets it
	 * when it has finished with the slot. */
	struct arena arena;
	struct overlay overlay; /* whois and private names read or changed */
	/* The overlay has a child arena of its own, because the rules rewind `arena`. */
	struct arena *overlay_arena;
	struct candidate_account *accounts; /* changes in usage by private records */
	int64_t more_aging;                 /* net change of n_aging */
	struct digest digest;
	uint64_t time_ms; /* of the slot */
	uint32_t serial;
	uint8_t version;
	bool is_open; /* between begin and commit or abort */
};

struct state_machine {
	struct store_position at; /* after the last applied slot */
	uint8_t version;          /* the cluster version after that slot */
	struct image *image;      /* the public names, in versions for readers */
	void *region;             /* the image's memory; owned */
	size_t region_len;        /* bytes */
	struct store *store;      /* all names, on disk; lags a little */
	struct candidate next;
	size_t n_changed; /* names that the last applied slot changed */
	/* The tables below are loaded from the store by state_machine_load_tables, which sets this
	 * flag. They are then kept up to date with each slot. */
	bool has_tables;
	struct secrets_table secrets;
	struct key_table keys;
	struct signing_table signing;
	struct registrar_table members;
	uint64_t members_slot; /* the last slot since startup that changed `members` */
	uint64_t n_aging;      /* numbers and blocks that are aging */
	struct reply_cache reply_cache;
	struct key_use *key_use; /* may be NULL */
};

/*
 * Reserve address space for the image.
 * @param len bytes. @return OK; ERR_NO_SPACE with reason.
 */
MUST_CHECK enum status state_machine_init(
    struct state_machine *machine, size_t len, struct reason *reason);

/* Flush the store and free everything. */
void state_machine_fini(struct state_machine *machine);

/* Build the image from the store.
 * @return OK; as store_load; ERR_FULL; with reason. */
MUST_CHECK enum status state_machine_load_image(
    struct state_machine *machine, struct reason *reason);

/*
 * Read the entire store and compare it with its digest, to detect silent
 * corruption. If that check does not pass, the store fails (store_fail). Any
 * thread, one at a time.
 * @param should_stop called for each name; true cancels the check.
 */
void state_machine_check_store(
    struct state_machine *machine, bool (*should_stop)(void *arg), void *arg);

/* If a read has found the store corrupt, add the remedy to a failure's reason. */
void state_machine_advise_rebuild(const struct state_machine *machine, struct reason *reason);

/* Load the tables of keys and members from the store. @return as store_walk. */
MUST_CHECK enum status state_machine_load_tables(
    struct state_machine *machine, struct reason *reason);

/* The applied state in the form that Paxos compares. */
struct paxos_state state_machine_paxos_state(const struct state_machine *machine);

/* Free the versions before this slot, which have no readers left. */
void state_machine_release(struct state_machine *machine, uint64_t oldest_slot);

/* Begin the next state, with the time and serial of the present one. */
void state_machine_begin(struct state_machine *machine);

/* Read a name in the candidate.
 * @return OK (no records: rrsets.len 0); as store_get. */
MUST_CHECK enum status state_machine_get(
    struct state_machine *machine, struct blob owner, struct arena *arena, struct node *out);

/* Call `each` for all whois and private names of the candidate at or below
 * `subtree`. Names may repeat, and some may no longer have records. */
MUST_CHECK enum status state_machine_walk_private(struct state_machine *machine,
    struct blob subtree, enum status (*each)(void *arg, struct blob owner), void *arg);

/*
 * Change the candidate.
 * @return OK; ERR_FULL if the image has no space, so call state_machine_abort; ERR_DIVERGED, ERR_IO
 * or ERR_CORRUPT if the state is corrupt, so end the process.
 */
MUST_CHECK enum status state_machine_change(
    struct state_machine *machine, const struct transaction *transaction);

/*
 * Commit the candidate as the state after `slot`.
 * @param hash of the slot's changeset.
 * @param transactions all that were passed to state_machine_change; copied for the
 * store.
 */
void state_machine_commit(struct state_machine *machine, uint64_t slot, const struct hash *hash,
    struct blob value, const struct transaction *transactions, size_t n_transactions);

/*
 * Charge an account for a private change that is in the store but not yet in
 * the image. Pass the changes newest first.
 * @return OK; ERR_DIVERGED: it does not match the store's records; as
 * store_get.
 */
MUST_CHECK enum status state_machine_count_stored(
    struct state_machine *machine, const struct name_change *change);

/* Commit a candidate in which only the image has changed: it has caught up with
 * the store. No reader may use the image yet. */
void state_machine_commit_image(struct state_machine *machine);

/* Discard the candidate. */
void state_machine_abort(struct state_machine *machine);

/*
 * Apply a chosen changeset: begin, change, commit.
 * @return OK; ERR_NEWER: this build is too old for it; after any error, with
 * reason, the state is as before.
 */
MUST_CHECK enum status state_machine_apply(struct state_machine *machine, uint64_t slot,
    const struct hash *hash, struct blob value, struct reason *reason);

/*
 * Validate another registrar's changeset before it is accepted or learned. Only
 * a changeset for the next slot can be checked in full.
 * @param out its header. @param error out: explains ERR_DIVERGED; else NULL.
 * @return OK; as changeset_decode; ERR_BAD_VALUE: it is for another slot;
 * ERR_DIVERGED: it builds on our state but fails verify_transactions. Either
 * its proposer is lying, or its memory or ours is corrupt.
 */
MUST_CHECK enum status state_machine_check_value(struct state_machine *machine, uint64_t slot,
    struct blob value, struct changeset_header *out, const char **error);

/* Say how full the image is, and what the operator can do. */
void state_machine_explain_full(const struct state_machine *machine, struct reason *reason);

#endif
