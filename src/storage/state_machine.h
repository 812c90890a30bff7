/*
 * This registrar's instance of the replicated state machine (Lamport 2001, 3). Each slot (position)
 * of the cluster's log has one changeset, which is applied once, in order.
 *
 * The state is kept in two places. The store is the on-disk database of all names. The image is the
 * in-memory zone, with only the public names. Each slot makes a new version of the image, while
 * readers on other threads may still use older ones. Whois data and private names (internal
 * records, such as keys) are only in the store.
 *
 *   begin -> change ... -> commit   the state advances by one slot
 *                       `> abort    the state stays as it was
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
	/* The whois and private names that this candidate has read or changed. */
	struct overlay overlay;
	/* The overlay allocates from this child of `arena`, so that its entries survive when the
	 * rules that validate a request rewind `arena`. */
	struct arena *overlay_arena;
	/* How the candidate changes the storage that carriers use for whois and private names.
	 * These changes are added to the carriers' totals at commit. */
	struct candidate_account *accounts;
	/* What the commit will add to state_machine.n_aging. This may be negative. */
	int64_t aging_delta;
	struct digest digest;
	uint64_t time_ms; /* the next slot's timestamp */
	uint32_t serial;
	uint8_t version;
	bool is_open; /* true from begin until commit or abort */
};

struct state_machine {
	struct store_position at; /* the position after the last applied slot */
	uint8_t version;          /* the cluster version at that position */
	struct image *image;      /* the public names, in versions for readers */
	void *region;             /* the image's memory, unmapped by state_machine_fini */
	size_t region_len;        /* bytes */
	struct store *store;      /* all names, on disk; written a few slots later */
	struct candidate next;
	size_t n_changed; /* how many names the last applied slot changed */
	/* The tables below are loaded from the store by state_machine_load_tables, which sets this
	 * flag. They are then kept up to date with each slot. */
	bool has_tables;
	struct secrets_table secrets;
	struct key_table keys;
	struct signing_table signing;
	struct registrar_table members;
	uint64_t members_slot; /* the last slot since startup that changed `members` */
	/* How many numbers and blocks are aging: released recently, and not yet available again. */
	uint64_t n_aging;
	struct reply_cache reply_cache;
	struct key_use *key_use; /* may be NULL */
};

/*
 * Reserve address space for the image.
 * @param len bytes. @return OK; ERR_NO_SPACE with reason.
 */
enum status state_machine_init(struct state_machine *machine, size_t len, struct reason *reason);

/* Flush the store and free everything. */
void state_machine_fini(struct state_machine *machine);

/* Build the image from the store.
 * @return OK; as store_load; ERR_FULL; with reason. */
enum status state_machine_load_image(struct state_machine *machine, struct reason *reason);

/*
 * Read the entire store and compare it with its digest, to detect silent corruption. The digest is
 * a checksum over all records. If the check does not pass, this calls store_fail. Any thread may
 * call it, but only one at a time.
 * @param should_stop called for each name; true cancels the check.
 */
void state_machine_check_store(
    struct state_machine *machine, bool (*should_stop)(void *arg), void *arg);

/* If a read has found the store corrupt, append to `reason` the advice to start again, which
 * rebuilds the store. */
void state_machine_advise_rebuild(const struct state_machine *machine, struct reason *reason);

/* Load the tables of members, secrets, TSIG keys and DNSSEC keys from the store, and count the
 * aging names.
 * @return as store_walk. */
enum status state_machine_load_tables(struct state_machine *machine, struct reason *reason);

/* The applied state in the form that Paxos compares. */
struct paxos_state state_machine_paxos_state(const struct state_machine *machine);

/* Free the versions of the image and of the key tables from before oldest_slot. No reader may still
 * be using them. */
void state_machine_release(struct state_machine *machine, uint64_t oldest_slot);

/* Open a candidate. It starts as the applied state, with the same time and serial. */
void state_machine_begin(struct state_machine *machine);

/* Read a name in the candidate.
 * @return OK, or an error of store_get. If the name has no records, out->rrsets.len is 0. */
enum status state_machine_get(
    struct state_machine *machine, struct blob owner, struct arena *arena, struct node *out);

/* Call `each` for all whois and private names of the candidate at or below
 * `subtree`. Names may repeat, and some may no longer have records. */
enum status state_machine_walk_private(struct state_machine *machine, struct blob subtree,
    enum status (*each)(void *arg, struct blob owner), void *arg);

/*
 * Change the candidate.
 * @return OK; ERR_FULL if the image has no space, so call state_machine_abort; ERR_DIVERGED, ERR_IO
 * or ERR_CORRUPT if the state is corrupt, so end the process.
 */
enum status state_machine_change(
    struct state_machine *machine, const struct transaction *transaction);

/*
 * Commit the candidate as the state after `slot`.
 * @param hash of the slot's changeset.
 * @param transactions all those that were passed to state_machine_change. The store makes its own
 * copy.
 */
void state_machine_commit(struct state_machine *machine, uint64_t slot, const struct hash *hash,
    struct blob value, const struct transaction *transactions, size_t n_transactions);

/*
 * Update a carrier's storage total, which is kept in the image, for a change to a whois or private
 * name. This is for an image that is catching up with the store, so the store must already have the
 * change. Pass the changes newest first, because each is reverted in the candidate to find the
 * records before it.
 * @return OK; ERR_DIVERGED if the change does not match the store's records; an error of store_get.
 */
enum status state_machine_count_stored(
    struct state_machine *machine, const struct name_change *change);

/* Commit a candidate that has only brought the image up to the store's slot. Nothing is written to
 * the store. Call this only at startup, before any reader uses the image. */
void state_machine_commit_image(struct state_machine *machine);

/* Discard the candidate. */
void state_machine_abort(struct state_machine *machine);

/*
 * Apply a chosen changeset: begin, change, commit.
 * @return OK; ERR_NEWER if this build is too old for the changeset; other errors. Any error sets
 * `reason`, and leaves the state unchanged.
 */
enum status state_machine_apply(struct state_machine *machine, uint64_t slot,
    const struct hash *hash, struct blob value, struct reason *reason);

/*
 * Validate another registrar's changeset before it is accepted or learned. Only
 * a changeset for the next slot can be checked in full.
 * @param out receives the changeset's header.
 * @param error out: the explanation if the result is ERR_DIVERGED, and otherwise NULL.
 * @return OK; an error of changeset_decode; ERR_BAD_VALUE if the changeset is for another slot;
 * ERR_DIVERGED if it builds on our state but fails verify_transactions. In the last case, either
 * its proposer is lying, or its memory or ours is corrupt.
 */
enum status state_machine_check_value(struct state_machine *machine, uint64_t slot,
    struct blob value, struct changeset_header *out, const char **error);

/* Say how full the image is, and what the operator can do. */
void state_machine_explain_full(const struct state_machine *machine, struct reason *reason);

#endif
