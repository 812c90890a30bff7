/*
 * Stores port orders. Along with each order, it updates the index from numbers to orders, the
 * timers and the totals (model/port_order.h).
 */
#include "rules/porting/open_orders.h"

#include "rules/porting/order_claims.h"

#include <string.h>

/* The encoded changes of a port are stored in chunks of at most CHUNK_LEN bytes. Each chunk is one
 * record, whose first byte is the chunk's index. */
enum { CHUNK_LEN = 60000, CHUNKS_MAX = 16 };

static const struct blob nothing = { .len = 0 };

static enum status
get_now(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct write_set_name *name;

	(void)arena; /* the write set already uses this arena */
	enum status status = write_set_get(&name, arg, owner);
	if (status == OK && name->is_written)
		return write_set_encode(out, arg, name);
	if (status == OK)
		*out = name->before;
	return status;
}

/* Add a record to a name. */
static enum status
add(struct validation *validation, struct owner owner, uint16_t type, struct blob rdata)
{
	struct write_set_name *name;

	enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	return write_set_put(&validation->write_set, name,
	    &(struct record){ type, 0, arena_copy_blob(validation->arena, rdata) });
}

/* Replace all records of a name by a single record. If rdata is empty, only remove them. */
static enum status
set(struct validation *validation, struct owner owner, struct blob rdata)
{
	struct write_set_name *name;

	enum status status = write_set_get(&name, &validation->write_set, owner_blob(&owner));
	if (status != OK)
		return status;
	write_set_clear(&validation->write_set, name);
	return rdata.len == 0 ? OK : add(validation, owner, TYPE_ORDER_RECORD, rdata);
}

struct order_source
orders_source(struct validation *validation)
{
	return (struct order_source){ &validation->write_set, get_now, validation->arena };
}

enum status
orders_find(struct port_order *out, struct validation *validation, struct write_set_name *name)
{
	const struct order_source source = orders_source(validation);

	if (write_set_class(name)->kind != NAME_NUMBER)
		return ERR_NOT_FOUND;
	return order_find(out, &source, write_set_class(name)->tn);
}

enum status
orders_has(bool *out, struct validation *validation, struct write_set_name *name)
{
	struct write_set_name *index;

	*out = false;
	if (write_set_class(name)->kind != NAME_NUMBER)
		return OK;
	const struct owner owner = order_index_owner(name->class.tn);
	enum status status = write_set_lookup(&index, &validation->write_set, owner_blob(&owner));
	*out = status == OK && index != NULL && write_set_has_explicit(index);
	return status;
}

/* --- totals */

enum status
orders_book(struct order_book *out, struct validation *validation)
{
	struct node node = { .rrsets.len = 0 };

	enum status status = get_now(&validation->write_set, order_book_owner, NULL, &node);
	*out = order_book_read(node.rrsets);
	out->uptime_ms = order_book_uptime(out, validation->env->now_ms);
	if (node.rrsets.len > 0 && validation->env->now_ms > out->time_ms + ORDER_LONG_GAP_MS)
		out->resumed_ms = validation->env->now_ms;
	out->time_ms = validation->env->now_ms;
	return status;
}

enum status
orders_save_book(struct validation *validation, const struct order_book *book)
{
	return set(validation, owner_join(order_book_owner, nothing),
	    order_book_has_open(book) ? order_book_encode(validation->arena, book) : nothing);
}

/* If `adds` is true, add an open order to the totals and to the lists of open orders, and start its
 * timers. Otherwise remove it from them, and stop its timers. */
static enum status
account_for(struct validation *validation, struct order_book *book, const struct port_order *order,
    bool adds)
{
	const struct blob mark = adds ? blob_of_text("1") : nothing;
	const uint64_t sign = adds ? 1 : UINT64_MAX; /* +1 or -1, modulo 2^64 */

	book->n_open[order->state] += sign;
	book->n_porting += sign * order->is_porting;
	enum status status = set(validation,
	    order_timer_owner(order_due_subtree, order_deadline_ms(order), &order->id), mark);
	for (enum order_side side = 0; side < ORDER_SIDES && status == OK; side++) {
		const struct owner list =
		    order_list_owner(order->state, side, side == SIDE_IN ? order->to : order->from);
		status =
		    set(validation, order_listed_owner(&list, order->created_ms, &order->id), mark);
	}
	if (status != OK || order->state != ORDER_PENDING || order->consent_ms == 0)
		return status;
	return set(validation,
	    order_timer_owner(order_consent_subtree, order->consent_ms, &order->id), mark);
}

/* --- one order */

