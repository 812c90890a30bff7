/* Moves routes between a name and its whois data. The engine thread calls this. */
#include "rules/stock/suspension_rule.h"

#include "dns/rdata.h"
#include "model/route_template.h"
#include "model/suspension.h"
#include "rules/access/quota_rule.h"
#include "rules/numbering/holder.h"
#include "rules/numbering/lineage.h"
#include "rules/numbering/prefix_walk.h"

enum { ROUTES_MAX = 2 * RRSET_RECORDS_MAX }; /* NAPTR and TXT */

static enum status
get_whois(
    struct write_set_name **out, struct validation *validation, const struct write_set_name *name)
{
	const struct owner owner = owner_join(whois_subtree, name->owner);

	return write_set_get(out, &validation->write_set, owner_blob(&owner));
}

static const struct write_set_name *
peek_whois(const struct validation *validation, const struct write_set_name *name)
{
	const struct owner owner = owner_join(whois_subtree, name->owner);

	return write_set_peek(&validation->write_set, owner_blob(&owner));
}

static bool
was_parked(struct write_set_name *name)
{
	return name->before_parking.len > 0 || numbering_of(name, BEFORE).is_parked;
}

static enum status
set_flag(struct write_set *write_set, struct write_set_name *name, bool is_parked)
{
	struct numbering numbering = numbering_of(name, NOW);

	numbering.is_parked = is_parked;
	return numbering_put(write_set, name, &numbering);
}

/* Remove the routes of a name.
 * @param is_taken suspension_stops for all of them, or suspension_is_call_route for a stand-in.
 * @param out gets them; it has room for ROUTES_MAX. @return their count. */
static size_t
take_routes(struct record *out, struct write_set *write_set, struct write_set_name *name,
    bool (*is_taken)(uint16_t type, struct blob rdata))
{
	size_t n = 0;

	write_set_decode(write_set, name);
	struct record_cursor at = record_cursor_make(name, NOW);
	for (struct record record; record_cursor_next(&at, &record);) {
		if (!is_taken(record.type, record.rdata))
			continue;
		write_set_remove(write_set, name, record.type, record.rdata);
		out[n++] = record;
	}
	return n;
}

/* --- putting routes back */

static enum status
put_back(struct validation *validation, struct write_set_name *name, struct blob routes)
{
	struct write_set *write_set = &validation->write_set;
	struct record stand_in[ROUTES_MAX];
	enum status status = OK;
	size_t n;

	(void)take_routes(stand_in, write_set, name, suspension_is_call_route);
	const bool has_naptr = write_set_has_type(name, TYPE_NAPTR);
	const struct record *records = rrsets_list(validation->arena, routes, &n, 0);
	for (size_t i = 0; i < n && status == OK; i++) {
		status = record_carry(write_set, name, records[i].type, records[i].rdata);
		if (status == OK && records[i].type == TYPE_NAPTR && !has_naptr)
			write_set_find(write_set, name, TYPE_NAPTR)->ttl = records[i].ttl;
	}
	return status;
}

enum status
suspension_rule_unpark(struct validation *validation, struct write_set_name *name)
{
	struct write_set *write_set = &validation->write_set;
	struct write_set_name *whois;

	if (!numbering_of(name, NOW).is_parked)
		return OK;
	enum status status = get_whois(&whois, validation, name);
	if (status != OK)
		return status;
	struct blob records = name->before.rrsets;
	struct blob private = whois->before.rrsets;
	if (suspension_unpark(
		validation->arena, &records, &private, name->class.kind == NAME_BLOCK))
		name->before_parking = records;
	const struct write_set_rrset *parked = write_set_find(write_set, whois, TYPE_PARKED_ROUTES);
	if (parked != NULL && rrsets_check(parked->records->rdata) == OK)
		status = put_back(validation, name, parked->records->rdata);
	write_set_remove_type(write_set, whois, TYPE_PARKED_ROUTES);
	/* An extension may have had whois data only to park its routes. */
	if (whois->sets != NULL && whois->sets->next == NULL)
		write_set_remove_type(write_set, whois, TYPE_ACCOUNT_RECORD);
	return status == OK ? set_flag(write_set, name, false) : status;
}

