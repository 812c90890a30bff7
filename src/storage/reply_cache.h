/*
 * The results of signed requests. A request that comes again gets its first
 * result, so a repeat is harmless and a replay by somebody else does nothing.
 * Receipts are kept until REPLY_CACHE_RETENTION_S of slot time after the time
 * at which the request was signed. The engine thread.
 *
 * There is one table for each second of time signed. So a receipt is found at
 * once, and old ones are forgotten a table at a time:
 *
 *	seconds[time signed % REPLY_CACHE_SECONDS] -> table: open addressing
 *	      entry: 12 bytes of the id, slot - first slot, OCN, rcode, cause
 *
 * When its second is over, a table is shrunk: 20 bytes an entry and an eighth
 * more.
 */
#ifndef STORAGE_REPLY_CACHE_H
#define STORAGE_REPLY_CACHE_H

#include "base/bytes.h"
#include "base/status.h"
#include "model/changeset.h"
#include "rules/rules.h"
#include "storage/store/store.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	/* A request may be signed FUDGE_MAX_S ahead of slot time, and its
	 * receipt is kept REPLY_CACHE_RETENTION_S after that. A power of
	 * two. */
	REPLY_CACHE_SECONDS = 1024,
	REPLY_CACHE_MAX = 1 << 24, /* in memory: 370 MB */
	/* One OCN may have so many times what is free: four fifths if it is
	 * alone. So it never uses up the space of the others. */
	REPLY_CACHE_FRACTION = 4,
};
_Static_assert(REPLY_CACHE_SECONDS > 2 * FUDGE_MAX_S + REPLY_CACHE_RETENTION_S,
    "no two seconds use one table at the same time");

struct reply_cache_entry {
	uint32_t id[3]; /* of the hash; id[0] 0: the place is empty */
	int32_t slot;   /* minus the table's first */
	uint16_t ocn;   /* hashed; 0: no carrier, or not known */
	uint8_t rcode;
	uint8_t error_code;
};
_Static_assert(sizeof(struct reply_cache_entry) == 20, "as said above");

struct reply_cache_table {
	struct reply_cache_entry *entries;
	uint64_t second;     /* that it is for */
	uint64_t first_slot; /* slot of the first entry that was added */
	uint32_t cap;        /* places */
	uint32_t n;          /* entries */
	bool is_shrunk;
};

struct reply_cache {
	struct reply_cache_table *seconds; /* REPLY_CACHE_SECONDS of them */
	uint64_t now_s;                    /* slot time */
	size_t n;                          /* entries in all tables */
	size_t max;      /* REPLY_CACHE_MAX, except in tests */
	uint32_t *n_ocn; /* entries of each entry.ocn */
	size_t bytes;    /* memory of the tables */
	bool has_gap;    /* the time went back: load the receipts again */
};

/* Start without receipts. */
void reply_cache_init(struct reply_cache *reply_cache);

/* Free all memory. */
void reply_cache_fini(struct reply_cache *reply_cache);

/* Set slot time, and forget what is too old then. Call this before judging at
 * that time. It goes back only if reply_cache_is_ahead, and sets has_gap
 * then. */
void reply_cache_advance(struct reply_cache *reply_cache, uint64_t now_ms);

/* Whether slot time was so far beyond now_ms that a request may be in time then
 * although its receipt is forgotten. */
bool reply_cache_is_ahead(const struct reply_cache *reply_cache,
    uint64_t now_ms);

/* Whether there is space for one more receipt of this actor. If not, its
 * request has to wait. */
bool reply_cache_has_space(const struct reply_cache *reply_cache,
    const struct actor *actor);

/*
 * Add a receipt, unless its request was not signed, or is too old.
 * @param actor who sent the request; NULL: not known. @param slot that decided
 * it; slots may come in any order.
 */
void reply_cache_add(struct reply_cache *reply_cache,
    const struct cached_reply *cached_reply, const struct actor *actor,
    uint64_t slot);

/* Remove a receipt that was added: its slot was not chosen. */
void reply_cache_remove(struct reply_cache *reply_cache,
    const struct cached_reply *cached_reply);

/*
 * Copy the receipts of some seconds in the form of
 * cluster/wire/snapshot_stream.h, for a registrar that fetches the whole state.
 * @param at in, out: begins with 0; REPLY_CACHE_SECONDS: there are no more.
 */
void reply_cache_write(const struct reply_cache *reply_cache, unsigned *at,
    struct arena *arena, struct blob *out);

/* Find a receipt: a function of struct reply_cache_view, whose arg is the
 * struct receipts. */
bool reply_cache_find(void *arg, const struct cached_reply *wanted,
    struct cached_reply *out, uint64_t *slot);

/* The first slot whose receipts are still kept at this slot time; at least 1.
 * Any thread may call it. */
uint64_t reply_cache_first_slot(struct store *store, uint64_t now_ms);

/* Whether the receipts of a slot of this time may still be kept at now_ms. Any
 * thread may call it. */
bool reply_cache_is_kept(uint64_t slot_ms, uint64_t now_ms);

#endif
