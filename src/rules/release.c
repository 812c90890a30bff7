/*
 * Releases and reinstates numbers and blocks, and ends their aging. A release
 * is refused while other numbers depend on the name. The engine thread calls
 * this.
 */
#include "rules/release.h"

#include "base/check.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "model/list_mark.h"
#include "model/pin.h"
#include "rules/aging_rule.h"
#include "rules/donor_rule.h"
#include "rules/holder.h"
#include "rules/lock_rule.h"
#include "rules/open_orders.h"
#include "rules/pin_rule.h"
#include "rules/pool_rule.h"

#include <string.h>

/* A number or block that depends on the one that is being released. */
struct dependent {
	struct dependent *next;
	struct blob owner;
};

/* Refuse because of a dependent, unless release_dependents collects them. */
static enum status
refuse_for(struct validation *validation, size_t at, struct blob number,
    const char *why)
{
	if (validation->dependents == NULL)
		return validation_refuse_name(validation, at, ERROR_CODE_IN_USE,
		    number, "%s", why);
	struct dependent *dependent = arena_alloc(validation->arena,
	    sizeof *dependent);
	*dependent = (struct dependent){ *validation->dependents, number };
	*validation->dependents = dependent;
	return OK;
}

/* Clear *is_in_use if a list has written the name, and the request is the
 * authority's undo: only what a carrier has added prevents undoing a sync. */
static enum status
exempt_listed(bool *is_in_use, struct validation *validation,
    const struct write_set_name *name)
{
	struct write_set_name *mark;

	if (!*is_in_use || !validation_is_privileged(validation) ||
	    validation->request->n_changes == 0 ||
	    name_classify(validation->request->changes[0].owner).kind !=
		NAME_UNDO)
		return OK;
	const struct owner owner = owner_join(list_mark_subtree, name->owner);
	enum status status = write_set_get(&mark, &validation->write_set,
	    owner_blob(&owner));
	if (status == OK && write_set_has_explicit(mark))
		*is_in_use = false;
	return status;
}

/*
 * Find out whether a name with records depends on the enclosing block or
 * number, by inheriting records or its holder from it.
 * @param is_boundary out: the names inside this one do not depend on any name
 * that encloses it.
 */
static enum status
look_inside(bool *needs, bool *is_boundary, struct validation *validation,
    struct write_set_name *name, struct blob holder)
{
	const struct view *view = validation->env->view;
	struct blob ocn = { .len = 0 };
	struct node answer = { 0 };

	if (!holder_is_explicit_now(name)) {
		/* the authority's data at a smaller block need no holder, nor
		 * does a delegation */
		*needs = write_set_class(name)->kind == NAME_NUMBER &&
		    write_set_has_explicit(name) &&
		    !write_set_has_type(name, TYPE_NS);
		return OK;
	}
	if (attribute_now(name, ATTRIBUTE_OCN, &ocn) && blob_equal(ocn, holder))
		view->get_answer(view->arg, name->owner, validation->arena,
		    &answer);
	*needs = answer.inherited.len > 0;
	return pool_rule_has_inside(is_boundary, validation, name);
}

/* Refuse if a name with records depends on the block or number. */
static enum status
check_records(struct validation *validation, struct write_set_name *subtree,
    const struct holder *holder)
{
	const struct view *view = validation->env->view;
	struct owner at = { .len = 0 };
	enum status status = OK;

	while (status == OK &&
	    view->next_below(view->arg, write_set_digits(subtree),
		owner_blob(&at), &at)) {
		enum name_kind kind = name_classify(owner_blob(&at)).kind;
		struct write_set_name *name;
		bool needs = false;
		bool is_boundary = false;
		status = validation_charge(validation, subtree->change, 1);
		if (status != OK || (kind != NAME_NUMBER && kind != NAME_BLOCK))
			continue;
		status = write_set_get(&name, &validation->write_set,
		    owner_blob(&at));
		if (status == OK && name != subtree)
			status = look_inside(&needs, &is_boundary, validation,
			    name, holder->ocn);
		if (status == OK)
			status = exempt_listed(&needs, validation, name);
		if (status == OK && needs)
			status = refuse_for(validation, subtree->change,
			    name->owner,
			    "needs the block or number around it: release it "
			    "first");
		if (is_boundary)
			owner_subtree_end(&at, write_set_digits(name).len);
	}
	return status;
}

