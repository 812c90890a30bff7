/* Issues the tokens of cancel links, and answers /v1/cancellation. */
#include "api/porting/cancel_link.h"

#include "api/operations/status.h"
#include "api/porting/port_outlook.h"
#include "api/porting/port_view.h"
#include "api/routes.h"
#include "crypto/link_token.h"
#include "dns/rdata.h"

#include <string.h>

/* What a verified token stands for. It lives in the arena of its call. */
struct cancel_link {
	struct link_token token;
	const struct cluster_secrets *secrets;
	struct port_view view;
	struct subject *numbers; /* the numbers of the order that have this contact */
	size_t n_numbers;
	bool has_ended; /* the order will no longer port any of `numbers` */
	/* When the order was placed, the address was a current contact of one of the numbers, and
	 * not just a former one. */
	bool was_current_contact;
};

/* Find the cluster secrets that sign an order's links.
 * @return NULL if this registrar lacks that version of them. */
static const struct cluster_secrets *
secrets_of(const struct http_call *call, const struct port_order *order)
{
	return secrets_find(call->serving->secrets, order->secrets_version);
}

void
cancel_link_add_tokens(const struct http_call *call, json_t *event, struct blob encoded,
    const struct recipients *recipients)
{
	const struct cluster_secrets *secrets;
	char text[LINK_TOKEN_TEXT];
	struct port_order order;

	if (!order_decode(&order, encoded) || !order_has_links(&order) ||
	    (secrets = secrets_of(call, &order)) == NULL)
		return;
	json_t *tokens = json_object();
	for (size_t i = 0; i < recipients->n; i++) {
		const struct logged_contact *contact = &recipients->at[i].contact;
		if (!contact_is_warned_at(contact, order.created_ms))
			continue;
		link_token_issue(text, &order.id, contact->address, secrets);
		json_object_setn_new(tokens, (const char *)contact->address.data,
		    contact->address.len, json_string(text));
	}
	if (json_object_size(tokens) > 0)
		json_object_set(event, "cancel_tokens", tokens);
	json_decref(tokens);
}

/* Set link->numbers to those of `numbers` that belong to the link. A number does if the link's
 * address was its contact when the order was placed, or in the CONTACT_DAYS before. */
static enum status
select_numbers(
    struct cancel_link *link, struct http_call *call, const struct subject *numbers, size_t n)
{
	const uint64_t ordered_ms = link->view.order.created_ms;
	enum status status = OK;
	struct recipients all;

	link->numbers = arena_alloc(&call->arena, n * sizeof *numbers);
	for (size_t i = 0; i < n && status == OK; i++) {
		status = history_values_contacts(&all, call->service, &call->arena, numbers[i].tn);
		for (size_t k = 0; k < all.n; k++) {
			const struct logged_contact *contact = &all.at[k].contact;
			if (!contact_is_warned_at(contact, ordered_ms) ||
			    !link_token_is_for(&link->token, contact->address, link->secrets))
				continue;
			link->numbers[link->n_numbers++] = numbers[i];
			link->was_current_contact |=
			    contact->until_ms == 0 || contact->until_ms > ordered_ms;
			break;
		}
	}
	return status;
}

/* Make the view show the order as canceled, by the step that took the link's first number out of
 * it. The order itself may have gone on with its other numbers. */
static void
note_removal(struct cancel_link *link)
{
	struct port_view *view = &link->view;
	size_t at = view->n_removed;

	view->order.state = ORDER_CANCELED;
	for (const struct port_step *step = view->last; step != NULL; step = step->earlier) {
		at -= step->n_removed;
		for (size_t i = at; i < at + step->n_removed && link->n_numbers > 0; i++) {
			if (tn_compare(view->removed[i].tn, link->numbers[0].tn) != 0)
				continue;
			memcpy(view->order.reason, step->reason, sizeof step->reason);
			view->order.ended_by = step->ended_by;
		}
	}
}

/* Verify a token, and find its order and numbers.
 * @return OK; ERR_NOT_FOUND: the token is wrong; an error of the store. */
