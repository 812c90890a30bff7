/*
 * The routes that make and cancel port codes, order ports, and act on orders.
 * Each builds the request that doc/reference/update.md shows for nsupdate.
 */
#include "api/routes.h"

#include "api/numbers/number_edit.h"
#include "api/porting/port_outlook.h"
#include "api/porting/port_view.h"
#include "api/route_limits.h"
#include "base/rfc3339.h"
#include "base/text.h"
#include "crypto/crypto.h"
#include "dns/rdata.h"
#include "model/pin.h"
#include "rules/numbering/holder.h"
#include "rules/porting/order_command.h"

#include <string.h>

enum {
	HOUR_S = 3600,
	CODE_HOURS = 168, /* the default lifetime of a port code */
};

/* --- port codes */

/* Derive the port code that a call issues. A repeat of the call gets the same code. */
static void
derive_code(char out[CODE_LEN + 1], struct http_call *call)
{
	/* 32 characters that are not mistaken for each other */
	static const char letters[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

	http_derive(call, "port code", out, CODE_LEN);
	for (size_t i = 0; i < CODE_LEN; i++)
		out[i] = letters[(uint8_t)out[i] % (sizeof letters - 1)];
	out[CODE_LEN] = '\0';
}

static void
reply_code(struct http_call *call)
{
	struct number_edit *edit = call->state;
	uint64_t time_ms;
	char code[CODE_LEN + 1] = "";
	struct event_reader reader;

	if (call->change->answer.error_code == ERROR_CODE_UNKNOWN_OCN) {
		http_refuse(
		    call, 422, ERROR_CODE_UNKNOWN_OCN, "/for", "%s", call->change->answer.text);
		return;
	}
	if (!edit_is_accepted(edit) || !edit_read_events(edit, &reader, &time_ms))
		return;
	if (!call->is_dry_run)
		derive_code(code, call);
	json_t *result = http_describe_numbers(edit->subjects, edit->n_subjects);
	json_object_update_new(result,
	    json_pack("{ss,so}", "code", code, "expires",
		http_time(time_ms + (uint64_t)edit->ttl * 1000)));
	http_change_reply(call, 201, result);
	sec_wipe(code, sizeof code);
}

void
http_create_code(struct http_call *call)
{
	struct number_edit *edit = edit_create(call);
	json_int_t hours = CODE_HOURS;
	char text[OCN_MAX + 1 + CODE_LEN + 1];

	if (edit == NULL)
		return;
	edit->expands_blocks = true;
	if (!edit_read_numbers(edit) || !http_unpack(call, "{s?I}", "hours", &hours))
		return;
	const char *ocn = edit_read_ocn(edit, "/for", "");
	if (ocn == NULL)
		return;
	if (hours < 1 || hours > CODE_TTL_MAX / HOUR_S) {
		http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/hours",
		    "expected 1 to %d hours, not %lld", CODE_TTL_MAX / HOUR_S, (long long)hours);
		return;
	}
	edit->ttl = (uint32_t)hours * HOUR_S;
	snprintf(text, sizeof text, "%s:", ocn);
	derive_code(text + strlen(text), call);
	edit_add_text(edit,
	    (struct edit_record){
		.section = SECTION_UPDATE, .label = "_code", .rclass = CLASS_IN, .ttl = edit->ttl },
	    text);
	sec_wipe(text, sizeof text);
	edit_submit(edit, reply_code);
}

static void
reply_canceled(struct http_call *call)
{
	if (edit_is_accepted(call->state))
		http_change_reply(call, 204, NULL);
}

void
http_cancel_code(struct http_call *call)
{
	struct number_edit *edit = edit_create(call);
	struct range range;

	if (edit == NULL || !http_read_range(call, call->args[0], NULL, &range))
		return;
	edit->expands_blocks = true;
	edit_select_none(edit);
	if (!edit_select(edit, range, NULL))
		return;
	edit_add(edit,
	    (struct edit_record){ .section = SECTION_UPDATE,
		.label = "_code",
		.type = TYPE_TXT,
		.rclass = CLASS_ANY });
	edit_submit(edit, reply_canceled);
}