static enum status
refuse_whois(struct validation *validation, struct blob number)
{
	struct write_set_name *whois;
	const struct owner owner = owner_join(whois_subtree, number);

	enum status status = write_set_get(&whois, &validation->write_set,
	    owner_blob(&owner));
	if (status != OK || !write_set_has_explicit(whois))
		return status;
	return refuse_for(validation, 0, number,
	    "has whois data, and no holder without the block: release it "
	    "first");
}

static enum status
refuse_pin(struct validation *validation, struct blob number)
{
	struct write_set_name *pin;
	struct owner owner;

	pin_owner(&owner, number);
	enum status status = write_set_get(&pin, &validation->write_set,
	    owner_blob(&owner));
	if (status != OK || !write_set_has_explicit(pin))
		return status;
	return refuse_for(validation, 0, number,
	    "has a PIN or port code, and no holder without the block: release "
	    "it first");
}

enum status
release_rule_check(struct validation *validation, struct write_set_name *name,
    const struct holder *holder)
{
	bool has_inside;

	require(holder->ocn.len > 0);
	enum status status = pool_rule_has_inside(&has_inside, validation,
	    name);
	if (status != OK || !has_inside || validation->is_sync)
		return status;
	bool routes = write_set_class(name)->kind == NAME_BLOCK &&
	    write_set_has_type(name, TYPE_NAPTR);
	status = exempt_listed(&routes, validation, name);
	if (status != OK)
		return status;
	if (routes && !validation->forces)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_IN_USE, name->owner,
		    "it routes calls: force the release if intended (--force, "
		    "or the prerequisite _force)");
	status = check_records(validation, name, holder);
	if (status == OK)
		status = private_names_each_whois(validation, name,
		    refuse_whois);
	if (status == OK)
		status = private_names_each_pin(validation, name, refuse_pin);
	if (status == ERR_REFUSED)
		validation->out->at = name->change;
	return status;
}

enum { LABEL_ONE = 2 }; /* bytes of a digit or an asterisk in an owner name */

/* Whether a name strictly below `name` is a longer number or a block, or below
 * one, and so does not belong to it. Digits after the 15th are no number. */
static bool
is_other_number(struct write_set_name *name, struct blob below)
{
	const struct name_class *class = write_set_class(name);

	require(below.len > name->owner.len &&
	    owner_is_at_or_below(below, name->owner));
	if (class->kind != NAME_NUMBER)
		return false;
	uint8_t label_len = below.data[name->owner.len];
	uint8_t first = below.data[name->owner.len + 1];
	return label_len == 1 &&
	    (first == '*' ||
		(first >= '0' && first <= '9' &&
		    tn_count(class->tn) < TN_DIGITS_MAX));
}

enum status
release_each_below(struct validation *validation, struct write_set_name *name,
    void (*visit)(struct validation *validation, struct write_set_name *below))
{
	const struct view *view = validation->env->view;
	struct owner at = { .len = 0 };

	while (view->next_below(view->arg, name->owner, owner_blob(&at), &at)) {
		struct write_set_name *below;
		enum status status = validation_charge(validation, name->change,
		    1);
		if (status != OK)
			return status;
		if (is_other_number(name, owner_blob(&at))) {
			owner_subtree_end(&at, name->owner.len + LABEL_ONE);
			continue;
		}
		status = write_set_get(&below, &validation->write_set,
		    owner_blob(&at));
		if (status != OK)
			return status;
		visit(validation, below);
	}
	return OK;
}

