/*
 * The list of what needs a caller's attention, while GET /v1/attention collects it. Each kind keeps
 * only its most urgent rows, and counts the rest. Every search has a bound, so the cost of the list
 * does not grow with the registry. All of this runs on a worker.
 */
#ifndef API_ATTENTION_ATTENTION_H
#define API_ATTENTION_ATTENTION_H

#include "api/history/history_page.h"
#include "http/call.h"

/* The most urgent kind comes first. doc/openapi.yaml describes them. */
enum attention_kind {
	ATTENTION_DEFAULT_LRN,
	ATTENTION_ENTRY_LRN,
	ATTENTION_PORT_OVERDUE,
	ATTENTION_PORT_READY,
	ATTENTION_PORT_LOCKED,
	ATTENTION_PORT_REQUEST,
	ATTENTION_PORT_STOPPED,
	ATTENTION_PORT_FAILED,
	ATTENTION_CERTIFICATE,
	ATTENTION_KEY,
	ATTENTION_PIN_WRONG,
	ATTENTION_ENTRY_UNUSED,
	ATTENTION_KINDS
};

enum { ATTENTION_ROWS_MAX = 50 };

struct attention_row {
	uint64_t rank; /* the lowest is the most urgent */
	json_t *item;
};

struct attention_group {
	struct attention_row rows[ATTENTION_ROWS_MAX + 1]; /* sorted by rank */
	size_t n_rows;
	size_t count;
	bool has_more; /* the search reached its bound */
};

struct attention {
	struct http_call *call;
	/* The caller's carrier. For the authority that is the registry's only one, or else "". */
	const char *ocn;
	uint64_t now_ms;
	size_t limit; /* rows of each kind */
	struct attention_group groups[ATTENTION_KINDS];
};

/* --- attention_rows.c */

/* Count a row, and keep it if it is among the most urgent of its kind. Rows of equal rank stay in
 * the order in which they were added.
 * @param item is consumed. */
void attention_add(
    struct attention *attention, enum attention_kind kind, uint64_t rank, json_t *item);

/*
 * Pass the caller's events of the last week to query.select, the newest slot first. That function
 * returns true to end the search.
 * @param query needs only `kinds`, `select` and `select_arg`.
 * @param has_more out: whether the search ended early.
 * @return as history_page_read.
 */
enum status attention_read_events(
    bool *has_more, const struct attention *attention, struct event_query query);

/* --- attention_orders.c */

/* Add the rows of port orders. Release any version first. @return OK; an error of the store. */
enum status attention_add_orders(struct attention *attention, struct reason *reason);

#endif
