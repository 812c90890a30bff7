/*
 * The counters behind the reports, and what each event adds to them. The store keeps them for the
 * whole zone (storage/store/counters.c). A report on one prefix uses these same functions to count
 * the events under that prefix.
 *
 * Days are those of UTC. Some columns must count an order or number only once, even if it occurs on
 * several days. It is then counted on the last of those days. Every report runs from some day to
 * the present, so it includes each such order or number exactly once.
 *
 * Only one thread at a time may use a struct statistics.
 */
#ifndef STORAGE_STORE_STATISTICS_H
#define STORAGE_STORE_STATISTICS_H

#include "model/history_entry.h"
#include "model/port_order.h"

/* The tables of counters. Their numbers, and those of their columns, are stored on disk, and so
 * must not change. */
enum statistics_table {
	STATISTICS_ACTIVITY,    /* by day and carrier */
	STATISTICS_PORT_TOTALS, /* by day and carrier */
	STATISTICS_PORTS,       /* by day, both carriers and outcome */
	STATISTICS_GROWTH,      /* by day and prefix */
	/* The count of aging numbers (released, but not yet free for reuse), by the carrier that
	 * last held them. This table has one column. */
	STATISTICS_AGING,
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
/* The columns of STATISTICS_GROWTH: what carriers allocated, less what they released. */
enum {
	GROWTH_NUMBERS,
	GROWTH_BLOCK_SPACE, /* the size of the blocks, in the unit of numbering_space */
};

enum {
	STATISTICS_COLUMNS = 7, /* the most columns that a table has */
	/* The store keeps STATISTICS_GROWTH only for prefixes of up to this many digits. */
	GROWTH_DIGITS = 7,
	/* The `outcome` of a port order that the registry did not accept at all, and that of a port
	 * that an undo has reversed. The other outcomes are those of enum order_state. */
	STATISTICS_REFUSED = ORDER_STATES,
	STATISTICS_UNDONE,
};

/* Identifies a row. Keys are hashed and compared as bytes, so unused members and bytes must be
 * zero. */
struct statistics_key {
	uint32_t day; /* since 1970 */
	uint8_t table;
	uint8_t outcome;  /* enum order_state, STATISTICS_REFUSED or STATISTICS_UNDONE */
	uint8_t ended_by; /* enum order_party */
	/* The carrier's code (OCN). In STATISTICS_PORTS this is the losing carrier, and in
	 * STATISTICS_GROWTH it is the digits of a prefix instead. */
	char subject[OCN_TEXT];
	char gaining[OCN_TEXT];
	char reason[ORDER_REASON_MAX + 3]; /* this length avoids padding */
	/* Only in STATISTICS_SEEN: the id of an order, the number for which an order was
	 * refused, or the last number of a run of undone ports. */
	struct action id;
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
	struct tn prefix;                     /* count only the numbers with this prefix */
	const struct statistics_query *query; /* count only what this query needs */
	/* Looks up a row of STATISTICS_SEEN in earlier counts, and returns its value, or 0 if there
	 * is no such row. May be NULL. */
	uint64_t (*recall)(void *arg, const struct statistics_key *key);
	void *arg;
	size_t n; /* how many rows there are; do not change it */
	/* private: */
	struct statistics_entry **entries; /* a hash table */
	size_t cap;
};

/* Count the events of a history entry. Entries must come in the history's order. */
void statistics_add(struct statistics *statistics, const struct history_entry *entry);

/* Add the counts of a row that statistics_drain has visited, but that was not stored. */
void statistics_add_row(struct statistics *statistics, const struct statistics_row *row);

/* Count a name of the store in STATISTICS_AGING, if it is the private name under which a released
 * number is kept while it ages (model/aging.h). Other names are ignored.
 * @param sign 1 to add the name, or -1 to subtract it. */
void statistics_add_name(
    struct statistics *statistics, struct blob owner, struct blob rrsets, int sign);

/* Visit the rows, sorted by table and day, and free them. A caller that stores the rows must add
 * each to its earlier counts, except that a row of STATISTICS_SEEN replaces the earlier one.
 * @param visit may be NULL. */
void statistics_drain(struct statistics *statistics, statistics_visit_fn *visit, void *arg);

#endif
