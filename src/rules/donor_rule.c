/* Maintains donor= through ports and releases. The engine thread calls this. */
#include "rules/donor_rule.h"

#include "base/text.h"
#include "rules/aging_rule.h"
#include "rules/holder.h"

enum status
donor_rule_add(struct validation *validation, struct write_set_name *name,
    struct blob ocn)
{
	struct blob old;

	if (!ocn_is_valid(ocn)) /* even with _force: it may become the holder */
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_INVALID_VALUE, name->owner,
		    "donor= is the OCN of a carrier");
	if (validation_is_privileged(validation) ||
	    (attribute_now(name, ATTRIBUTE_DONOR, &old) &&
		blob_equal(old, ocn)))
		return OK;
	return validation_refuse_name(validation, name->change,
	    ERROR_CODE_NOT_AUTHORISED, name->owner,
	    "only the authority changes donor=");
}

enum status
donor_rule_find(struct blob *out, struct validation *validation,
    struct write_set_name *name)
{
	enum status status = OK;
	struct blob date;

	*out = (struct blob){ .data = NULL };
	if (attribute_now(name, ATTRIBUTE_AGING_UNTIL, &date) &&
	    date_is_valid(date))
		status = aging_records(&name, validation, name, date);
	if (status == OK)
		(void)attribute_now(name, ATTRIBUTE_DONOR, out);
	return status;
}

/* Record the last holder as the donor if the request ports the name itself. */
static enum status
follow_port(struct validation *validation, struct write_set_name *name,
    struct blob ocn)
{
	struct holder around;
	struct blob last;

	if (name->is_removed || name->ported_with != NULL ||
	    !attribute_before(name, ATTRIBUTE_OCN, &last) ||
	    blob_equal(last, ocn) || !ocn_is_valid(last))
		return OK;
	/* Neither a successor's renaming nor the authority's assignment of an
	 * aging name is a port. */
	if (validation_is_privileged(validation) ?
		name->before_release.len > 0 :
		validation_pin_result(validation, name->owner) == NULL)
		return OK;
	enum status status = holder_find_around(&around, &validation->write_set,
	    name, NOW);
	/* a holder that fills the RRset must not prevent the port */
	if (status == OK && around.ocn.len == 0)
		(void)!attribute_put(&validation->write_set, name,
		    ATTRIBUTE_DONOR, last);
	return status;
}

/* Give a name that the request has emptied to its donor. */
static enum status
give_back(struct validation *validation, struct write_set_name *name)
{
	const struct view *view = validation->env->view;

	if (write_set_has_explicit(name) ||
	    view->is_delegated(view->arg, write_set_class(name)->tn))
		return OK;
	enum status status = attribute_put(&validation->write_set, name,
	    ATTRIBUTE_OCN, name->returns_to);
	ensure(status == OK);                  /* the name was empty */
	name->sets->records->is_added = false; /* no quota prevents a release */
	return OK;
}

static enum status
follow_name(struct validation *validation, struct write_set_name *name)
{
	struct blob donor = name->returns_to;
	const bool has_donor = attribute_now(name, ATTRIBUTE_DONOR, &donor);
	struct blob ocn;

	if (!attribute_now(name, ATTRIBUTE_OCN, &ocn)) {
		if (has_donor)
			return validation_refuse_name(validation, name->change,
			    ERROR_CODE_NOT_ALLOCATED, name->owner,
			    "donor= needs an ocn= beside it");
		return donor.len > 0 ? give_back(validation, name) : OK;
	}
	if (donor.len == 0)
		return follow_port(validation, name, ocn);
	if (blob_equal(donor, ocn))
		attribute_remove(&validation->write_set, name, ATTRIBUTE_DONOR);
	else if (!has_donor && !name->is_returned) /* released and retaken */
		return attribute_put(&validation->write_set, name,
		    ATTRIBUTE_DONOR, donor);
	return OK;
}

enum status
donor_rule_apply(struct validation *validation)
{
	return validation_each_written(validation, follow_name);
}
