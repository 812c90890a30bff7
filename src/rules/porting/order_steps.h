/*
 * Says who may take a step of a port order, and when. The rules refuse a step by these functions,
 * and the API tells its callers by them which steps are possible. Any thread may call them.
 */
#ifndef RULES_PORTING_ORDER_STEPS_H
#define RULES_PORTING_ORDER_STEPS_H

#include "rules/porting/order_command.h"

/* What prevents a step. */
enum order_obstacle {
	OBSTACLE_NONE,
	OBSTACLE_CLOSED,
	OBSTACLE_PORTING, /* a port in parts has begun */
	OBSTACLE_CONFIRMED,
	OBSTACLE_NOT_CONFIRMED,
	OBSTACLE_AUTOMATIC,
	OBSTACLE_NOT_DUE,
	OBSTACLE_POSTPONED_TOO_OFTEN,
	/* These prevent only a subscriber's cancellation. */
	OBSTACLE_BY_AUTHORITY,
	OBSTACLE_RECORDED,
	OBSTACLE_LATE_PIN,
	ORDER_OBSTACLES
};

/* The names of obstacles and steps in the API. OBSTACLE_NONE has the name NULL, and so have the
 * verbs before VERB_APPROVE. */
extern const char *const order_obstacle_names[ORDER_OBSTACLES];
extern const char *const order_step_names[VERB_ACTIVATE + 1];

/* Whether a step is the losing carrier's answer. */
static inline bool
order_step_is_answer(enum order_verb verb)
{
	return verb == VERB_APPROVE || verb == VERB_REJECT;
}

/* Return the OCN of the one carrier that may take a step. The authority may take any. */
const char *order_step_carrier(const struct port_order *order, enum order_verb verb);

/* Find what in an order's state prevents a step at a time, in ms since 1970.
 * @param is_authority whether the authority takes the step. Only it can stop a port that has
 * begun. */
enum order_obstacle order_step_obstacle(
    const struct port_order *order, enum order_verb verb, uint64_t now_ms, bool is_authority);

/* Find what keeps a subscriber from stopping an order that its own carrier could cancel.
 * @param has_late_pin as in struct order_entry; false for a cancel link. */
enum order_obstacle order_subscriber_obstacle(const struct port_order *order, bool has_late_pin);

/* Refuse a request because of an obstacle to a carrier's step. @return see validation.h. */
enum status order_step_refuse(
    struct validation *validation, const struct port_order *order, enum order_obstacle obstacle);

#endif
