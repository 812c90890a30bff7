/*
 * Names in the store repeat the digits of the numbers below tops of their own:
 * w, and _pin._registry. The engine thread calls this.
 */
#include "judge/private_names.h"

#include "base/check.h"
#include "judge/holder.h"

#include <string.h>

static const struct blob pin_top = { (const uint8_t *)"\11_registry\4_pin",
	15 };

struct private_names_walk {
	struct judgement *judgement;
	const struct draft_name *around; /* the block or number */
	size_t top_len;                  /* owner bytes before the digits */
	size_t prefix_len;               /* owner bytes of the block's prefix */
	private_names_visitor *visit;
};

static enum status
visit_owner(void *arg, struct blob owner)
{
	struct private_names_walk *walk = arg;
	struct draft *draft = &walk->judgement->draft;
	struct draft_name *name;
	struct holder holder;

	enum status status = judgement_charge(walk->judgement,
	    walk->around->change, WORK_PRIVATE_NAME);
	if (status != OK)
		return status;
	ensure(owner.len >= walk->top_len);
	struct blob number = { owner.data + walk->top_len,
		owner.len - walk->top_len };
	enum name_kind kind = name_classify(number).kind;
	if (number.len <= walk->prefix_len ||
	    (kind != NAME_NUMBER && kind != NAME_BLOCK))
		return OK;
	status = draft_get(&name, draft, number);
	if (status == OK)
		status = holder_find(&holder, draft, name, NOW);
	if (status != OK || holder.prefix_len > walk->prefix_len)
		return status;
	/* the block *.N is inside the number N, and has as many digits */
	if (name == walk->around ||
	    (holder.by != NULL &&
		holder.by->owner.len > walk->around->owner.len))
		return OK;
	return walk->visit(walk->judgement, name->owner);
}

/* @param top whois_top or pin_top. */
static enum status
visit_below(struct judgement *judgement, struct draft_name *block,
    struct blob top, private_names_visitor *visit)
{
	const struct view *view = judgement->env->view;
	struct private_names_walk walk = { .judgement = judgement,
		.visit = visit,
		.around = block,
		.top_len = top.len,
		.prefix_len = draft_digits(block).len };
	uint8_t owner[OWNER_MAX];

	memcpy(owner, top.data, top.len);
	memcpy(owner + top.len, block->owner.data, walk.prefix_len);
	return view->walk_private(view->arg,
	    (struct blob){ owner, top.len + walk.prefix_len }, visit_owner,
	    &walk);
}

enum status
private_names_each_whois(struct judgement *judgement, struct draft_name *block,
    private_names_visitor *visit)
{
	return visit_below(judgement, block, whois_top, visit);
}

enum status
private_names_each_pin(struct judgement *judgement, struct draft_name *block,
    private_names_visitor *visit)
{
	return visit_below(judgement, block, pin_top, visit);
}
