/*
 * Prints events as a table. Unlike table.h, it takes its rows page by page,
 * because the list may be endless.
 */
#ifndef E164CTL_HISTORY_TABLE_H
#define E164CTL_HISTORY_TABLE_H

#include "e164ctl/rest.h"

/* The caller sets the first two fields, and zeroes the others. */
struct history_table {
	const struct tool *tool;
	json_t *carriers; /* the cache of wording_ocn */
	int type_width;
	int actor_width;
};

/* Print an array of events. The heads come before the first event, and again
 * when a column has to grow. */
void history_table_print(struct history_table *table, const json_t *events);

#endif
