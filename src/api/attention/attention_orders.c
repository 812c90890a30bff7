/*
 * Finds the port orders that need attention. Open orders come from the stored lists of their state.
 * A closed order exists only in the history, so *setbacks* come from there: the steps that ended an
 * order without a port, or took some numbers out of it.
 *
 * Until all rows are known, a row's item is just the id of its order. So only the orders that are
 * shown are read in full.
 */
#include "api/attention/attention.h"

#include "api/porting/port_outlook.h"
#include "api/porting/port_view.h"
#include "base/check.h"
#include "nameserver/image_states.h"

#include <inttypes.h>
#include <string.h>

/* The bounds of the search, for open orders and for setbacks alike. */
enum { ORDERS_MAX = 10000, NUMBERS_MAX = 100000 };

struct setback {
	struct setback *older;
	struct port_order order; /* with only the numbers of this step */
	size_t cap_numbers;
	uint64_t time_ms;
	uint64_t slot;
	bool is_repeated; /* a later order of the same carrier for one of the numbers has ended */
};

struct search {
	struct attention *attention;
	struct http_call *call;
	json_t *listed; /* has the id of each order with a row as a key */
	struct action *open;
	size_t n_open;
	size_t cap_open;
	struct setback *newest;
	struct setback *oldest;
	size_t n_setbacks;
	size_t n_numbers;
	json_t *latest; /* by gaining carrier and number, the slot of the latest setback */
};

/* Add a row for an order, unless it has one. */
static void
add_order(struct search *search, enum attention_kind kind, uint64_t rank, const struct action *id)
{
	char text[ACTION_TEXT];

	if (json_object_get(search->listed, action_format(text, id)) != NULL)
		return;
	json_object_set_new(search->listed, text, json_true());
	attention_add(search->attention, kind, rank, json_string(text));
}

static void
mark_incomplete(struct search *search, enum attention_kind first, enum attention_kind last)
{
	for (enum attention_kind kind = first; kind <= last; kind++)
		search->attention->groups[kind].has_more = true;
}

/* --- open orders */

static enum status
on_listed(void *arg, struct blob owner, const struct node *node)
{
	struct search *search = arg;
	uint64_t created_ms;
	struct action id;

	(void)node;
	if (!order_listed_read(&created_ms, &id, owner))
		return OK;
	if (search->n_open == ORDERS_MAX)
		return ERR_TOO_LONG;
	search->open = arena_grow(
	    &search->call->arena, search->open, &search->cap_open, search->n_open + 1, sizeof id);
	search->open[search->n_open++] = id;
	return OK;
}

/* Collect the ids of the caller's open orders. @return as service_walk; ERR_TOO_LONG. */
static enum status
find_open(struct search *search, struct reason *reason)
{
	const struct actor *actor = &search->call->actor;
	enum status status = OK;

	for (enum order_state state = 0; state < ORDER_OPEN_STATES; state++) {
		for (enum order_side side = 0; side < ORDER_SIDES && status == OK; side++) {
			if ((side == SIDE_ANY) != (actor->role == ROLE_AUTHORITY))
				continue;
			const struct owner list = order_list_owner(state, side, actor->ocn);
			status = service_walk(
			    search->call->service, owner_blob(&list), on_listed, search, reason);
		}
	}
	return status;
}

static void
add_open(struct search *search, const struct port_order *order)
{
	const struct port_outlook outlook = port_outlook_find(search->call, order);

	if (outlook.is_overdue)
		add_order(search, ATTENTION_PORT_OVERDUE, order->due_ms, &order->id);
	else if (outlook.next == NEXT_ACTIVATION)
		add_order(search, ATTENTION_PORT_READY, outlook.at_ms, &order->id);
	else if (outlook.is_locked)
		add_order(search, ATTENTION_PORT_LOCKED, outlook.at_ms, &order->id);
	else if (order->state == ORDER_PENDING && strcmp(order->from, search->attention->ocn) == 0)
		add_order(search, ATTENTION_PORT_REQUEST, outlook.at_ms, &order->id);
}

