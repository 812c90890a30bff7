/*
 * Finds the new numbers that the rules are certain to accept. Each test names
 * the rule that would refuse. Any thread may call this.
 */
#include "rules/import_check.h"

#include "dns/rdata.h"
#include "model/lrn.h"
#include "model/scope.h"
#include "rules/holder.h"
#include "rules/pool_rule.h"

enum status
vacancy_find(struct vacancy *out, struct write_set *write_set,
    struct write_set_name *name)
{
	const struct name_class *class = write_set_class(name);
	struct digits_range digits;
	struct holder holder;

	*out = (struct vacancy){ .is_vacant = false };
	if (class->kind != NAME_NUMBER && class->kind != NAME_BLOCK)
		return OK;
	enum status status = holder_find(&holder, write_set, name, BEFORE);
	if (status == OK)
		status = pool_lookup_digits(&digits, write_set, class->tn);
	if (status != OK)
		return status;
	out->holder = holder.ocn;
	out->is_vacant = class->kind == NAME_NUMBER &&
	    !write_set_has_explicit(name) &&
	    /* aging_permit, carrier_check */
	    !holder.ages && !holder.is_reserved &&
	    /* numbering_rule_length; the work of port_apply for extensions */
	    (digits.max == 0 || digits.max == tn_count(class->tn)) &&
	    /* delegation_check */
	    !write_set->view->is_delegated(write_set->view->arg, class->tn);
	return OK;
}

bool
vacancy_accepts(const struct request_rr *rr)
{
	const enum name_kind kind = name_classify(rr->owner).kind;
	struct attribute attribute;
	struct reason reason = { "" };
	enum error_code error_code;

	if ((kind != NAME_NUMBER && kind != NAME_WHOIS_NUMBER) ||
	    rr->rclass != CLASS_IN || rr->type != TYPE_TXT ||
	    !attribute_read(&attribute, rr->rdata))
		return false;
	if (attribute.id == ATTRIBUTE_LRN &&
	    !lrn_fits(attribute.value, name_classify(rr->owner).tn))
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
		return attribute_check(&attribute, kind, &error_code,
			   &reason) == OK &&
		    reason.text[0] == '\0';
	default:
		return false;
	}
}
