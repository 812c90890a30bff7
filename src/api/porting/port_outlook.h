/*
 * Says what will become of a port order, and what a caller can do about it, so that no client has
 * to know the rules. Silence is the losing carrier's failure to answer within the consent period.
 *
 * The functions read the disk, so they run on a worker.
 */
#ifndef API_PORTING_PORT_OUTLOOK_H
#define API_PORTING_PORT_OUTLOOK_H

#include "http/call.h"
#include "rules/porting/order_steps.h"

enum port_next {
	NEXT_CONFIRM, /* silence confirms the order */
	NEXT_READY,   /* it becomes ready to activate */
	NEXT_PORT,
	/* In these two cases the order waits for a person, and expires if nobody acts. */
	NEXT_ANSWER,
	NEXT_ACTIVATION,
};

/* Times are in ms since 1970. */
struct port_outlook {
	enum port_next next;
	uint64_t at_ms;    /* when `next` happens, or when an order that waits expires */
	uint64_t ports_ms; /* when the numbers move if nobody acts, or 0 if they do not */
	uint64_t held_ms;  /* `next` may be held until then because of an outage, or else 0 */
	bool is_overdue;   /* its due time has passed, and it is pending or its port is late */
	bool is_locked;    /* it is pending, and one of its numbers is locked against ports */
};

/* Find the outlook of an open order, assuming that there will be no further outage. Release any
 * version first.
 * @param order as it is stored, with all its numbers. */
struct port_outlook port_outlook_find(struct http_call *call, const struct port_order *order);

/* Add the members `next` or `waiting`, `overdue`, `ready` and `consent_at` to an order's JSON. */
void port_outlook_describe(json_t *out, const struct port_outlook *outlook);

/* Find what in an order's state keeps the caller from a step now. A caller without a key is taken
 * for a subscriber. */
enum order_obstacle port_obstacle(
    struct http_call *call, const struct port_order *order, enum order_verb verb);

/* Add the member `allowed` to an order's JSON, and `cancel_obstacle` for a caller without a key.
 * Release any version first. */
void port_describe_allowed(json_t *out, struct http_call *call, const struct port_order *order);

/* Refuse a step with 409, and name the obstacle and the order's state as data.
 * @param detail the text for people. */
void port_refuse_step(struct http_call *call, const struct port_order *order,
    enum order_obstacle obstacle, const char *detail);

/* Make a JSON string of the schema Cause.
 * @return NULL if the order is open or completed. */
json_t *port_describe_cause(const struct port_order *order);

#endif
