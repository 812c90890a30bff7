/*
 * Adds the records that a request implies, and checks that a name's new NAPTR
 * records neither conflict nor hide an inherited call route. The engine thread
 * calls this.
 */
#include "rules/implied_changes.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/inherit.h"
#include "model/lrn.h"
#include "model/naptr.h"
#include "rules/holder.h"
#include "rules/reservation.h"

/* --- inherited call routes */

/* The NAPTR records of a name; none if it has no such RRset. */
static struct blob
naptrs_in(struct blob rrsets)
{
	struct rrset rrset = { .count = 0 };

	(void)rrset_find(rrsets, TYPE_NAPTR, &rrset);
	return rrset.rdatas;
}

/* Whether a name has an explicit call route. */
static bool
has_own_route(struct blob rrsets)
{
	struct blob rdata;

	for (struct blob rest = naptrs_in(rrsets);
	     rrset_next_rdata(&rest, &rdata);) {
		if (inherit_category(TYPE_NAPTR, rdata) == CATEGORY_CALL_ROUTE)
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
		if (inherit_category(TYPE_NAPTR, route) != CATEGORY_CALL_ROUTE)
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

/* Find the name that a number or block inherits from: the one that determines
 * its holder, or a smaller block without a holder. */
static enum status
find_source(struct write_set_name **out, struct write_set *write_set,
    struct write_set_name *name, const struct holder *around)
{
	const uint32_t blocks = write_set_wildcards(write_set, name);
	enum status status = OK;

	*out = NULL;
	for (size_t n = write_set_digits(name).len / 2 - 1;
	     2 * n >= around->prefix_len && status == OK && *out == NULL; n--) {
		struct owner asterisk;
		if ((blocks >> n & 1) == 0)
			continue;
		owner_set(&asterisk, (struct blob){ name->owner.data, 2 * n });
		ensure(owner_push(&asterisk, "*", 1) == OK);
		status = write_set_get(out, write_set, owner_blob(&asterisk));
		if (status == OK && (*out)->now.rrsets.len == 0)
			*out = NULL;
	}
	if (*out == NULL)
		*out = around->by;
	return status;
}

static enum status
check_name(struct validation *validation, struct write_set_name *name)
{
	const struct view *view = validation->env->view;
	struct holder holder;
	struct holder around;
	struct write_set_name *source;
	struct node served;
	uint32_t rank;

	enum status status = holder_find(&holder, &validation->write_set, name,
	    NOW);
	if (status == OK)
		status = holder_find_around(&around, &validation->write_set,
		    name, NOW);
	if (status != OK || around.by == NULL || !holder_same(&holder, &around))
		return status;
	status = find_source(&source, &validation->write_set, name, &around);
	if (status != OK)
		return status;
	struct blob routes = source->now.rrsets;
	if (!has_own_route(routes)) {
		view->get_answer(view->arg, source->owner, validation->arena,
		    &served);
		routes = served.inherited;
	}
	if (!hides_route(name->now.rrsets, routes, &rank))
		return OK;
	if (validation->forces || name->is_reverted) {
		validation_warn(validation, WARNING_CODE_ROUTE_HIDDEN,
		    name->owner,
		    "its NAPTR with order %u and preference %u hides the call "
		    "route of its block",
		    rank >> 16, rank & 0xffffu);
		return OK;
	}
	return validation_refuse_name(validation, name->change,
	    ERROR_CODE_INVALID_VALUE, name->owner,
	    "a NAPTR with order %u and preference %u would hide the call route "
	    "of its block: choose another preference, or use --force",
	    rank >> 16, rank & 0xffffu);
}

enum status
route_rule_check(struct validation *validation)
{
	enum status status = OK;

	/* names loaded during the loop are prepended, so it skips them */
	for (struct write_set_name *name = validation->write_set.names;
	     name != NULL && status == OK; name = name->next) {
		if (!name->is_written)
			continue;
		const enum name_kind kind = write_set_class(name)->kind;
		const struct blob naptrs = naptrs_in(name->now.rrsets);
		if ((kind == NAME_NUMBER || kind == NAME_BLOCK) &&
		    naptrs.len > 0 && !has_own_route(name->now.rrsets) &&
		    (has_own_route(name->before.rrsets) ||
			!blob_equal(naptrs, naptrs_in(name->before.rrsets))))
			status = check_name(validation, name);
	}
	return status;
}

/* Add a record that the registry generates. */
static enum status
put(struct validation *validation, struct write_set_name *name, uint16_t type,
    uint32_t ttl, const uint8_t *rdata, size_t len)
{
	const struct record record = { .type = type,
		.ttl = ttl,
		.rdata = { arena_copy(validation->arena, rdata, len), len } };

	enum status status = write_set_put(&validation->write_set, name,
	    &record);
	if (status != ERR_FULL)
		return status;
	return validation_refuse_name(validation, name->change,
	    ERROR_CODE_LIMIT, name->owner,
	    "no space for the record that goes with an attribute");
}

/* The TTL of an RRset, or `otherwise` if there is none. */
static uint32_t
ttl_of(struct validation *validation, struct write_set_name *name,
    uint16_t type, uint32_t otherwise)
{
	const struct write_set_rrset
	    *set = write_set_find(&validation->write_set, name, type);

	return set == NULL ? otherwise : set->ttl;
}

static bool
has_record(const struct write_set_rrset *set, struct blob rdata)
{
	if (set == NULL)
		return false;
	const struct write_set_record *record = set->records;
	while (record != NULL && !blob_equal(record->rdata, rdata))
		record = record->next;
	return record != NULL;
}

/* Keep the NAPTR record derived from lrn= in sync with it. */
static enum status
follow_lrn(struct validation *validation, struct write_set_name *name)
{
	const struct tn tn = write_set_class(name)->tn;
	uint8_t rdata[LRN_RDATA_MAX];
	struct blob before = { .data = NULL };
	struct blob now = { .data = NULL };

	if (!attribute_before(name, ATTRIBUTE_LRN, &before) ||
	    !lrn_is_valid(before))
		before.len = 0;
	if (!attribute_now(name, ATTRIBUTE_LRN, &now) || !lrn_is_valid(now))
		now.len = 0;
	if (before.len > 0 && !blob_equal(before, now))
		write_set_remove(&validation->write_set, name, TYPE_NAPTR,
		    (struct blob){ rdata, lrn_naptr(rdata, before, tn) });
	if (now.len == 0)
		return OK;
	if (!lrn_fits(now, tn))
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_INVALID_VALUE, name->owner,
		    "it has no whole country code: give lrn= with + and one");
	size_t len = lrn_naptr(rdata, now, tn);
	const struct write_set_rrset
	    *set = write_set_find(&validation->write_set, name, TYPE_NAPTR);
	if (has_record(set, (struct blob){ rdata, len }))
		return OK;
	uint32_t ttl = ttl_of(validation, name, TYPE_NAPTR,
	    ttl_of(validation, name, TYPE_TXT, 0));
	return put(validation, name, TYPE_NAPTR, ttl, rdata, len);
}

/* An RRset to which this request added a record, or NULL. */
static const struct write_set_rrset *
added_set(const struct write_set_name *name)
{
	for (const struct write_set_rrset *set = name->sets; set != NULL;
	     set = set->next) {
		for (const struct write_set_record *record = set->records;
		     record != NULL; record = record->next) {
			if (record->is_added)
				return set;
		}
	}
	return NULL;
}

/*
 * Copy the block's ocn= to a number inside it that gets records, or to a
 * smaller block that a carrier creates. The authority's data at a smaller block
 * (location=) imply no holder.
 */
static enum status
follow_block(struct validation *validation, struct write_set_name *name)
{
	uint8_t rdata[ATTRIBUTE_RDATA_MAX];
	struct blob ocn;

	if (write_set_class(name)->kind == NAME_BLOCK &&
	    validation_is_privileged(validation))
		return OK;
	const struct write_set_rrset *added = added_set(name);
	if (added == NULL || attribute_now(name, ATTRIBUTE_OCN, &ocn) ||
	    attribute_now(name, ATTRIBUTE_AGING_UNTIL, &ocn) ||
	    write_set_has_type(name, TYPE_NS) ||
	    write_set_has_type(name, TYPE_DNAME) ||
	    write_set_has_type(name, TYPE_CNAME))
		return OK;
	struct holder holder;
	enum status status = holder_find(&holder, &validation->write_set, name,
	    NOW);
	ocn = holder.ocn;
	if (status != OK || ocn.len == 0)
		return status;
	uint32_t ttl = ttl_of(validation, name, TYPE_TXT, added->ttl);
	return put(validation, name, TYPE_TXT, ttl, rdata,
	    attribute_write(rdata, ATTRIBUTE_OCN, ocn));
}

/* If a NAPTR record was added, check that the RRset is consistent. */
static enum status
check_naptr_set(struct validation *validation, struct write_set_name *name)
{
	const struct write_set_rrset
	    *set = write_set_find(&validation->write_set, name, TYPE_NAPTR);
	struct blob rdatas[RRSET_RECORDS_MAX];
	struct reason reason = { "" };
	bool is_added = false;
	size_t n = 0;

	/* a single record cannot contradict another */
	if (set == NULL || set->count < 2)
		return OK;
	ensure(set->count <= RRSET_RECORDS_MAX);
	for (const struct write_set_record *record = set->records;
	     record != NULL; record = record->next) {
		rdatas[n++] = record->rdata;
		is_added = is_added || record->is_added;
	}
	size_t name_len = name->owner.len + validation->env->apex->len;
	if (!is_added || naptr_check_set(rdatas, n, name_len, &reason) == OK)
		return OK;
	return validation_violation(validation, name->change,
	    ERROR_CODE_INVALID_VALUE, name->owner, "%s", reason.text);
}

static enum status
complete_name(struct validation *validation, struct write_set_name *name)
{
	enum status status = follow_block(validation, name);

	if (status == OK)
		status = reservation_imply(validation, name);
	if (status == OK)
		status = follow_lrn(validation, name);
	return status == OK ? check_naptr_set(validation, name) : status;
}

enum status
implied_changes_apply(struct validation *validation)
{
	return validation_each_written(validation, complete_name);
}
