/* Records in the history that a port was refused, if the number's holder may have caused that. */
#include "rules/porting/refused_port.h"

#include "dns/rdata.h"
#include "rules/access/quota_rule.h"
#include "rules/numbering/aging_rule.h"
#include "rules/numbering/holder.h"
#include "rules/porting/order_command.h"

#include <string.h>

static bool
may_be_caused_by_holder(const struct outcome *refusal)
{
	switch (refusal->error_code) {
	case ERROR_CODE_LOCKED:
	case ERROR_CODE_ORDER_OPEN:
	case ERROR_CODE_PIN_WRONG:
	case ERROR_CODE_AGING:
	case ERROR_CODE_OVERLAP:
		return tn_count(refusal->subject.tn) > 0;
	default:
		return false;
	}
}

/* Look for _dryrun in the request itself. A wrong PIN ends the validation before the prerequisites
 * are evaluated, so the outcome's is_dry may not be set. */
static bool
is_dry_run(const struct request *request)
{
	for (size_t i = 0; i < request->n_prereqs; i++) {
		if (name_classify(request->prereqs[i].owner).kind == NAME_DRY_RUN)
			return true;
	}
	return false;
}

/* Choose the number for the event. That is `named`, the number that the refusal is about, if the
 * request ports it. Otherwise it is the first number of the port.
 * @return false if the request is not a port. */
static bool
find_number(struct blob *out, const struct request *request, struct tn named)
{
	bool is_port = request->n_pin_results > 0;
	struct blob ocn;

	*out = (struct blob){ .len = 0 };
	for (size_t i = 0; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		const struct name_class class = name_classify(rr->owner);
		is_port |= order_command_has(rr);
		if (class.kind == NAME_NUMBER && rr->type == TYPE_TXT && rr->rclass == CLASS_IN &&
		    attribute_is(rr->rdata, ATTRIBUTE_OCN, &ocn) &&
		    (out->len == 0 || tn_compare(class.tn, named) == 0))
			*out = rr->owner;
	}
	return is_port && out->len > 0;
}

static void
append_event(struct arena *arena, struct blob *events, const struct history_event *event)
{
	const struct blob run = events_encode(arena, event, 1);
	uint8_t *all = arena_alloc(arena, events->len + run.len);

	if (events->len > 0)
		memcpy(all, events->data, events->len);
	memcpy(all + events->len, run.data, run.len);
	*events = (struct blob){ all, events->len + run.len };
}

enum status
refused_port_record(const struct validation *refused, const struct request *request)
{
	struct outcome *out = refused->out;
	struct outcome unused = { .error_code = ERROR_CODE_NONE };
	/* Use a fresh write set, because the refused request may have left its write set half
	 * changed. */
	struct validation clean = { .arena = refused->arena, .env = refused->env, .out = &unused };
	struct write_set_name *name;
	struct holder holder;
	struct blob number;

	if (out->validated != VALIDATED || request->actor.role != ROLE_CARRIER ||
	    refused->scope > KEY_SCOPE_PORT || !may_be_caused_by_holder(out) ||
	    is_dry_run(request) || !find_number(&number, request, out->subject.tn))
		return OK;
	validation_set_request(&clean, request);
	write_set_init(&clean.write_set, clean.arena, clean.env->view, 1);
	enum status status = quota_rule_history(&clean);
	if (status == OK)
		status = write_set_get(&name, &clean.write_set, number);
	if (status == OK)
		status = aging_find_holder(&holder, &clean, name, BEFORE);
	if (status != OK)
		return status == ERR_REFUSED ? OK : status;
	if (!ocn_is_valid(holder.ocn) || validation_acts_for(&clean, holder.ocn))
		return OK;
	struct history_event event = { .kind = EVENT_PORT_REFUSED,
		.number = write_set_class(name)->tn,
		.detail = blob_of_text(error_code_id(out->error_code)) };
	ocn_copy(event.from, holder.ocn);
	ocn_copy(event.to, validation_ocn(&clean));
	append_event(clean.arena, &out->transaction.events, &event);
	return OK;
}
