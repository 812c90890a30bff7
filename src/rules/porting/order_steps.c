/* Decides from an open order's terms which steps it allows, and words the refusals. */
#include "rules/porting/order_steps.h"

#include "base/text.h"
#include "rules/porting/open_orders.h"

const char *const order_obstacle_names[ORDER_OBSTACLES] = {
	[OBSTACLE_CLOSED] = "closed",
	[OBSTACLE_PORTING] = "porting",
	[OBSTACLE_CONFIRMED] = "confirmed",
	[OBSTACLE_NOT_CONFIRMED] = "not-confirmed",
	[OBSTACLE_AUTOMATIC] = "automatic",
	[OBSTACLE_NOT_DUE] = "not-due",
	[OBSTACLE_POSTPONED_TOO_OFTEN] = "postponed-too-often",
	[OBSTACLE_BY_AUTHORITY] = "by-authority",
	[OBSTACLE_RECORDED] = "recorded",
	[OBSTACLE_LATE_PIN] = "late-pin",
};

const char *const order_step_names[VERB_ACTIVATE + 1] = {
	[VERB_APPROVE] = "approve",
	[VERB_REJECT] = "reject",
	[VERB_CANCEL] = "cancel",
	[VERB_POSTPONE] = "postpone",
	[VERB_ACTIVATE] = "activate",
};

const char *
order_step_carrier(const struct port_order *order, enum order_verb verb)
{
	return order_step_is_answer(verb) ? order->from : order_carrier(order);
}

enum order_obstacle
order_step_obstacle(
    const struct port_order *order, enum order_verb verb, uint64_t now_ms, bool is_authority)
{
	if (order->state >= ORDER_OPEN_STATES)
		return OBSTACLE_CLOSED;
	if (order->is_porting && !(verb == VERB_CANCEL && is_authority))
		return OBSTACLE_PORTING;
	if (order_step_is_answer(verb) && order->state != ORDER_PENDING)
		return OBSTACLE_CONFIRMED;
	if (verb == VERB_POSTPONE && order->n_postponed >= ORDER_POSTPONEMENTS_MAX)
		return OBSTACLE_POSTPONED_TOO_OFTEN;
	if (verb != VERB_ACTIVATE)
		return OBSTACLE_NONE;
	if (!order->is_manual)
		return OBSTACLE_AUTOMATIC;
	if (order->state != ORDER_CONFIRMED)
		return OBSTACLE_NOT_CONFIRMED;
	return order->due_ms > now_ms ? OBSTACLE_NOT_DUE : OBSTACLE_NONE;
}

enum order_obstacle
order_subscriber_obstacle(const struct port_order *order, bool has_late_pin)
{
	if (order_strength(order) == STRENGTH_AUTHORITY)
		return OBSTACLE_BY_AUTHORITY;
	/* Canceling would not stop the real port, which happens outside the registry. */
	if (order->proof == ORDER_RECORDED)
		return OBSTACLE_RECORDED;
	return has_late_pin ? OBSTACLE_LATE_PIN : OBSTACLE_NONE;
}

enum status
order_step_refuse(
    struct validation *validation, const struct port_order *order, enum order_obstacle obstacle)
{
	const enum error_code code = ERROR_CODE_ORDER_STATE;

	switch (obstacle) {
	case OBSTACLE_PORTING:
		return orders_refuse_porting(validation);
	case OBSTACLE_CONFIRMED:
		return validation_refuse(validation, 0, code, "the order is confirmed already");
	case OBSTACLE_NOT_CONFIRMED:
		return validation_refuse(validation, 0, code, "the order is not confirmed yet");
	case OBSTACLE_AUTOMATIC:
		return validation_refuse(
		    validation, 0, code, "the order is automatic: the registry activates it");
	case OBSTACLE_NOT_DUE:
		return validation_refuse(validation, 0, code, "the order is not due until %s",
		    validation_time(validation, order->due_ms));
	case OBSTACLE_POSTPONED_TOO_OFTEN:
		return validation_refuse(validation, 0, code,
		    "the order was postponed %d times already: keep its due time, or cancel it",
		    ORDER_POSTPONEMENTS_MAX);
	default:
		return validation_refuse(validation, 0, code, "%s", error_code_text(code));
	}
}
