/* Sorts the ends of port orders into rows, and adds them up by carrier. */
#include "api/port_tally.h"

#include "model/port_order.h"

#include <stdio.h>
#include <string.h>

/* Beyond this many entries of `seen`, a repetition may count again. */
enum { SEEN_MAX = 200000 };

static void
increase(json_t *row, const char *column, size_t n)
{
	json_t *value = json_object_get(row, column);

	json_integer_set(value, json_integer_value(value) + (json_int_t)n);
}

static bool
is_wanted(const struct port_tally *tally, const char *ocn)
{
	return tally->carrier[0] == '\0' || strcmp(tally->carrier, ocn) == 0;
}

static void
add_total(struct port_tally *tally, const char *ocn, const char *column,
    size_t n)
{
	json_t *row = json_object_get(tally->totals, ocn);

	if (!is_wanted(tally, ocn))
		return;
	if (row == NULL) {
		row = json_pack("{ss,si,si,si,si,si,si,si}", "ocn", ocn,
		    "ported_out", 0, "stopped", 0, "refused", 0, "ported_in", 0,
		    "disputed", 0, "by_timer", 0, "unassigned", 0);
		json_object_set_new(tally->totals, ocn, row);
	}
	increase(row, column, n);
}

/* Find or add the row of an event. @param party or NULL. */
static json_t *
find_row(char key[PORT_TALLY_KEY_TEXT], struct port_tally *tally,
    const struct history_event *event, const char *outcome, const char *party)
{
	char reason[ORDER_REASON_MAX + 1];

	snprintf(reason, sizeof reason, "%.*s", (int)event->detail.len,
	    (const char *)event->detail.data);
	/* it needs no quoting in a cursor, whichever leader wrote it */
	reason[strspn(reason, "abcdefghijklmnopqrstuvwxyz-")] = '\0';
	snprintf(key, PORT_TALLY_KEY_TEXT, "%s-%s-%s-%s-%s", event->from,
	    event->to, outcome, party != NULL ? party : "", reason);
	if (json_object_get(tally->rows, key) == NULL)
		json_object_set_new(tally->rows, key,
		    json_pack("{ss,ss,ss,ss*,ss*,si,si,si}", "losing",
			event->from, "gaining", event->to, "outcome", outcome,
			"ended_by", party, "reason",
			reason[0] != '\0' ? reason : NULL, "orders", 0,
			"numbers", 0, "unassigned", 0));
	return json_object_get(tally->rows, key);
}

/* Whether an order or a number is new to the row with this key.
 * @param may_return it can come again after others. */
static bool
is_new(struct port_tally *tally, const char *key, const char *id,
    bool may_return)
{
	const char *last = json_string_value(json_object_get(tally->seen, key));
	char both[2 * PORT_TALLY_KEY_TEXT];

	snprintf(both, sizeof both, "%s %s", key, id);
	if ((last != NULL && strcmp(last, id) == 0) ||
	    json_object_get(tally->seen, both) != NULL)
		return false;
	json_object_set_new(tally->seen, key, json_string(id));
	if (may_return && json_object_size(tally->seen) < SEEN_MAX)
		json_object_set_new(tally->seen, both, json_true());
	return true;
}

/* A number counts once, so that retries do not make its holder look worse. */
static void
add_refusal(struct port_tally *tally, const struct history_event *event)
{
	char key[PORT_TALLY_KEY_TEXT];
	char number[SUBJECT_TEXT];
	json_t *row = find_row(key, tally, event, "refused",
	    order_party_names[PARTY_REGISTRY]);

	increase(row, "orders", 1);
	subject_format(number, (struct subject){ .tn = event->number });
	if (!is_new(tally, key, number, true))
		return;
	increase(row, "numbers", 1);
	add_total(tally, event->from, "refused", 1);
}

static bool
is_unanswered(const struct port_order *order)
{
	return order->state == ORDER_EXPIRED && order->proof == ORDER_UNPROVEN;
}

/* The holder knows the PIN, and a rival may be its accomplice. */
bool
port_tally_is_stopped(const struct history_event *event)
{
	struct port_order order;

	return history_event_is_order_step(event->kind) &&
	    order_decode(&order, event->order) &&
	    (order.ended_by == PARTY_LOSING ||
		order.ended_by == PARTY_SUBSCRIBER ||
		order.ended_by == PARTY_RIVAL || is_unanswered(&order));
}

static void
add_end(struct port_tally *tally, struct history_event event,
    const struct port_order *order, size_t n)
{
	char key[PORT_TALLY_KEY_TEXT];
	char id[ACTION_TEXT];

	if (order->state == ORDER_EXPIRED)
		event.detail = blob_of_text(is_unanswered(order) ?
			"unanswered" :
			"not-activated");
	json_t *row = find_row(key, tally, &event,
	    order_state_names[order->state],
	    order_party_names[order->ended_by]);
	if (is_new(tally, key, action_format(id, &order->id),
		order->is_partial))
		increase(row, "orders", 1);
	increase(row, "numbers", n);
	if (port_tally_is_stopped(&event))
		add_total(tally, event.from, "stopped", n);
	if (order->state == ORDER_REJECTED ||
	    order->ended_by == PARTY_SUBSCRIBER)
		add_total(tally, event.to, "disputed", n);
	if (order->state != ORDER_COMPLETED)
		return;
	add_total(tally, event.from, "ported_out", n);
	add_total(tally, event.to, "ported_in", n);
	if (order->proof == ORDER_BY_TIMER)
		add_total(tally, event.to, "by_timer", n);
	if (event.was_unassigned) {
		increase(row, "unassigned", n);
		add_total(tally, event.to, "unassigned", n);
	}
}

void
port_tally_add(struct port_tally *tally, const struct history_event *event,
    size_t n)
{
	struct port_order order;

	if (!is_wanted(tally, event->from) && !is_wanted(tally, event->to))
		return;
	if (event->kind == EVENT_PORT_REFUSED)
		add_refusal(tally, event);
	else if (event->kind != EVENT_RENAMED &&
	    order_decode(&order, event->order) &&
	    order.state >= ORDER_OPEN_STATES)
		add_end(tally, *event, &order, n);
}
