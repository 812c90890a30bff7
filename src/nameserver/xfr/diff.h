/*
 * A diff lists the names whose served records differ between two states of the zone, each with its
 * records before and after. A state is identified by its slot, a position in the cluster's log.
 * Each slot holds one changeset, a batch of changes. An IXFR sends the diff condensed, as one
 * difference sequence (RFC 1995 5).
 *
 * A diff is computed in steps of bounded work. First the changesets are reverted, from newest to
 * oldest, and then the two states are compared (zone/rewind.h). After a NOTIFY all secondaries ask
 * for the same diff, so their transfers share one. They take turns to compute its steps, and the
 * last diff is cached for latecomers.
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
	/* A step stops reading changesets when it reaches either of these two limits. It can exceed
	 * the limit on bytes, because it always reads a changeset in full. */
	DIFF_STEP_SLOTS = 32,
	DIFF_STEP_BYTES = 1024 * 1024,
	/* If a diff exceeds one of the next three limits, in bytes, the client gets a full transfer
	 * instead. */
	DIFF_READ_MAX = 512 * 1024 * 1024,  /* the changesets that one diff reads */
	DIFF_REWIND_MAX = 64 * 1024 * 1024, /* the memory for reverting them */
	DIFF_ZONE_MAX = 256 * 1024 * 1024,  /* the memory of all diffs in use */
	/* A diff larger than this is not cached after its last transfer. */
	DIFF_CACHED_MAX = 64 * 1024 * 1024,
};

/* Access to earlier changesets. */
struct xfr_source {
	void *arg;
	/* Find the slot whose changeset gave the zone this serial.
	 * @return false if that slot is not known. */
	bool (*slot_of)(void *arg, uint32_t serial, uint64_t *slot);
	/* Read the encoded changeset of a slot into the arena.
	 * @return OK; ERR_NOT_FOUND if it has been deleted; ERR_BUSY if the caller should try again
	 * in its next step; ERR_IO or ERR_CORRUPT. */
	enum status (*changeset)(void *arg, uint64_t slot, struct arena *arena, struct blob *value);
};

/* The diff that a transfer asks for. */
struct diff_range {
	const struct xfr_source *source;
	const struct dname *apex;
	/* The slot of the client's copy of the zone. It must be earlier than the slot of
	 * `version`. */
	uint64_t from_slot;
	/* The version of the zone at which the diff ends. It must stay readable until diff_step has
	 * finished, or until diff_release. */
	const struct image_version *version;
	/* The DNSSEC state of `version`, or NULL if the zone is not signed. */
	const struct signing *signing;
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
	/* The member `before` of the apex's diff_name. It is empty if the apex is unchanged. */
	struct blob apex_before;
	/*
	 * The diff of a signed zone also lists the apex, and the names whose NSEC record may
	 * differ: the predecessors of added or removed names, and all names below an added or
	 * removed zone cut. In a signed zone, `names` is in canonical order (RFC 4034 6.1), and
	 * this array has the same names for binary search.
	 */
	struct diff_name **sorted;
	size_t n_sorted;
	/* In a signed zone: whether a zone cut was added or removed. */
	bool has_changed_cuts;
	struct signing signing; /* the DNSSEC state at range.from_slot */
	/* private: */
	struct diff *next;
	struct diff_range range;
	uint64_t to_slot;
	bool is_signed;
	unsigned refcount;
	enum status status; /* ERR_BUSY until the computation has ended */
	uint64_t slot;      /* the slot whose changeset is reverted next */
	size_t read_len;    /* bytes of changesets read so far */
	struct rewind *rewind;
	struct list_sorter sorter;
	struct diff_name **end;
	/* The records that were last copied for a `before` [0] and for an `after` [1]. The next
	 * name shares the copy if it has the same records. */
	struct blob previous[2];
	struct arena arena; /* holds the result */
};

/* The diffs in use, and the cached one. All zeroes when there are none. */
struct diffs {
	struct diff *first;
};

/* Get a shared or cached diff, or begin a new one. This never returns NULL. Release the diff with
 * diff_release. */
struct diff *diff_acquire(struct diffs *all, const struct diff_range *range);

/* Release a diff. NULL is allowed. */
void diff_release(struct diffs *all, struct diff *diff);

/* Free the cached diff. No diff may be in use any more. */
void diffs_fini(struct diffs *all);

/*
 * Compute the next step, if any.
 * @return OK if the diff is complete, or ERR_BUSY if the caller must call this again. After any
 * other error, the caller must send the whole zone instead.
 */
enum status diff_step(struct diffs *all, struct diff *diff);

#endif