enum status
suspension_rule_prepare(struct validation *validation, struct write_set_name *name)
{
	const size_t at = name->change;
	enum status status = OK;
	struct blob ocn;

	if (write_set_class(name)->kind == NAME_WHOIS_NUMBER)
		status =
		    write_set_lookup(&name, &validation->write_set, whois_subject(name->owner));
	if (status != OK || name == NULL || name->before.rrsets.len == 0 ||
	    !name_is_subject(write_set_class(name)->kind) || !numbering_of(name, NOW).is_parked)
		return status;
	if (!validation_is_privileged(validation) &&
	    !(attribute_before(name, ATTRIBUTE_OCN, &ocn) && validation_acts_for(validation, ocn)))
		return OK;
	name->change = at;
	return suspension_rule_unpark(validation, name);
}

enum status
suspension_rule_peek(
    struct write_set_name **name, struct write_set_name *copy, struct validation *validation)
{
	struct blob records = (*name)->before.rrsets;
	struct write_set_name *loaded;
	struct node whois;

	if ((*name)->is_written || !numbering_of(*name, NOW).is_parked)
		return OK;
	const struct owner owner = owner_join(whois_subtree, (*name)->owner);
	const enum status status = write_set_read(
	    &loaded, &whois, &validation->write_set, owner_blob(&owner), validation->arena);
	if (status != OK ||
	    !suspension_unpark(
		validation->arena, &records, &whois.rrsets, (*name)->class.kind == NAME_BLOCK))
		return status;
	*copy = (struct write_set_name){ .owner = (*name)->owner,
		.change = (*name)->change,
		.before.rrsets = records,
		.now.rrsets = records };
	(void)write_set_class(copy);
	*name = copy;
	return OK;
}

enum status
suspension_rule_reveal(
    struct blob *served, struct validation *validation, struct write_set_name *name)
{
	struct lineage lineage;
	struct holder holder;
	bool is_suspended = false;

	enum status status = holder_find(&holder, &validation->write_set, name, BEFORE);
	if (status != OK || holder.by == NULL ||
	    !(validation_is_privileged(validation) || validation_acts_for(validation, holder.ocn)))
		return status;
	const struct numbering numbering = numbering_of(holder.by, BEFORE);
	if (!numbering.is_parked && numbering.kind != NUMBERING_EXTENSION)
		return OK;
	status = lineage_find(&lineage, &validation->write_set, name, BEFORE);
	for (size_t i = 0; i < lineage.n && status == OK; i++) {
		if (!numbering_of(lineage.names[i], BEFORE).is_parked)
			continue;
		is_suspended = true;
		struct write_set_name *copy = arena_alloc(validation->arena, sizeof *copy);
		status = suspension_rule_peek(&lineage.names[i], copy, validation);
	}
	if (status == OK && is_suspended)
		*served = suspension_replace_routes(
		    validation->arena, *served, lineage_routes(&lineage, false, validation->arena));
	return status;
}

/* --- which names are suspended */

/* Whether the request sets suspended= in these whois data. */
static bool
sets_suspension(const struct write_set_name *whois)
{
	struct blob value;

	if (whois == NULL || !whois->is_written ||
	    !attribute_now(whois, ATTRIBUTE_SUSPENDED, &value))
		return false;
	if (whois->is_targeted)
		return attribute_is_added(whois, ATTRIBUTE_SUSPENDED);
	return !attribute_before(whois, ATTRIBUTE_SUSPENDED, &value);
}

bool
suspension_rule_begins(const struct validation *validation, const struct write_set_name *number)
{
	return number->before_parking.len == 0 && sets_suspension(peek_whois(validation, number));
}

/*
 * Find the suspended= that is in force at a name itself. Before version 2, the authority could
 * force any such text into whois data. That has no effect, because the number was never parked.
 * @param value out: empty if there is none.
 */
static enum status
find_own(struct blob *value, struct validation *validation, struct write_set_name *name)
{
	struct write_set_name *whois;
	struct blob found;

	*value = (struct blob){ .len = 0 };
	if (write_set_class(name)->kind != NAME_NUMBER ||
	    !attribute_now(name, ATTRIBUTE_OCN, &found))
		return OK;
	if (!was_parked(name) && !numbering_of(name, NOW).is_parked &&
	    name->before_release.len == 0 && !sets_suspension(peek_whois(validation, name)))
		return OK;
	const enum status status = get_whois(&whois, validation, name);
	if (status == OK && attribute_now(whois, ATTRIBUTE_SUSPENDED, &found) &&
	    suspension_is_valid(found))
		*value = found;
	return status;
}

