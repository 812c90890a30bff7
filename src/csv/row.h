/*
 * A row of an import file: the records of one number, block or other name. All
 * readers produce rows, and report errors as a struct row_error.
 */
#ifndef CSV_ROW_H
#define CSV_ROW_H

#include "base/arena.h"
#include "base/reason.h"
#include "dns/name.h"
#include "model/advice.h"
#include "model/attribute.h"
#include "model/request.h"

#include <stddef.h>
#include <stdint.h>

enum {
	ROW_TTL = 300,      /* seconds, for formats without TTL */
	ROW_TTL_OCN = 3600, /* seconds, for carrier records */
	ROW_TEXT_MAX = 255, /* bytes of a character-string, RFC 1035 3.3 */
};

/* A position in a file. Both count from 1. */
struct position {
	uint64_t line; /* 0: the file as a whole */
	uint32_t column;
};

struct row_record {
	struct request_rr rr;
	struct position at;
};

/* A zeroed struct is empty. All that it points to is in the reader's arena. */
struct row {
	struct blob name; /* the records belong to it, or to its whois name */
	struct position at;
	bool is_delete;             /* such a row has no records but ocn= and since= */
	struct digits_range digits; /* as the file states them; max 0: none */
	unsigned range_digits;      /* the length of `block_first` and `block_last`, or 0 */
	struct blob from;           /* the holder that the file expects, or empty */
	struct blob carrier;        /* the name of the row's carrier, or empty */
	struct blob spelling;       /* of its number in the file, for errors; may be empty */
	struct row_record *records;
	size_t n;
	size_t cap;
};

/* An error in a file. */
struct row_error {
	const char *path;
	struct position at;
	/* name of the record; len 0: unknown, or the apex */
	struct owner owner;
	struct reason reason;
	enum advice advice;
};

/* Append a record to a row. Its owner and rdata are copied to the arena. */
void row_add(struct row *row, struct arena *arena, struct request_rr rr, struct position at);

/* Append an attribute, at the row's position. */
void row_add_attribute(struct row *row, struct arena *arena, struct blob owner, uint32_t ttl,
    enum attribute_id id, struct blob value);

/* row_adds tells whether a row adds this record, and row_has whether it has any value of this
 * attribute. */
bool row_adds(const struct row *row, uint16_t type, struct blob rdata);
bool row_has(const struct row *row, enum attribute_id id);

/* Whether a row adds a record of a category (model/inherit.h). */
bool row_adds_category(const struct row *row, uint64_t category);

/* Find the date of a row. @param out_ms as from date_parse; 0 if it has none. @return its text. */
struct blob row_since(uint64_t *out_ms, const struct row *row);

/* Return the lengths that a row gives its numbers. If the row states none, but allocates or
 * reserves a range, that is the length of the range's ends.
 * @return a range with max 0 if the row gives no lengths. */
struct digits_range row_lengths(const struct row *row);

/*
 * Find the OCN that a row gives its number or block to.
 * @return its record; NULL, with ocn empty, if there is none.
 */
const struct row_record *row_ocn(const struct row *row, struct blob *ocn);

/* Whether a row reserves its number or block. */
bool row_reserves(const struct row *row);

#endif
