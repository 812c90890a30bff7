/*
 * Assembles a port order from its events (port_reader.h). A *slot* is the position of a changeset
 * in the cluster's log. This runs on a worker.
 */
#include "api/porting/port_reader.h"

#include "api/history/history_page.h"
#include "api/porting/port_source.h"
#include "replica/engine.h"
#include "storage/code_reuse.h"

#include <stdlib.h>
#include <string.h>

enum {
	/* The most slots that are read after an order's first. Each number can leave the order in a
	 * step of its own, and there are other steps such as postponements. */
	STEPS_MAX = ORDER_NUMBERS_MAX + 100,
	SUBSCRIBER_ORDERS_MAX = 1000,
	READ_WORK = 2000, /* the cost of reading one slot, in the units of PAGE_WORK_MAX */
};

/* Make room for one more item in an array of n. The capacity is implied by n, so only this function
 * may have allocated the array. */
static void *
grow(struct arena *arena, void *items, size_t n, size_t size)
{
	if ((n & (n - 1)) != 0)
		return items;
	void *larger = arena_alloc(arena, (2 * n + 1) * size);
	return n > 0 ? memcpy(larger, items, n * size) : larger;
}

/* --- who sees what */

bool
port_reader_is(const struct port_reader *reader, const char *ocn)
{
	return reader->ocn[0] != '\0' && strcmp(reader->ocn, ocn) == 0;
}

static bool
is_subscriber(const struct port_reader *reader)
{
	return tn_count(reader->subscriber) > 0;
}

static bool
is_visible(const struct port_reader *reader, const struct port_order *order)
{
	for (size_t i = 0; i < reader->n_orders; i++) {
		if (action_equal(&reader->orders[i].id, &order->id))
			return true;
	}
	return reader->sees_all || port_reader_is(reader, order->from) ||
	    port_reader_is(reader, order->to);
}

static void
add_order(struct port_reader *reader, const struct port_order *order)
{
	if (reader->n_orders == SUBSCRIBER_ORDERS_MAX || is_visible(reader, order))
		return;
	reader->orders = grow(reader->arena, reader->orders, reader->n_orders, sizeof *order);
	reader->orders[reader->n_orders++] = *order;
}

static bool
on_subscriber_event(
    void *reader, const struct history_entry *entry, const struct history_event *event)
{
	struct port_order order;

	(void)entry;
	if (order_decode(&order, event->order))
		add_order(reader, &order);
	return false;
}

static enum status
find_subscriber_orders(struct port_reader *reader)
{
	const struct order_source source = port_source_of(reader->service, reader->arena);
	const struct event_query query = { .number.tn = reader->subscriber,
		.select = on_subscriber_event,
		.select_arg = reader,
		.is_newest_first = true,
		.cursor.slot = UINT64_MAX,
		.last = reader->last_slot,
		.limit = 1 };
	struct history_page page;
	struct port_order order;

	enum status status = order_find(&order, &source, reader->subscriber);
	if (status == OK)
		add_order(reader, &order);
	else if (status != ERR_NOT_FOUND)
		return status;
	status = history_page_read(&page, reader->service, &query);
	free(page.items);
	return status;
}

enum status
port_reader_begin(struct port_reader *reader)
{
	struct code_reuse reuse = { .slot = 0 };
	enum status status = OK;

	if (is_subscriber(reader))
		status = find_subscriber_orders(reader);
	else if (reader->ocn[0] != '\0')
		status =
		    code_reuse_find(&reuse, engine_store(reader->service->engine), reader->ocn, 0);
	reader->first_slot = reuse.slot;
	return status;
}

/* --- reading */

/* Whether the reader may see an event of an order. Each event is checked on its own, because one
 * UPDATE may port numbers from several carriers. */
static bool
is_shown(const struct port_reader *reader, const struct history_event *event,
    const struct port_order *order)
{
	return (!is_subscriber(reader) || tn_is_prefix(event->number, reader->subscriber)) &&
	    is_visible(reader, order);
}

static void
remove_number(struct port_view *view, struct arena *arena, struct tn number)
{
	struct port_order *order = &view->order;
	size_t n = 0;

	for (size_t i = 0; i < order->n_numbers; i++) {
		if (tn_compare(order->numbers[i].tn, number) != 0)
			order->numbers[n++] = order->numbers[i];
	}
	order->n_numbers = n;
	view->removed = grow(arena, view->removed, view->n_removed, sizeof *view->removed);
	view->removed[view->n_removed++] = (struct subject){ .tn = number };
}

