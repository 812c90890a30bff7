/*
 * Lists of numbers, blocks and ranges (spelling.h): a pasted text, or the words
 * of a command line. Blanks occur both within and between numbers, so the
 * lengths of its country decide where one ends; the registry has no say in
 * that. Any thread may call these functions.
 */
#ifndef PHONE_SPELLING_LIST_H
#define PHONE_SPELLING_LIST_H

#include "base/arena.h"
#include "phone/spelling.h"

enum { LIST_CELLS_MAX = 32 }; /* further columns are ignored */

/* What a line has. Except in LIST_NUMBERS, # begins a comment line. */
enum list_layout {
	LIST_NUMBERS, /* only items */
	LIST_MIXED,   /* items, and then columns that look like none */
	LIST_TABLE,   /* one item, and then columns: a PIN may look like one */
};

/* Bounds the work of one list. */
struct list_limits {
	size_t n_items;
	size_t n_readings; /* runs of words that are tried as a number; up to 16 for an item */
};

struct list_item {
	struct list_item *next;
	size_t line; /* from 1 */
	struct blob text;
	/* NULL on success. After an error, only the `advice` of `spelling` is valid. */
	const char *error;
	struct spelling spelling;
	struct blob *cells; /* the columns that follow it, such as a PIN */
	size_t n_cells;
};

/*
 * Read a list. Empty lines are skipped. Tabs, commas
 * and semicolons separate items and columns.
 * @return the first item, in arena; NULL: there is none. A list that exceeds
 * a limit yields one item, with an error.
 */
struct list_item *spelling_parse_list(struct arena *arena, struct blob text,
    enum list_layout layout, const struct dial_plan *plan, struct list_limits limits);

#endif
