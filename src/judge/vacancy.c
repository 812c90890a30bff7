/* Each test names the rule whose refusal it excludes. */
#include "judge/vacancy.h"

#include "dns/rdata.h"
#include "judge/holder.h"
#include "judge/lengths.h"

enum status
vacancy_find(struct vacancy *out, struct draft *draft, struct draft_name *name)
{
	const struct name_class *class = draft_class(name);
	struct digits_range digits;
	struct holder holder;

	*out = (struct vacancy){ .is_vacant = false };
	if (class->kind != NAME_NUMBER && class->kind != NAME_BLOCK)
		return OK;
	enum status status = holder_find(&holder, draft, name, BEFORE);
	if (status == OK)
		status = lengths_find(&digits, draft, class->tn);
	if (status != OK)
		return status;
	out->holder = holder.ocn;
	out->is_vacant = class->kind == NAME_NUMBER &&
	    !draft_has_explicit(name) &&
	    /* rest_permit */
	    !holder.rests &&
	    /* pool_rule_length; the work of port_apply for extensions */
	    (digits.most == 0 || digits.most == tn_count(class->tn)) &&
	    /* delegation_check, dname_rule_check */
	    !draft->view->is_delegated(draft->view->arg, class->tn);
	return OK;
}

bool
vacancy_accepts(const struct request_rr *rr)
{
	const enum name_kind kind = name_classify(rr->owner).kind;
	struct attribute attribute;
	struct reason reason;
	enum cause cause;

	if ((kind != NAME_NUMBER && kind != NAME_WHOIS_NUMBER) ||
	    rr->rclass != CLASS_IN || rr->type != TYPE_TXT ||
	    !attribute_read(&attribute, rr->rdata))
		return false;
	switch (attribute.id) {
	case ATTRIBUTE_OCN:
	case ATTRIBUTE_LRN:
	case ATTRIBUTE_CNAM:
	case ATTRIBUTE_OTC:
	case ATTRIBUTE_ASSIGNEE:
	case ATTRIBUTE_ZIP:
	case ATTRIBUTE_LOCATION:
		/* change_rule_text */
		return attribute_check(&attribute, kind, &cause, &reason) == OK;
	default:
		return false;
	}
}