static void
clear(struct validation *validation, struct write_set_name *below)
{
	write_set_clear(&validation->write_set, below);
}

static enum status
clear_whois(struct validation *validation, struct blob number)
{
	struct write_set_name *whois;
	uint8_t owner[OWNER_MAX] = { 1, 'w' };

	require(number.len + 2 <= sizeof owner);
	memcpy(owner + 2, number.data, number.len);
	enum status status = write_set_get(&whois, &validation->write_set,
	    (struct blob){ .data = owner, .len = number.len + 2 });
	if (status == OK)
		clear(validation, whois);
	return status;
}

static enum status
clear_private(struct validation *validation, struct blob number)
{
	enum status status = clear_whois(validation, number);

	return status == OK ? pin_rule_remove_all(validation, number) : status;
}

/* Remove all data of a number or block. For a block, do the same at the numbers
 * that had no other holder. */
static enum status
forget(struct validation *validation, struct write_set_name *name)
{
	name->is_removed = true;
	clear(validation, name);
	enum status status = clear_private(validation, name->owner);
	if (status == OK)
		status = release_each_below(validation, name, clear);
	if (status != OK || write_set_class(name)->kind != NAME_BLOCK)
		return status;
	status = private_names_each_whois(validation, name, clear_whois);
	return status == OK ?
	    private_names_each_pin(validation, name, pin_rule_remove_all) :
	    status;
}

/* Whether the name is a smaller block inside a block of its holder. */
static enum status
is_inner_block(bool *out, struct validation *validation,
    struct write_set_name *name, const struct holder *holder)
{
	struct holder around;

	*out = false;
	if (write_set_class(name)->kind != NAME_BLOCK)
		return OK;
	enum status status = holder_find_around(&around, &validation->write_set,
	    name, NOW);
	*out = holder_is(&around, holder->ocn);
	return status;
}

/* Such a block does not age: the larger one covers it again, or it returns to
 * its donor at once. The latter would make an open order fail. */
static enum status
release_inner_block(struct validation *validation, struct write_set_name *name)
{
	enum status status = OK;
	bool is_ordered = false;

	if (attribute_now(name, ATTRIBUTE_DONOR, &name->returns_to) &&
	    !validation_is_privileged(validation))
		status = orders_check_release(&is_ordered, validation, name);
	if (status != OK)
		return status;
	if (is_ordered)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_ORDER_OPEN, name->owner, "%s",
		    error_code_text(ERROR_CODE_ORDER_OPEN));
	clear(validation, name);
	return clear_private(validation, name->owner);
}

/* Release a dependent as if the request had named it. */
static enum status
release_dependent(struct validation *validation, size_t at, struct blob owner)
{
	struct write_set_name *name;
	struct blob date;

	enum status status = write_set_get(&name, &validation->write_set,
	    owner);
	if (status != OK || attribute_now(name, ATTRIBUTE_AGING_UNTIL, &date))
		return status; /* it was listed twice */
	name->change = at;
	name->is_targeted = true;
	name->includes_inside = true;
	if (!validation_is_privileged(validation))
		status = lock_rule_frozen(validation, at, owner);
	return status == OK ? release_apply(validation, name) : status;
}

/* Release all that would make release_rule_check refuse. The numbers of a
 * smaller block become dependents when that block goes, so this repeats. The
 * work budget bounds it. */
static enum status
release_dependents(struct validation *validation, struct write_set_name *name,
    const struct holder *holder)
{
	struct dependent *found;
	enum status status;

	do {
		found = NULL;
		validation->dependents = &found;
		status = release_rule_check(validation, name, holder);
		validation->dependents = NULL;
		for (const struct dependent *one = found;
		     one != NULL && status == OK; one = one->next)
			status = release_dependent(validation, name->change,
			    one->owner);
	} while (status == OK && found != NULL);
	return status;
}

