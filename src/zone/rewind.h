/*
 * The difference between what a version serves and what an earlier state
 * served, for IXFR. Changesets hold only what was written, and one change can
 * alter the inherited and derived records of many names. So the caller takes
 * the changes back, newest first, and then reads the names that differ. The
 * work follows the number of names that the changes affect, not the size of the
 * zone. One thread at a time for each rewind.
 */
#ifndef ZONE_REWIND_H
#define ZONE_REWIND_H

#include "base/arena.h"
#include "base/status.h"
#include "zone/image.h"

#include <stddef.h>

struct rewind;

/*
 * Begin at a version.
 * @param version must live as long as the rewind.
 * @param cap bytes for the earlier records of changed names, some 50 a number.
 * @param holder OCN_LEN characters: report only numbers and blocks that have or
 * had this ocn=. NULL: report all names.
 * @return NULL if there is not enough memory.
 */
struct rewind *rewind_create(const struct image_version *version, size_t cap,
    const char *holder);

/* Free a rewind. NULL is allowed. */
void rewind_destroy(struct rewind *rewind);

/* The bytes of `cap` that are in use. */
size_t rewind_bytes(const struct rewind *rewind);

/*
 * Take back the change of a public name. Not allowed after rewind_next.
 * @return OK; ERR_FULL: cap is used up; ERR_DIVERGED: the change did not lead
 * to the present records. After an error only rewind_destroy is allowed.
 */
MUST_CHECK enum status rewind_change(struct rewind *rewind,
    const struct name_change *change);

/* A name that may be served differently, with own and inherited records. */
struct rewind_name {
	struct owner owner;
	struct node before;
	struct node after;
};

enum rewind_result {
	REWIND_FOUND,
	REWIND_PAUSE, /* enough for one slice: the caller may do other work */
	REWIND_END,
};

/*
 * Find the next name. Each comes once, after the names below it; every name
 * that is served differently is among them.
 * @param out set with REWIND_FOUND; its records are in arena.
 */
enum rewind_result rewind_next(struct rewind *rewind, struct arena *arena,
    struct rewind_name *out);

#endif
