/*
 * Removes the losing carrier's routes and secrets from what changes hands. The
 * engine thread calls this.
 */
#include "rules/port.h"

#include "dns/rdata.h"
#include "rules/holder.h"
#include "rules/lock_rule.h"
#include "rules/numbering_rule.h"
#include "rules/pin_rule.h"
#include "rules/quota_rule.h"
#include "rules/release.h"

/* Whether the record routes calls to the holder who put it there, or says who
 * operates the number for it. */
static bool
ends_at_port(uint16_t type, struct blob rdata)
{
	struct blob value;

	return type == TYPE_NAPTR || type == TYPE_CERT || type == TYPE_URI ||
	    (type == TYPE_TXT &&
		(attribute_is(rdata, ATTRIBUTE_LRN, &value) ||
		    attribute_is(rdata, ATTRIBUTE_ROUTE, &value) ||
		    attribute_is(rdata, ATTRIBUTE_OTC, &value)));
}

static bool
ends_at_transfer(uint16_t type, struct blob rdata)
{
	return type != TYPE_NUMBERING && !record_is_annotation(type, rdata);
}

/* Remove records, except those that the request added. */
static void
drop_old(struct validation *validation, struct write_set_name *name,
    bool (*ends)(uint16_t type, struct blob rdata))
{
	write_set_decode(&validation->write_set, name);
	for (struct write_set_rrset *set = name->sets, *next; set != NULL;
	     set = next) {
		next = set->next; /* unlinking its last record drops set */
		for (struct write_set_record **at = &set->records;
		     *at != NULL;) {
			if (!(*at)->is_added && ends(set->type, (*at)->rdata))
				write_set_unlink(name, set, at);
			else
				at = &(*at)->next;
		}
	}
}

static void
drop_routes(struct validation *validation, struct write_set_name *name)
{
	drop_old(validation, name, ends_at_port);
}

/* Drop the routes of a name, and of those that belong to it (_sip._tcp.N). */
static enum status
drop_all_routes(struct validation *validation, struct write_set_name *name)
{
	if (name->is_renamed || name->before.rrsets.len == 0)
		return OK;
	drop_routes(validation, name);
	return release_each_below(validation, name, drop_routes);
}

enum status
port_move_extension(struct validation *validation, struct write_set_name *name,
    struct write_set_name *number)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	enum status status = OK;
	struct blob ocn;

	if (!validation_is_privileged(validation))
		status = lock_rule_frozen(validation, number->change,
		    name->owner);
	if (status != OK || name->losing.len > 0 ||
	    !attribute_now(name, ATTRIBUTE_OCN, &ocn) ||
	    !attribute_now(number, ATTRIBUTE_OCN, &ocn))
		return status;
	name->ported_with = number;
	name->is_renamed = number->is_renamed;
	attribute_remove(&validation->write_set, name, ATTRIBUTE_OCN);
	const size_t len = attribute_write(rdata, ATTRIBUTE_OCN, ocn);
	status = record_carry(&validation->write_set, name, TYPE_TXT,
	    arena_copy_blob(validation->arena, (struct blob){ rdata, len }));
	if (status == OK && write_set_class(name)->kind == NAME_NUMBER)
		status = quota_rule_port(validation, name->owner);
	return status == OK ? drop_all_routes(validation, name) : status;
}

static enum status
move_number(struct validation *validation, struct write_set_name *name)
{
	enum status status = quota_rule_port(validation, name->owner);

	if (status == OK)
		status = numbering_each_extension(validation, name,
		    port_move_extension);
	if (status != OK || name->is_renamed)
		return status;
	name->is_ordered = !validation->is_import && !name->is_removed;
	/* the authority may have imported a file that is older than a port */
	if (validation_is_privileged(validation) && !name->is_returned &&
	    !validation->is_sync && validation->order == NULL &&
	    name->before.rrsets.len > 0)
		validation_warn(validation, WARNING_CODE_HOLDER_CHANGED,
		    name->owner,
		    "%.*s held it: it goes to another carrier, and its PIN is "
		    "void",
		    (int)name->losing.len, (const char *)name->losing.data);
	return pin_rule_port(validation, name->owner);
}

static enum status
move_name(struct validation *validation, struct write_set_name *name)
{
	if (name->losing.len == 0)
		return OK;
	enum status status = drop_all_routes(validation, name);
	if (status != OK)
		return status;
	if (write_set_class(name)->kind == NAME_NUMBER)
		return move_number(validation, name);
	if (!name->is_renamed)
		drop_old(validation, name, ends_at_transfer);
	return OK;
}

enum status
port_apply(struct validation *validation)
{
	return validation_each_written(validation, move_name);
}
