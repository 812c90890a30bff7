/*
 * A spool keeps rows in a temporary file, so that an import of a whole country
 * needs little memory. It is written once, sealed, and then read in any order.
 * It belongs to one thread.
 */
#ifndef API_IMPORT_SPOOL_H
#define API_IMPORT_SPOOL_H

#include "api/csv/row.h"

#include <stdio.h>

/* Set `file`, and zero the rest. */
struct spool {
	FILE *file;
	uint64_t len; /* bytes; the offset of the next row */
	void *map;    /* once it is sealed */
};

/* Append a row, without its carrier's name. spool_seal reports errors.
 * @param tag any value below 256 that the caller wants back. */
void spool_add(struct spool *spool, struct arena *arena, const struct row *row,
    unsigned tag);

/* End the writing. @return false: it has failed, as on a full disk. */
bool spool_seal(struct spool *spool);

/*
 * Read a row of a sealed spool.
 * @param out points into the arena and the spool.
 * @param offset in: of this row; out: of the next one.
 * @return its tag.
 */
unsigned spool_get(const struct spool *spool, struct arena *arena,
    struct row *out, uint64_t *offset);

/* Close the file, if there is one. */
void spool_close(struct spool *spool);

#endif
