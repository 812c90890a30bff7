/* Searches for what a removed carrier would leave behind (carrier_use_rule.h). Each search ends at
 * its first find. */
#include "rules/access/carrier_use_rule.h"

#include "model/account.h"
#include "model/aging.h"
#include "model/port_order.h"
#include "model/subject.h"

struct search {
	struct write_set *write_set;
	struct arena *scratch;
	struct blob ocn;
	struct owner found; /* the name that has ended the walk */
};

/* Get the records that a name has after the request. They are valid until the next call. */
static enum status
read_now(struct blob *out, struct search *search, struct blob owner)
{
	struct write_set_name *name;
	struct write_set_name copy;

	arena_reset(search->scratch);
	owner_set(&search->found, owner);
	const enum status status =
	    write_set_borrow(&name, &copy, search->write_set, owner, search->scratch);
	*out = status == OK ? name->now.rrsets : (struct blob){ .len = 0 };
	return status;
}

/* The following three functions end their walk with ERR_CLOSED if the name is a use. */

static enum status
visit_held(void *arg, struct blob owner)
{
	struct search *search = arg;
	struct blob records;
	struct blob ocn;

	const enum status status = read_now(&records, search, owner);
	return attribute_in(records, ATTRIBUTE_OCN, &ocn) && blob_equal(ocn, search->ocn) ?
	    ERR_CLOSED :
	    status;
}

static enum status
visit_order(void *arg, struct blob owner)
{
	struct blob records;

	const enum status status = read_now(&records, arg, owner);
	return records.len > 0 ? ERR_CLOSED : status;
}

static enum status
visit_key(void *arg, struct blob owner)
{
	struct search *search = arg;
	struct key_record key;
	struct blob records;
	struct dname name;

	const enum status status = read_now(&records, search, owner);
	if (status == OK && key_name(&name, owner) && key_read(&key, records) == OK &&
	    key.state == KEY_ACTIVE && blob_is(search->ocn, key.ocn))
		return ERR_CLOSED;
	return status;
}

static enum status
walk_held(struct search *search, enum held_names names)
{
	const struct view *view = search->write_set->view;
	struct held_walk walk = { .ocn = search->ocn, .names = names, .budget = SIZE_MAX };

	return view->walk_held(view->arg, &walk, visit_held, search);
}

/* A carrier that holds nothing can still be losing an aging number, so both sides count. */
static enum status
walk_orders(struct search *search)
{
	const struct view *view = search->write_set->view;
	enum status status = OK;
	char ocn[OCN_TEXT];

	(void)ocn_copy(ocn, search->ocn);
	for (enum order_state state = 0; state < ORDER_OPEN_STATES && status == OK; state++) {
		for (enum order_side side = SIDE_IN; side <= SIDE_OUT && status == OK; side++) {
			const struct owner list = order_list_owner(state, side, ocn);
			status =
			    view->walk_private(view->arg, owner_blob(&list), visit_order, search);
		}
	}
	return status;
}

/* Format the number or prefix of the name that a search has found. */
static const char *
format_found(char out[SUBJECT_TEXT], const struct search *search)
{
	const struct name_class class = name_classify(owner_blob(&search->found));

	return subject_format(out, (struct subject){ class.tn, class.kind != NAME_NUMBER });
}

enum status
carrier_use_find(struct carrier_use *out, struct write_set *write_set, struct blob ocn)
{
	struct search search = { write_set, arena_create_child(write_set->arena), ocn, { 0 } };
	const struct view *view = write_set->view;
	char text[NAME_TEXT_MAX];
	struct dname name;

	*out = (struct carrier_use){ .kind = USE_NONE };
	enum status status = walk_held(&search, HELD_SUBJECTS);
	if (status == ERR_CLOSED) {
		out->kind = USE_NUMBER;
		reason_set(&out->text, "holds %s: move or release its numbers",
		    format_found(text, &search));
	}
	if (status == OK && (status = walk_orders(&search)) == ERR_CLOSED) {
		out->kind = USE_ORDER;
		reason_set(&out->text, "has open port orders: cancel them");
	}
	if (status == OK &&
	    (status = view->walk_private(view->arg, key_subtree(), visit_key, &search)) ==
		ERR_CLOSED) {
		out->kind = USE_KEY;
		ensure(key_name(&name, owner_blob(&search.found)));
		reason_set(&out->text, "has the key '%.200s': revoke it",
		    dname_format(text, sizeof text, &name));
	}
	arena_fini(search.scratch);
	return out->kind != USE_NONE ? OK : status;
}

/* Whether a carrier is the last holder of any aging name, once the request is applied. */
static bool
has_aging(const struct validation *validation, const char *ocn)
{
	const struct quotas_view *quotas = &validation->env->quotas;
	struct carrier_usage usage = { .n_aging = 0 };
	struct blob account;

	if (quotas->find != NULL)
		quotas->find(quotas->arg, ocn, &usage);
	int64_t n = (int64_t)usage.n_aging;
	for (const struct write_set_name *name = validation->write_set.names; name != NULL;
	    name = name->next) {
		if (!name->is_written || !owner_is_at_or_below(name->owner, aging_subtree))
			continue;
		n -= account_find(&account, name->before.rrsets) && blob_is(account, ocn);
		n += account_find(&account, name->now.rrsets) && blob_is(account, ocn);
	}
	return n > 0;
}

/* These can be too many for one request to delete, as the API's removal does in several. */
static enum status
check_leftovers(struct validation *validation, const struct write_set_name *carrier)
{
	const char *ocn = carrier->class.ocn;
	struct search search = { &validation->write_set, arena_create_child(validation->arena),
		blob_of_text(ocn), { 0 } };
	char prefix[SUBJECT_TEXT];
	struct reason what;

	const enum status status = walk_held(&search, HELD_ENTRIES);
	arena_fini(search.scratch);
	if (status == ERR_CLOSED)
		reason_set(&what, "entry for %s", format_found(prefix, &search));
	else if (status == OK && has_aging(validation, ocn))
		reason_set(&what, "aging numbers");
	else
		return status;
	return validation_violation(validation, carrier->change, ERROR_CODE_IN_USE, carrier->owner,
	    "a later carrier with this code would get its %s: run 'e164ctl carrier remove %s', "
	    "which erases such data",
	    what.text, ocn);
}

static enum status
check_carrier(struct validation *validation, struct write_set_name *carrier)
{
	const char *ocn = write_set_class(carrier)->ocn;
	struct carrier_use use;

	if (carrier->before.rrsets.len == 0 || carrier->now.rrsets.len > 0)
		return OK;
	const enum status status =
	    carrier_use_find(&use, &validation->write_set, blob_of_text(ocn));
	if (status != OK)
		return status;
	if (use.kind == USE_NONE)
		return validation_is_by_hand(validation) ? check_leftovers(validation, carrier) :
							   OK;
	/* The client may only have meant to unset a value, which happens to be the last. */
	const bool is_meant = carrier->update.deletes_all_rrsets || validation->undo != NULL;
	return validation_refuse(validation, carrier->change, ERROR_CODE_IN_USE,
	    "carrier %s %s first%s", ocn, use.text.text,
	    is_meant ? "" : ". It ends with its last record, so to keep it, give it a name");
}

enum status
carrier_use_rule_check(struct validation *validation)
{
	if (validation->request->actor.role != ROLE_AUTHORITY ||
	    validation->env->view->walk_held == NULL)
		return OK;
	return validation_each_of_kinds(validation, 1 << NAME_OCN, check_carrier);
}
