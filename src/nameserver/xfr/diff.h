/*
 * The diff of the served zone between two slots: the names that are served
 * differently, each with its records before and after. An IXFR sends it
 * condensed, as one difference sequence (RFC 1995 5).
 *
 * It is computed in bounded steps: first the changesets are reverted from
 * newest to oldest, then the two states are compared (zone/rewind.h). After a
 * NOTIFY all secondaries ask for the same diff, so they share one: each
 * transfer computes a step in turn, and the last diff is cached for latecomers.
 *
 * Only one thread at a time may use a `struct diffs` and the diffs in it.
 */
#ifndef NAMESERVER_XFR_DIFF_H
#define NAMESERVER_XFR_DIFF_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/list_sort.h"
#include "model/signing.h"
#include "zone/rewind.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	/* A step of reading ends at the first of these limits. */
	DIFF_STEP_SLOTS = 32,
	DIFF_STEP_BYTES = 1024 * 1024, /* one changeset may be longer */
	/* Above these limits, in bytes, the client gets a full transfer: */
	DIFF_READ_MAX = 512 * 1024 * 1024, /* changesets */
	DIFF_REWIND_MAX = 64 * 1024 * 1024,
	DIFF_ZONE_MAX = 256 * 1024 * 1024, /* all diffs of the zone together */
	/* A diff larger than this is not cached after its last transfer. */
	DIFF_CACHED_MAX = 64 * 1024 * 1024,
};

/* Access to earlier changesets. */
struct xfr_source {
	void *arg;
	/* Find the slot that made a serial. @return false: it is not known. */
	bool (*slot_of)(void *arg, uint32_t serial, uint64_t *slot);
	/* Get the value of a slot, in arena. @return OK; ERR_NOT_FOUND: it was
	 * deleted; ERR_BUSY: the next step retries; ERR_IO, ERR_CORRUPT. */
	enum status (*changeset)(void *arg, uint64_t slot, struct arena *arena, struct blob *value);
};

/* The diff that a transfer asks for. */
struct diff_range {
	const struct xfr_source *source;
	const struct dname *apex;
	uint64_t from_slot; /* before the slot of the version */
	/* The version must stay readable until diff_step has finished, or until diff_release. */
	const struct image_version *version;
	const struct signing *signing; /* of the version; NULL: not signed */
};

struct diff_name {
	struct diff_name *next;
	const struct dname *apex; /* for sorting */
	struct blob owner;
	/* The removed and the added records. In a signed zone, these are instead all records of the
	 * name, before and after. */
	struct blob before;
	struct blob after;
};

struct diff {
	/* The result. */
	struct diff_name *names;
	struct blob apex_before; /* `before` of the apex; empty if it is unchanged */
	/*
	 * The diff of a signed zone also lists the apex, and the names whose
	 * NSEC record may differ: the predecessors of added or removed names,
	 * and all names below an added or removed zone cut. They are in
	 * canonical order, and also in this array.
	 */
	struct diff_name **sorted;
	size_t n_sorted;
	bool has_other_cuts;
	struct signing signing; /* at the earlier slot */
	/* private: */
	struct diff *next;
	struct diff_range range;
	uint64_t to_slot;
	bool is_signed;
	unsigned refcount;
	enum status status; /* ERR_BUSY while it is computed */
	uint64_t slot;      /* the next one to revert */
	size_t read_len;    /* bytes of changesets so far */
	struct rewind *rewind;
	struct list_sorter sorter;
	struct diff_name **end;
	struct blob previous[2]; /* the last records, before and after */
	struct arena arena;      /* of the result */
};

/* The diffs in use, and the cached one. All zeroes when there are none. */
struct diffs {
	struct diff *first;
};

/* Get a shared or cached diff, or begin a new one. Never NULL. Release it with
 * diff_release. */
struct diff *diff_acquire(struct diffs *all, const struct diff_range *range);

/* Release a diff. NULL is allowed. */
void diff_release(struct diffs *all, struct diff *diff);

/* Free the cached diff. No other may be in use. */
void diffs_fini(struct diffs *all);

/*
 * Compute the next step, if any.
 * @return OK: the diff is complete; ERR_BUSY: call this again; others: send the
 * whole zone.
 */
MUST_CHECK enum status diff_step(struct diffs *all, struct diff *diff);

#endif
