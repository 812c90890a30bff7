/* Reads open orders from their stored lists, and closed ones from the history (order_pages.h). */
#include "e164d/order_pages.h"

#include "api/history/history_page.h"
#include "api/porting/port_source.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/*
 * --- open orders
 *
 * A carrier approves orders while it reads its pages, and each then moves from one stored list to
 * another. So an order's place must not depend on its list. The pages have two parts: the orders
 * that awaited the carrier's answer when the first page was read, and then all others. Each part
 * has the newest order first, as the stored lists do.
 */

/* Other carriers' queries wait meanwhile, so a page ends after passing over this many orders. */
enum { SKIPPED_MAX = 500 };

enum part { PART_AWAITING, PART_OTHERS, PARTS };

struct listing {
	const struct port_reader *reader;
	struct order_page *page;
	struct arena scratch;
	uint64_t began_ms; /* the time of the last change of orders before the first page */
	/* The cursor: the page goes on after this order of this part. */
	unsigned part;
	uint64_t created_ms;
	struct action id;
	size_t first;     /* the first row of this part on the page */
	size_t n_skipped; /* the orders that were read, but belong to the other part */
};

static enum part
part_of(const struct listing *listing, const struct port_order *order)
{
	const bool was_pending =
	    order->state == ORDER_PENDING || order->confirmed_ms > listing->began_ms;

	return was_pending && port_reader_is(listing->reader, order->from) ? PART_AWAITING :
									     PART_OTHERS;
}

static int
compare_places(uint64_t created_ms, const struct action *id, const struct port_order *order)
{
	if (created_ms != order->created_ms)
		return created_ms > order->created_ms ? -1 : 1;
	return memcmp(id, &order->id, sizeof *id);
}

static const char *
format_open_cursor(char out[LABEL_MAX + 1], const struct listing *listing)
{
	char id[ACTION_TEXT];

	(void)snprintf(out, LABEL_MAX + 1, "%u-%" PRIx64 "-%" PRIx64 "-%s", listing->part,
	    listing->began_ms, listing->created_ms, action_format(id, &listing->id));
	return out;
}

/* Let the next page begin after an order's place in listing->part. */
static void
end_page(struct listing *listing, const struct port_order *last)
{
	listing->created_ms = last->created_ms;
	listing->id = last->id;
	(void)format_open_cursor(listing->page->next, listing);
}

/* Insert an order at its place on the page. ERR_CLOSED ends the walk, because the rest of the list
 * belongs to later pages. */
static enum status
on_listed(void *arg, struct blob owner, const struct node *)
{
	struct listing *listing = arg;
	struct order_page *page = listing->page;
	const struct order_source source =
	    port_source_of(listing->reader->service, &listing->scratch);
	struct order_row row;
	uint64_t created_ms;
	struct action id;
	size_t at = page->n;
	int order = -1;

	if (!order_listed_read(&created_ms, &id, owner))
		return OK;
	while (at > listing->first &&
	    (order = compare_places(created_ms, &id, &page->rows[at - 1].order)) < 0)
		at--;
	if (order == 0) /* it was confirmed between the walks over two lists */
		return OK;
	if (at > ORDER_PAGE_MAX)
		return ERR_CLOSED;
	arena_reset(&listing->scratch);
	const enum status status = order_load(&row.order, &source, &id);
	if (status != OK)
		return status == ERR_NOT_FOUND ? OK : status;
	if (part_of(listing, &row.order) != listing->part) {
		/* Only the list that is walked last has such orders. */
		if (++listing->n_skipped < SKIPPED_MAX)
			return OK;
		page->n = at;
		end_page(listing, &row.order);
		return ERR_CLOSED;
	}
	row.number = row.order.numbers[0].tn;
	row.order.numbers = NULL;
	page->n += page->n <= ORDER_PAGE_MAX;
	memmove(&page->rows[at + 1], &page->rows[at], (page->n - 1 - at) * sizeof row);
	page->rows[at] = row;
	return OK;
}

static enum status
walk_list(struct listing *listing, enum order_state state, enum order_side side)
{
	const struct owner list = order_list_owner(state, side, listing->reader->ocn);
	const struct owner after = order_listed_owner(&list, listing->created_ms, &listing->id);
	struct reason reason;

	const enum status status = service_walk_after(listing->reader->service, owner_blob(&list),
	    owner_blob(&after), on_listed, listing, &reason);
	return status == ERR_CLOSED ? OK : status;
}

static enum status
read_book_time(uint64_t *out, const struct port_reader *reader)
{
	struct node node;

	const enum status status =
	    service_get(reader->service, order_book_owner, reader->arena, &node);
	*out = status == OK ? order_book_read(node.rrsets).time_ms : 0;
	return status;
}

/* The pending orders are walked first, so that one which is confirmed meanwhile is not missed. */
static enum status
read_part(struct listing *listing)
{
	uint64_t changed_ms = UINT64_MAX;

	listing->first = listing->page->n;
	const bool is_first = listing->part == PART_AWAITING;
	enum status status = walk_list(listing, ORDER_PENDING, is_first ? SIDE_OUT : SIDE_IN);
	if (status == OK && is_first)
		status = read_book_time(&changed_ms, listing->reader);
	else if (status == OK)
		status = walk_list(listing, ORDER_CONFIRMED, SIDE_IN);
	/* If no order has changed, no confirmed one belongs to the first part. */
	if (status != OK || changed_ms == listing->began_ms)
		return status;
	return walk_list(listing, ORDER_CONFIRMED, SIDE_OUT);
}

