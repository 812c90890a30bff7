/*
 * Predicts what the timers of rules/porting/order_rule.c will do with an open order. The deadlines
 * are those that the order stores, and the steps are decided by rules/porting/order_steps.h.
 */
#include "api/porting/port_outlook.h"

#include "api/porting/port_source.h"
#include "base/sys/clock.h"
#include "nameserver/image_states.h"
#include "replica/clock_guard.h"
#include "replica/engine.h"
#include "replica/order_timer.h"
#include "replica/service/service.h"
#include "rules/numbering/holder.h"

#include <string.h>

/* A timer normally runs within seconds. After this long, its step is late. */
enum { LATE_MS = 60 * 1000 };

/* --- locks and freezes */

static bool
has_attribute(const struct image_version *version, struct arena *scratch, struct owner owner,
    enum attribute_id id)
{
	struct node node;
	struct blob value;

	arena_reset(scratch);
	image_get(version, owner_blob(&owner), scratch, &node);
	return attribute_in(node.rrsets, id, &value);
}

static bool
is_carrier_frozen(const struct image_version *version, struct arena *scratch, const char *ocn)
{
	return ocn_is_valid(blob_of_text(ocn)) &&
	    has_attribute(version, scratch, ocn_owner(blob_of_text(ocn)), ATTRIBUTE_FROZEN);
}

/* Whether one of an order's numbers is frozen, itself or by a block of its holder. */
static bool
has_frozen_number(
    const struct image_version *version, struct arena *scratch, const struct port_order *order)
{
	struct image_states states;
	struct tn previous = { 0 };
	bool is_frozen = false;

	image_states_init(&states, version);
	for (size_t i = 0; i < order->n_numbers && !is_frozen; i++) {
		const struct tn tn = order->numbers[i].tn;
		is_frozen = has_attribute(
		    version, scratch, subject_owner(order->numbers[i], "", ""), ATTRIBUTE_FROZEN);
		/* The blocks around the previous number have been checked already. */
		for (unsigned n = tn_count(tn) - 1;
		    n > 0 && !is_frozen && !tn_is_prefix(tn_prefix(tn, n), previous); n--) {
			const struct subject block = { tn_prefix(tn, n), true };
			is_frozen = has_attribute(version, scratch, subject_owner(block, "", ""),
					ATTRIBUTE_FROZEN) &&
			    blob_is(image_states_find(&states, block).holder, order->from);
		}
		previous = tn;
	}
	image_states_fini(&states);
	return is_frozen;
}

/* Set outlook->is_locked for a pending order. @return whether silence can confirm the order. */
static bool
check_locks(struct port_outlook *outlook, struct http_call *call, const struct port_order *order)
{
	const struct image_version *version = http_version_acquire(call);
	struct arena scratch;

	arena_init(&scratch);
	for (size_t i = 0; version != NULL && i < order->n_numbers && !outlook->is_locked; i++)
		outlook->is_locked = has_attribute(
		    version, &scratch, subject_owner(order->numbers[i], "", ""), ATTRIBUTE_LOCK);
	const bool is_free = version != NULL && order->consent_ms != 0 && !outlook->is_locked &&
	    !is_carrier_frozen(version, &scratch, order->from) &&
	    !is_carrier_frozen(version, &scratch, order->to) &&
	    !has_frozen_number(version, &scratch, order);
	arena_fini(&scratch);
	http_version_release(call);
	return is_free;
}

/* --- what comes next */

/* Convert the end of an order's consent period from the uptime clock.
 * @return ms since 1970, or UINT64_MAX if the order book cannot be read. */
static uint64_t
consent_time_ms(struct http_call *call, const struct port_order *order, uint64_t now_ms)
{
	struct node node;

	if (service_get(call->service, order_book_owner, &call->arena, &node) != OK)
		return UINT64_MAX;
	const struct order_book book = order_book_read(node.rrsets);
	return (now_ms > book.time_ms + ORDER_GAP_MS ? now_ms : book.time_ms) + order->consent_ms -
	    book.uptime_ms;
}

/* Find until when an outage may hold a timer that is set for at_ms. The leader runs the timers, and
 * only it knows whether it trusts its clock. So a step that is late counts as held even if this
 * registrar trusts its own.
 * @return ms since 1970, or 0 if the timer is not held. */
static uint64_t
held_until_ms(struct http_call *call, uint64_t at_ms, uint64_t now_ms)
{
	struct node node;

	if (at_ms + LATE_MS > now_ms &&
	    clock_guard_state(engine_clock_guard(call->service->engine)).is_trusted)
		return 0;
	if (service_get(call->service, order_book_owner, &call->arena, &node) != OK ||
	    node.rrsets.len == 0)
		return 0;
	const struct order_book book = order_book_read(node.rrsets);
	const uint64_t end_ms = order_timer_hold_end_ms(&book, now_ms);
	return end_ms > at_ms ? end_ms : 0;
}

