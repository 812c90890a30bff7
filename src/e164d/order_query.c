/* Parses the names of port orders, and describes the orders as TXT records (order_query.h). */
#include "e164d/order_query.h"

#include "api/porting/port_source.h"
#include "base/check.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "e164d/order_pages.h"

#include <stdio.h>
#include <string.h>

/* The record with an order's numbers must leave room for the others in a message. */
enum { NUMBERS_LEN_MAX = 40000 };

struct lookup {
	struct port_reader reader;
	struct order_source source;
	struct order_book book;
	struct record records[RRSET_RECORDS_MAX];
	size_t n;
};

/* --- records */

/* Write the character-string NAME=VALUE, unless the value is empty. */
static void
write_pair(struct writer *w, const char *name, struct blob value)
{
	const size_t len = strlen(name) + 1 + value.len;

	if (value.len == 0)
		return;
	require(len <= UINT8_MAX);
	write_u8(w, (uint8_t)len);
	write_bytes(w, name, strlen(name));
	write_u8(w, '=');
	write_bytes(w, value.data, value.len);
}

/* Add what has been written as a record, unless it is nothing. */
static void
add_record(struct lookup *lookup, const struct writer *w)
{
	const struct blob rdata = { w->start, writer_len(w) };

	ensure(!w->bad && lookup->n < RRSET_RECORDS_MAX);
	if (rdata.len > 0)
		lookup->records[lookup->n++] =
		    (struct record){ TYPE_TXT, 0, arena_copy_blob(lookup->reader.arena, rdata) };
}

