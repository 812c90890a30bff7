/*
 * The difference of the served zone between two slots: the names that are
 * served differently, each with its records before and after. An IXFR sends it
 * condensed, as one difference sequence (RFC 1995 5).
 *
 * It is computed in slices: first the changesets are taken back from the newest
 * to the oldest, then the two states are compared (zone/rewind.h). Secondaries
 * that a NOTIFY has woken ask for the same difference, so they share one: each
 * does a slice in its turn, and the last difference is kept for those that come
 * late.
 *
 * One thread at a time for a `struct diffs` and all that came from it.
 */
#ifndef NAMESERVER_XFR_DIFF_H
#define NAMESERVER_XFR_DIFF_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/list_sort.h"
#include "model/signing.h"
#include "zone/rewind.h"
#include "zone/walk.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	/* A slice of reading ends at the first of these limits. */
	DIFF_STEP_SLOTS = 32,
	DIFF_STEP_BYTES = 1024 * 1024, /* one changeset may be longer */
	/* Above these limits, in bytes, the client gets everything instead: */
	DIFF_READ_MAX = 512 * 1024 * 1024, /* changesets */
	DIFF_REWIND_MAX = 64 * 1024 * 1024,
	DIFF_ZONE_MAX = 256 * 1024 * 1024, /* all of the zone together */
	/* of a carrier's list, and again for its rewind */
	DIFF_LIST_MAX = 4 * 1024 * 1024,
	/* a larger difference is freed with its last transfer */
	DIFF_KEPT_MAX = 64 * 1024 * 1024,
};

/* Access to earlier changesets. */
struct xfr_source {
	void *arg;
	/* Find the slot that made a serial. @return false: it is not known. */
	bool (*slot_of)(void *arg, uint32_t serial, uint64_t *slot);
	/* Get the value of a slot, in arena. @return OK; ERR_NOT_FOUND: it was
	 * deleted; ERR_BUSY: the next step tries again; ERR_IO, ERR_CORRUPT. */
	enum status (*changeset)(void *arg, uint64_t slot, struct arena *arena,
	    struct blob *value);
};

/* The difference that a transfer asks for. */
struct diff_range {
	const struct xfr_source *source;
	const struct dname *apex;
	uint64_t from_slot; /* before the slot of the version */
	/* readable until diff_step has ended, or the release */
	const struct image_version *version;
	const struct signing *signing; /* of the version; NULL: not signed */
	struct selection selection;    /* no holder: the whole zone */
};

struct diff_name {
	struct diff_name *next;
	const struct dname *apex; /* for sorting */
	struct blob owner;
	/* The records that it has lost and gained. In a signed zone: all that
	 * it served, and serves. */
	struct blob before;
	struct blob after;
};

struct diff {
	/* The result. */
	struct diff_name *names;
	struct blob
	    apex_before; /* `before` of the apex; empty if it is unchanged */
	/*
	 * A signed zone also lists the apex, and the names whose NSEC record
	 * may differ: those before a name that came or went, and all below a
	 * zone cut that came or went. It has them in canonical order, and as an
	 * array.
	 */
	struct diff_name **sorted;
	size_t n_sorted;
	bool has_other_cuts;
	struct signing signing; /* at the earlier slot */
	/* the others belong to diff.c: */
	struct diff *next;
	struct diff_range range;
	uint64_t to_slot;
	bool is_signed;
	unsigned n_users;
	enum status status; /* ERR_BUSY while it is computed */
	uint64_t slot;      /* the next one to take back */
	size_t read_len;    /* bytes of changesets so far */
	struct rewind *rewind;
	struct list_sorter sorter;
	struct diff_name **end;
	struct blob kept[2]; /* the last records, before and after */
	struct arena arena;  /* of the result */
};

/* The differences in use, and the last one. All zeroes when there are none. */
struct diffs {
	struct diff *first;
};

/* Get a difference that others use or have left, or begin a new one. Never
 * NULL. Give it to diff_release. */
struct diff *diff_acquire(struct diffs *all, const struct diff_range *range);

/* Stop using a difference. NULL is allowed. */
void diff_release(struct diffs *all, struct diff *diff);

/* Free the kept difference. No other may be in use. */
void diffs_fini(struct diffs *all);

/*
 * Compute a slice, if any is left.
 * @return OK: the result is there; ERR_BUSY: call this again; others: send the
 * whole zone or list.
 */
MUST_CHECK enum status diff_step(struct diffs *all, struct diff *diff);

#endif