static enum status
add_open_orders(struct search *search, struct reason *reason)
{
	const struct order_source source = port_source(search->call);
	const enum status found = find_open(search, reason);
	size_t n_numbers = 0;
	size_t i = 0;

	if (found != OK && found != ERR_TOO_LONG)
		return found;
	for (; i < search->n_open && n_numbers < NUMBERS_MAX; i++) {
		const struct arena_mark mark = arena_mark(source.arena);
		struct port_order order;
		const enum status status = order_load(&order, &source, &search->open[i]);
		if (status != OK && status != ERR_NOT_FOUND)
			return status;
		if (status == OK) {
			add_open(search, &order);
			n_numbers += order.state == ORDER_PENDING ? order.n_numbers : 0;
		}
		arena_rewind(source.arena, &mark);
	}
	if (found == ERR_TOO_LONG || i < search->n_open)
		mark_incomplete(search, ATTENTION_PORT_OVERDUE, ATTENTION_PORT_REQUEST);
	return OK;
}

/* --- setbacks */

/* Add an event's number to the setback of its order. @return true: there are too many. */
static bool
on_setback(void *arg, const struct history_entry *entry, const struct history_event *event)
{
	struct search *search = arg;
	struct arena *arena = &search->call->arena;
	struct setback *setback = search->oldest;
	char key[OCN_TEXT + TN_TEXT_MAX + 16];
	struct port_order order;

	if (search->n_setbacks > ORDERS_MAX || search->n_numbers == NUMBERS_MAX)
		return true;
	if (!order_decode(&order, event->order))
		return false;
	if (setback == NULL || setback->slot != entry->slot ||
	    !action_equal(&setback->order.id, &order.id)) {
		order.numbers = NULL;
		order.n_numbers = 0;
		setback = arena_copy(arena,
		    &(struct setback){
			.order = order, .time_ms = entry->time_ms, .slot = entry->slot },
		    sizeof *setback);
		*(search->oldest != NULL ? &search->oldest->older : &search->newest) = setback;
		search->oldest = setback;
		search->n_setbacks++;
	}
	setback->order.numbers = arena_grow(arena, setback->order.numbers, &setback->cap_numbers,
	    setback->order.n_numbers + 1, sizeof(struct subject));
	setback->order.numbers[setback->order.n_numbers++] = (struct subject){ event->number };
	search->n_numbers++;
	snprintf(key, sizeof key, "%s %" PRIx64, order.to, event->number.packed);
	const json_t *latest = json_object_get(search->latest, key);
	if (latest == NULL)
		json_object_set_new(search->latest, key, json_integer((json_int_t)entry->slot));
	else if ((uint64_t)json_integer_value(latest) > entry->slot)
		setback->is_repeated = true;
	return false;
}

/* Whether the subscriber's wish has stopped an order. */
static bool
is_stopped(const struct port_order *order)
{
	return order->state == ORDER_CANCELED &&
	    (order->ended_by == PARTY_SUBSCRIBER || strcmp(order->reason, "locked") == 0 ||
		strcmp(order->reason, "pin-changed") == 0);
}

/* Whether an order of the caller's carrier has ended against that carrier's will. */
static bool
has_failed(const struct attention *attention, const struct port_order *order)
{
	const char *owner = order_carrier(order);
	const enum order_party own = owner == order->to ? PARTY_GAINING : PARTY_LOSING;

	if (strcmp(owner, attention->ocn) != 0)
		return false;
	/* The authority of a lone carrier acts for that carrier. */
	if (order->state == ORDER_CANCELED && order->ended_by == PARTY_AUTHORITY)
		return attention->call->actor.role != ROLE_AUTHORITY;
	return order->ended_by != own;
}

/* Whether one of a setback's numbers has moved since, so that the setback no longer matters. If
 * such a move was what ended the order, the gaining carrier must still learn of it. */
static bool
has_moved(struct http_call *call, const struct port_order *order)
{
	const struct image_version *version = http_version_acquire(call);
	const bool was_taken =
	    order->state == ORDER_FAILED || strcmp(order->reason, "superseded") == 0;
	struct image_states states;
	bool is_moved = false;

	if (version != NULL) {
		image_states_init(&states, version);
		for (size_t i = 0; i < order->n_numbers && !is_moved; i++) {
			const struct blob holder =
			    image_states_find(&states, order->numbers[i]).holder;
			is_moved = blob_is(holder, order->to) ||
			    (!was_taken && holder.len > 0 && !blob_is(holder, order->from));
		}
		image_states_fini(&states);
	}
	http_version_release(call);
	return is_moved;
}

