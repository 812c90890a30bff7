/*
 * Applies the side effects of a port: removes the old holder's routes and
 * secrets, and ports the names inside a block or number along with it. The
 * engine thread calls this.
 */
#include "rules/port.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/inherit.h"
#include "model/lrn.h"
#include "model/route_template.h"
#include "rules/aging_rule.h"
#include "rules/holder.h"
#include "rules/lock_rule.h"
#include "rules/pin_rule.h"
#include "rules/pool_rule.h"
#include "rules/quota_rule.h"
#include "rules/release.h"

/* A name that is ported with the enclosing number or block. */
struct inner_name {
	struct inner_name *next;
	struct write_set_name *name;
	struct write_set_name *records; /* see remove_old_holder */
};

/* One number or block that changes holder. */
struct port {
	struct validation *validation;
	struct write_set_name *subtree;
	struct blob from;
	bool is_renaming; /* a successor writes its own OCN */
	struct inner_name *inner;
	size_t n_inner;
};

/* --- one name */

/* Whether the record routes calls to the holder who put it there, or says who
 * operates the number for it. */
static bool
is_route(uint16_t type, struct blob rdata)
{
	struct blob value;

	return type == TYPE_NAPTR || type == TYPE_CERT || type == TYPE_URI ||
	    (type == TYPE_TXT &&
		(attribute_is(rdata, ATTRIBUTE_LRN, &value) ||
		    attribute_is(rdata, ATTRIBUTE_ROUTE, &value) ||
		    attribute_is(rdata, ATTRIBUTE_OTC, &value)));
}

/* Remove the old holder's routes. Those that the request added stay. */
static void
drop_routing(struct validation *validation, struct write_set_name *name)
{
	write_set_decode(&validation->write_set, name);
	for (struct write_set_rrset *set = name->sets, *next; set != NULL;
	     set = next) {
		next = set->next; /* unlinking its last record drops set */
		for (struct write_set_record **at = &set->records;
		     *at != NULL;) {
			if (!(*at)->is_added &&
			    is_route(set->type, (*at)->rdata))
				write_set_unlink(name, set, at);
			else
				at = &(*at)->next;
		}
	}
}

/* Find the record ocn= of a name, or NULL. */
static struct write_set_record *
ocn_record(struct validation *validation, struct write_set_name *name)
{
	struct write_set_rrset *set = write_set_find(&validation->write_set,
	    name, TYPE_TXT);
	struct write_set_record *record = set == NULL ? NULL : set->records;
	struct blob ocn;

	while (record != NULL &&
	    !attribute_is(record->rdata, ATTRIBUTE_OCN, &ocn))
		record = record->next;
	return record;
}

/*
 * Remove what belongs to the old holder from a name.
 * @param records the name itself; if it is aging, the name with its saved
 * records.
 */
static enum status
remove_old_holder(const struct port *port, struct write_set_name *name,
    struct write_set_name *records)
{
	struct validation *validation = port->validation;

	enum status status = quota_rule_port(validation, name->owner);
	if (status != OK || port->is_renaming)
		return status;
	drop_routing(validation, records);
	if (name->before.rrsets.len > 0)
		status = release_each_below(validation, name, drop_routing);
	if (status == OK)
		status = pin_rule_port(validation, name->owner);
	return status == OK ? pin_rule_void_inside(validation, name) : status;
}

/* --- the names inside */

/* Check that no lock prevents the port of an inner name. */
static enum status
check_locks(const struct port *port, const struct write_set_name *name)
{
	if (validation_is_privileged(port->validation))
		return OK;
	if (port->is_renaming)
		return lock_rule_frozen(port->validation, port->subtree->change,
		    name->owner);
	return lock_rule_port(port->validation, port->subtree, name);
}

/*
 * Port an inner name too if the old holder holds it, or was its last holder.
 * @param stays out: neither the name nor anything inside it is ported.
 */