/* Find out whether a name is the extension of a suspended number. */
static enum status
is_covered(bool *out, struct validation *validation, struct write_set_name *name)
{
	struct holder around = { .by = name };
	struct blob value = { .len = 0 };
	enum status status = OK;

	while (status == OK && value.len == 0 && around.by != NULL &&
	    numbering_of(around.by, NOW).kind == NUMBERING_EXTENSION) {
		status = holder_find_around(&around, &validation->write_set, around.by, NOW);
		if (status == OK && around.by != NULL)
			status = find_own(&value, validation, around.by);
	}
	*out = value.len > 0;
	return status;
}

/* --- parking */

/* Find out whether a number inherits a NAPTR record that a call route does not override, such as a
 * forwarding by E2U+tel. */
static enum status
inherits_other_service(bool *out, struct validation *validation, struct write_set_name *number)
{
	struct lineage lineage;
	size_t n;

	*out = false;
	const enum status status = lineage_find(&lineage, &validation->write_set, number, NOW);
	if (status != OK)
		return status;
	const struct record *routes = rrsets_list(
	    validation->arena, lineage_routes(&lineage, true, validation->arena), &n, 0);
	for (size_t i = 0; i < n; i++)
		*out |= !suspension_is_call_route(routes[i].type, routes[i].rdata);
	return OK;
}

static enum status
put_stand_in(struct validation *validation, struct write_set_name *number, struct blob value)
{
	const bool has_announcement = !blob_is(value, "yes");
	bool needs_none = true;

	enum status status =
	    has_announcement ? inherits_other_service(&needs_none, validation, number) : OK;
	if (status == OK && needs_none)
		status = attribute_put(
		    &validation->write_set, number, ATTRIBUTE_ROUTE, blob_of_text("none"));
	if (status != OK || !has_announcement)
		return status;
	struct writer w =
	    writer_make(arena_alloc(validation->arena, ROUTE_RDATA_MAX), ROUTE_RDATA_MAX);
	const char *error = route_template_encode(&w, value);
	ensure(error == NULL); /* the value has passed suspension_is_valid */
	return record_carry(
	    &validation->write_set, number, TYPE_NAPTR, (struct blob){ w.start, writer_len(&w) });
}

/* @param value the name's suspended=, or empty for an extension that only follows its number. */
static enum status
park(struct validation *validation, struct write_set_name *name, struct blob value)
{
	struct write_set *write_set = &validation->write_set;
	struct record parked = { .type = TYPE_PARKED_ROUTES };
	struct record routes[ROUTES_MAX];
	struct write_set_name *whois;

	const size_t n = take_routes(routes, write_set, name, suspension_stops);
	if (n == 0 && value.len == 0)
		return OK;
	/* The record must have data to point to, even if it is empty. */
	parked.rdata = blob_of_text("");
	enum status status = n > 0 ? rrsets_build(validation->arena, &parked.rdata, routes, n) : OK;
	if (status == OK)
		status = get_whois(&whois, validation, name);
	if (status != OK)
		return status;
	write_set_remove_type(write_set, whois, TYPE_PARKED_ROUTES);
	status = write_set_put(write_set, whois, &parked);
	if (status == OK)
		status = quota_rule_port(validation, name->owner);
	if (status == OK && value.len > 0)
		status = put_stand_in(validation, name, value);
	return status == OK ? set_flag(write_set, name, true) : status;
}

/* Refuse to take a number's stand-in for its new route. A script that writes back what DNS serves
 * would otherwise send the calls there for good. Exports have the parked routes, so the
 * authority's import means what it says. A carrier's import arrives as ordinary changes. */