/* --- ports */

/* A port uses up its PIN or code, so if a client repeats a successful port, the rules report a
 * wrong PIN. If the gaining carrier already holds the number, refuse the call with that explanation
 * instead.
 * @return false: the call is refused. */
static bool
check_repeated(struct number_edit *edit, const char *to)
{
	struct http_call *call = edit->call;
	char number[SUBJECT_TEXT];
	struct number_state state;

	if (call->change->answer.error_code != ERROR_CODE_PIN_WRONG)
		return true;
	if (!http_find_state(call, edit->subjects[0], &state))
		return false;
	if (!blob_is(state.holder, to))
		return true;
	subject_format(number, edit->subjects[0]);
	return http_refuse_with(call, 409, ERROR_CODE_IN_USE,
	    json_pack("{ss+,ss}", "detail", number,
		": the gaining carrier already holds it, and the PIN or code is spent or wrong",
		"number", number));
}

static void
refuse_unreadable(struct http_call *call, enum status status)
{
	http_refuse(call, 503, ERROR_CODE_NOT_DECIDED, NULL,
	    "the request was accepted, but this registrar cannot read its result (%s): repeat it "
	    "at another registrar, with the same Idempotency-Key",
	    status_text(status));
}

static void
reply_port(struct http_call *call)
{
	struct number_edit *edit = call->state;
	struct port_reader reader = port_reader_of(call, true);
	struct history_entry entry = { .role = call->actor.role };
	struct port_view *view = edit->state;
	struct event_reader events;

	if (!check_repeated(edit, view->order.to) || !edit_is_accepted(edit) ||
	    !edit_read_events(edit, &events, &entry.time_ms))
		return;
	view->order.id = entry.action = http_action(call);
	memcpy(entry.ocn, call->actor.ocn, sizeof entry.ocn);
	port_view_add(view, &reader, &entry, events);
	view->order.numbers = edit->subjects;
	view->order.n_numbers = edit->n_subjects;
	const enum status status = port_view_read_details(view, call);
	if (status != OK) {
		refuse_unreadable(call, status);
		return;
	}
	json_t *result = port_view_describe(view, call);
	if (view->order.state != ORDER_COMPLETED)
		json_object_set_new(result, "action_id", json_null());
	edit_reply(edit, 201, result);
}

/* Add the PIN or code, if there is one, as a prerequisite. @return false: the call is refused. */
static bool
add_proof(struct number_edit *edit)
{
	struct http_call *call = edit->call;
	const json_t *pin = json_object_get(call->body, "pin");
	const json_t *code = json_object_get(call->body, "code");
	const char *field = pin != NULL ? "/pin" : "/code";

	if (pin == NULL && code == NULL)
		return true;
	if (pin != NULL && code != NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected either the subscriber's PIN, or a port code from the holder");
	const char *secret = edit_read_string(edit, pin != NULL ? pin : code, field);
	if (secret == NULL)
		return false;
	edit_add_text(edit,
	    (struct edit_record){ .section = SECTION_PREREQ,
		.label = pin != NULL ? "_pin" : "_code",
		.rclass = CLASS_IN,
		.field = field },
	    secret);
	return true;
}

/* Name the losing carrier as a prerequisite, if the body has `from`. The authority must give that
 * member, unless it forces the port. @return false: the call is refused. */
static bool
add_losing_carrier(struct number_edit *edit)
{
	struct http_call *call = edit->call;

	if (json_object_get(call->body, "from") == NULL &&
	    (call->actor.role != ROLE_AUTHORITY || edit->is_forced))
		return true;
	return edit_add_from(edit) != NULL;
}

static bool
read_due(struct http_call *call, const char *text, uint64_t *out)
{
	/* Refuse the time 0, which would mean that there is no due time, and so port at once. */
	return text == NULL || (rfc3339_parse(out, text) && *out != 0) ||
	    http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/due", RFC3339_EXPECTED);
}

static bool
read_terms(struct http_call *call, struct port_order *order)
{
	const char *activation = "automatic";
	const char *reference = "";
	const char *due = NULL;

	if (!http_unpack(call, "{s?s,s?s,s?s}", "due", &due, "activation", &activation, "reference",
		&reference))
		return false;
	order->is_manual = strcmp(activation, "manual") == 0;
	if (!order->is_manual && strcmp(activation, "automatic") != 0)
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/activation",
		    "expected automatic or manual");
	const struct blob text = blob_of_text(reference);
	if (text.len > ORDER_REFERENCE_MAX || !utf8_is_text(text.data, text.len))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, "/reference",
		    "expected a line of at most %d bytes", ORDER_REFERENCE_MAX);
	memcpy(order->reference, reference, text.len + 1);
	return read_due(call, due, &order->due_ms);
}