/* Read a hexadecimal number of a cursor, and the hyphen or the end after it. */
static uint64_t
read_field(const char **text)
{
	char *end;
	const uint64_t value = strtoull(*text, &end, 16);

	*text = end + (*end == '-');
	return value;
}

static bool
read_open_cursor(struct listing *listing, const char *cursor)
{
	char again[LABEL_MAX + 1];
	const char *rest = cursor;

	listing->part = (unsigned)read_field(&rest);
	listing->began_ms = read_field(&rest);
	listing->created_ms = read_field(&rest);
	return listing->part < PARTS && action_parse(&listing->id, blob_of_text(rest)) &&
	    strcmp(format_open_cursor(again, listing), cursor) == 0;
}

enum status
order_pages_read_open(struct order_page *out, const struct port_reader *reader, const char *cursor)
{
	struct listing listing = { .reader = reader, .page = out, .created_ms = UINT64_MAX };
	enum status status = OK;

	out->n = 0;
	out->next[0] = '\0';
	if (cursor[0] == '\0')
		status = read_book_time(&listing.began_ms, reader);
	else if (!read_open_cursor(&listing, cursor))
		return ERR_MALFORMED;
	arena_init(&listing.scratch);
	while (listing.part < PARTS && status == OK && out->n <= ORDER_PAGE_MAX &&
	    out->next[0] == '\0') {
		status = read_part(&listing);
		listing.part++;
		listing.created_ms = UINT64_MAX;
	}
	arena_fini(&listing.scratch);
	if (out->n > ORDER_PAGE_MAX) {
		const struct port_order *last = &out->rows[--out->n - 1].order;
		listing.part = part_of(&listing, last);
		end_page(&listing, last);
	}
	return status;
}

/* --- closed orders */

struct closings {
	const struct port_reader *reader;
	bool takes_partial;
	/* The orders that were selected in the request that is being scanned. One request can close
	 * many, and their events are mixed, because they are in the order of the numbers. */
	uint64_t slot;
	size_t at;
	struct action ids[ORDER_NUMBERS_MAX];
	size_t n_ids;
};

/* Select the first of the events that have closed an order. */
static bool
closes_order(void *arg, const struct history_entry *entry, const struct history_event *event)
{
	struct closings *closings = arg;
	struct port_order order;

	if (!order_decode(&order, event->order) || (order.is_partial && !closings->takes_partial) ||
	    (!port_reader_is(closings->reader, order.from) &&
		!port_reader_is(closings->reader, order.to)))
		return false;
	if (entry->slot != closings->slot || entry->at != closings->at)
		closings->n_ids = 0;
	closings->slot = entry->slot;
	closings->at = entry->at;
	for (size_t i = closings->n_ids; i > 0; i--) {
		if (action_equal(&closings->ids[i - 1], &order.id))
			return false;
	}
	/* If the array is full, the last id still covers the consecutive events of one order. */
	closings->n_ids += closings->n_ids < ORDER_NUMBERS_MAX;
	closings->ids[closings->n_ids - 1] = order.id;
	return true;
}

/* @param number empty for all numbers. */
static enum status
read_closings(struct history_page *out, const struct port_reader *reader, struct tn number,
    struct position cursor)
{
	struct closings *closings = arena_alloc(reader->arena, sizeof *closings);
	struct event_query query = { .number.tn = number,
		.kinds = EVENT_BIT(EVENT_PORTED) | EVENT_BIT(EVENT_PORT_REJECTED) |
		    EVENT_BIT(EVENT_PORT_CANCELED) | EVENT_BIT(EVENT_PORT_EXPIRED) |
		    EVENT_BIT(EVENT_PORT_FAILED),
		.select = closes_order,
		.select_arg = closings,
		.is_newest_first = true,
		.cursor = cursor,
		.last = service_history_last(reader->service),
		.limit = tn_count(number) > 0 ? 1 : ORDER_PAGE_MAX };

	*closings = (struct closings){ .reader = reader, .takes_partial = tn_count(number) > 0 };
	memcpy(query.ocn, reader->ocn, sizeof query.ocn);
	return history_page_read(out, reader->service, &query);
}

static const char *
format_closed_cursor(char out[LABEL_MAX + 1], struct position position)
{
	(void)snprintf(out, LABEL_MAX + 1, "%" PRIx64 "-%" PRIx32, position.slot, position.rank);
	return out;
}

enum status
order_pages_read_closed(
    struct order_page *out, const struct port_reader *reader, const char *cursor)
{
	struct position at = { .slot = UINT64_MAX };
	struct history_page page;

	if (cursor[0] != '\0') {
		const char *rest = cursor;
		at.slot = read_field(&rest);
		at.rank = (uint32_t)read_field(&rest);
		if (strcmp(format_closed_cursor(out->next, at), cursor) != 0)
			return ERR_MALFORMED;
	}
	out->n = 0;
	out->next[0] = '\0';
	const enum status status = read_closings(&page, reader, (struct tn){ 0 }, at);
	for (size_t i = 0; i < page.n && status == OK; i++) {
		struct order_row *row = &out->rows[out->n];
		row->number = page.items[i].event.number;
		out->n += order_decode(&row->order, page.items[i].event.order);
	}
	if (page.has_more)
		(void)format_closed_cursor(out->next, page.next);
	free(page.items);
	return status;
}

enum status
order_pages_find_last(struct port_order *out, const struct port_reader *reader, struct tn number)
{
	struct history_page page;

	enum status status =
	    read_closings(&page, reader, number, (struct position){ .slot = UINT64_MAX });
	if (status == OK && (page.n == 0 || !order_decode(out, page.items[0].event.order)))
		status = ERR_NOT_FOUND;
	free(page.items);
	return status;
}
