/*
 * Counts how port orders have ended, from their events (doc/porting.md, "The
 * report"). A tally belongs to one thread.
 */
#ifndef API_PORT_TALLY_H
#define API_PORT_TALLY_H

#include "model/event.h"

#include <jansson.h>

enum { PORT_TALLY_KEY_TEXT = 128 }; /* bytes of a row's key, with NUL */

/* The caller creates and frees the three JSON objects. */
struct port_tally {
	const char *carrier; /* count only its ports; "": all */
	json_t *rows;        /* by carriers, outcome, party and reason */
	json_t *totals;      /* by OCN */
	json_t *seen;        /* what must not count twice in a row */
};

/* Count an event of any kind, in the order of the history.
 * @param n its numbers. */
void port_tally_add(struct port_tally *tally, const struct history_event *event,
    size_t n);

/* Whether the holder has or may have kept the numbers of an event from a
 * carrier that ordered them. */
bool port_tally_is_stopped(const struct history_event *event);

#endif