/* Add the TXT record "name=value" to the request, or just "name" if `value` is NULL. Its owner is
 * the label _port below the number if the caller is a subscriber, and below the apex otherwise. */
static void
add_command(struct http_call *call, const char *name, const char *value)
{
	char text[ATTRIBUTE_RDATA_MAX];

	snprintf(text, sizeof text, "%s%s%s", name, value != NULL ? "=" : "",
	    value != NULL ? value : "");
	http_change_add_txt(call, SECTION_UPDATE,
	    subject_owner((struct subject){ .tn = call->subscriber }, "_port", ""), CLASS_IN, 0,
	    text);
}

/* Add a note, or a field about the claimant (the customer who asks for the port), to the request.
 * Nothing is added if `value` is NULL.
 * @return false: the call is refused. */
static bool
add_text(struct http_call *call, const char *name, const json_t *value, const char *field)
{
	const char *text = json_string_value(value);

	if (value == NULL)
		return true;
	if (text == NULL || !order_text_is_valid(blob_of_text(text)))
		return http_refuse(call, 422, ERROR_CODE_INVALID_VALUE, field,
		    "expected a line of at most %d bytes", ORDER_TEXT_MAX);
	if (text[0] != '\0')
		add_command(call, name, text);
	return true;
}

static bool
add_note(struct http_call *call)
{
	return add_text(call, "note", json_object_get(call->body, "note"), "/note");
}

static bool
add_claimant(struct http_call *call)
{
	json_t *claimant = json_object_get(call->body, "claimant");
	char field[32];

	if (claimant != NULL &&
	    !http_check_members(call, claimant, "/claimant", "name account zip"))
		return false;
	for (size_t i = 0; i < CLAIMANT_FIELDS; i++) {
		const char *member = claimant_fields[i].member;
		snprintf(field, sizeof field, "/claimant/%s", member);
		if (!add_text(call, claimant_fields[i].attribute, json_object_get(claimant, member),
			field))
			return false;
	}
	return true;
}

void
http_port(struct http_call *call)
{
	struct number_edit *edit = edit_create(call);
	struct port_view view = { .last = NULL };
	struct port_order *order = &view.order;
	char due[RFC3339_TEXT];
	const char *to;

	if (edit == NULL)
		return;
	edit->expands_blocks = true;
	if (!edit_read_numbers(edit) || (to = edit_add_holder(edit, "/to")) == NULL ||
	    !read_terms(call, order) || !add_proof(edit) || !add_losing_carrier(edit) ||
	    !edit_add_set(edit) || !edit_expand(edit))
		return;
	ocn_copy(order->to, blob_of_text(to));
	add_command(call, "order", NULL);
	if (order->due_ms != 0) {
		add_command(call, "due", rfc3339_format(due, order->due_ms));
		/* If the due time is too far ahead, the rules attribute the error to the request's
		 * first record. Make that error point to the member `due`. */
		edit->records->field = "/due";
	}
	if (order->is_manual)
		add_command(call, "activation", "manual");
	if (order->reference[0] != '\0')
		add_command(call, "reference", order->reference);
	if (!add_claimant(call) || !add_note(call))
		return;
	edit->state = arena_copy(&call->arena, &view, sizeof view);
	http_submit_then(call, reply_port);
}

