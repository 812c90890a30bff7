/*
 * Lists of numbers, blocks and ranges (spelling.h): a pasted text, or the words
 * of a command line. Blanks occur both within and between numbers, so the
 * length decides where one ends. Any thread may call these functions.
 */
#ifndef API_PHONE_SPELLING_LIST_H
#define API_PHONE_SPELLING_LIST_H

#include "api/phone/spelling.h"
#include "base/arena.h"

enum { LIST_CELLS_MAX = 32 }; /* further columns are ignored */

struct list_item {
	struct list_item *next;
	size_t line; /* from 1 */
	struct blob text;
	const char *error; /* NULL: range is set */
	struct range range;
	struct blob *cells; /* the columns that follow it, such as a PIN */
	size_t n_cells;
};

/*
 * Read a list. Lines that are empty or begin with '#' are skipped. Tabs, commas
 * and semicolons separate items and columns.
 * @param has_columns false: whatever is not a number is an error.
 * @return the first item, in arena; NULL: there is none.
 */
struct list_item *spelling_parse_list(struct arena *arena, struct blob text,
    bool has_columns, const struct dial_plan *plan);

#endif
