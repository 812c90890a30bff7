/*
 * What other changes do to open orders. A number has one open order at most;
 * what a PIN has made ends with the PIN; and the losing carrier cannot escape
 * an order by giving the number up.
 */
#include "rules/open_orders.h"

#include "model/pin.h"
#include "rules/aging_rule.h"
#include "rules/holder.h"
#include "rules/lock_rule.h"
#include "rules/pool_rule.h"

#include <string.h>

/* --- the orders inside a block */

struct inner_walk {
	struct validation *validation;
	struct write_set_name *name;
	const struct port_order *new;
	enum status (*visit)(const struct inner_walk *walk,
	    struct write_set_name *inner);
};

static enum status
visit_index(void *arg, struct blob owner)
{
	const struct inner_walk *walk = arg;
	struct write_set *write_set = &walk->validation->write_set;
	const struct blob number = { owner.data + order_index_subtree.len,
		owner.len - order_index_subtree.len };
	const enum name_kind kind = name_classify(number).kind;
	struct write_set_name *name;

	enum status status = validation_charge(walk->validation,
	    walk->name->change, WORK_PRIVATE_NAME);
	if (status == OK)
		status = write_set_get(&name, write_set, owner);
	if (status != OK || !write_set_has_explicit(name) ||
	    (kind != NAME_NUMBER && kind != NAME_BLOCK) ||
	    owner_compare(number, walk->name->owner) <= 0)
		return status;
	status = write_set_get(&name, write_set, number);
	return status == OK ? walk->visit(walk, name) : status;
}

/* Visit the ordered names inside a block, or a number's extensions. */
static enum status
walk_inside(struct inner_walk walk)
{
	const struct view *view = walk.validation->env->view;
	const struct owner subtree = owner_join(order_index_subtree,
	    write_set_digits(walk.name));
	bool has_inside;

	enum status status = pool_rule_has_inside(&has_inside, walk.validation,
	    walk.name);
	if (status != OK || !has_inside)
		return status;
	return view->walk_private(view->arg, owner_blob(&subtree), visit_index,
	    &walk);
}

/* --- a second order */

enum order_proof
orders_proof(struct validation *validation, struct blob owner, struct blob from)
{
	if (validation_is_privileged(validation))
		return ORDER_BY_AUTHORITY;
	const struct pin_result *result = validation_pin_result(validation,
	    owner);
	if (result != NULL)
		return result->outcome == PIN_IS_CODE ? ORDER_BY_CODE :
							ORDER_BY_PIN;
	return validation_acts_for(validation, from) ? ORDER_BY_SUCCESSOR :
						       ORDER_UNPROVEN;
}

/* The refusal names no carrier: who is winning a customer is confidential. */
static enum status
refuse_ordered(const struct inner_walk *walk, const struct write_set_name *name)
{
	return validation_refuse_name(walk->validation, walk->name->change,
	    ERROR_CODE_ORDER_OPEN, name->owner, "%s",
	    error_code_text(ERROR_CODE_ORDER_OPEN));
}

/* Whether the losing carrier has supplied the proof of the new order. */
static bool
is_losers_proof(const struct inner_walk *walk, const struct port_order *old)
{
	const enum code_maker maker = walk->name->code_maker;

	if (walk->new->proof == ORDER_BY_CODE && maker != CODE_BY_SUBSCRIBER)
		return maker == CODE_BY_HOLDER;
	return walk->new->proof == ORDER_BY_SUCCESSOR ||
	    (walk->new->proof != ORDER_BY_AUTHORITY && old->has_new_pin);
}

static enum status
supersede_at(const struct inner_walk *walk, struct write_set_name *name)
{
	struct validation *validation = walk->validation;
	const struct order_source source = orders_source(validation);
	const struct port_order *new = walk->new;
	struct port_order old;

	enum status status = order_find(&old, &source, subject_of(name->owner),
	    blob_of_text(new->from));
	if (status != OK)
		return status == ERR_NOT_FOUND ? OK : status;
	if (strcmp(old.from, new->from) != 0) {
		if (name != walk->name) /* it does not move with the block */
			return OK;
		/* an import or an undo has given it to another holder */
		status = orders_enter(validation, &old, ORDER_FAILED,
		    error_code_id(ERROR_CODE_NOT_HOLDER));
		return status == OK ? supersede_at(walk, name) : status;
	}
	if (new->proof == ORDER_UNPROVEN ||
	    (old.proof != ORDER_UNPROVEN && old.proof != ORDER_BY_TIMER))
		return refuse_ordered(walk, name);
	old.is_obstructed = strcmp(old.to, new->to) != 0 &&
	    is_losers_proof(walk, &old);
	return orders_enter(validation, &old, ORDER_CANCELLED, "superseded");
}

enum status
orders_supersede(struct validation *validation, struct write_set_name *name,
    const struct port_order *new)
{
	const struct inner_walk walk = { validation, name, new, supersede_at };

	enum status status = supersede_at(&walk, name);
	return status == OK ? walk_inside(walk) : status;
}

/* --- releases */

static enum status
check_dependent(const struct inner_walk *walk, struct write_set_name *inner)
{
	struct holder holder;

	enum status status = holder_find(&holder, &walk->validation->write_set,
	    inner, NOW);
	return status == OK && holder.by == walk->name ?
	    refuse_ordered(walk, inner) :
	    status;
}

enum status
orders_check_release(bool *must_age, struct validation *validation,
    struct write_set_name *name)
{
	const struct order_source source = orders_source(validation);
	struct order_book book;
	struct port_order order;

