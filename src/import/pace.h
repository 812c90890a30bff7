/*
 * Limits the bytes that an import has submitted but not yet committed, because the changes of
 * carriers wait behind them. That limit is the window. As in LEDBAT (RFC 6817), the fastest commit
 * so far stands for the delay of an idle cluster, and the window is sized so that the import adds
 * about PACE_DELAY_MS to it. So the import adapts to whatever is slowest: link, disk or CPU. A long
 * round trip between the servers does not by itself shrink the window.
 */
#ifndef IMPORT_PACE_H
#define IMPORT_PACE_H

#include <stddef.h>
#include <stdint.h>

enum {
	PACE_DELAY_MS = 100,
	PACE_WINDOW_MIN = 64 * 1024, /* bytes: 90 ms at 6 Mbit/s */
};

struct pace {
	size_t window; /* bytes that may be in flight */
	uint64_t fastest_ms;
};

/* The pace at the start of an import: the smallest window. */
struct pace pace_make(void);

/*
 * Adapt the window after a request has been committed.
 * @param in_flight the bytes that were in flight when the request was submitted, including its own.
 * @param elapsed_ms the time from the request's submission until it was decided.
 */
void pace_on_commit(struct pace *pace, size_t in_flight, uint64_t elapsed_ms);

#endif
