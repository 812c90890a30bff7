/*
 * Finds the numbers that a command changes if it has --where, or a quote, in place of numbers. It
 * says whose numbers they are, and has that confirmed. The calls then name the numbers and repeat
 * the conditions as a guard, so they change nothing that was not counted or has stopped matching.
 * A guard cannot notice a number that the list has missed, so the list must be current.
 */
#ifndef E164CTL_CLIENT_SELECTION_H
#define E164CTL_CLIENT_SELECTION_H

#include "e164ctl/client/rest.h"
#include "e164ctl/text_spool.h"

struct selection {
	json_t *conditions; /* as from conditions_read; NULL if the command names its numbers */
	const char *status; /* such as "aging", or NULL for the status that the conditions imply */
	const char *verb;   /* begins the question, as in "Release" */
	/* The change of a number covers its extensions, which therefore are not sent. */
	bool covers_extensions;
	/* selection_read sets this if port orders may bring the old value back (stale_orders.h). It
	 * completes the sentence "the change is incomplete: ". */
	const char *gap;
};

/*
 * List the selected numbers, print their count for each subscriber, and get the confirmation.
 * Memory does not grow with the selection.
 * @param body the body of the calls. A number is left out if it only inherits a value that is both
 * there and in the conditions. The body gains the guard `where`.
 * @param out gets the text of each number, and is rewound. @param n out: their count.
 * @return the exit code, which is EXIT_REFUSED if nothing is selected or the user declines.
 */
int selection_read(const struct tool *tool, struct selection *selection, json_t *body,
    struct text_spool *out, size_t *n);

#endif