enum status
orders_save_entry(struct validation *validation, struct tn number, const struct order_entry *entry)
{
	uint8_t rdata[ACTION_LEN + 1];

	if (entry == NULL)
		return set(validation, order_index_owner(number), nothing);
	memcpy(rdata, entry->id.bytes, ACTION_LEN);
	rdata[ACTION_LEN] = entry->has_late_pin;
	return set(validation, order_index_owner(number), (struct blob){ rdata, sizeof rdata });
}

static enum status
index_numbers(struct validation *validation, const struct port_order *order, bool is_open)
{
	const struct order_entry entry = { .id = order->id };
	enum status status = validation_charge(validation, 0, order->n_numbers * WORK_PRIVATE_NAME);

	for (size_t i = 0; i < order->n_numbers && status == OK; i++)
		status =
		    orders_save_entry(validation, order->numbers[i].tn, is_open ? &entry : NULL);
	return status;
}

enum status
orders_refuse_porting(struct validation *validation)
{
	return validation_refuse(validation, 0, ERROR_CODE_ORDER_STATE,
	    "the port has begun: its order and its numbers cannot be changed until it is "
	    "completed");
}

enum status
orders_save(struct validation *validation, const struct port_order *order)
{
	const struct order_source source = orders_source(validation);
	const struct owner owner = order_owner(order_subtree, &order->id);
	const bool is_open = order->state < ORDER_OPEN_STATES;
	struct order_book book;
	struct port_order old;

	enum status status = order_load(&old, &source, &order->id);
	const bool was_open = status == OK;
	if (!was_open && status != ERR_NOT_FOUND)
		return status;
	if (was_open && old.is_porting && !validation_is_privileged(validation))
		return orders_refuse_porting(validation);
	if (!is_open) {
		const struct closed_order closed = { validation->closed_orders, order->id };
		validation->closed_orders = arena_copy(validation->arena, &closed, sizeof closed);
	}
	status = orders_book(&book, validation);
	if (status == OK)
		status = validation_charge(validation, 0, order->n_numbers);
	if (status == OK)
		status = claims_count(validation, was_open ? &old : NULL, order);
	if (status == OK && was_open)
		status = account_for(validation, &book, &old, false);
	if (status == OK && is_open)
		status = account_for(validation, &book, order, true);
	if (status == OK && is_open != was_open)
		status = index_numbers(validation, order, is_open);
	if (status == OK)
		status = set(
		    validation, owner, is_open ? order_encode(validation->arena, order) : nothing);
	if (status == OK) {
		if (is_open)
			status = add(validation, owner, TYPE_ORDER_NUMBERS,
			    order_encode_numbers(validation->arena, order));
		else
			status =
			    set(validation, order_owner(order_values_subtree, &order->id), nothing);
	}
	return status == OK ? orders_save_book(validation, &book) : status;
}

void
orders_note(struct validation *validation, const struct port_order *order, enum event_kind kind)
{
	const struct order_note note = { validation->order_notes, kind, *order };

	validation->order_notes = arena_copy(validation->arena, &note, sizeof note);
}

_Static_assert(EVENT_PORT_FAILED - EVENT_PORT_PENDING == ORDER_FAILED, "an event for each state");

/* Return the party that ends an order, or PARTY_NONE if the order is still open or completed. */
static enum order_party
ending_party(struct validation *validation, const struct port_order *order)
{
	const enum role role = validation->request->actor.role;

	if (order->state < ORDER_OPEN_STATES || order->state == ORDER_COMPLETED)
		return PARTY_NONE;
	if (order->state == ORDER_FAILED || role == ROLE_REGISTRAR)
		return PARTY_REGISTRY;
	if (role != ROLE_CARRIER)
		return role == ROLE_NONE ? PARTY_SUBSCRIBER : PARTY_AUTHORITY;
	if (validation_acts_for(validation, blob_of_text(order->from)))
		return PARTY_LOSING;
	if (validation_acts_for(validation, blob_of_text(order->to)))
		return PARTY_GAINING;
	return PARTY_RIVAL;
}

/* Put an order into a new state, and note that for the history, but do not save the order. If only
 * some numbers leave an order, `order` is a copy that has just those numbers. */
static enum status
note_state(struct validation *validation, struct port_order *order, enum order_state state,
    const char *reason)
{
	require(strlen(reason) <= ORDER_REASON_MAX);
	memcpy(order->reason, reason, strlen(reason) + 1);
	order->state = state;
	order->ended_by = ending_party(validation, order);
	/* A completed order needs no event here, because the port of its numbers makes the
	 * events. */
	if (state != ORDER_COMPLETED)
		orders_note(validation, order, (enum event_kind)(EVENT_PORT_PENDING + (int)state));
	if (order->ended_by == PARTY_SUBSCRIBER)
		return claims_decline(validation, order);
	return OK;
}