struct port_outlook
port_outlook_find(struct http_call *call, const struct port_order *order)
{
	const uint64_t now_ms = clock_wall_ms();
	struct port_outlook out = { .next = NEXT_ANSWER, .at_ms = order_deadline_ms(order) };

	if (order->state == ORDER_CONFIRMED) {
		const enum order_obstacle obstacle =
		    order_step_obstacle(order, VERB_ACTIVATE, now_ms, false);
		if (obstacle == OBSTACLE_NOT_DUE)
			return (struct port_outlook){ .next = NEXT_READY, .at_ms = order->due_ms };
		out.next = obstacle == OBSTACLE_NONE ? NEXT_ACTIVATION : NEXT_PORT;
		if (out.next == NEXT_PORT) {
			out.ports_ms = out.at_ms;
			out.held_ms = held_until_ms(call, out.at_ms, now_ms);
			out.is_overdue = order->due_ms != 0 && out.at_ms + LATE_MS <= now_ms;
		}
		return out;
	}
	out.is_overdue = order->due_ms != 0 && order->due_ms <= now_ms;
	if (!check_locks(&out, call, order))
		return out;
	const uint64_t consent_ms = consent_time_ms(call, order, now_ms);
	if (consent_ms >= out.at_ms) /* outages have deferred it beyond the order's expiry */
		return out;
	out.next = NEXT_CONFIRM;
	out.at_ms = consent_ms;
	out.held_ms = held_until_ms(call, consent_ms, now_ms);
	if (!order->is_manual)
		out.ports_ms = order->due_ms > consent_ms ? order->due_ms : consent_ms;
	return out;
}

void
port_outlook_describe(json_t *out, const struct port_outlook *outlook)
{
	static const char *const names[] = { "confirm", "ready", "port", "answer", "activation" };
	const char *name = names[outlook->next];
	json_t *time = http_time(outlook->at_ms);

	if (outlook->next == NEXT_CONFIRM)
		json_object_set(out, "consent_at", time);
	if (outlook->next >= NEXT_ANSWER)
		json_object_set_new(
		    out, "waiting", json_pack("{ss,so}", "for", name, "until", time));
	else
		json_object_set_new(out, "next",
		    json_pack("{ss,so,so*,so*}", "event", name, "at", time, "ports_at",
			outlook->ports_ms != 0 ? http_time(outlook->ports_ms) : NULL, "held_until",
			outlook->held_ms != 0 ? http_time(outlook->held_ms) : NULL));
	if (outlook->is_overdue)
		json_object_set_new(out, "overdue", json_true());
	if (outlook->next == NEXT_ACTIVATION)
		json_object_set_new(out, "ready", json_true());
}

/* --- what the caller can do */

enum order_obstacle
port_obstacle(struct http_call *call, const struct port_order *order, enum order_verb verb)
{
	const struct order_source source = port_source(call);
	const enum order_obstacle obstacle =
	    order_step_obstacle(order, verb, clock_wall_ms(), call->actor.role == ROLE_AUTHORITY);
	struct order_entry entry;

	if (obstacle != OBSTACLE_NONE || call->actor.role != ROLE_NONE)
		return obstacle;
	return order_subscriber_obstacle(order,
	    call->caller == CALLER_SUBSCRIBER &&
		order_entry_load(&entry, &source, call->subscriber) == OK && entry.has_late_pin);
}

/* Whether the caller has a key that may act on orders at all. */
static bool
may_port(struct http_call *call)
{
	if (call->actor.role != ROLE_CARRIER || (call->grants & GRANT_PORT) == 0)
		return (call->grants & GRANT_PORT) != 0;
	const struct image_version *version = http_version_acquire(call);
	struct arena scratch;
	arena_init(&scratch);
	const bool is_frozen =
	    version != NULL && is_carrier_frozen(version, &scratch, call->actor.ocn);
	arena_fini(&scratch);
	http_version_release(call);
	return !is_frozen;
}

void
port_describe_allowed(json_t *out, struct http_call *call, const struct port_order *order)
{
	json_t *allowed = json_array();

	json_object_set_new(out, "allowed", allowed);
	if (order->state >= ORDER_OPEN_STATES)
		return;
	if (call->actor.role == ROLE_NONE) {
		const char *obstacle =
		    order_obstacle_names[port_obstacle(call, order, VERB_CANCEL)];
		if (obstacle != NULL)
			json_object_set_new(out, "cancel_obstacle", json_string(obstacle));
		else
			json_array_append_new(allowed, json_string(order_step_names[VERB_CANCEL]));
		return;
	}
	if (!may_port(call))
		return;
	for (enum order_verb verb = VERB_APPROVE; verb <= VERB_ACTIVATE; verb++) {
		if (port_obstacle(call, order, verb) == OBSTACLE_NONE &&
		    (call->actor.role == ROLE_AUTHORITY ||
			strcmp(call->actor.ocn, order_step_carrier(order, verb)) == 0))
			json_array_append_new(allowed, json_string(order_step_names[verb]));
	}
}

void
port_refuse_step(struct http_call *call, const struct port_order *order,
    enum order_obstacle obstacle, const char *detail)
{
	json_t *problem = http_problem(NULL, "%s", detail);

	json_object_update_new(problem,
	    json_pack("{ss*,ss}", "obstacle", order_obstacle_names[obstacle], "state",
		order_state_names[order->state]));
	http_refuse_with(call, 409, ERROR_CODE_ORDER_STATE, problem);
}

json_t *
port_describe_cause(const struct port_order *order)
{
	if (order->state < ORDER_OPEN_STATES || order->state == ORDER_COMPLETED)
		return NULL;
	if (order->reason[0] != '\0')
		return http_string(order->reason, strlen(order->reason));
	if (order->state == ORDER_EXPIRED)
		return json_string(order->proof == ORDER_UNPROVEN ? "unanswered" : "not-activated");
	if (order->ended_by == PARTY_NONE)
		return NULL;
	return json_sprintf("by-%s", order_party_names[order->ended_by]);
}
