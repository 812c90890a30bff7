/* The rule of delegation.h. The engine thread calls this. */
#include "judge/delegation.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "judge/holder.h"

enum { DIGIT_LABEL_LEN = 2 };

static bool
had_cut(const struct draft_name *name)
{
	return rrsets_have_cut(name->before.rrsets);
}

static bool
has_cut(const struct draft_name *name)
{
	return draft_has_type(name, TYPE_NS) ||
	    draft_has_type(name, TYPE_DNAME);
}

static enum status
refuse_held(struct judgement *judgement, const struct draft_name *cut,
    struct blob held)
{
	return judgement_refuse_name(judgement, cut->change, CAUSE_DELEGATED,
	    cut->owner, "cannot be delegated, %s is held",
	    judgement_name(judgement, held));
}

/* Refuse if the request itself leaves something held at or below the cut. */
static enum status
check_request(struct judgement *judgement, const struct draft_name *cut)
{
	for (const struct draft_name *name = judgement->draft.names;
	     name != NULL; name = name->next) {
		if (owner_is_at_or_below(name->owner, cut->owner) &&
		    holder_is_said_now(name))
			return refuse_held(judgement, cut, name->owner);
	}
	return OK;
}

/* Refuse a new zone cut if anything is held at or below it. */
static enum status
check_below(struct judgement *judgement, const struct draft_name *cut)
{
	const struct view *view = judgement->env->view;
	struct owner at = { .len = 0 };

	enum status status = check_request(judgement, cut);
	while (status == OK &&
	    view->next_below(view->arg, cut->owner, owner_blob(&at), &at)) {
		struct node node;
		status = judgement_charge(judgement, cut->change, 1);
		if (status != OK ||
		    draft_peek(&judgement->draft, owner_blob(&at)) != NULL)
			continue;
		status = view->get(view->arg, owner_blob(&at), judgement->arena,
		    &node);
		if (status == OK && holder_is_said_in(node.rrsets))
			return refuse_held(judgement, cut, owner_blob(&at));
	}
	return status;
}

/* Whether the request removes a delegation at or above the digits. */
static bool
is_taken_back(const struct judgement *judgement, struct blob digits)
{
	for (; digits.len > 0; digits.len -= DIGIT_LABEL_LEN) {
		const struct draft_name *name = draft_peek(&judgement->draft,
		    digits);
		if (name != NULL && had_cut(name) && !has_cut(name))
			return true;
	}
	return false;
}

static enum status
refuse_delegated(struct judgement *judgement, const struct draft_name *name)
{
	return judgement_refuse_name(judgement, name->change, CAUSE_DELEGATED,
	    name->owner, "is delegated to another registry");
}

/* Refuse a new holder, or a new rest, below a delegation. */
static enum status
check_above(struct judgement *judgement, struct draft_name *name)
{
	const struct view *view = judgement->env->view;
	struct tn digits = draft_class(name)->tn;
	size_t len = DIGIT_LABEL_LEN * (size_t)tn_count(digits);

	ensure(len > 0 && len <= name->owner.len);
	if (!view->is_delegated(view->arg, digits) ||
	    is_taken_back(judgement, (struct blob){ name->owner.data, len }))
		return OK;
	return refuse_delegated(judgement, name);
}

static enum status
check_name(struct judgement *judgement, struct draft_name *name)
{
	enum name_kind kind = draft_class(name)->kind;

	if (kind != NAME_NUMBER && kind != NAME_BLOCK)
		return OK;
	/* only the authority changes a delegation, also inside a carrier's
	 * block */
	if (had_cut(name) && !judgement_overrules(judgement))
		return refuse_delegated(judgement, name);
	if (has_cut(name) && !had_cut(name))
		return check_below(judgement, name);
	bool is_new = holder_is_said_now(name) &&
	    !holder_is_said_in(name->before.rrsets);
	return is_new ? check_above(judgement, name) : OK;
}

enum status
delegation_check(struct judgement *judgement)
{
	for (struct draft_name *name = judgement->draft.names; name != NULL;
	     name = name->next) {
		if (!name->is_named)
			continue;
		enum status status = check_name(judgement, name);
		if (status != OK)
			return status;
	}
	return OK;
}