	*must_age = false;
	enum status status = orders_book(&book, validation);
	if (status != OK || book.shapes == 0)
		return status;
	status = order_load_at(&order, &source, subject_of(name->owner));
	*must_age = status == OK;
	if (status != OK && status != ERR_NOT_FOUND)
		return status;
	if (validation_is_privileged(validation))
		return OK;
	return walk_inside((struct inner_walk){
	    validation, name, NULL, check_dependent });
}

/* --- the changes of a request */

/* A port is an order that completes at once. So is a carrier's undo of one, but
 * it has no proof. */
static enum status
follow_port(struct validation *validation, struct write_set_name *name)
{
	struct port_order new = { .proof = ORDER_UNPROVEN };
	struct holder before;
	struct holder now;

	enum status status = holder_find(&before, &validation->write_set, name,
	    BEFORE);
	if (status == OK)
		status = holder_find(&now, &validation->write_set, name, NOW);
	if (status == OK) /* an undo can return it to a former holder's aging */
		status = aging_find_last(&now, validation, name);
	if (status != OK || !ocn_is_valid(before.ocn) ||
	    !ocn_is_valid(now.ocn) || holder_same(&before, &now))
		return status;
	ocn_copy(new.from, before.ocn);
	ocn_copy(new.to, now.ocn);
	if (name->is_ordered) {
		new.proof = orders_proof(validation, name->owner, before.ocn);
		if (new.proof == ORDER_UNPROVEN) /* it goes with its block */
			return OK;
	}
	return orders_supersede(validation, name, &new);
}

static bool
names_number(const struct port_order *order, struct subject number)
{
	for (size_t i = 0; i < order->n_numbers; i++) {
		if (!order->numbers[i].is_block &&
		    tn_compare(order->numbers[i].tn, number.tn) == 0)
			return true;
	}
	return false;
}

/* A number has got lock=port, or else its PIN was replaced or removed. */
static enum status
follow_protection(struct validation *validation, struct blob owner,
    bool is_lock)
{
	const enum role role = validation->request->actor.role;
	struct write_set_name *name;
	struct port_order order;

	enum status status = write_set_get(&name, &validation->write_set,
	    owner);
	if (status == OK)
		status = orders_find(&order, validation, name);
	if (status != OK)
		return status == ERR_NOT_FOUND ? OK : status;
	if ((order.ends_with_pin &&
		(is_lock || names_number(&order, subject_of(owner)))) ||
	    (is_lock && order.proof == ORDER_BY_TIMER)) {
		order.is_obstructed = role == ROLE_CARRIER ||
		    (role == ROLE_NONE && order.has_new_pin);
		return orders_enter(validation, &order, ORDER_CANCELLED,
		    is_lock ? "locked" : "pin-changed");
	}
	if (is_lock || role != ROLE_CARRIER || order.has_new_pin)
		return OK;
	order.has_new_pin = true;
	return orders_save(validation, &order);
}

static bool
has_other_pin(struct validation *validation, struct write_set_name *pin)
{
	const struct write_set_rrset
	    *now = write_set_find(&validation->write_set, pin, TYPE_PIN_RECORD);
	struct blob before;

	if (rrset_only(pin->before.rrsets, TYPE_PIN_RECORD, &before) != OK)
		return now != NULL;
	return now == NULL || !blob_equal(now->records->rdata, before);
}

static bool
is_written_subject(struct write_set_name *name)
{
	return name->is_written &&
	    (write_set_class(name)->kind == NAME_NUMBER ||
		write_set_class(name)->kind == NAME_BLOCK);
}

/* Whether a number or block gets lock=port, other than with its port. */
static bool
gets_lock(struct write_set_name *name)
{
	return is_written_subject(name) && !name->is_ordered &&
	    lock_rule_adds(name, "port");
}

/* Whether a number or block may have changed its holder in a way that competes
 * with an order; follow_port finds out. */
static bool
may_be_ported(struct validation *validation, struct write_set_name *name)
{
	if (!is_written_subject(name))
		return false;
	if (name->is_ordered)
		return true;
	return !validation_is_privileged(validation) &&
	    (name->is_reverted || gets_lock(name));
}

/* Whether the name holds the PIN of a number, and that PIN changes. */
static bool
changes_pin(struct blob *number, struct validation *validation,
    struct write_set_name *name)
{
	return name->is_written && pin_number(number, name->owner) &&
	    name_classify(*number).kind == NAME_NUMBER &&
	    has_other_pin(validation, name);
}

static bool
concerns_orders(struct validation *validation)
{
	struct blob number;

	for (struct write_set_name *name = validation->write_set.names;
	     name != NULL; name = name->next) {
		if (may_be_ported(validation, name) || gets_lock(name) ||
		    changes_pin(&number, validation, name))
			return true;
	}
	return false;
}

enum status
orders_follow(struct validation *validation)
{
	struct write_set_name *first = validation->write_set.names;
	struct write_set_name *name;
	struct order_book book;
	struct blob number;

	/* An order has made way for its port when it was created. */
	if (validation->is_stored_port || !concerns_orders(validation))
		return OK;
	enum status status = orders_book(&book, validation);
	if (status != OK || book.shapes == 0)
		return status;

	/* Ports come first: they void PINs, which must not end the very order
	 * that forbids them. */
	for (name = first; name != NULL && status == OK; name = name->next) {
		if (may_be_ported(validation, name))
			status = follow_port(validation, name);
	}
	for (name = first; name != NULL && status == OK; name = name->next) {
		if (gets_lock(name))
			status = follow_protection(validation, name->owner,
			    true);
		else if (changes_pin(&number, validation, name))
			status = follow_protection(validation, number, false);
	}
	return status;
}
