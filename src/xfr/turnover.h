/*
 * The difference of one carrier's list between an earlier slot and a version:
 * all records of the numbers that left, all of those that came, and the changed
 * records of those that stayed.
 *
 * A changeset has only the records that changed, and a port leaves some as they
 * are. So the slots are read twice. The first pass notes each changed name that
 * the carrier has or had. The second goes back from the version and undoes the
 * changes of these names. One thread at a time.
 */
#ifndef XFR_TURNOVER_H
#define XFR_TURNOVER_H

#include "image/numbers.h"
#include "xfr/difference.h"
#include "xfr/xfr.h"

enum {
	/* Above these limits the client gets the whole list. */
	TURNOVER_MEMORY_MAX = CHANGESET_MAX,   /* bytes for the names */
	TURNOVER_READ_MAX = 256 * 1024 * 1024, /* bytes of both passes */
	TURNOVER_BUCKETS = 1024,
};

/* The caller sets the first five members, and the others to zero. */
struct turnover {
	const struct xfr_source *source;
	const struct image_version *version;
	struct selection selection; /* has a holder */
	uint64_t from_slot;         /* before the slot of the version */
	struct arena *arena;        /* holds the names and the result */
	uint64_t n_read;            /* slots, in both passes */
	uint64_t read_len;          /* bytes of them */
	struct turnover_name *buckets[TURNOVER_BUCKETS];
};

/*
 * Read some more slots.
 * @param out all zeroes; with OK it has the settled difference.
 * @return OK; ERR_BUSY: call it again; others: send the whole list.
 */
MUST_CHECK enum status turnover_step(struct turnover *turnover,
    struct difference *out);

#endif
