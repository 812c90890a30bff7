/*
 * Two fast paths for imports: requests whose records are already present, and
 * new numbers that the rules are certain to accept. Any thread may call this.
 *
 * Adding an existing record changes nothing (RFC 2136 3.4.2.2). A record counts
 * as present only if its data are byte-identical and its TTL is the same;
 * otherwise the rules would change it.
 */
#include "rules/import_check.h"

#include "dns/rdata.h"
#include "model/scope.h"
#include "rules/holder.h"
#include "rules/pool_rule.h"

/* A name of the request and its stored records. */
struct already_present_name {
	struct blob owner;
	struct blob own; /* explicit ones */
	/* it has explicit records, and adding more implies no change */
	bool is_good;
};

/* Whether the rules might give the name the ocn= of its block
 * (implied_changes.h). */
static bool
may_get_holder(const struct already_present_name *name)
{
	struct rrset rrset;
	struct blob ocn;

	return !attribute_in(name->own, ATTRIBUTE_OCN, &ocn) &&
	    !rrsets_have_cut(name->own) &&
	    !rrset_find(name->own, TYPE_CNAME, &rrset) &&
	    name_classify(name->owner).kind == NAME_NUMBER;
}

static enum status
name_load(struct already_present_name *name, struct arena *arena,
    const struct view *view, struct blob owner)
{
	enum scope scope = owner_scope(owner);
	struct node node;

	*name = (struct already_present_name){ .owner = owner };
	if (scope != SCOPE_PUBLIC && scope != SCOPE_WHOIS)
		return OK;
	arena_reset(arena);
	enum status status = view->get(view->arg, owner, arena, &node);
	if (status != OK)
		return status;
	name->own = node.rrsets;
	name->is_good = name->own.len > 0 &&
	    (scope == SCOPE_WHOIS || !may_get_holder(name));
	return OK;
}

static bool
has_record(const struct already_present_name *name, const struct request_rr *rr)
{
	struct rrset rrset;
	struct blob rdata;

	if (rr->rclass != CLASS_IN || rr->type == TYPE_SOA ||
	    !rrset_find(name->own, rr->type, &rrset) || rrset.ttl != rr->ttl)
		return false;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (blob_equal(rdata, rr->rdata))
			return true;
	}
	return false;
}

enum status
request_is_already_present(bool *out, struct arena *arena,
    const struct view *view, const struct request *request)
{
	struct already_present_name name = { .is_good = false };

	*out = false;
	for (size_t i = 0; i < request->n_prereqs; i++) {
		/* _force has no effect if nothing changes */
		if (name_classify(request->prereqs[i].owner).kind != NAME_FORCE)
			return OK;
	}
	for (size_t i = 0; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		if (i == 0 || !blob_equal(rr->owner, name.owner)) {
			enum status status = name_load(&name, arena, view,
			    rr->owner);
			if (status != OK)
				return status;
		}
		if (!name.is_good || !has_record(&name, rr))
			return OK;
	}
	*out = true;
	return OK;
}

/* --- vacant numbers: each test names the rule that would refuse */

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
	    /* aging_permit */
	    !holder.ages &&
	    /* pool_rule_length; the work of port_apply for extensions */
	    (digits.max == 0 || digits.max == tn_count(class->tn)) &&
	    /* delegation_check, dname_rule_check */
	    !write_set->view->is_delegated(write_set->view->arg, class->tn);
	return OK;
}

bool
vacancy_accepts(const struct request_rr *rr)
{
	const enum name_kind kind = name_classify(rr->owner).kind;
	struct attribute attribute;
	struct reason reason;
	enum error_code error_code;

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
		return attribute_check(&attribute, kind, &error_code,
			   &reason) == OK;
	default:
		return false;
	}
}