static enum status
check_written_back(struct validation *validation, struct write_set_name *name)
{
	if (name->before_parking.len == 0 || !name->is_targeted || name->losing.len > 0 ||
	    validation->undo != NULL || validation->order != NULL ||
	    validation->import != IMPORT_NONE)
		return OK;
	write_set_decode(&validation->write_set, name);
	struct record_cursor at = record_cursor_make(name, NOW);
	for (struct record record; record_cursor_next(&at, &record);) {
		if (suspension_is_call_route(record.type, record.rdata) &&
		    rrsets_have(name->before.rrsets, record.type, record.rdata) &&
		    !rrsets_have(name->before_parking, record.type, record.rdata))
			return validation_refuse_name(validation, name->change,
			    ERROR_CODE_INVALID_VALUE, name->owner,
			    "it is suspended, and this route only stands in for its parked one: "
			    "leave the route out, or resume it first");
	}
	return OK;
}

/* Give one name the form that its suspension, or that of its number, asks for. */
static enum status
settle(struct validation *validation, struct write_set_name *name)
{
	bool is_below_suspended = false;
	struct blob value;
	struct blob ocn;

	enum status status = check_written_back(validation, name);
	if (status == OK)
		status = find_own(&value, validation, name);
	if (status == OK && attribute_now(name, ATTRIBUTE_OCN, &ocn))
		status = is_covered(&is_below_suspended, validation, name);
	if (status == OK)
		status = suspension_rule_unpark(validation, name);
	if (status == OK && (value.len > 0 || is_below_suspended))
		status = park(validation, name, value);
	/* The history must see the records as they were stored. */
	name->before_parking = (struct blob){ .len = 0 };
	name->scratch.is_parking_settled = true;
	return status;
}

static enum status
settle_extensions(struct validation *validation, struct write_set_name *number)
{
	struct write_set_name *below;
	struct prefix_walk walk;
	enum status status = OK;

	prefix_walk_begin(&walk, validation, number);
	while (status == OK && (below = prefix_walk_next(&walk)) != NULL) {
		if (below->scratch.is_parking_settled ||
		    numbering_of(below, NOW).kind != NUMBERING_EXTENSION)
			continue;
		status = validation_charge(validation, number->change, WORK_PRIVATE_NAME);
		if (status == OK)
			status = write_set_get(&below, &validation->write_set, below->owner);
		if (status == OK)
			status = settle(validation, below);
	}
	return prefix_walk_end(&walk, status);
}

/* Settle a name, and its extensions if its suspension begins or ends. */
static enum status
settle_family(struct validation *validation, struct write_set_name *name)
{
	if (name->scratch.is_parking_settled)
		return OK;
	const bool had_flag = was_parked(name);
	const enum status status = settle(validation, name);
	const struct numbering now = numbering_of(name, NOW);
	if (status != OK || name->class.kind != NAME_NUMBER || !numbering_has_extensions(&now) ||
	    validation->skips_extensions)
		return status;
	/* An extension's flag does not tell whether it has a suspension of its own. */
	const bool may_differ = now.kind == NUMBERING_EXTENSION || name->undo.is_reverted ?
	    had_flag || now.is_parked :
	    had_flag != now.is_parked;
	return may_differ ? settle_extensions(validation, name) : OK;
}

/* Whether a written number or block may be in the wrong form. This reads no whois data. */
static bool
may_need_settling(struct write_set_name *name)
{
	const struct numbering now = numbering_of(name, NOW);

	return now.is_parked || now.kind == NUMBERING_EXTENSION || name->before_release.len > 0 ||
	    was_parked(name);
}

enum status
suspension_rule_park(bool *has_written, struct validation *validation)
{
	enum status status = OK;

	*has_written = false;
	if (validation->env->view->version < VERSION_STOCK)
		return OK;
	/* Names loaded during the loop are prepended, so it skips them. */
	for (struct write_set_name *at = validation->write_set.names; at != NULL && status == OK;
	    at = at->next) {
		struct write_set_name *name = at;
		if (!at->is_written)
			continue;
		const enum name_kind kind = write_set_class(at)->kind;
		if (kind == NAME_WHOIS_NUMBER && sets_suspension(at))
			status =
			    write_set_get(&name, &validation->write_set, whois_subject(at->owner));
		else if (!name_is_subject(kind) || !may_need_settling(at))
			continue;
		*has_written = true;
		if (status == OK)
			status = settle_family(validation, name);
	}
	return status;
}
