/* Completes an order whose port an import has already reported (reported_port.h). */
#include "rules/porting/reported_port.h"

#include "dns/rdata.h"
#include "model/inherit.h"
#include "model/pin.h"
#include "rules/porting/open_orders.h"
#include "rules/stock/suspension_rule.h"

#include <string.h>

/* The value to which a record belongs, such as a number's route or its subscriber's name. */
struct value {
	unsigned routing; /* ROUTING_ROUTE or ROUTING_LRN; otherwise 0, and the rest applies */
	uint16_t type;
	struct blob attribute; /* the name of a TXT attribute */
};

bool
reported_port_is(const struct port_order *order, const struct holder *holder)
{
	return !holder->ages && blob_is(holder->ocn, order->to) &&
	    strcmp(order->to, OCN_OTHER) != 0 && strcmp(order->to, order->from) != 0;
}

/* @param rdata that of a deletion may be empty, or have only the name of an attribute. */
static struct value
value_of(uint16_t type, struct blob rdata)
{
	struct value value = { .type = type };

	if (type == TYPE_NAPTR) {
		const bool is_lrn = rdata.len > 0 && inherit_category(type, rdata) == CATEGORY_LRN;
		return (struct value){ .routing = is_lrn ? ROUTING_LRN : ROUTING_ROUTE };
	}
	if (type != TYPE_TXT || rdata.len == 0)
		return value;
	value.attribute.data = rdata.data + 1;
	while (
	    value.attribute.len < rdata.len - 1 && value.attribute.data[value.attribute.len] != '=')
		value.attribute.len++;
	if (blob_is(value.attribute, "route") || blob_is(value.attribute, "backup_route"))
		return (struct value){ .routing = ROUTING_ROUTE };
	return blob_is(value.attribute, "lrn") ? (struct value){ .routing = ROUTING_LRN } : value;
}

static bool
has_value(const struct write_set_name *name, struct value sought)
{
	struct record_cursor before = record_cursor_make(name, BEFORE);

	for (struct record record; record_cursor_next(&before, &record);) {
		const struct value value = value_of(record.type, record.rdata);
		if (value.routing == sought.routing && value.type == sought.type &&
		    blob_equal(value.attribute, sought.attribute))
			return true;
	}
	return false;
}

/* Whether a value, if the number has it, can only have come from the gaining carrier. The import
 * has dropped the losing carrier's values except for the caller name, but may have written a route
 * or routing number. */
static bool
is_gainers(struct write_set_name *number, struct value value)
{
	const struct numbering numbering = numbering_of(number, BEFORE);

	if (value.routing != 0)
		return numbering.is_edited && (numbering.marked & value.routing) == 0;
	return !blob_is(value.attribute, attribute_name(ATTRIBUTE_OCN)) &&
	    !blob_is(value.attribute, attribute_name(ATTRIBUTE_CNAM));
}

static enum status
is_outdated(bool *out, struct validation *validation, const struct request_rr *rr)
{
	struct write_set *write_set = &validation->write_set;
	struct write_set_name *number = write_set_peek(write_set, orders_number_of(rr->owner));
	struct write_set_name *name;
	struct blob owner = rr->owner;
	struct owner pin;

	*out = false;
	if (number == NULL || !number->port.is_reported)
		return OK;
	const struct value value = value_of(rr->type, rr->rdata);
	if (name_classify(owner).kind == NAME_PIN) {
		pin_owner(&pin, number->owner);
		owner = owner_blob(&pin);
	}
	enum status status = suspension_rule_unpark(validation, number);
	if (status == OK)
		status = write_set_get(&name, write_set, owner);
	*out = status == OK && is_gainers(number, value) && has_value(name, value);
	return status;
}

enum status
reported_port_spare_values(struct request *port, struct validation *validation)
{
	struct request_rr *kept = arena_alloc(validation->arena, port->n_changes * sizeof *kept);
	size_t n = 0;
	bool is_spared;

	for (size_t i = 0; i < port->n_changes; i++) {
		const enum status status = is_outdated(&is_spared, validation, &port->changes[i]);
		if (status != OK)
			return status;
		if (!is_spared)
			kept[n++] = port->changes[i];
	}
	port->changes = kept;
	port->n_changes = n;
	return OK;
}
