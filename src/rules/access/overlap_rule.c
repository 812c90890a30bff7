/* Walks the names below a number or block that a carrier wants to allocate, to find any that belong
 * to others. The engine thread calls this. */
#include "rules/access/overlap_rule.h"

#include "rules/numbering/aging_rule.h"
#include "rules/numbering/holder.h"
#include "rules/numbering/reservation.h"

/* Refuse `name` because it overlaps `other`.
 * @param ocn the holder of `other`; empty if the records there are the authority's. */
static enum status
refuse_overlap(struct validation *validation, const struct write_set_name *name, struct blob other,
    struct blob ocn)
{
	if (ocn.len == 0)
		return validation_refuse_name(validation, name->change, ERROR_CODE_OVERLAP,
		    name->owner, "the authority has records at %s",
		    validation_name(validation, other));
	return validation_refuse_name(validation, name->change, ERROR_CODE_OVERLAP, name->owner,
	    "%s holds %s", validation_carrier(validation, ocn), validation_name(validation, other));
}

/* Read the current state of a name without adding it to the write set, because a walk may visit
 * very many names. */
static enum status
peek_below(struct write_set_name *out, struct validation *validation, struct blob owner)
{
	struct write_set_name *loaded;
	struct node node = { .rrsets.len = 0 };

	const enum status status =
	    write_set_read(&loaded, &node, &validation->write_set, owner, validation->arena);
	if (loaded != NULL)
		*out = *loaded;
	else
		*out = (struct write_set_name){ .owner = owner, .before = node, .now = node };
	return status;
}

/* Check a number below `subtree` that has records but no ocn=. If the number inherits a holder from
 * a smaller block inside `subtree`, that block gets its own check. Otherwise the records are the
 * authority's, and the request is refused. */
static enum status
check_unheld(struct validation *validation, struct write_set_name *subtree, struct blob owner)
{
	struct holder holder;

	enum status status = holder_find_at(&holder, &validation->write_set, owner, NOW);
	if (status != OK ||
	    (holder.ocn.len > 0 && write_set_digits(holder.by).len > write_set_digits(subtree).len))
		return status;
	return refuse_overlap(validation, subtree, owner, (struct blob){ .data = NULL });
}

/* Check an aging (recently released) name below `subtree`. Only that name's last holder may
 * allocate `subtree`. */
static enum status
check_aging_below(struct validation *validation, struct write_set_name *subtree, struct blob owner)
{
	struct write_set_name *name;
	struct holder last;

	enum status status = validation_charge(validation, subtree->change, WORK_PRIVATE_NAME);
	if (status == OK)
		status = write_set_get(&name, &validation->write_set, owner);
	if (status == OK)
		status = aging_find_holder(&last, validation, name, NOW);
	if (status != OK || validation_acts_for(validation, last.ocn))
		return status;
	return aging_refuse(validation, subtree->change, owner);
}

static enum status
check_one_below(struct validation *validation, struct write_set_name *subtree, struct blob owner)
{
	struct write_set_name name;
	struct blob ocn;

	enum status status = peek_below(&name, validation, owner);
	if (status != OK || !write_set_has_explicit(&name))
		return status;
	enum name_kind kind = name_classify(owner).kind;
	if (name_is_subject(kind) && attribute_now(&name, ATTRIBUTE_AGING_UNTIL, &ocn))
		return check_aging_below(validation, subtree, owner);
	if (attribute_now(&name, ATTRIBUTE_RESERVED, &ocn))
		return reservation_refuse(validation, subtree->change, subtree->owner, &name);
	if (!attribute_now(&name, ATTRIBUTE_OCN, &ocn))
		return kind == NAME_NUMBER ? check_unheld(validation, subtree, owner) : OK;
	if (!validation_acts_for(validation, ocn))
		return refuse_overlap(validation, subtree, owner, ocn);
	return OK;
}

enum status
overlap_rule_check(struct validation *validation, struct write_set_name *name)
{
	const struct view *view = validation->env->view;
	struct blob digits = write_set_digits(name);
	struct owner at = { .len = 0 };

	if (name->class.kind == NAME_BLOCK &&
	    lengths_enclose_prefix(numbering_of(name, NOW).digits, name->class.tn)) {
		const enum status status = check_one_below(validation, name, digits);
		if (status != OK)
			return status;
	}
	while (view->next_below(view->arg, digits, owner_blob(&at), &at)) {
		const struct name_class class = name_classify(owner_blob(&at));
		enum status status = validation_charge_name(validation, name->change, &class);
		/* Skip routing table entries, because they give their carrier no numbers. */
		if (status == OK && class.kind != NAME_ENTRY)
			status = check_one_below(validation, name, owner_blob(&at));
		if (status != OK)
			return status;
	}
	return OK;
}
