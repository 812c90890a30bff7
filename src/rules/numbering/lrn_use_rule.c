/*
 * Searches a carrier's names for a routing number in the blocks that it loses (lrn_use_rule.h).
 *
 * One walk finds the numbers and routing table entries that store such a routing number. An entry
 * outlives its block, so it counts only if a second walk finds a name that still inherits from it.
 */
#include "rules/numbering/lrn_use_rule.h"

#include "model/subject.h"
#include "rules/numbering/lineage.h"
#include "rules/numbering/route_rule.h"

/* All other requests wait meanwhile. This suffices for four million names with a few thousand
 * routing numbers, or for 450,000 names that all differ. */
enum { SEARCH_BUDGET = 5000000 };

/* A block that leaves a carrier. */
struct loss {
	struct loss *next;
	struct write_set_name *block;
	struct blob ocn;
	bool is_reported; /* a forced request gets one warning for each block */
};

/* An entry whose routing number leaves with a block. */
struct suspect {
	struct suspect *next;
	struct write_set_name *entry;
	struct loss *loss;
};

struct search {
	struct validation *validation;
	struct arena *scratch; /* holds the records of the name that is being visited */
	struct loss *losses;
	struct held_walk walk;
	struct suspect *suspects; /* the first is the one whose heirs are being visited */
};

static enum status
borrow(struct write_set_name **out, struct write_set_name *copy, struct search *search,
    struct blob owner)
{
	arena_reset(search->scratch);
	return write_set_borrow(out, copy, &search->validation->write_set, owner, search->scratch);
}

/* @return ERR_REFUSED; OK after a warning, if the request is forced. */
static enum status
refuse(struct search *search, struct loss *loss, struct write_set_name *user)
{
	struct validation *validation = search->validation;
	const struct blob lrn = lineage_own_lrn(user, NOW, validation->arena);
	const struct name_class *class = write_set_class(user);
	char name[SUBJECT_TEXT];
	struct reason change;

	(void)subject_format(name, (struct subject){ class->tn, class->kind != NAME_NUMBER });
	if (class->kind == NAME_ENTRY)
		reason_set(&change, "set '%s'", name);
	else
		reason_set(&change, "set --where lrn=%.*s", (int)lrn.len, (const char *)lrn.data);
	loss->is_reported = true;
	return validation_violation(validation, loss->block->change, ERROR_CODE_REROUTES,
	    loss->block->owner,
	    "it contains %.*s, the routing number of %s, which would lose its calls: first have "
	    "%.*s run 'e164ctl %s lrn=NEW', with one in a block that it keeps",
	    (int)lrn.len, (const char *)lrn.data, name, (int)loss->ocn.len,
	    (const char *)loss->ocn.data, change.text);
}

/* --- names that store a routing number */

/* Find the block with which a routing number leaves the carrier that is being searched.
 * @param out NULL if it stays, as one in an inner block does, or was not that carrier's anyway. */
static enum status
find_loss(struct loss **out, const struct search *search, struct blob lrn, struct tn digits)
{
	struct write_set *write_set = &search->validation->write_set;
	const struct blob ocn = search->walk.ocn;
	struct loss *loss = search->losses;
	bool was_foreign = false;
	bool is_foreign = false;
	struct blob holder;

	*out = NULL;
	while (loss != NULL &&
	    (!tn_is_prefix(loss->block->class.tn, digits) || !blob_equal(loss->ocn, ocn)))
		loss = loss->next;
	if (loss == NULL || loss->is_reported)
		return OK;
	enum status status =
	    route_rule_is_foreign(&was_foreign, &holder, write_set, lrn, ocn, BEFORE);
	if (status == OK)
		status = route_rule_is_foreign(&is_foreign, &holder, write_set, lrn, ocn, NOW);
	if (is_foreign && !was_foreign)
		*out = loss;
	return status;
}

static enum status
visit_user(void *arg, struct blob owner)
{
	struct search *search = arg;
	struct write_set_name *name;
	struct write_set_name copy;
	struct loss *loss = NULL;
	struct blob ocn;
	struct tn digits;

	enum status status = borrow(&name, &copy, search, owner);
	if (status != OK || !attribute_now(name, ATTRIBUTE_OCN, &ocn) ||
	    !blob_equal(ocn, search->walk.ocn))
		return status;
	/* A routing number without a + is a network's code, which lies in no block. */
	const struct blob lrn = lineage_own_lrn(name, NOW, search->scratch);
	const bool is_global = lrn.len > 0 && lrn.data[0] == '+' &&
	    tn_parse(&digits, (const char *)lrn.data, lrn.len, NULL) == OK;
	if (is_global)
		status = find_loss(&loss, search, lrn, digits);
	if (loss == NULL) {
		search->walk.skips_alike = !name->is_written;
		search->walk.lrn = is_global ? digits : (struct tn){ 0 };
		return status;
	}
	if (write_set_class(name)->kind != NAME_ENTRY)
		return refuse(search, loss, name);
	struct suspect *suspect = arena_alloc(search->validation->arena, sizeof *suspect);
	*suspect = (struct suspect){ .next = search->suspects, .loss = loss };
	search->suspects = suspect;
	return write_set_get(&suspect->entry, &search->validation->write_set, owner);
}

