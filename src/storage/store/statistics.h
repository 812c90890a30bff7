/*
 * The counters behind the reports, and what each event adds to them. The store keeps them for the
 * whole zone (storage/store/counters.c). A report on a prefix counts its events in the same way.
 *
 * Days are those of UTC. Some columns must count an order or number only once, even if it occurs on
 * several days. It then counts on the last of those days. Every report runs from some day to the
 * present, so it has each of them exactly once.
 *
 * Only one thread at a time may use a struct statistics.
 */
#ifndef STORAGE_STORE_STATISTICS_H
#define STORAGE_STORE_STATISTICS_H

#include "model/history_entry.h"
#include "model/port_order.h"

/* The values of all these enums are stored. */
enum statistics_table {
	STATISTICS_ACTIVITY,    /* by day and carrier */
	STATISTICS_PORT_TOTALS, /* by day and carrier */
	STATISTICS_PORTS,       /* by day, both carriers and outcome */
	STATISTICS_GROWTH,      /* by day and prefix */
	STATISTICS_AGING,       /* by last holder; one column: its aging numbers */
	/* This table remembers which orders and numbers have been counted. Its key is that of
	 * STATISTICS_PORTS without the day, plus an id. Its one column is the day on which that
	 * order or number counts, plus one. */
	STATISTICS_SEEN,
};

/* The columns of the tables, in the order of the API (doc/guides/porting.md). */
enum {
	ACTIVITY_ALLOCATED,
	ACTIVITY_RELEASED,
	ACTIVITY_PORTED_IN,
	ACTIVITY_PORTED_OUT,
	ACTIVITY_BY_TIMER,
	ACTIVITY_REJECTED,
	ACTIVITY_STOPPED,
};
enum {
	TOTAL_PORTED_OUT,
	TOTAL_STOPPED,
	TOTAL_REFUSED,
	TOTAL_PORTED_IN,
	TOTAL_DISPUTED,
	TOTAL_BY_TIMER,
	TOTAL_UNASSIGNED,
};
enum { PORTS_ORDERS, PORTS_NUMBERS, PORTS_UNASSIGNED };
/* What carriers allocated, less what they released. */
enum {
	GROWTH_NUMBERS,
	GROWTH_BLOCK_SPACE, /* see numbering_space */
};

enum {
	STATISTICS_COLUMNS = 7,            /* at most */
	GROWTH_DIGITS = 7,                 /* longer prefixes have no stored rows */
	STATISTICS_REFUSED = ORDER_STATES, /* an outcome */
};

/* Unused members and bytes are zero. */
struct statistics_key {
	uint32_t day; /* since 1970 */
	uint8_t table;
	uint8_t outcome;        /* enum order_state, or STATISTICS_REFUSED */
	uint8_t ended_by;       /* enum order_party */
	char subject[OCN_TEXT]; /* the (losing) carrier, or a prefix's digits */
	char gaining[OCN_TEXT];
	char reason[ORDER_REASON_MAX + 3]; /* this length avoids padding */
	struct action id;                  /* an order, or a refused number */
};

struct statistics_row {
	struct statistics_key key;
	uint64_t counts[STATISTICS_COLUMNS]; /* modulo 2^64 */
};

struct statistics_query {
	enum statistics_table table;
	/* Select only the rows with this subject or gaining carrier, or all rows if this is "". A
	 * query of STATISTICS_GROWTH must name a subject. */
	const char *subject;
	uint32_t first_day;
};

/* Visits a row. @return false to stop. */
typedef bool statistics_visit_fn(void *arg, const struct statistics_row *row);

/* Rows in memory. Zero-initialize it, and set the options that you need. */
struct statistics {
	struct tn prefix;                     /* count only these numbers */
	const struct statistics_query *query; /* count only what this query needs */
	/* Looks up a row of STATISTICS_SEEN in earlier counts, and returns its value, or 0 if there
	 * is no such row. May be NULL. */
	uint64_t (*recall)(void *arg, const struct statistics_key *key);
	void *arg;
	/* private: */
	struct statistics_entry **entries; /* a hash table */
	size_t n;
	size_t cap;
};

/* Count the events of an entry. Entries must come in the history's order. */
void statistics_add(struct statistics *statistics, const struct history_entry *entry);

/* Count a stored name, if it is the private name of an aging number.
 * @param sign 1, or -1 to subtract it. */
void statistics_add_name(
    struct statistics *statistics, struct blob owner, struct blob rrsets, int sign);

/* Visit the rows, sorted by table and day, and free them. Those of
 * STATISTICS_SEEN replace earlier counts; all others add to them.
 * @param visit may be NULL. */
void statistics_drain(struct statistics *statistics, statistics_visit_fn *visit, void *arg);

#endif