static enum status
port_inner_name(bool *stays, struct port *port, struct write_set_name *name)
{
	struct validation *validation = port->validation;
	struct write_set_name *records = name;
	struct blob ocn = port->from; /* unless it has an ocn= of its own */
	struct blob value;
	enum status status = OK;

	if (attribute_now(name, ATTRIBUTE_AGING_UNTIL, &value))
		status = aging_records(&records, validation, name, value);
	if (status != OK)
		return status;
	if (!attribute_before(records, ATTRIBUTE_OCN, &ocn) && records != name)
		(void)attribute_now(records, ATTRIBUTE_OCN, &ocn);
	*stays = true;
	if (!blob_equal(ocn, port->from) ||
	    attribute_now(name, ATTRIBUTE_RESERVED, &value))
		return OK;
	status = check_locks(port, name);
	struct write_set_record *record = ocn_record(validation, records);
	if (status != OK || (record != NULL && record->is_added))
		return status; /* the request itself names its holder */
	if (record != NULL && records == name && validation->is_import) {
		if (validation->is_sync) /* it names all that go along */
			return OK;
		validation_warn(validation, WARNING_CODE_LEFT_BEHIND,
		    name->owner,
		    "it stays with %.*s and gets nothing from %s any more, "
		    "unless the file ports it, too",
		    (int)ocn.len, (const char *)ocn.data,
		    validation_name(validation, port->subtree->owner));
		return OK;
	}
	*stays = false;
	name->ported_with = port->subtree;
	name->change = port->subtree->change;
	if (record != NULL) {
		const struct write_set_record
		    *new_holder = ocn_record(validation, port->subtree);
		ensure(new_holder != NULL);
		record->rdata = new_holder->rdata;
		records->is_written = true;
	}
	if (++port->n_inner > PORT_INSIDE_MAX)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_TOO_LARGE, port->subtree->owner,
		    "it has more than %d edited numbers, too many for one "
		    "port: port smaller blocks inside it first, one after the "
		    "other",
		    PORT_INSIDE_MAX);
	struct inner_name *inner_name = arena_alloc(validation->arena,
	    sizeof *inner_name);
	*inner_name = (struct inner_name){ port->inner, name, records };
	port->inner = inner_name;
	return validation_charge(validation, name->change, WORK_PRIVATE_NAME);
}

static enum status
port_inner_names(struct port *port)
{
	struct validation *validation = port->validation;
	const struct view *view = validation->env->view;
	struct owner at = { .len = 0 };
	enum status status = OK;

	while (status == OK &&
	    view->next_below(view->arg, write_set_digits(port->subtree),
		owner_blob(&at), &at)) {
		enum name_kind kind = name_classify(owner_blob(&at)).kind;
		struct write_set_name *name;
		bool has_inside = false;
		bool stays = false;
		status = validation_charge(validation, port->subtree->change,
		    1);
		if (status != OK || (kind != NAME_NUMBER && kind != NAME_BLOCK))
			continue;
		status = write_set_get(&name, &validation->write_set,
		    owner_blob(&at));
		if (status == OK && name != port->subtree &&
		    write_set_has_explicit(name))
			status = port_inner_name(&stays, port, name);
		if (status == OK && stays)
			status = pool_rule_has_inside(&has_inside, validation,
			    name);
		if (has_inside)
			owner_subtree_end(&at, write_set_digits(name).len);
	}
	/* This reads the store, so do it after all checks that may refuse. */
	for (const struct inner_name *one = port->inner;
	     one != NULL && status == OK; one = one->next)
		status = remove_old_holder(port, one->name, one->records);
	return status;
}

/* --- the gaining carrier's route */

/* Whether a name says itself where calls go, if only that they go nowhere. */
static bool
has_call_route(struct validation *validation, struct write_set_name *name)
{
	const struct write_set_rrset
	    *set = write_set_find(&validation->write_set, name, TYPE_NAPTR);
	struct blob value;

	for (const struct write_set_record *one = set == NULL ? NULL :
								set->records;
	     one != NULL; one = one->next) {
		if (inherit_category(TYPE_NAPTR, one->rdata) ==
		    CATEGORY_CALL_ROUTE)
			return true;
	}
	return attribute_now(name, ATTRIBUTE_LRN, &value) ||
	    attribute_now(name, ATTRIBUTE_ROUTE, &value);
}

/* Give a ported name without a route its new holder's defaults, unless it comes
 * home to a block that routes it. */
