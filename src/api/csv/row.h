/*
 * A row of an import file: the records that one line or entry adds. All readers
 * produce rows, and report errors as a struct row_error.
 */
#ifndef API_CSV_ROW_H
#define API_CSV_ROW_H

#include "base/arena.h"
#include "base/reason.h"
#include "dns/name.h"
#include "model/request.h"

#include <stddef.h>
#include <stdint.h>

enum {
	ROW_RRS_MAX = 16,   /* records of a row */
	ROW_TTL = 300,      /* seconds, for formats without TTL */
	ROW_TTL_OCN = 3600, /* seconds, for carrier records */
	ROW_TEXT_MAX = 255, /* bytes of a character-string, RFC 1035 3.3 */
};

/* The records of a row, all of class IN. Owners and rdata live in the caller's
 * arena. */
struct row {
	const char *path;    /* file name, valid until the reader is closed */
	uint64_t line;       /* from 1 */
	char from[OCN_TEXT]; /* holder that the number is ported from, or "" */
	struct request_rr rrs[ROW_RRS_MAX];
	/* source column of each record, from 1 */
	uint32_t columns[ROW_RRS_MAX];
	size_t n;
	const char *lowered; /* the limit that its TTL exceeded, or NULL */
};

/* An error in a file, and its position. */
struct row_error {
	const char *path;
	uint64_t line; /* 0: the file as a whole */
	uint32_t column;
	/* name of the record; len 0: unknown, or the apex */
	struct owner owner;
	struct reason reason;
};

/*
 * Append a record to a row, which must have space for it. Owner and rdata are
 * copied to the arena.
 */
void row_add(struct row *row, struct arena *arena, struct blob owner,
    uint16_t type, uint32_t ttl, struct blob rdata, uint32_t column);

/*
 * Append TXT "attribute=value". @return OK; ERR_TOO_LONG above 255 bytes.
 */
MUST_CHECK enum status row_add_attribute(struct row *row, struct arena *arena,
    struct blob owner, uint32_t ttl, const char *attribute, struct blob value,
    uint32_t column);

/*
 * Append the removal of an attribute, whatever its value, or of all NAPTR
 * records.
 *
 * RFC 2136 2.5.4 deletes a record by value, but this record carries only the
 * attribute's name. The sender of the row must fill in the value.
 * @param attribute NULL for the NAPTR records.
 */
void row_add_removal(struct row *row, struct arena *arena, struct blob owner,
    const char *attribute, uint32_t column);

#endif
