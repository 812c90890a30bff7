/*
 * Compares the new NAPTR records of a name with the call routes of the block or
 * number around it. The engine thread calls this.
 */
#include "judge/route_rule.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "enum/inherit.h"
#include "judge/holder.h"

/* The NAPTR records of a name; none if it has no such RRset. */
static struct blob
naptrs_in(struct blob rrsets)
{
	struct rrset rrset = { .count = 0 };

	(void)rrset_find(rrsets, TYPE_NAPTR, &rrset);
	return rrset.rdatas;
}

/* Whether a name says itself where its calls go. */
static bool
has_own_route(struct blob rrsets)
{
	struct blob rdata;

	for (struct blob rest = naptrs_in(rrsets);
	     rrset_next_rdata(&rest, &rdata);) {
		if (inherit_subject(TYPE_NAPTR, rdata) == INHERIT_CALLS)
			return true;
	}
	return attribute_in(rrsets, ATTRIBUTE_ROUTE, &rdata) ||
	    attribute_in(rrsets, ATTRIBUTE_LRN, &rdata);
}

/* Whether one of a name's records hides a call route.
 * @param rank out: their order and preference. */
static bool
hides_route(struct blob own, struct blob around, uint32_t *rank)
{
	struct blob route;
	struct blob rdata;

	for (around = naptrs_in(around); rrset_next_rdata(&around, &route);) {
		if (inherit_subject(TYPE_NAPTR, route) != INHERIT_CALLS)
			continue;
		*rank = get_u32(route.data);
		for (struct blob rest = naptrs_in(own);
		     rrset_next_rdata(&rest, &rdata);) {
			if (get_u32(rdata.data) == *rank)
				return true;
		}
	}
	return false;
}

/* Find the name that a number or block inherits from: the one that gives it its
 * holder, or a smaller block that names no holder. */
static enum status
find_source(struct draft_name **out, struct draft *draft,
    struct draft_name *name, const struct holder *around)
{
	const uint32_t blocks = draft_wildcards(draft, name);
	enum status status = OK;

	*out = NULL;
	for (size_t n = draft_digits(name).len / 2 - 1;
	     2 * n >= around->prefix_len && status == OK && *out == NULL; n--) {
		struct owner star;
		if ((blocks >> n & 1) == 0)
			continue;
		owner_set(&star, (struct blob){ name->owner.data, 2 * n });
		ensure(owner_push(&star, "*", 1) == OK);
		status = draft_get(out, draft, owner_blob(&star));
		if (status == OK && (*out)->now.rrsets.len == 0)
			*out = NULL;
	}
	if (*out == NULL)
		*out = around->by;
	return status;
}

static enum status
check_name(struct judgement *judgement, struct draft_name *name)
{
	const struct view *view = judgement->env->view;
	struct holder holder;
	struct holder around;
	struct draft_name *source;
	struct node served;
	uint32_t rank;

	enum status status = holder_find(&holder, &judgement->draft, name, NOW);
	if (status == OK)
		status = holder_find_around(&around, &judgement->draft, name,
		    NOW);
	if (status != OK || around.by == NULL || !holder_same(&holder, &around))
		return status;
	status = find_source(&source, &judgement->draft, name, &around);
	if (status != OK)
		return status;
	struct blob routes = source->now.rrsets;
	if (!has_own_route(routes)) {
		view->get_answer(view->arg, source->owner, judgement->arena,
		    &served);
		routes = served.inherited;
	}
	if (!hides_route(name->now.rrsets, routes, &rank))
		return OK;
	if (judgement->insists || name->is_taken_back) {
		judgement_warn(judgement, name->change, name->owner,
		    "its NAPTR with order %u and preference %u hides the call "
		    "route of its block",
		    rank >> 16, rank & 0xffffu);
		return OK;
	}
	return judgement_refuse_name(judgement, name->change,
	    CAUSE_INVALID_VALUE, name->owner,
	    "a NAPTR with order %u and preference %u would hide the call route "
	    "of its block: choose another preference, or insist (--force)",
	    rank >> 16, rank & 0xffffu);
}

enum status
route_rule_check(struct judgement *judgement)
{
	enum status status = OK;

	/* names that the loop touches are put in front of the list */
	for (struct draft_name *name = judgement->draft.names;
	     name != NULL && status == OK; name = name->next) {
		if (!name->is_written)
			continue;
		const enum name_kind kind = draft_class(name)->kind;
		const struct blob naptrs = naptrs_in(name->now.rrsets);
		if ((kind == NAME_NUMBER || kind == NAME_BLOCK) &&
		    naptrs.len > 0 && !has_own_route(name->now.rrsets) &&
		    (has_own_route(name->before.rrsets) ||
			!blob_equal(naptrs, naptrs_in(name->before.rrsets))))
			status = check_name(judgement, name);
	}
	return status;
}
