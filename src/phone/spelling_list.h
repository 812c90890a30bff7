/*
 * Lists of numbers, blocks and ranges (spelling.h): a pasted text, or the words of a command line.
 * Each number, block or range is an item. Blanks occur both within and between numbers, so the
 * parser uses the lengths of a number's country to decide where that number ends. The registry's
 * contents do not affect this. Any thread may call these functions.
 */
#ifndef PHONE_SPELLING_LIST_H
#define PHONE_SPELLING_LIST_H

#include "base/arena.h"
#include "phone/spelling.h"

enum { LIST_CELLS_MAX = 32 }; /* further columns are ignored */

/* What each line of a list contains. Except in LIST_NUMBERS, a line that begins with # is a
 * comment. */
enum list_layout {
	LIST_NUMBERS, /* only items */
	LIST_MIXED,   /* items, and then columns that do not look like items */
	/* One item, as spelling_parse_typed reads it, and then columns, even if they look like
	 * items. */
	LIST_TABLE,
};

/* Bounds the work of one list. */
struct list_limits {
	size_t n_items;
	/* The limit on attempts to read a run of words as a number. One item can take up to 16
	 * attempts. */
	size_t n_readings;
};

struct list_item {
	struct list_item *next;
	size_t line; /* from 1 */
	struct blob text;
	/* NULL on success. After an error, only the `advice` of `spelling` is valid. */
	const char *error;
	struct spelling spelling;
	struct blob *cells; /* the columns that follow the item, such as a PIN */
	size_t n_cells;
};

/*
 * Read a list. Empty lines are skipped. Tabs, commas
 * and semicolons separate items and columns.
 * @return the first item, in arena, or NULL if there is none. A list that exceeds a limit yields
 * one item, with an error.
 */
struct list_item *spelling_parse_list(struct arena *arena, struct blob text,
    enum list_layout layout, const struct dial_plan *plan, struct list_limits limits);

#endif
