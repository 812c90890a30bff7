/*
 * Rows of an import file on their way to the registry. A bundle is sent as one
 * request. After a refusal the rest of it is sent as several, each a range of
 * its rows.
 *
 *	rows    [0]  [1]  [2]  ...
 *	rrs     ..|..|....|.|..     row i: rrs first[i] .. first[i + 1]
 *	names   [0      ] [2]  ...  name_first[i]: first row with row i's name
 *	pending                     stack of the ranges still to be sent
 *
 * Successive rows with the same name stay in one request: the registry checks a
 * name as a whole, and would judge its first part as if that were everything.
 * Only a name that is too large for one request is divided.
 *
 * An import with --atomic has one bundle with all rows, which is never divided.
 */
#ifndef CMD_BUNDLE_H
#define CMD_BUNDLE_H

#include "base/arena.h"
#include "record/request.h"
#include "zonefile/row.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* How much a bundle holds. */
struct bundle_size {
	uint32_t rows;
	uint32_t rrs;
	size_t bytes; /* of owners and data */
};

extern const struct bundle_size bundle_usual;
extern const struct bundle_size bundle_whole;   /* all that a request holds */
extern const struct bundle_size bundle_message; /* for a DNS message */

struct row_range {
	uint32_t from;
	uint32_t to; /* one past the last row */
};

struct bundle {
	struct arena arena; /* holds the rows' owners and data */
	struct bundle_size size;
	struct request_rr *rrs;
	uint32_t *columns; /* of each record */
	size_t n_rrs;
	uint32_t *first; /* and one more */
	uint32_t *name_first;
	const char **paths;
	uint64_t *lines;
	char (*from)[OCN_TEXT]; /* as in struct row */
	uint8_t *effects;       /* enum import_effect of each row */
	uint32_t n_rows;
	size_t bytes;
	uint64_t end_bytes; /* offset in the file after the last row */
	bool has_removals;  /* records of class NONE or ANY */
	bool is_in_flight;  /* `current` waits for its answer */
	struct row_range current;
	struct row_range *pending; /* at most a range for each row, and one */
	size_t n_pending;
	uint32_t n_tries; /* how often `current` was sent again */
};

/* Make an empty bundle. Without memory the process ends. */
struct bundle *bundle_create(const struct bundle_size *size);

/* NULL is allowed. */
void bundle_destroy(struct bundle *bundle);

/* Empty a bundle. */
void bundle_reset(struct bundle *bundle);

/* Whether another row fits. */
bool bundle_has_space(const struct bundle *bundle);

/* Append a row. Its blobs must lie in bundle->arena. */
void bundle_add(struct bundle *bundle, const struct row *row);

/* Name of the last row: the owner of its first record. */
struct blob bundle_last_name(const struct bundle *bundle);

/* Remove all rows of the last name. @return how many rows were removed. */
uint32_t bundle_remove_last(struct bundle *bundle);

/*
 * Move the rows of the last name to the empty bundle `next`, because the file
 * may have more rows of this name. Does nothing if the bundle has no other
 * name.
 */
void bundle_move_last(struct bundle *bundle, struct bundle *next);

/* Make all rows one range that is to be sent. */
void bundle_close(struct bundle *bundle);

/* Take the next range from the stack as `current`. @return false if there is
 * none. */
bool bundle_next(struct bundle *bundle);

/*
 * Replace `current`, which has more than one row, by two ranges of about half
 * its size.
 */
void bundle_split(struct bundle *bundle);

/*
 * Send `current` again without one of its rows and the other rows of that name.
 * @return number of rows that are left out.
 */
uint32_t bundle_leave_out(struct bundle *bundle, uint32_t row);

/* Row that record `at` of `current` belongs to. The first record of the range
 * is 0.
 * @param column out: where the record stands in its line. */
uint32_t bundle_row_at(const struct bundle *bundle, size_t at,
    uint32_t *column);

/* Records of `current`. @param n out: their number. */
const struct request_rr *bundle_rrs(const struct bundle *bundle, size_t *n);

/* Find the OCN that a row gives its number or block to. @return its record, or
 * NULL. */
const struct request_rr *bundle_ocn(const struct bundle *bundle, uint32_t row,
    struct blob *ocn);

#endif
