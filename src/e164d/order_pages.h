/*
 * Reads a carrier's lists of port orders, a page at a time. A page ends with a cursor, which is a
 * DNS label and means the same at every registrar. This reads the disk, so it runs on a worker.
 */
#ifndef E164D_ORDER_PAGES_H
#define E164D_ORDER_PAGES_H

#include "api/porting/port_reader.h"

/* A page is sent as one RRset, whose last record is the cursor. */
enum { ORDER_PAGE_MAX = RRSET_RECORDS_MAX - 1 };

struct order_row {
	struct port_order order; /* without its numbers */
	struct tn number;        /* one of them */
};

struct order_page {
	struct order_row rows[ORDER_PAGE_MAX + 1]; /* one more shows that another page follows */
	size_t n;
	char next[LABEL_MAX + 1]; /* the cursor of the next page, or "" at the end */
};

/*
 * Read a page of the carrier's open orders. Those that await its answer come first. An order that
 * stays open while the pages are read is on exactly one of them, even if it is confirmed meanwhile.
 * The work for a page is bounded, so one may be short, or even empty, although another follows.
 * @param reader a carrier. @param cursor "" for the first page.
 * @return OK; ERR_MALFORMED if that is no cursor; an error of the store.
 */
enum status order_pages_read_open(
    struct order_page *out, const struct port_reader *reader, const char *cursor);

/* Like order_pages_read_open, for the closed orders. The last closed comes first. */
enum status order_pages_read_closed(
    struct order_page *out, const struct port_reader *reader, const char *cursor);

/*
 * Find the carrier's last order that has ended for a number. If the order went on with its other
 * numbers, the result is its state for this one, and has is_partial set.
 * @param out without its numbers.
 * @return OK; ERR_NOT_FOUND; an error of the store.
 */
enum status order_pages_find_last(
    struct port_order *out, const struct port_reader *reader, struct tn number);

#endif