void
port_view_add(struct port_view *view, struct port_reader *reader, const struct history_entry *entry,
    struct event_reader events)
{
	struct port_order *known = &view->order;
	struct port_step *step = NULL;
	struct history_event event;
	struct port_order order;

	for (; events_next(&events, &event); reader->work++) {
		if (event.kind >= EVENT_KINDS || !order_decode(&order, event.order) ||
		    !action_equal(&order.id, &known->id) || !is_shown(reader, &event, &order))
			continue;
		/* A partial step affects only some numbers, and the order goes on. But for the
		 * subscriber of such a number, the order ends here. */
		const bool order_continues = order.is_partial && !is_subscriber(reader);
		if (order_continues && view->last == NULL)
			continue;
		if (step == NULL || step->kind != event.kind ||
		    strcmp(step->reason, order.reason) != 0) {
			order.numbers = known->numbers;
			order.n_numbers = view->last != NULL ? known->n_numbers : 0;
			if (!order_continues)
				*known = order;
			step = arena_alloc(reader->arena, sizeof *step);
			*step = (struct port_step){ .earlier = view->last,
				.time_ms = entry->time_ms,
				.slot = entry->slot,
				.at = entry->at,
				.kind = event.kind,
				.ended_by = order.ended_by,
				.action = entry->action };
			snprintf(step->by, sizeof step->by, "%s",
			    history_entry_actor(entry, event.kind));
			memcpy(step->reason, order.reason, sizeof step->reason);
			view->last = step;
		}
		if (order_continues && order.state != ORDER_COMPLETED) {
			remove_number(view, reader->arena, event.number);
			step->n_removed++;
			view->last_removal = order;
		} else if (order_continues) {
			view->ported =
			    grow(reader->arena, view->ported, view->n_ported, sizeof *view->ported);
			view->ported[view->n_ported++] = (struct subject){ .tn = event.number };
		}
		if (step->earlier != NULL)
			continue;
		known->numbers =
		    grow(reader->arena, known->numbers, known->n_numbers, sizeof *known->numbers);
		known->numbers[known->n_numbers++] =
		    (struct subject){ event.number, event.is_block };
	}
}

struct slot_scan {
	struct port_view *view;
	struct port_reader *reader;
	uint64_t slot;
};

static bool
on_entry(void *arg, const struct history_entry *entry)
{
	const struct slot_scan *scan = arg;
	struct event_reader events;

	events_begin(&events, entry->events);
	if (entry->slot == scan->slot)
		port_view_add(scan->view, scan->reader, entry, events);
	return entry->slot == scan->slot;
}

enum status
port_view_read(
    struct port_view *out, struct port_reader *reader, const struct action *id, uint64_t slot)
{
	const struct order_source source = port_source_of(reader->service, reader->arena);
	struct service *service = reader->service;
	struct slots slots = { .n = 0 };

	*out = (struct port_view){ .order.id = *id };
	enum status status = service_slots_of_number(
	    service, &slots, &(struct slots_query){ .ocn = "", .action = id });
	while (slots.n > 0 && slots.at[slots.n - 1] > slot)
		slots.n--;
	for (size_t i = 0; i < slots.n && status == OK; i++) {
		if (slots.at[0] < reader->first_slot)
			break;
		if (i > 0 && i + STEPS_MAX < slots.n)
			continue;
		reader->work += READ_WORK;
		status = service_events_after(service, slots.at[i] - 1, on_entry,
		    &(struct slot_scan){ out, reader, slots.at[i] });
	}
	free(slots.at);
	if (status != OK || out->last != NULL)
		return status;
	/* No step was found. A new registrar may still be fetching the history, so look among the
	 * stored open orders too. */
	status = order_load(&out->order, &source, id);
	return status == OK && !is_visible(reader, &out->order) ? ERR_NOT_FOUND : status;
}

/* --- numbers */

static int
compare_numbers(const void *a, const void *b)
{
	return tn_compare(((const struct subject *)a)->tn, ((const struct subject *)b)->tn);
}

size_t
port_find_ranges(struct range **out, struct arena *arena, const struct subject *numbers, size_t n)
{
	size_t n_ranges = 0;

	*out = arena_alloc(arena, n * sizeof **out);
	if (n == 0)
		return 0;
	struct subject *sorted = arena_copy(arena, numbers, n * sizeof *numbers);
	qsort(sorted, n, sizeof *sorted, compare_numbers);
	for (size_t i = 0; i < n; i++) {
		if (i == 0 || !range_extend(&(*out)[n_ranges - 1], sorted[i]))
			(*out)[n_ranges++] =
			    (struct range){ sorted[i].tn, sorted[i].tn, sorted[i].is_block };
	}
	return n_ranges;
}
