/*
 * Lets the lines of --list share API calls, although each line needs a result of its own.
 *
 * A call changes all its numbers or none. So the answer to an accepted call is divided among its
 * lines, and a refused call is repeated with fewer lines, until the line at fault is sent alone.
 * Lines that overlap, such as a number and its extension, never share a batch, because the
 * result of the second may depend on the first.
 */
#ifndef E164CTL_CLIENT_LINE_BATCH_H
#define E164CTL_CLIENT_LINE_BATCH_H

#include "model/range.h"

#include <jansson.h>

/* The numbers of the greatest length that begin with the numbers of a line. */
struct span {
	uint64_t low;
	uint64_t high;
};

struct batch_line {
	char text[RANGE_TEXT];
	size_t n_numbers; /* a block counts as one */
	struct span span;
	uint64_t place; /* as given to line_batch_add */
};

/* A zeroed batch is empty. All members but the first are private. */
struct line_batch {
	size_t cap; /* the most lines of a batch, or 0 for as many as fit into a call */
	struct batch_line lines[RANGE_NUMBERS_MAX];
	size_t n_lines;
	size_t n_numbers;
	uint64_t high;  /* the end of the highest span */
	size_t at;      /* the first line that has no result yet */
	size_t suspect; /* 1 + the line that the last refusal named, or 0 */
	/* A call has at most RANGE_NUMBERS_MAX >> n_halvings lines. Each refusal halves that, so a
	 * list with many bad lines costs little more than one call for each line. */
	unsigned n_halvings;
};

/* Append a line.
 * @param text a number, block or range, as range_format writes it.
 * @param place where the line stands in its file.
 * @return false if the text has another form, or overlaps a line, or the batch is full. */
bool line_batch_add(struct line_batch *batch, const char *text, uint64_t place);

/* Return the place of line i of the next call. */
uint64_t line_batch_place(const struct line_batch *batch, size_t i);

/* Return the texts of the lines for the next call, as a new array. The caller then reports the
 * result with line_batch_advance or line_batch_narrow. If the array is empty, so is the batch. */
json_t *line_batch_next(const struct line_batch *batch);

/* Divide the answer to a call for the next n lines. A warning that concerns none of them goes to
 * the last.
 * @return a new array that has the answer for each line. */
json_t *line_batch_divide(const struct line_batch *batch, size_t n, json_t *answer);

/* Note that the next n lines have their result. */
void line_batch_advance(struct line_batch *batch, size_t n, bool is_accepted);

/* Note that a call for the next n lines was refused, where n is at least 2.
 * @param number the number that the refusal names, or "". */
void line_batch_narrow(struct line_batch *batch, size_t n, const char *number);

#endif