/* --- steps: approving, rejecting, canceling, postponing and activating an order */

/* The member of the body that a step requires, or NULL. */
static const char *const step_fields[VERB_ACTIVATE + 1] = {
	[VERB_REJECT] = "/reason",
	[VERB_POSTPONE] = "/due",
};

/* Answer a step that was refused. The rules know only open orders, so consult the history to tell a
 * closed order (409) from one that the caller may not see (404). */
static void
refuse_step(struct http_call *call)
{
	const struct update_answer *answer = &call->change->answer;
	const struct order_command *step = call->state;
	struct port_view view;
	struct reason closed;

	if (http_status_of(answer->error_code) == 503 || answer->advice != ADVICE_NONE) {
		http_change_refuse(call);
		return;
	}
	if (!port_view_of_path(&view, call))
		return;
	if (answer->error_code == ERROR_CODE_NO_ORDER) {
		reason_set(&closed, "the order is closed: its state is %s",
		    order_state_names[view.order.state]);
		port_refuse_step(call, &view.order, OBSTACLE_CLOSED, closed.text);
	} else if (answer->error_code == ERROR_CODE_ORDER_STATE) {
		port_refuse_step(
		    call, &view.order, port_obstacle(call, &view.order, step->verb), answer->text);
	} else {
		http_refuse(call, http_status_of(answer->error_code), answer->error_code,
		    answer->error_code == ERROR_CODE_INVALID_VALUE ? step_fields[step->verb] : NULL,
		    "%s", answer->text);
	}
}

static void
reply_step(struct http_call *call)
{
	const struct order_command *step = call->state;
	struct port_reader reader = port_reader_of(call, true);
	struct port_view view;

	if (call->change->answer.rcode != RCODE_NOERROR) {
		refuse_step(call);
		return;
	}
	enum status status = port_view_read(&view, &reader, &step->given.id,
	    call->is_dry_run ? UINT64_MAX : call->change->submission.slot);
	if (status == OK)
		status = port_view_read_details(&view, call);
	if (status != OK) {
		refuse_unreadable(call, status);
		return;
	}
	if (call->is_dry_run) {
		struct event_reader events;
		events_begin(&events, call->change->submission.outcome.dry_events);
		port_view_add(&view, &reader, &(struct history_entry){ .slot = 0 }, events);
	}
	http_change_reply(call, 200, port_view_describe(&view, call));
}

void
http_act_on_port(struct http_call *call)
{
	struct order_command step = { .verb = VERB_APPROVE };
	const char *due = NULL;
	bool is_forced = false;

	while (
	    step.verb <= VERB_ACTIVATE && strcmp(order_step_names[step.verb], call->args[1]) != 0)
		step.verb++;
	if (step.verb > VERB_ACTIVATE ||
	    !action_parse(&step.given.id, blob_of_text(call->args[0]))) {
		http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "expected the id of an order, and one of approve, reject, cancel, postpone and "
		    "activate");
		return;
	}
	const char *field = step_fields[step.verb];
	char members[32];
	snprintf(members, sizeof members, "note %s", field != NULL ? field + 1 : "");
	if (!http_check_members(call, call->body, "", members) || !add_note(call) ||
	    !http_unpack(call, "{s?s,s?s}", "reason", &step.reason, "due", &due) ||
	    !read_due(call, due, &step.given.due_ms) ||
	    !http_parameter_flag(call, "force", &is_forced))
		return;
	if (field != NULL && json_object_get(call->body, field + 1) == NULL) {
		http_refuse(call, 400, ERROR_CODE_FORMAT, field, "this is required to %s an order",
		    call->args[1]);
		return;
	}
	add_command(call, call->args[1], due != NULL ? due : step.reason);
	add_command(call, "id", call->args[0]);
	if (is_forced && step.verb == VERB_APPROVE)
		http_change_add_flag(call, "_force");
	call->state = arena_copy(&call->arena, &step, sizeof step);
	http_submit_then(call, reply_step);
}