static enum status
resolve(struct cancel_link *link, struct http_call *call, const char *text)
{
	struct port_reader reader = port_reader_of(call, true);
	const struct port_order *order = &link->view.order;

	if (text == NULL || !link_token_parse(&link->token, text))
		return ERR_NOT_FOUND;
	/* Verify the token first. A forged one must neither cost a read nor reveal whether its
	 * order exists. */
	link->secrets = call->serving->secrets;
	while (link->secrets != NULL && !link_token_is_genuine(&link->token, link->secrets))
		link->secrets = link->secrets->newer;
	if (link->secrets == NULL)
		return ERR_NOT_FOUND;
	enum status status = port_view_read(&link->view, &reader, &link->token.order, UINT64_MAX);
	if (status != OK)
		return status;
	if (link->secrets->version != order->secrets_version)
		return ERR_NOT_FOUND;
	/* A large order is ported in parts, and the authority may have stopped it after the
	 * contact's numbers had moved. For this contact, the order is then completed. */
	if (order->state >= ORDER_OPEN_STATES && order->state != ORDER_COMPLETED)
		status = select_numbers(link, call, link->view.ported, link->view.n_ported);
	if (status != OK || link->n_numbers > 0) {
		link->view.order.state = ORDER_COMPLETED;
		return status;
	}
	status = select_numbers(link, call, order->numbers, order->n_numbers);
	link->has_ended = link->n_numbers == 0 ||
	    (order->state >= ORDER_OPEN_STATES && order->state != ORDER_COMPLETED);
	if (status == OK && link->n_numbers == 0) {
		status = select_numbers(link, call, link->view.removed, link->view.n_removed);
		note_removal(link);
	}
	if (status == OK)
		status = port_view_read_details(&link->view, call);
	return status == OK && link->n_numbers == 0 ? ERR_NOT_FOUND : status;
}

/* @return NULL: the call is refused. */
static struct cancel_link *
read_link(struct http_call *call, const char *text)
{
	struct cancel_link *link = arena_alloc(&call->arena, sizeof *link);
	const enum status status = resolve(link, call, text);

	/* A registrar that is not ready may not know the order yet. It answers that it is not
	 * ready, rather than that the link is invalid. */
	if (status == ERR_NOT_FOUND && !status_check_ready(call))
		return NULL;
	if (status == ERR_NOT_FOUND)
		http_refuse(call, 404, ERROR_CODE_NO_ORDER, NULL,
		    "the link is incomplete or has expired: to stop a port, tell your carrier");
	else if (status != OK)
		http_fail(call, status, NULL);
	return status == OK ? link : NULL;
}

/* Make a JSON object of the schema Cancellation in doc/openapi.yaml. */
static json_t *
describe(const struct cancel_link *link, struct http_call *call)
{
	static const char *const shown[] = { "to", "consent_at", "due", "activation", "next",
		"waiting" };
	json_t *out = http_describe_numbers(link->numbers, link->n_numbers);
	const enum order_state state = link->view.order.state;

	json_object_set_new(out, "state", json_string(order_state_names[state]));
	port_describe_allowed(out, call, &link->view.order);
	if (!link->was_current_contact)
		return out;
	if (state >= ORDER_OPEN_STATES) {
		json_object_update_new(
		    out, json_pack("{so*}", "cause", port_describe_cause(&link->view.order)));
		return out;
	}
	json_t *order = port_view_describe(&link->view, call);
	for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++) {
		json_t *value = json_object_get(order, shown[i]);
		if (value != NULL)
			json_object_set(out, shown[i], value);
	}
	json_decref(order);
	return out;
}

void
http_read_link(struct http_call *call)
{
	const struct cancel_link *link = read_link(call, http_header(call, "E164-Link"));

	if (link != NULL)
		http_reply(call, 200, describe(link, call));
}

/* Answer a cancellation that has nothing to do, or that the order does not allow. */
static void
reply_unchanged(struct http_call *call, const struct cancel_link *link)
{
	const struct port_order *order = &link->view.order;

	if (link->has_ended)
		http_reply(call, 200, describe(link, call));
	else
		port_refuse_step(call, order, port_obstacle(call, order, VERB_CANCEL),
		    "it is too late to cancel the port: tell your carrier");
}

static void
reply_canceled(struct http_call *call)
{
	struct cancel_link *link = call->state;
	struct port_order *order = &link->view.order;

	if (call->change->answer.error_code != ERROR_CODE_ORDER_STATE) {
		order->state = ORDER_CANCELED;
		order->ended_by = PARTY_SUBSCRIBER;
		http_change_reply(call, 200, describe(link, call));
		return;
	}
	/* The order has changed since it was read. */
	link = read_link(call, json_string_value(json_object_get(call->body, "token")));
	if (link != NULL)
		reply_unchanged(call, link);
}

void
http_confirm_link(struct http_call *call)
{
	char text[sizeof "id=" + ACTION_TEXT];
	char id[ACTION_TEXT];
	struct cancel_link *link;
	const char *token;

	if (!http_unpack(call, "{ss}", "token", &token) || (link = read_link(call, token)) == NULL)
		return;
	if (link->has_ended || !order_has_links(&link->view.order)) {
		reply_unchanged(call, link);
		return;
	}
	http_change_create(call, CHANGE_BY_LINK);
	snprintf(text, sizeof text, "id=%s", action_format(id, &link->token.order));
	for (size_t i = 0; i < link->n_numbers; i++)
		http_change_add_txt(call, SECTION_UPDATE,
		    subject_owner(link->numbers[i], "_port", ""), CLASS_IN, 0, text);
	call->state = link;
	http_submit_then(call, reply_canceled);
}
