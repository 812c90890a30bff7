/* The rules of dname_rule.h. The engine thread calls this. */
#include "judge/dname_rule.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "e164/e164_name.h"

static enum status
refuse(struct judgement *judgement, const struct draft_name *name,
    const char *what)
{
	return judgement_refuse_name(judgement, name->change,
	    CAUSE_TYPE_NOT_ALLOWED, name->owner, "DNAME: %s", what);
}

static enum status
refuse_below(struct judgement *judgement, const struct draft_name *name,
    struct blob below)
{
	return judgement_refuse_name(judgement, name->change, CAUSE_DELEGATED,
	    name->owner, "cannot have a DNAME, %s is below it",
	    judgement_name(judgement, below));
}

/* Refuse a DNAME with a name below it, after the request. */
static enum status
check_below(struct judgement *judgement, const struct draft_name *name)
{
	const struct view *view = judgement->env->view;
	struct owner at = { .len = 0 };

	require(name->owner.len > 0); /* everything is below the apex */
	for (const struct draft_name *other = judgement->draft.names;
	     other != NULL; other = other->next) {
		if (other != name && draft_has_explicit(other) &&
		    owner_scope(other->owner) == SCOPE_PUBLIC &&
		    owner_is_at_or_below(other->owner, name->owner))
			return refuse_below(judgement, name, other->owner);
	}
	while (view->next_below(view->arg, name->owner, owner_blob(&at), &at)) {
		enum status status = judgement_charge(judgement, name->change,
		    1);
		if (status != OK)
			return status;
		if (draft_peek(&judgement->draft, owner_blob(&at)) == NULL)
			return refuse_below(judgement, name, owner_blob(&at));
	}
	return OK;
}

static enum status
check_owner(struct judgement *judgement, const struct draft_name *name)
{
	struct rrset rrset;

	if (name->owner.len == 0)
		return refuse(judgement, name, "not at the apex");
	struct blob label = owner_last_label(name->owner);
	if (label.len == 1 && label.data[0] == '*')
		return refuse(judgement, name, "not at a wildcard");
	if (draft_has_type(name, TYPE_NS))
		return refuse(judgement, name, "not beside NS");
	return rrset_find(name->before.rrsets, TYPE_DNAME, &rrset) ?
	    OK :
	    check_below(judgement, name);
}

/* Refuse a new name below a DNAME. */
static enum status
check_above(struct judgement *judgement, const struct draft_name *name)
{
	const struct view *view = judgement->env->view;
	struct draft_name *above;
	struct tn digits = { 0 };
	size_t digits_len = e164_name_read(&digits, name->owner.data,
	    name->owner.len);
	/* one look answers for all numbers; most requests end here */
	bool is_cut = view->is_delegated(view->arg, digits);

	for (struct blob owner = owner_parent(name->owner);
	     owner.len > (is_cut ? 0 : digits_len);
	     owner = owner_parent(owner)) {
		enum status status = draft_get(&above, &judgement->draft,
		    owner);
		if (status != OK)
			return status;
		if (draft_has_type(above, TYPE_DNAME))
			return judgement_refuse_name(judgement, name->change,
			    CAUSE_DELEGATED, name->owner,
			    "is redirected by the DNAME at %s",
			    judgement_name(judgement, owner));
	}
	return OK;
}

enum status
dname_rule_check(struct judgement *judgement)
{
	for (struct draft_name *name = judgement->draft.names; name != NULL;
	     name = name->next) {
		enum status status = OK;
		if (!(name->is_named || name->is_taken_back) ||
		    !draft_has_explicit(name) ||
		    owner_scope(name->owner) != SCOPE_PUBLIC)
			continue;
		if (draft_has_type(name, TYPE_DNAME))
			status = check_owner(judgement, name);
		if (status == OK && name->owner.len > 0 &&
		    name->before.rrsets.len == 0)
			status = check_above(judgement, name);
		if (status != OK)
			return status;
	}
	return OK;
}
