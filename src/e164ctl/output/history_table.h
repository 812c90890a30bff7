/*
 * Prints the events of the registry's history as a table. Unlike table.h, this takes its rows page
 * by page, because with `history --follow` the list never ends.
 */
#ifndef E164CTL_OUTPUT_HISTORY_TABLE_H
#define E164CTL_OUTPUT_HISTORY_TABLE_H

#include "e164ctl/client/rest.h"

/* The caller sets the first two fields, and zeroes the others. */
struct history_table {
	const struct tool *tool;
	json_t *carriers; /* a JSON object in which wording_ocn caches names */
	int type_width;
	int actor_width;
};

/* Print an array of events. The column headings are printed before the first event, and again
 * whenever a column has to be widened. */
void history_table_print(struct history_table *table, const json_t *events);

#endif