/* Release a name that the client may release. */
static enum status
release(struct validation *validation, struct write_set_name *name,
    const struct holder *holder)
{
	char date[DATE_TEXT];
	unsigned days;
	bool is_smaller;
	bool must_age;

	enum status status = pool_rule_length(validation, name->change,
	    name->owner);
	if (status == OK)
		status = is_inner_block(&is_smaller, validation, name, holder);
	if (status != OK)
		return status;
	if (is_smaller)
		return release_inner_block(validation, name);
	status = name->includes_inside ?
	    release_dependents(validation, name, holder) :
	    release_rule_check(validation, name, holder);
	if (status == OK)
		status = pool_rule_aging(&days, validation,
		    write_set_class(name)->tn);
	if (status == OK)
		status = orders_check_release(&must_age, validation, name);
	if (status != OK)
		return status;
	if (days == 0 && must_age)
		days = 1;
	if (days == 0) {
		(void)attribute_now(name, ATTRIBUTE_DONOR, &name->returns_to);
		return forget(validation, name);
	}
	date_format(date, validation->env->now_ms + days * DAY_MS);
	return aging_begin(validation, name, holder->ocn, blob_of_text(date));
}

enum status
release_apply(struct validation *validation, struct write_set_name *name)
{
	enum name_kind kind = write_set_class(name)->kind;
	struct holder before;
	struct holder now;

	require(kind == NAME_NUMBER || kind == NAME_BLOCK);
	enum status status = holder_find(&before, &validation->write_set, name,
	    BEFORE);
	if (status == OK)
		status = holder_find(&now, &validation->write_set, name, NOW);
	if (status != OK)
		return status;
	if (now.ages)
		return aging_refuse(validation, name->change, name->owner);
	bool is_its = validation_is_privileged(validation) ||
	    validation_acts_for(validation, before.ocn);
	if (!is_its) {
		/* Delete nothing below a name that the carrier did not hold.
		 * carrier_check validates the name itself. */
		clear(validation, name);
		return clear_private(validation, name->owner);
	}
	if (now.ocn.len > 0)
		return release(validation, name, &now);
	if (!write_set_has_explicit(name) && !validation_forces(validation))
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_NOT_ALLOCATED, name->owner, "nobody holds it");
	return forget(validation, name); /* only the authority's own records */
}

enum status
release_reinstate(struct validation *validation, struct write_set_name *name)
{
	struct holder last;

	enum status status = holder_find(&last, &validation->write_set, name,
	    NOW);
	if (status != OK)
		return status;
	if (!last.ages || !last.is_own)
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_NOT_ALLOCATED, name->owner,
		    "it is not aging, so there is nothing to reinstate");
	status = aging_find_last(&last, validation, name);
	if (status != OK)
		return status;
	if (!validation_is_privileged(validation) &&
	    !validation_acts_for(validation, last.ocn))
		return aging_refuse(validation, name->change, name->owner);
	return aging_cancel(validation, name);
}

enum status
release_import_aging(struct validation *validation, struct write_set_name *name,
    struct blob date)
{
	struct blob nobody = { .data = NULL };
	struct blob until;

	if (!date_is_valid(date)) /* the aging would never end */
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_INVALID_VALUE, name->owner,
		    "aging-until= is the day on which aging ends, such as "
		    "2027-02-18");
	if (attribute_now(name, ATTRIBUTE_AGING_UNTIL, &until) &&
	    blob_equal(until, date))
		return OK;
	if (validation_is_privileged(validation) &&
	    !write_set_has_explicit(name))
		return aging_begin(validation, name, nobody, date);
	return validation_refuse_name(validation, name->change,
	    ERROR_CODE_AGING, name->owner,
	    "only the registry writes aging-until=; a release begins with "
	    "status=released");
}

