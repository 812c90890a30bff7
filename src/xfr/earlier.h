/*
 * A signed zone as it was at an earlier serial. An IXFR has to remove exactly
 * the old RRSIG and NSEC records, which are stored nowhere. So it makes them
 * again, from the version that is served with the changesets since then taken
 * back.
 *
 * Only the names that may differ are listed: the changed ones, the apex, all
 * below a cut that came or went, and those whose next name in the chain is
 * another. The others have the same records and NSEC in both zones. One thread
 * at a time.
 */
#ifndef XFR_EARLIER_H
#define XFR_EARLIER_H

#include "dnssec/signed_name.h"
#include "image/image.h"
#include "xfr/xfr.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Above so many bytes of changes the client gets the whole zone. */
enum { EARLIER_MEMORY_MAX = 64 * 1024 * 1024 };

struct earlier_change;

struct earlier_name {
	struct earlier_name *next;
	const struct dname *apex; /* for sorting */
	struct blob owner;
	struct blob rrsets; /* at the earlier serial */
};

/* The caller sets the first four members, and the others to zero. */
struct earlier {
	const struct xfr_source *source;
	const struct image_version *version;
	uint64_t
	    slot; /* that made the earlier serial; then the last one read */
	/* At first as in the version, but with the earlier serial. */
	struct signed_zone zone;
	bool has_signing; /* a changeset has told the earlier one */
	bool has_other_cuts;
	struct earlier_change *changes; /* the newest first */
	struct earlier_name **names;    /* in canonical order */
	size_t n_names;
};

/*
 * Read some more slots, and after the last one list the names.
 * @param arena holds them. @param scratch is reset.
 * @return OK; ERR_BUSY: call it again; others: send the whole zone.
 */
MUST_CHECK enum status earlier_step(struct earlier *earlier,
    struct arena *arena, struct arena *scratch);

/* Whether a name is listed. */
bool earlier_has(const struct earlier *earlier, struct blob owner);

/* Describe listed name number i as it was. @param next room for out->next. */
void earlier_describe(const struct earlier *earlier, size_t i,
    struct signed_name *out, struct owner *next);

#endif
