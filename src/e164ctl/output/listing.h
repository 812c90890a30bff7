/*
 * Fetches the pages of a list and prints them, as a table, as CSV, or as {"items": [...]}. Only one
 * page is in memory at a time. CSV and JSON are printed as the pages arrive. If a later page
 * fails, that output is left invalid, so that nobody takes it for the whole list.
 */
#ifndef E164CTL_OUTPUT_LISTING_H
#define E164CTL_OUTPUT_LISTING_H

#include "e164ctl/output/progress.h"
#include "e164ctl/output/table.h"

struct listing {
	/* The caller sets these before listing_begin: */
	const struct tool *tool;
	const char *columns; /* as for table_print; NULL if `add` prints the items itself */
	/* If this is set, it gets each item in place of table_add, except with --json. */
	void (*add)(struct listing *listing, json_t *item);
	void *arg;
	const char *prefer; /* the header field Prefer, or NULL */
	size_t page_max;    /* how many items to ask for at once; 0 for the limit of most lists */
	bool prints_page;   /* --json also prints the members of `page` */

	struct row_table *table;
	json_t *page; /* the last page, without its items */
	size_t n_items;
	struct progress progress;
};

/* Prepare a listing. It prints nothing until the first item arrives. */
void listing_begin(struct listing *listing);

/* Fetch pages until the list ends, or the listing has `limit` items.
 * @param query consumed; may be NULL.
 * @return the exit code. */
int listing_fetch(struct listing *listing, const char *path, json_t *query, size_t limit);

/* Print the rest unless `code` says that the command has failed, and free the listing.
 * @return the exit code. */
int listing_end(struct listing *listing, int code);

/* Fetch and print a whole list. CSV comes from the registrar.
 * @param query consumed; may be NULL.
 * @return the exit code. */
int listing_print(const struct tool *tool, const char *path, json_t *query, const char *columns);

/* Like listing_print, for a list that the registrar does not offer as CSV. */
int listing_print_pages(
    const struct tool *tool, const char *path, json_t *query, const char *columns);

#endif