/* Let a name age until tomorrow. */
static enum status
prolong(struct validation *validation, struct write_set_name *name)
{
	char date[DATE_TEXT];

	date_format(date, validation->env->now_ms + DAY_MS);
	enum status status = aging_cancel(validation, name);
	return status != OK ?
	    status :
	    aging_begin(validation, name, blob_of_text(""), blob_of_text(date));
}

enum status
release_end_aging(struct validation *validation, struct write_set_name *name,
    size_t at, struct blob date)
{
	char today[DATE_TEXT];
	struct blob until;

	date_format(today, validation->env->now_ms);
	if (!attribute_now(name, ATTRIBUTE_AGING_UNTIL, &until) ||
	    !blob_equal(until, date))
		return OK; /* deleting what is absent succeeds */
	bool is_over = !date_is_valid(date) ||
	    memcmp(date.data, today, DATE_LEN) <= 0;
	if (!validation_is_privileged(validation) ||
	    (!is_over && !validation->forces))
		return aging_refuse(validation, at, name->owner);
	bool must_age;
	enum status status = orders_check_release(&must_age, validation, name);
	if (status == OK && must_age && !validation->forces)
		return prolong(validation, name);
	if (status == OK)
		status = donor_rule_find(&name->returns_to, validation, name);
	if (status == OK)
		status = aging_drop(validation, name);
	return status == OK ? forget(validation, name) : status;
}

enum status
release_return(struct validation *validation, struct write_set_name *name)
{
	struct holder around;

	if (!validation_is_privileged(validation))
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_NOT_AUTHORISED, name->owner,
		    "only the authority writes status=returned; a carrier "
		    "writes status=released");
	if (!write_set_has_explicit(name))
		return OK;
	enum status status = donor_rule_find(&name->returns_to, validation,
	    name);
	if (status == OK)
		status = holder_find_around(&around, &validation->write_set,
		    name, NOW);
	if (status != OK)
		return status;
	if (name->returns_to.len + around.ocn.len == 0 &&
	    !validation->is_sync && !validation_forces(validation))
		return validation_refuse_name(validation, name->change,
		    ERROR_CODE_IN_USE, name->owner,
		    "it has no block or donor to return to: release it, or "
		    "force its removal");
	name->is_removed = true;
	name->is_returned = true;
	name->is_holder_known = true;
	status = aging_drop(validation, name);
	clear(validation, name);
	if (status == OK)
		status = clear_private(validation, name->owner);
	if (status == OK)
		status = release_each_below(validation, name, clear);
	if (status != OK || name->returns_to.len == 0)
		return status;
	return attribute_put(&validation->write_set, name, ATTRIBUTE_OCN,
	    name->returns_to);
}

static enum status
clear_orphan(struct validation *validation, struct blob number)
{
	struct holder before;
	struct holder now;

	enum status status = holder_find_at(&before, &validation->write_set,
	    number, BEFORE);
	if (status == OK)
		status = holder_find_at(&now, &validation->write_set, number,
		    NOW);
	if (status != OK || before.ocn.len == 0 || holder_same(&before, &now))
		return status;
	return clear_private(validation, number);
}

static enum status
clear_orphans(struct validation *validation, struct write_set_name *name)
{
	struct holder before;
	bool has_inside = false;
	struct blob why;

	if (!name->is_returned &&
	    !attribute_now(name, ATTRIBUTE_RESERVED, &why))
		return OK;
	enum status status = holder_find(&before, &validation->write_set, name,
	    BEFORE);
	if (status != OK || before.ocn.len == 0)
		return status;
	if (!name->is_returned)
		status = clear_private(validation, name->owner);
	if (status == OK)
		status = pool_rule_has_inside(&has_inside, validation, name);
	if (status == OK && has_inside)
		status = private_names_each_whois(validation, name,
		    clear_orphan);
	if (status == OK && has_inside)
		status = private_names_each_pin(validation, name, clear_orphan);
	return status;
}

enum status
release_orphans(struct validation *validation)
{
	return validation_each_written(validation, clear_orphans);
}