/* --- names that inherit one */

/* ERR_CLOSED ends the walk once the block has its warning. */
static enum status
visit_heir(void *arg, struct blob owner)
{
	struct search *search = arg;
	const struct suspect *suspect = search->suspects;
	struct write_set_name *name;
	struct write_set_name copy;
	struct lineage lineage;

	if (suspect->loss->is_reported)
		return ERR_CLOSED;
	enum status status = borrow(&name, &copy, search, owner);
	if (status == OK)
		status = lineage_find(&lineage, &search->validation->write_set, name, NOW);
	if (status != OK || lineage_source(&lineage, CATEGORY_LRN) != suspect->entry)
		return status;
	return refuse(search, suspect->loss, suspect->entry);
}

static enum status
search_carrier(struct search *search, struct blob ocn)
{
	const struct view *view = search->validation->env->view;
	struct held_walk *walk = &search->walk;

	*walk = (struct held_walk){ .ocn = ocn, .names = HELD_LRNS, .budget = walk->budget };
	enum status status = view->walk_held(view->arg, walk, visit_user, search);
	walk->names = HELD_SUBJECTS;
	for (; search->suspects != NULL && status == OK;
	    search->suspects = search->suspects->next) {
		walk->prefix = write_set_class(search->suspects->entry)->tn;
		/* An entry for a part of a block serves numbers that are not stored. */
		const struct owner part =
		    subject_owner((struct subject){ walk->prefix, true }, "", "");
		status = visit_heir(search, owner_blob(&part));
		if (status == OK)
			status = view->walk_held(view->arg, walk, visit_heir, search);
		if (status == ERR_CLOSED)
			status = OK;
	}
	search->suspects = NULL;
	return status;
}

/* --- the request */

static enum status
note_loss(struct search *search, struct write_set_name *block)
{
	struct validation *validation = search->validation;
	struct holder before;
	struct holder now;

	enum status status = holder_find(&before, &validation->write_set, block, BEFORE);
	if (status == OK)
		status = holder_find(&now, &validation->write_set, block, NOW);
	if (status != OK || !ocn_is_valid(before.ocn) || holder_same(&before, &now) ||
	    numbering_of(before.by, BEFORE).kind != NUMBERING_ALLOCATION)
		return status;
	struct loss *loss = arena_alloc(validation->arena, sizeof *loss);
	*loss = (struct loss){ search->losses, block, before.ocn, false };
	search->losses = loss;
	return OK;
}

static bool
is_first_of_its_carrier(const struct search *search, const struct loss *loss)
{
	const struct loss *first = search->losses;

	while (!blob_equal(first->ocn, loss->ocn))
		first = first->next;
	return first == loss;
}

enum status
lrn_use_rule_check(struct validation *validation)
{
	struct search search = { .validation = validation, .walk.budget = SEARCH_BUDGET };
	enum status status = OK;

	if (validation->request->actor.role != ROLE_AUTHORITY ||
	    !validation_is_by_hand(validation) || validation->env->view->walk_held == NULL)
		return OK;
	for (struct write_set_name *name = validation->write_set.names;
	    name != NULL && status == OK; name = name->next) {
		if (name->is_written && write_set_class(name)->kind == NAME_BLOCK)
			status = note_loss(&search, name);
	}
	if (search.losses == NULL)
		return status;
	search.scratch = arena_create_child(validation->arena);
	for (const struct loss *loss = search.losses; loss != NULL && status == OK;
	    loss = loss->next) {
		if (is_first_of_its_carrier(&search, loss))
			status = search_carrier(&search, loss->ocn);
		if (status == ERR_TOO_LONG)
			status = validation_violation(validation, loss->block->change,
			    ERROR_CODE_REROUTES, loss->block->owner,
			    "%.*s has too many numbers to search them for a routing number in this "
			    "block: preview the change as an import, which warns of any",
			    (int)loss->ocn.len, (const char *)loss->ocn.data);
	}
	arena_fini(search.scratch);
	return status;
}