static void
add_blob(struct lookup *lookup, const char *name, struct blob value)
{
	uint8_t rdata[1 + UINT8_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	write_pair(&w, name, value);
	add_record(lookup, &w);
}

static void
add_text(struct lookup *lookup, const char *name, const char *value)
{
	if (value != NULL)
		add_blob(lookup, name, blob_of_text(value));
}

static const char *
format_time(char out[TIME_TEXT], uint64_t time_ms)
{
	return time_ms == 0 ? "" : time_format(out, time_ms);
}

/* Format the time at which silence confirms an order. It is empty if that never happens. */
static const char *
format_consent(char out[TIME_TEXT], const struct lookup *lookup, const struct port_order *order)
{
	if (order->state != ORDER_PENDING || order->consent_ms == 0)
		return "";
	return time_format(out, lookup->book.time_ms + order->consent_ms - lookup->book.uptime_ms);
}

/* --- one order */

/* Add one record with a string for each range, because an RRset has too few records for them. An
 * immediate port can have more numbers than an order, so the record may be incomplete. */
static void
add_numbers(struct lookup *lookup, const struct port_order *order)
{
	struct arena *arena = lookup->reader.arena;
	struct writer w = writer_make(arena_alloc(arena, NUMBERS_LEN_MAX), NUMBERS_LEN_MAX);
	char text[RANGE_TEXT];
	struct range *ranges;
	size_t i = 0;

	const size_t n = port_find_ranges(&ranges, arena, order->numbers, order->n_numbers);
	for (; i < n && writer_len(&w) < NUMBERS_LEN_MAX - 2 * (1 + UINT8_MAX); i++)
		write_pair(&w, "number", blob_of_text(range_format(text, ranges[i])));
	if (i < n)
		write_pair(&w, "incomplete", blob_of_text("yes"));
	add_record(lookup, &w);
}

/* The notes are numbered, because the records of an RRset have no order. */
static enum status
add_details(struct lookup *lookup, const struct port_order *order)
{
	struct order_details details;
	struct reason name;
	struct reason text;

	const enum status status = order_details_load(&details, &lookup->source, &order->id);
	if (status != OK || !blob_is(details.from, order->from))
		return status == ERR_NOT_FOUND ? OK : status;
	for (size_t i = 0; i < CLAIMANT_FIELDS; i++)
		add_blob(lookup, claimant_fields[i].attribute, details.claimant[i]);
	for (size_t i = 0; i < details.n_notes; i++) {
		const struct step_note *note = &details.notes[i];
		reason_set(&name, "note-%zu", i + 1);
		reason_set(&text, "%.*s: %.*s", (int)note->by.len, (const char *)note->by.data,
		    (int)note->text.len, (const char *)note->text.data);
		add_text(lookup, name.text, text.text);
	}
	return OK;
}

static enum status
describe(struct lookup *lookup, const struct port_order *order)
{
	char text[ACTION_TEXT + TIME_TEXT];

	add_text(lookup, "id", action_format(text, &order->id));
	add_text(lookup, "state", order_state_names[order->state]);
	add_text(lookup, "from", order->from);
	add_text(lookup, "to", order->to);
	(void)snprintf(text, sizeof text, "%zu", order->n_numbers);
	add_text(lookup, "size", text);
	add_text(lookup, "proof", order_proof_names[order->proof]);
	add_text(lookup, "created", format_time(text, order->created_ms));
	add_text(lookup, "due", format_time(text, order->due_ms));
	add_text(lookup, "consent-at", format_consent(text, lookup, order));
	add_text(lookup, "activation", order->is_manual ? "manual" : "automatic");
	add_text(lookup, "reference", order->reference);
	add_text(lookup, "reason", order->reason);
	add_text(lookup, "ended-by", order_party_names[order->ended_by]);
	add_numbers(lookup, order);
	return add_details(lookup, order);
}

static bool
may_read(const struct lookup *lookup, const struct port_order *order)
{
	return lookup->reader.sees_all || port_reader_is(&lookup->reader, order->from) ||
	    port_reader_is(&lookup->reader, order->to);
}

/* @return OK; ERR_NOT_FOUND, also if the reader may not see the order; an error of the store. */
static enum status
find_by_id(struct lookup *lookup, const struct action *id)
{
	struct port_view view;

	enum status status = order_load(&view.order, &lookup->source, id);
	if (status == ERR_NOT_FOUND && (status = port_reader_begin(&lookup->reader)) == OK)
		status = port_view_read(&view, &lookup->reader, id, UINT64_MAX);
	if (status != OK)
		return status;
	return may_read(lookup, &view.order) ? describe(lookup, &view.order) : ERR_NOT_FOUND;
}

/* Find the open order of a number. If the reader may see none, tell it why its own last order has
 * not brought it the number. @return as find_by_id. */
static enum status
find_by_number(struct lookup *lookup, struct tn number, const char *holder)
{
	const struct port_reader *reader = &lookup->reader;
	struct subject alone = { .tn = number };
	struct port_order order;

	enum status status = order_find(&order, &lookup->source, number);
	if (status == OK && may_read(lookup, &order))
		return describe(lookup, &order);
	if (status != OK && status != ERR_NOT_FOUND)
		return status;
	if (reader->sees_all || port_reader_is(reader, holder))
		return ERR_NOT_FOUND;
	status = order_pages_find_last(&order, reader, number);
	if (status != OK)
		return status;
	if (order.state == ORDER_COMPLETED || !port_reader_is(reader, order.to))
		return ERR_NOT_FOUND;
	if (!order.is_partial)
		return find_by_id(lookup, &order.id);
	order.numbers = &alone;
	order.n_numbers = 1;
	return describe(lookup, &order);
}

/* --- lists */

static void
add_row(struct lookup *lookup, const struct order_row *row)
{
	const struct port_order *order = &row->order;
	char text[ACTION_TEXT + TIME_TEXT + SUBJECT_TEXT];
	uint8_t rdata[2 * UINT8_MAX];
	struct writer w = writer_make(rdata, sizeof rdata);

	write_pair(&w, "id", blob_of_text(action_format(text, &order->id)));
	write_pair(&w, "state", blob_of_text(order_state_names[order->state]));
	write_pair(&w, "from", blob_of_text(order->from));
	write_pair(&w, "to", blob_of_text(order->to));
	write_pair(&w, "number",
	    blob_of_text(subject_format(text, (struct subject){ .tn = row->number })));
	write_pair(&w, "consent-at", blob_of_text(format_consent(text, lookup, order)));
	write_pair(&w, "reason", blob_of_text(order->reason));
	add_record(lookup, &w);
}

/* Look up a name below _port.OCN._ocn.
 * @param labels the one or two labels below it, from the right. @return as find_by_id. */
static enum status
find_of_carrier(struct lookup *lookup, const struct blob *labels, size_t n_labels)
{
	struct order_page *page = arena_alloc(lookup->reader.arena, sizeof *page);
	char cursor[LABEL_MAX + 1] = "";
	enum status status = ERR_NOT_FOUND;
	struct action id;

	if (n_labels == 2)
		memcpy(cursor, labels[1].data, labels[1].len);
	if (blob_is(labels[0], "open"))
		status = order_pages_read_open(page, &lookup->reader, cursor);
	else if (blob_is(labels[0], "closed"))
		status = order_pages_read_closed(page, &lookup->reader, cursor);
	else if (n_labels == 1 && action_parse(&id, labels[0]))
		return find_by_id(lookup, &id);
	if (status != OK)
		return status == ERR_MALFORMED ? ERR_NOT_FOUND : status;
	for (size_t i = 0; i < page->n; i++)
		add_row(lookup, &page->rows[i]);
	add_text(lookup, "next", page->next);
	return OK;
}

/* --- names */

/* A name that has the label _port. */
struct order_name {
	struct blob parent;      /* of that label: N.w or OCN._ocn.w */
	struct name_class class; /* of the public name N or OCN._ocn */
	struct blob labels[2];   /* those below _port, from the right */
	size_t n_labels;
};

static bool
parse_name(struct order_name *out, struct blob owner)
{
	*out = (struct order_name){ .n_labels = 0 };
	for (; !blob_is(owner_last_label(owner), "_port"); owner = owner_parent(owner)) {
		if (out->n_labels++ == 2 || owner.len <= whois_subtree.len)
			return false;
		out->labels[1] = out->labels[0];
		out->labels[0] = owner_last_label(owner);
	}
	out->parent = owner_parent(owner);
	out->class = name_classify((struct blob){
	    out->parent.data + whois_subtree.len, out->parent.len - whois_subtree.len });
	return out->class.kind == NAME_OCN ||
	    (out->class.kind == NAME_NUMBER && out->n_labels == 0);
}

enum status
order_query_find(struct whois *out, struct arena *arena, const struct whois_source *source,
    struct service *service, const char *ocn, struct blob owner)
{
	struct order_name name;
	struct node book;

	if (!parse_name(&name, owner))
		return ERR_NOT_FOUND;
	const bool is_number = name.class.kind == NAME_NUMBER;
	*out = (struct whois){ .exists = false };
	if (!is_number && ocn[0] != '\0' && strcmp(ocn, name.class.ocn) != 0)
		return OK;
	struct lookup *lookup = arena_alloc(arena, sizeof *lookup);
	*lookup = (struct lookup){ .source = port_source_of(service, arena),
		.reader = { .service = service, .arena = arena } };
	/* Below a carrier's name, the authority sees what that carrier does. */
	(void)snprintf(lookup->reader.ocn, OCN_TEXT, "%s", is_number ? ocn : name.class.ocn);
	lookup->reader.sees_all = lookup->reader.ocn[0] == '\0';
	enum status status = service_get(service, order_book_owner, arena, &book);
	if (status == OK && is_number)
		status = whois_find(out, arena, source, name.parent); /* only for the holder */
	if (status != OK)
		return status;
	lookup->book = order_book_read(book.rrsets);
	if (is_number)
		status = find_by_number(lookup, name.class.tn, out->holder);
	else if (name.n_labels > 0)
		status = find_of_carrier(lookup, name.labels, name.n_labels);
	out->exists = status == OK;
	out->rrsets.len = 0;
	if (out->exists || !is_number)
		memcpy(out->holder, lookup->reader.ocn, sizeof out->holder);
	if (status != OK || lookup->n == 0)
		return status == ERR_NOT_FOUND ? OK : status;
	return rrsets_build(arena, &out->rrsets, lookup->records, lookup->n);
}
