/*
 * Walks the whois data and PINs inside a block, and charges the work to the
 * request. The engine thread calls this.
 */
#include "rules/holder.h"

#include "base/check.h"

#include <string.h>

struct private_names_walk {
	struct validation *validation;
	const struct write_set_name *around; /* the block or number */
	size_t subtree_len;                  /* owner bytes before the digits */
	size_t prefix_len; /* owner bytes of the block's prefix */
	private_name_fn *visit;
};

static enum status
visit_owner(void *arg, struct blob owner)
{
	struct private_names_walk *walk = arg;
	struct write_set *write_set = &walk->validation->write_set;
	struct write_set_name *name;
	struct holder holder;

	enum status status = validation_charge(walk->validation,
	    walk->around->change, WORK_PRIVATE_NAME);
	if (status != OK)
		return status;
	ensure(owner.len >= walk->subtree_len);
	struct blob number = { owner.data + walk->subtree_len,
		owner.len - walk->subtree_len };
	enum name_kind kind = name_classify(number).kind;
	if (number.len <= walk->prefix_len ||
	    (kind != NAME_NUMBER && kind != NAME_BLOCK))
		return OK;
	status = write_set_get(&name, write_set, number);
	if (status == OK)
		status = holder_find(&holder, write_set, name, NOW);
	if (status != OK || holder.prefix_len > walk->prefix_len)
		return status;
	/* the block *.N is inside the number N, and has as many digits */
	if (name == walk->around ||
	    (holder.by != NULL &&
		holder.by->owner.len > walk->around->owner.len))
		return OK;
	return walk->visit(walk->validation, name->owner);
}

/* @param subtree whois_subtree or pin_subtree. */
static enum status
visit_below(struct validation *validation, struct write_set_name *block,
    struct blob subtree, private_name_fn *visit)
{
	const struct view *view = validation->env->view;
	struct private_names_walk walk = { .validation = validation,
		.visit = visit,
		.around = block,
		.subtree_len = subtree.len,
		.prefix_len = write_set_digits(block).len };
	uint8_t owner[OWNER_MAX];

	memcpy(owner, subtree.data, subtree.len);
	memcpy(owner + subtree.len, block->owner.data, walk.prefix_len);
	return view->walk_private(view->arg,
	    (struct blob){ owner, subtree.len + walk.prefix_len }, visit_owner,
	    &walk);
}

enum status
private_names_each_whois(struct validation *validation,
    struct write_set_name *block, private_name_fn *visit)
{
	return visit_below(validation, block, whois_subtree, visit);
}

enum status
private_names_each_pin(struct validation *validation,
    struct write_set_name *block, private_name_fn *visit)
{
	return visit_below(validation, block, pin_subtree, visit);
}