static enum status
set_default_route(struct validation *validation, struct write_set_name *name)
{
	struct write_set *write_set = &validation->write_set;
	struct holder around = { .by = name };
	struct write_set_name *carrier;
	enum status status = OK;
	struct blob value;
	struct blob ocn;

	if (!name->is_ordered || name->is_renamed ||
	    !attribute_now(name, ATTRIBUTE_OCN, &ocn) || !ocn_is_valid(ocn))
		return OK;
	do {
		if (has_call_route(validation, around.by))
			return OK;
		status = holder_find_around(&around, write_set, around.by, NOW);
	} while (status == OK && holder_is(&around, ocn));
	const struct owner owner = ocn_owner(ocn);
	if (status != OK ||
	    (status = write_set_get(&carrier, write_set, owner_blob(&owner))) !=
		OK)
		return status;
	if (attribute_now(carrier, ATTRIBUTE_PORT_LRN, &value) &&
	    lrn_is_valid(value) && lrn_fits(value, name->class.tn))
		status = attribute_put(write_set, name, ATTRIBUTE_LRN, value);
	if (status == OK &&
	    attribute_now(carrier, ATTRIBUTE_PORT_ROUTE, &value)) {
		struct writer w = writer_make(arena_alloc(validation->arena,
						  ROUTE_RDATA_MAX),
		    ROUTE_RDATA_MAX);
		if (route_template_encode(&w, value) == NULL)
			status = write_set_put(write_set, name,
			    &(struct record){ TYPE_NAPTR,
				write_set_find(write_set, name, TYPE_TXT)->ttl,
				{ w.start, writer_len(&w) } });
	}
	if (validation->order != NULL && !has_call_route(validation, name))
		validation_warn(validation, WARNING_CODE_NO_ROUTE, name->owner,
		    "it has no route after the port: set its route or lrn");
	return status;
}

/* --- all names of the request */

static enum status
follow_holder(struct validation *validation, struct write_set_name *name)
{
	struct holder before;
	struct holder now;
	bool has_inside = false;

	enum status status = holder_find(&before, &validation->write_set, name,
	    BEFORE);
	if (status != OK || before.ocn.len == 0)
		return status; /* a number without a holder has no PIN */
	status = holder_find(&now, &validation->write_set, name, NOW);
	if (status != OK || now.ages || (now.is_reserved && now.is_own) ||
	    holder_same(&before, &now))
		return status;
	struct port port = { .validation = validation,
		.subtree = name,
		.from = before.ocn,
		.is_renaming = validation_acts_for(validation, before.ocn) &&
		    validation_pin_result(validation, name->owner) == NULL };
	if (!now.is_own) /* released, or the enclosing block is ported */
		return port.is_renaming && write_set_has_explicit(name) ?
		    OK :
		    pin_rule_void(validation, name->owner);
	name->is_ordered = !validation->is_import && !name->is_removed;
	name->is_renamed = port.is_renaming;
	/* the authority may have imported a file that is older than a port */
	if (validation_is_privileged(validation) && !name->is_returned &&
	    !validation->is_sync && validation->order == NULL &&
	    name->before.rrsets.len > 0)
		validation_warn(validation, WARNING_CODE_HOLDER_CHANGED,
		    name->owner,
		    "%.*s held it: it goes to another carrier, and its PIN is "
		    "void",
		    (int)before.ocn.len, (const char *)before.ocn.data);
	status = remove_old_holder(&port, name, name);
	if (status == OK)
		status = pool_rule_has_inside(&has_inside, validation, name);
	return status == OK && has_inside ? port_inner_names(&port) : status;
}

enum status
port_apply(struct validation *validation)
{
	enum status status = OK;

	/* Names loaded during the loop are prepended, so it skips them. No
	 * change targets them. */
	for (struct write_set_name *name = validation->write_set.names;
	     name != NULL && status == OK; name = name->next) {
		if (!name->is_targeted || !name->is_written ||
		    name->ported_with != NULL)
			continue;
		enum name_kind kind = write_set_class(name)->kind;
		if (kind == NAME_NUMBER || kind == NAME_BLOCK)
			status = follow_holder(validation, name);
	}
	return status == OK ?
	    validation_each_written(validation, set_default_route) :
	    status;
}
