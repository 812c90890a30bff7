/*
 * Limits a request that is authenticated only by a PIN to the few changes that
 * a subscriber may make. The engine thread calls this.
 */
#include "rules/access/subscriber_rule.h"

#include "dns/rdata.h"
#include "model/attribute.h"

bool
subscriber_rule_is_subscriber(const struct validation *validation)
{
	const struct request *request = validation->request;

	return request->actor.role == ROLE_NONE &&
	    (request->channel == CHANNEL_LINK ||
		(request->channel == CHANNEL_UPDATE && request->n_pin_results > 0));
}

/* Whether the change adds or deletes a value of this attribute. */
static bool
is_attribute(const struct request_rr *rr, enum attribute_id id)
{
	struct blob value;

	return rr->type == TYPE_TXT && rr->rclass != CLASS_ANY &&
	    attribute_is(rr->rdata, id, &value);
}

bool
subscriber_rule_allows(const struct request_rr *rr, struct blob *number)
{
	enum name_kind kind = name_classify(rr->owner).kind;

	*number = rr->owner;
	switch (kind) {
	case NAME_NUMBER:
		return rr->rclass == CLASS_IN && is_attribute(rr, ATTRIBUTE_LOCK);
	case NAME_WHOIS_NUMBER:
		*number = whois_subject(*number);
		return is_attribute(rr, ATTRIBUTE_CONTACT) ||
		    (rr->type == TYPE_TXT && rr->rclass == CLASS_NONE &&
			blob_is(rr->rdata, "\7contact"));
	case NAME_PIN:
	case NAME_CODE:
		*number = owner_parent(rr->owner);
		return rr->rclass == CLASS_IN || kind == NAME_CODE;
	case NAME_PORT:
		*number = owner_parent(rr->owner);
		return blob_is(rr->rdata, "\6cancel") ||
		    (rr->rdata.len > 4 && memcmp(rr->rdata.data + 1, "id=", 3) == 0);
	default:
		return false;
	}
}

enum status
subscriber_rule_permit(struct validation *validation)
{
	const struct request *request = validation->request;

	for (size_t i = 0; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		struct blob number;
		if (!subscriber_rule_allows(rr, &number) || !validation_has_pin(validation, number))
			return validation_refuse_name(validation, i, ERROR_CODE_NOT_AUTHORIZED,
			    rr->owner, SUBSCRIBER_RULE_TEXT);
	}
	return OK;
}
