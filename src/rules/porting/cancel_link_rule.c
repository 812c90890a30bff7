/* Applies a subscriber's cancellation by link. The engine thread calls this. */
#include "rules/porting/cancel_link_rule.h"

#include "dns/rdata.h"
#include "model/secrets.h"
#include "rules/porting/open_orders.h"
#include "rules/porting/order_command.h"

enum status
cancel_link_rule_prepare(struct validation *validation, struct port_order *order)
{
	struct secrets_record record;
	struct write_set_name *name;

	enum status status = write_set_get(&name, &validation->write_set, secrets_owner);
	if (status == OK && secrets_read(&record, name->before.rrsets))
		order->secrets_version = record.version;
	return status;
}

/* Get the id of the order that the request names.
 * @return false if the request does not have the form that a cancel link produces. */
static bool
read_id(struct action *out, const struct request *request)
{
	const struct request_rr *rrs = request->changes;
	struct attribute pair;

	if (request->actor.role != ROLE_NONE || request->n_changes == 0 ||
	    request->n_changes > ORDER_NUMBERS_MAX)
		return false;
	for (size_t i = 0; i < request->n_changes; i++) {
		if (!order_command_has(&rrs[i]) || rrs[i].type != TYPE_TXT ||
		    rrs[i].rclass != CLASS_IN || !blob_equal(rrs[i].rdata, rrs[0].rdata))
			return false;
	}
	return attribute_read(&pair, rrs[0].rdata) && blob_is(pair.name, "id") &&
	    action_parse(out, pair.value);
}

static bool
is_named(const struct request *request, struct subject number)
{
	const struct owner owner = subject_owner(number, "_port", "");

	for (size_t i = 0; i < request->n_changes; i++) {
		if (blob_equal(request->changes[i].owner, owner_blob(&owner)))
			return true;
	}
	return false;
}

enum status
cancel_link_rule_apply(struct validation *validation)
{
	const struct order_source source = orders_source(validation);
	const struct request *request = validation->request;
	struct port_order order;
	struct action id;
	size_t n = 0;

	if (!read_id(&id, request))
		return validation_refuse(validation, 0, ERROR_CODE_NOT_AUTHORIZED,
		    "a link only takes numbers out of one order");
	const enum status status = order_load(&order, &source, &id);
	if (status != OK && status != ERR_NOT_FOUND)
		return status;
	struct subject *numbers =
	    arena_alloc(validation->arena, ORDER_NUMBERS_MAX * sizeof *numbers);
	for (size_t i = 0; status == OK && i < order.n_numbers; i++) {
		if (is_named(request, order.numbers[i]))
			numbers[n++] = order.numbers[i];
	}
	if (n == 0 || !order_has_links(&order))
		return validation_refuse(
		    validation, 0, ERROR_CODE_ORDER_STATE, "the order can no longer be canceled");
	return orders_take_out(validation, &order, numbers, n, "");
}