/* Find out whether the same carrier has an open order for one of a setback's numbers. */
static enum status
is_ordered_again(bool *out, struct http_call *call, const struct port_order *order)
{
	const struct order_source source = port_source(call);
	const struct arena_mark mark = arena_mark(source.arena);
	enum status status = OK;

	*out = false;
	for (size_t i = 0; i < order->n_numbers && status == OK && !*out; i++) {
		struct port_order open;
		status = order_find_terms(&open, &source, order->numbers[i].tn);
		*out = status == OK && strcmp(open.to, order->to) == 0;
		if (status == ERR_NOT_FOUND)
			status = OK;
		arena_rewind(source.arena, &mark);
	}
	return status;
}

static enum status
add_setbacks(struct search *search)
{
	const struct event_query query = { .kinds = EVENT_BIT(EVENT_PORT_REJECTED) |
		    EVENT_BIT(EVENT_PORT_CANCELED) | EVENT_BIT(EVENT_PORT_EXPIRED) |
		    EVENT_BIT(EVENT_PORT_FAILED),
		.select = on_setback,
		.select_arg = search };
	bool has_more;

	enum status status = attention_read_events(&has_more, search->attention, query);
	if (has_more)
		mark_incomplete(search, ATTENTION_PORT_STOPPED, ATTENTION_PORT_FAILED);
	for (struct setback *at = search->newest; at != NULL && status == OK; at = at->older) {
		const struct port_order *order = &at->order;
		const enum attention_kind kind =
		    is_stopped(order) ? ATTENTION_PORT_STOPPED : ATTENTION_PORT_FAILED;
		/* A new order settles a setback for the carrier that placed it. Those who may
		 * approve it must still learn that the subscriber has stopped the last one. */
		const bool outlasts_orders = kind == ATTENTION_PORT_STOPPED &&
		    (search->call->actor.role == ROLE_AUTHORITY ||
			strcmp(order->to, search->attention->ocn) != 0);
		bool is_again = false;
		if ((kind == ATTENTION_PORT_FAILED && !has_failed(search->attention, order)) ||
		    (at->is_repeated && !outlasts_orders) || has_moved(search->call, order))
			continue;
		if (!outlasts_orders)
			status = is_ordered_again(&is_again, search->call, order);
		if (status == OK && !is_again)
			add_order(search, kind, UINT64_MAX - at->time_ms, &order->id);
	}
	return status;
}

/* --- the items */

/* Replace the id in a row by its order. */
static enum status
describe(struct attention_row *row, struct port_reader *reader, struct http_call *call)
{
	struct port_view view;
	struct action id;

	ensure(action_parse(&id, blob_of_text(json_string_value(row->item))));
	enum status status = port_view_read(&view, reader, &id, UINT64_MAX);
	if (status == OK)
		status = port_view_read_details(&view, call);
	json_decref(row->item);
	row->item = NULL;
	if (status !=
	    OK) /* a new registrar may lack the history of an order that has just closed */
		return status == ERR_NOT_FOUND ? OK : status;
	view.is_brief = true;
	row->item = port_view_describe(&view, call);
	json_object_del(row->item, "steps");
	return OK;
}

enum status
attention_add_orders(struct attention *attention, struct reason *reason)
{
	struct http_call *call = attention->call;
	struct port_reader reader = port_reader_of(call, call->actor.role == ROLE_AUTHORITY);
	struct search search = { .attention = attention,
		.call = call,
		.listed = json_object(),
		.latest = json_object() };

	enum status status = add_open_orders(&search, reason);
	if (status == OK)
		status = add_setbacks(&search);
	json_decref(search.listed);
	json_decref(search.latest);
	for (size_t kind = ATTENTION_PORT_OVERDUE; kind <= ATTENTION_PORT_FAILED; kind++) {
		struct attention_group *group = &attention->groups[kind];
		for (size_t i = 0; i < group->n_rows && status == OK; i++)
			status = describe(&group->rows[i], &reader, call);
	}
	return status;
}
