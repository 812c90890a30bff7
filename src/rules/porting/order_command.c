/*
 * Parses the records at _port. Together they are one step: a command that places a port order or
 * acts on one (order_command.h). The engine thread calls this.
 */
#include "rules/porting/order_command.h"

#include "base/rfc3339.h"
#include "base/text.h"
#include "dns/rdata.h"

#include <string.h>

static const char grammar[] = "expected one of TXT \"order\", \"approve\", \"reject=REASON\", "
			      "\"cancel\", \"postpone=TIME\" and \"activate\"";

/* Each read_ function below returns NULL on success, or else the error message for the client. */

static const char *
read_time(uint64_t *out, struct blob value)
{
	char text[UINT8_MAX + 1] = "";

	memcpy(text, value.data, value.len);
	/* Refuse the time 0 (the start of 1970). It stands for "no due time", so the numbers would
	 * be ported at once. */
	if (strlen(text) != value.len || !rfc3339_parse(out, text) || *out == 0)
		return RFC3339_EXPECTED;
	return NULL;
}

static const char *
read_reason(struct order_command *out, struct blob value)
{
	static const char *const reasons[] = {
#define REJECT_REASON(name) name,
#include "model/reject_reason.def"
#undef REJECT_REASON
	};

	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		out->reason = reasons[i];
		if (blob_is(value, out->reason))
			return NULL;
	}
	return "the reason of a rejection is subscriber-declined, data-mismatch, not-in-service, "
	       "suspected-fraud or other";
}

static const char *
read_text(struct blob *out, struct blob value)
{
	if (out->len > 0)
		return "the note or a claimant's field is given twice";
	if (!order_text_is_valid(value))
		return "a note or a claimant's field is a line of at most 200 bytes of UTF-8";
	*out = value;
	return NULL;
}

/* Read one attribute of a step.
 * @param verb out: the step that the attribute implies. id= and note= leave it unchanged. */
static const char *
read_attribute(struct order_command *out, enum order_verb *verb, struct attribute pair)
{
	struct port_order *given = &out->given;

	if (blob_is(pair.name, "id")) {
		const bool is_second = out->has_id;
		out->has_id = true;
		if (is_second || !action_parse(&given->id, pair.value))
			return "expected the id of one order";
		return NULL;
	}
	if (blob_is(pair.name, "note"))
		return read_text(&out->note.text, pair.value);
	if (blob_is(pair.name, "reject")) {
		*verb = VERB_REJECT;
		return read_reason(out, pair.value);
	}
	if (blob_is(pair.name, "postpone")) {
		*verb = VERB_POSTPONE;
		return read_time(&given->due_ms, pair.value);
	}
	*verb = VERB_ORDER;
	if (blob_is(pair.name, "due"))
		return read_time(&given->due_ms, pair.value);
	if (blob_is(pair.name, "activation")) {
		given->is_manual = blob_is(pair.value, "manual");
		if (!given->is_manual && !blob_is(pair.value, "automatic"))
			return "the activation is automatic or manual";
		return NULL;
	}
	for (size_t i = 0; i < CLAIMANT_FIELDS; i++) {
		if (blob_is(pair.name, claimant_fields[i].attribute))
			return read_text(&out->claimant[i], pair.value);
	}
	if (!blob_is(pair.name, "reference"))
		return "an order takes only due=, activation=, reference=, note=, claimant=, "
		       "claimant-account= and claimant-zip=";
	if (pair.value.len > ORDER_REFERENCE_MAX || !utf8_is_text(pair.value.data, pair.value.len))
		return "a reference has at most 64 bytes of UTF-8";
	memcpy(given->reference, pair.value.data, pair.value.len);
	given->reference[pair.value.len] = '\0';
	return NULL;
}

static const char *
read_record(struct order_command *out, const struct request_rr *rr)
{
	static const char *const words[] = { [VERB_ORDER] = "\005order",
		[VERB_APPROVE] = "\007approve",
		[VERB_CANCEL] = "\006cancel",
		[VERB_ACTIVATE] = "\010activate",
		[VERB_TICK] = "\004tick" };
	enum order_verb verb = VERB_NONE;
	const char *error = grammar;
	struct attribute pair;

	if (rr->type != TYPE_TXT || rr->rclass != CLASS_IN)
		return grammar;
	if (attribute_read(&pair, rr->rdata))
		error = read_attribute(out, &verb, pair);
	for (unsigned i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (words[i] != NULL && blob_is(rr->rdata, words[i])) {
			verb = i;
			error = NULL;
		}
	}
	if (out->verb == VERB_NONE)
		out->verb = verb;
	if (error == NULL && verb != VERB_NONE && verb != out->verb)
		return "a message may have only one step, such as approve or cancel";
	return error;
}

bool
order_command_has(const struct request_rr *rr)
{
	return owner_scope(rr->owner) == SCOPE_UPDATE_ONLY &&
	    name_classify(rr->owner).kind == NAME_PORT;
}

enum status
order_command_read(struct order_command *out, struct validation *validation)
{
	const struct request *request = validation->request;
	const char *error = NULL;
	size_t n = 0;

	*out = (struct order_command){ .verb = VERB_NONE };
	for (size_t i = 0; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		if (!order_command_has(rr))
			continue;
		if (n++ == 0)
			out->number = owner_parent(rr->owner);
		if (blob_equal(out->number, owner_parent(rr->owner)))
			error = read_record(out, rr);
		else
			error = "a message has one order: put all records of _port at one of its "
				"numbers";
		if (error != NULL)
			return validation_refuse(
			    validation, i, ERROR_CODE_INVALID_VALUE, "%s", error);
	}
	if (out->note.text.len > 0) {
		out->note.action = action_of(&request->id);
		out->note.time_ms = validation->env->now_ms;
		out->note.by = blob_of_text(
		    request->actor.role == ROLE_CARRIER ? request->actor.ocn : "authority");
	}
	if (n > 0 && out->verb == VERB_NONE)
		error = grammar;
	else if (out->verb == VERB_ORDER && out->has_id)
		error = "the registry chooses the id of a new order";
	else if (out->verb > VERB_ORDER && n < request->n_changes)
		error = "a step of an order needs a message of its own";
	if (error != NULL)
		return validation_refuse(validation, 0, ERROR_CODE_INVALID_VALUE, "%s", error);
	return OK;
}