enum status
orders_enter(struct validation *validation, struct port_order *order, enum order_state state,
    const char *reason)
{
	const enum status status = note_state(validation, order, state, reason);

	return status == OK ? orders_save(validation, order) : status;
}

enum status
orders_take_out(struct validation *validation, struct port_order *order, struct subject *numbers,
    size_t n, const char *reason)
{
	struct port_order part = *order;
	size_t n_kept = 0;

	require(n > 0);
	if (n == order->n_numbers)
		return orders_enter(validation, order, ORDER_CANCELED, reason);
	struct subject *kept = arena_alloc(validation->arena, order->n_numbers * sizeof *kept);
	for (size_t i = 0; i < order->n_numbers; i++) {
		size_t k = 0;
		while (k < n && tn_compare(numbers[k].tn, order->numbers[i].tn) != 0)
			k++;
		if (k == n)
			kept[n_kept++] = order->numbers[i];
	}
	order->numbers = kept;
	order->size = order->n_numbers = n_kept;
	part.numbers = numbers;
	part.size = part.n_numbers = n;
	part.is_partial = true;
	enum status status = note_state(validation, &part, ORDER_CANCELED, reason);
	if (status == OK)
		status = index_numbers(validation, &part, false);
	return status == OK ? orders_save(validation, order) : status;
}

enum status
orders_complete(struct validation *validation, struct port_order order, size_t n)
{
	struct port_order part = order;

	require(n > 0 && n <= order.n_numbers);
	if (n == order.n_numbers)
		return orders_enter(validation, &order, ORDER_COMPLETED, "");
	part.n_numbers = n;
	order.numbers += n;
	order.size = order.n_numbers -= n;
	const enum status status = index_numbers(validation, &part, false);
	return status == OK ? orders_save(validation, &order) : status;
}

/* --- the changes of its port */

enum status
orders_save_port(
    struct validation *validation, const struct port_order *order, const struct request *port)
{
	const struct owner owner = order_owner(order_values_subtree, &order->id);
	struct request packed = *port;
	struct blob rest;

	orders_pack_values(&packed, validation->arena, order);
	if (request_encode(validation->arena, &rest, &packed) != OK ||
	    rest.len > CHUNKS_MAX * CHUNK_LEN)
		return validation_refuse(validation, 0, ERROR_CODE_TOO_LARGE,
		    "the values of an order have at most %d bytes: order fewer numbers at once",
		    CHUNKS_MAX * CHUNK_LEN);
	enum status status =
	    add(validation, owner, TYPE_ACCOUNT_RECORD, blob_of_text(order_carrier(order)));
	for (uint8_t i = 0; rest.len > 0 && status == OK; i++) {
		const size_t len = rest.len < CHUNK_LEN ? rest.len : CHUNK_LEN;
		uint8_t *chunk = arena_alloc(validation->arena, 1 + len);
		chunk[0] = i;
		memcpy(chunk + 1, rest.data, len);
		rest = (struct blob){ rest.data + len, rest.len - len };
		status = add(validation, owner, TYPE_ORDER_RECORD, (struct blob){ chunk, 1 + len });
	}
	return status;
}

enum status
orders_read_port(
    struct request *out, const struct order_source *source, const struct port_order *order)
{
	const struct owner owner = order_owner(order_values_subtree, &order->id);
	struct rrset chunks = { .count = 0 };
	struct reason reason;
	struct blob chunk;
	struct node node;

	const enum status status =
	    source->get(source->arg, owner_blob(&owner), source->arena, &node);
	if (status != OK)
		return status;
	struct writer w = writer_make(arena_alloc(source->arena, node.rrsets.len), node.rrsets.len);
	(void)rrset_find(node.rrsets, TYPE_ORDER_RECORD, &chunks);
	while (rrset_next_rdata(&chunks.rdatas, &chunk) && chunk.len > 0)
		write_bytes(&w, chunk.data + 1, chunk.len - 1);
	if (request_decode(source->arena, out, (struct blob){ w.start, writer_len(&w) }, &reason) ==
		OK &&
	    orders_unpack_values(out, source->arena, order))
		return OK;
	return ERR_NOT_FOUND;
}

enum status
orders_load_port(struct request *out, struct validation *validation, const struct port_order *order)
{
	const struct order_source source = orders_source(validation);
	const enum status status = orders_read_port(out, &source, order);

	if (status != ERR_NOT_FOUND)
		return status;
	return validation_refuse(
	    validation, 0, ERROR_CODE_FORMAT, "the values of the order cannot be read");
}
