/* The rules of release_rule.h. The engine thread calls this. */
#include "judge/release_rule.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "judge/pool_rule.h"
#include "judge/private_names.h"
#include "registry/pin.h"

#include <string.h>

static enum status
refuse_for(struct judgement *judgement, size_t at, struct blob number,
    const char *why)
{
	return judgement_refuse_name(judgement, at, CAUSE_IN_USE, number, "%s",
	    why);
}

/*
 * Find out whether a name with records needs the block or number around it: it
 * inherits something, or gets its holder there.
 * @param is_apart out: names inside this one need nothing further out.
 */
static enum status
look_inside(bool *needs, bool *is_apart, struct judgement *judgement,
    struct draft_name *name, struct blob holder)
{
	const struct view *view = judgement->env->view;
	struct blob ocn = { .len = 0 };
	struct node answer = { 0 };

	if (!holder_is_said_now(name)) {
		/* the authority's data at a smaller block need no holder, nor
		 * does a delegation */
		*needs = draft_class(name)->kind == NAME_NUMBER &&
		    draft_has_explicit(name) && !draft_has_type(name, TYPE_NS);
		return OK;
	}
	if (attribute_now(name, ATTRIBUTE_OCN, &ocn) && blob_equal(ocn, holder))
		view->get_answer(view->arg, name->owner, judgement->arena,
		    &answer);
	*needs = answer.inherited.len > 0;
	return pool_rule_has_inside(is_apart, judgement, name);
}

/* Refuse if a name with records needs the block or number. */
static enum status
check_records(struct judgement *judgement, struct draft_name *top,
    const struct holder *holder)
{
	const struct view *view = judgement->env->view;
	struct owner at = { .len = 0 };
	enum status status = OK;

	while (status == OK &&
	    view->next_below(view->arg, draft_digits(top), owner_blob(&at),
		&at)) {
		enum name_kind kind = name_classify(owner_blob(&at)).kind;
		struct draft_name *name;
		bool needs = false;
		bool is_apart = false;
		status = judgement_charge(judgement, top->change, 1);
		if (status != OK || (kind != NAME_NUMBER && kind != NAME_BLOCK))
			continue;
		status = draft_get(&name, &judgement->draft, owner_blob(&at));
		if (status == OK && name != top)
			status = look_inside(&needs, &is_apart, judgement, name,
			    holder->ocn);
		if (status == OK && needs)
			return refuse_for(judgement, top->change, name->owner,
			    "needs the block or number around it: release it "
			    "first");
		if (is_apart)
			owner_pass(&at, draft_digits(name).len);
	}
	return status;
}

static enum status
refuse_whois(struct judgement *judgement, struct blob number)
{
	struct draft_name *whois;
	struct owner owner;

	owner_set(&owner, whois_top);
	require(owner.len + number.len <= OWNER_MAX);
	memcpy(owner.bytes + owner.len, number.data, number.len);
	owner.len = (uint8_t)(owner.len + number.len);
	enum status status = draft_get(&whois, &judgement->draft,
	    owner_blob(&owner));
	if (status != OK || !draft_has_explicit(whois))
		return status;
	return refuse_for(judgement, 0, number,
	    "has whois data, and no holder without the block: release it "
	    "first");
}

static enum status
refuse_pin(struct judgement *judgement, struct blob number)
{
	struct draft_name *pin;
	struct owner owner;

	pin_owner(&owner, number);
	enum status status = draft_get(&pin, &judgement->draft,
	    owner_blob(&owner));
	if (status != OK || !draft_has_explicit(pin))
		return status;
	return refuse_for(judgement, 0, number,
	    "has a PIN or port code, and no holder without the block: release "
	    "it first");
}

enum status
release_rule_check(struct judgement *judgement, struct draft_name *name,
    const struct holder *holder)
{
	bool has_inside;

	require(holder->ocn.len > 0);
	enum status status = pool_rule_has_inside(&has_inside, judgement, name);
	if (status != OK || !has_inside)
		return status;
	if (draft_class(name)->kind == NAME_BLOCK &&
	    draft_has_type(name, TYPE_NAPTR) && !judgement->insists)
		return refuse_for(judgement, name->change, name->owner,
		    "it routes calls: insist if that is meant (--force, or the "
		    "prerequisite _force)");
	status = check_records(judgement, name, holder);
	if (status == OK)
		status = private_names_each_whois(judgement, name,
		    refuse_whois);
	if (status == OK)
		status = private_names_each_pin(judgement, name, refuse_pin);
	if (status == ERR_REFUSED)
		judgement->out->at = name->change;
	return status;
}
