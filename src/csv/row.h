/*
 * A row of an import file: the records of one number, block or other name. All
 * readers produce rows, and report errors as a struct row_error.
 *
 * A block is all numbers with a prefix, such as +1201555*. The holder of a number or block is the
 * carrier that serves it, identified by its OCN. An attribute is a TXT record such as "ocn=1510".
 * "Lengths" say how many digits the numbers have, including the country code.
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
	uint64_t line; /* 0 stands for the file as a whole */
	uint32_t column;
};

struct row_record {
	struct request_rr rr;
	struct position at;
};

/* A zeroed struct is empty. All that it points to is in the reader's arena. */
struct row {
	/* The owner name. Each record is at this name, or at the private name that holds its
	 * subscriber's whois data. */
	struct blob name;
	struct position at;
	/* The row asks to delete its name. It then has no records other than ocn= and since=. */
	bool is_delete;
	/* The lengths that the file states, as in the column `digits`; max is 0 if it has none. */
	struct digits_range digits;
	/* How many digits `block_first` and `block_last` have, or 0 if the row is not from such a
	 * range. */
	unsigned range_digits;
	struct blob from;    /* the OCN that the file expects as the present holder, or empty */
	struct blob carrier; /* the name of the row's carrier, or empty */
	/* The same name, if the row has no ocn= and so must name the present holder; or empty. */
	struct blob holder_name;
	struct blob spelling; /* the number as the file spells it, for errors; may be empty */
	struct row_record *records;
	size_t n;
	size_t cap;
};

/* An error in a file. */
struct row_error {
	const char *path;
	struct position at;
	/* The name of the record concerned. It is empty if that is unknown, or is the apex. */
	struct owner owner;
	struct reason reason;
	enum advice advice;
};

/* Append a record to a row. Its owner and rdata are copied to the arena. */
void row_add(struct row *row, struct arena *arena, struct request_rr rr, struct position at);

/* Append a record without copying its owner and rdata, which must outlive the row. */
void row_share(struct row *row, struct arena *arena, const struct row_record *record);

/* Append an attribute, at the row's position. */
void row_add_attribute(struct row *row, struct arena *arena, struct blob owner, uint32_t ttl,
    enum attribute_id id, struct blob value);

/* row_adds tells whether a row adds this record, and row_has whether it has any value of this
 * attribute. */
bool row_adds(const struct row *row, uint16_t type, struct blob rdata);
bool row_has(const struct row *row, enum attribute_id id);

/* Whether a row adds a record of a category, such as CATEGORY_CALL_ROUTE (model/inherit.h). */
bool row_adds_category(const struct row *row, uint64_t category);

/* Find a row's date, its attribute since=.
 * @param out_ms the date as date_parse gives it, or 0 if the row has none.
 * @return the text of the date, or an empty blob. */
struct blob row_since(uint64_t *out_ms, const struct row *row);

/* Return the lengths that a row gives its numbers. If the row states none, but allocates or
 * reserves a range, that is the length of the range's ends.
 * @return a range with max 0 if the row gives no lengths. */
struct digits_range row_lengths(const struct row *row);

/*
 * Find the OCN of the carrier to which a row gives its number or block.
 * @return the row's ocn= record. If it has no valid one, this returns NULL and empties *ocn.
 */
const struct row_record *row_ocn(const struct row *row, struct blob *ocn);

/* Whether a row reserves its number or block. */
bool row_reserves(const struct row *row);

#endif
