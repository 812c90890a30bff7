/*
 * Rows of an import file on their way to the registry. A batch is sent as one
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
 * An import with --atomic has one batch with all rows, which is never divided.
 */
#ifndef E164CTL_ROW_BATCH_H
#define E164CTL_ROW_BATCH_H

#include "base/arena.h"
#include "api/csv/row.h"
#include "model/request.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* How much a batch holds. */
struct row_batch_size {
	uint32_t rows;
	uint32_t rrs;
	size_t bytes; /* of owners and data */
};

extern const struct row_batch_size row_batch_usual;
extern const struct row_batch_size
    row_batch_whole; /* all that a request holds */
extern const struct row_batch_size row_batch_message; /* for a DNS message */

struct row_range {
	uint32_t from;
	uint32_t to; /* one past the last row */
};

struct row_batch {
	struct arena arena; /* holds the rows' owners and data */
	struct row_batch_size size;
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
	uint32_t n_attempts; /* how often `current` was sent again */
};

/* Make an empty batch. Without memory the process ends. */
struct row_batch *row_batch_create(const struct row_batch_size *size);

/* NULL is allowed. */
void row_batch_destroy(struct row_batch *batch);

/* Empty a batch. */
void row_batch_reset(struct row_batch *batch);

/* Whether another row fits. */
bool row_batch_has_space(const struct row_batch *batch);

/* Append a row. Its blobs must lie in batch->arena. */
void row_batch_add(struct row_batch *batch, const struct row *row);

/* Name of the last row: the owner of its first record. */
struct blob row_batch_last_name(const struct row_batch *batch);

/* Remove all rows of the last name. @return how many rows were removed. */
uint32_t row_batch_remove_last(struct row_batch *batch);

/*
 * Move the rows of the last name to the empty batch `next`, because the file
 * may have more rows of this name. Does nothing if the batch has no other
 * name.
 */
void row_batch_move_last(struct row_batch *batch, struct row_batch *next);

/* Make all rows one range that is to be sent. */
void row_batch_close(struct row_batch *batch);

/* Take the next range from the stack as `current`. @return false if there is
 * none. */
bool row_batch_next(struct row_batch *batch);

/*
 * Replace `current`, which has more than one row, by two ranges of about half
 * its size.
 */
void row_batch_split(struct row_batch *batch);

/*
 * Send `current` again without one of its rows and the other rows of that name.
 * @return number of rows that are left out.
 */
uint32_t row_batch_leave_out(struct row_batch *batch, uint32_t row);

/* Row that record `at` of `current` belongs to. The first record of the range
 * is 0.
 * @param column out: where the record stands in its line. */
uint32_t row_batch_row_at(const struct row_batch *batch, size_t at,
    uint32_t *column);

/* Records of `current`. @param n out: their number. */
const struct request_rr *row_batch_rrs(const struct row_batch *batch,
    size_t *n);

/* Find the OCN that a row gives its number or block to. @return its record, or
 * NULL. */
const struct request_rr *row_batch_ocn(const struct row_batch *batch,
    uint32_t row, struct blob *ocn);

#endif
