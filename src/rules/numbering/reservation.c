/* Decides who may reserve what. The engine thread calls this. */
#include "rules/numbering/reservation.h"

#include "dns/rdata.h"
#include "rules/access/lock_rule.h"
#include "rules/numbering/holder.h"

enum status
reservation_permit(struct validation *validation, struct write_set_name *name)
{
	struct holder holder;

	if (!validation_is_privileged(validation))
		return validation_refuse_name(validation, name->change, ERROR_CODE_NOT_AUTHORIZED,
		    name->owner, "only the authority reserves numbers");
	enum status status = holder_find(&holder, &validation->write_set, name, NOW);
	if (status != OK || holder.ocn.len == 0)
		return status;
	/* An import may reserve a name inside a carrier's block, because an export lists a block
	 * before the reserved names in it. */
	if (!holder.is_own && (validation->forces || validation_is_import(validation)))
		return OK;
	return validation_refuse_name(validation, name->change, ERROR_CODE_IN_USE, name->owner,
	    "%s holds it%s", validation_carrier(validation, holder.ocn),
	    holder.is_own ? ": release it first, and then force the reservation" :
			    " as part of a block: force the reservation if intended");
}

enum status
reservation_refuse(struct validation *validation, size_t at, struct blob owner,
    const struct write_set_name *reserved)
{
	struct blob why = blob_of_text("");

	(void)attribute_before(reserved, ATTRIBUTE_RESERVED, &why);
	return validation_refuse_name(validation, at, ERROR_CODE_RESERVED, owner,
	    "the authority has reserved %s (%.*s)",
	    blob_equal(owner, reserved->owner) ? "it" :
						 validation_name(validation, reserved->owner),
	    (int)why.len, (const char *)why.data);
}

/* Return the reason for the reservation that status=reserved or frozen=yes implies, or NULL. */
static const char *
implied_reason(const struct write_set_name *name, enum moment moment)
{
	struct blob value;

	if (attribute_at(name, moment, ATTRIBUTE_STATUS, &value) && blob_is(value, "reserved"))
		return "by status";
	if (lock_rule_has(name, ATTRIBUTE_FROZEN, moment))
		return "by freeze";
	return NULL;
}

static enum status
imply_at(struct validation *validation, struct write_set_name *name)
{
	struct write_set *write_set = &validation->write_set;
	struct holder holder;
	struct blob why;

	if (!validation_is_privileged(validation) || attribute_now(name, ATTRIBUTE_OCN, &why))
		return OK;
	const char *before = implied_reason(name, BEFORE);
	const char *now = implied_reason(name, NOW);
	if (before == now)
		return OK;
	if (before != NULL && attribute_now(name, ATTRIBUTE_RESERVED, &why) && blob_is(why, before))
		attribute_remove(write_set, name, ATTRIBUTE_RESERVED);
	enum status status = holder_find(&holder, write_set, name, NOW);
	if (status != OK || now == NULL || holder.by != NULL)
		return status;
	return attribute_put(write_set, name, ATTRIBUTE_RESERVED, blob_of_text(now));
}

enum status
reservation_imply(struct validation *validation)
{
	return validation_each_written(validation, imply_at);
}

enum status
reservation_warn_around(struct validation *validation)
{
	const struct request *request = validation->request;

	for (size_t i = 0; i < request->n_changes; i++) {
		const struct request_rr *rr = &request->changes[i];
		struct holder holder;
		struct blob why;
		if (rr->rclass != CLASS_NONE || rr->type != TYPE_TXT ||
		    !(blob_is(rr->rdata, "\010reserved") ||
			attribute_is(rr->rdata, ATTRIBUTE_RESERVED, &why)))
			continue;
		struct write_set_name *name = write_set_peek(&validation->write_set, rr->owner);
		if (name == NULL)
			continue;
		if (!name_is_subject(write_set_class(name)->kind))
			continue;
		const enum status status = holder_find(&holder, &validation->write_set, name, NOW);
		if (status != OK)
			return status;
		if (holder.is_reserved && !holder.is_own)
			validation_warn(validation, WARNING_CODE_STILL_RESERVED, name->owner,
			    "it stays reserved, because %s is: cancel that reservation too",
			    validation_name(validation, holder.by->owner));
	}
	return OK;
}
