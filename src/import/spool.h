/*
 * A spool keeps rows in a temporary file, so that an import of a whole country
 * needs little memory. It is written once, sealed, and then read in any order.
 * Rows share equal records, so the distance between two offsets says nothing
 * about the size of a row. A spool belongs to one thread.
 */
#ifndef IMPORT_SPOOL_H
#define IMPORT_SPOOL_H

#include "csv/row.h"
#include "dns/tn.h"
#include "import/offset_cache.h"

#include <stdio.h>

/* To initialize a spool, set `file` and zero the rest. */
struct spool {
	FILE *file;
	uint64_t len;                /* bytes; the offset of the next row */
	void *map;                   /* once it is sealed */
	uint64_t records_len;        /* bytes of records given to spool_add, shared or not */
	struct offset_cache records; /* private */
	char *buffer;                /* private */
};

/* Append a row. Its member `carrier` is not stored. A write error is reported later, by spool_seal.
 * @param tag any value below 256, which spool_get returns with the row. */
void spool_add(struct spool *spool, struct arena *arena, const struct row *row, unsigned tag);

/*
 * Append a row that differs from an earlier one only in its number and line.
 * @param original the offset of a row from spool_add, without whois records.
 */
void spool_repeat(struct spool *spool, uint64_t original, struct tn number, uint64_t line);

/* Finish writing, and map the file for reading.
 * @return false if that or an earlier write has failed, as on a full disk. */
bool spool_seal(struct spool *spool);

/*
 * Read a row of a sealed spool.
 * @param out points into the arena and the spool.
 * @param offset in: of this row; out: of the next one.
 * @return its tag.
 */
unsigned spool_get(
    const struct spool *spool, struct arena *arena, struct row *out, uint64_t *offset);

/* If the row at an offset of a sealed spool came from spool_repeat, return the offset of its
 * original. Otherwise return `offset`. */
uint64_t spool_original(const struct spool *spool, uint64_t offset);

/* Hint that the row at an offset of a sealed spool will be read soon. */
static inline void
spool_prefetch(const struct spool *spool, uint64_t offset)
{
	__builtin_prefetch((const uint8_t *)spool->map + offset);
}

/* Close the file, if there is one. */
void spool_close(struct spool *spool);

#endif
