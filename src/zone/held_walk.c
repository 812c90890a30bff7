/*
 * Walks over one carrier's names for the rules (held_walk.h). A carrier's numbers share few
 * templates (template.h), and a template includes the routing number. So a search for routing
 * numbers visits one name of each template, and merely counts the others.
 */
#include "zone/held_walk.h"

#include "base/text.h"
#include "model/scope.h"
#include "zone/template.h"
#include "zone/walk.h"

/* The costs, in the unit of held_walk.budget. */
enum {
	COST_NAME = 1,
	COST_VISIT = 10,
	/* Most names between two pauses are other carriers', which are much quicker to pass. */
	COST_PAUSE = NUMBERS_STEP / 8,
};

/* The templates to skip are kept in a table of this size. A collision only costs another visit. */
enum { SKIPPED_BITS = 16 };

static bool
spend(struct held_walk *walk, size_t cost)
{
	if (walk->budget < cost)
		return false;
	walk->budget -= cost;
	return true;
}

/* A template leaves out its name's own digits, if they are four or more. That holds in a routing
 * number too, which then differs between the names that share the template. */
static bool
may_be_own_digits(struct tn lrn, struct tn name)
{
	return tn_count(lrn) > 0 &&
	    ((tn_nibbles(lrn, tn_count(lrn)) ^ tn_nibbles(name, tn_count(name))) & 0xffff) == 0;
}

enum status
held_walk_run(struct held_walk *walk, const struct image_version *version,
    enum status (*each)(void *arg, struct blob owner), void *arg, void (*pause)(void *pause_arg),
    void *pause_arg)
{
	struct selection selection = { .prefix = walk->prefix,
		.trait = walk->names == HELD_ENTRIES ? TRAIT_BLOCK : 0,
		.has_entries = walk->names != HELD_SUBJECTS };
	const struct template **skipped = NULL;
	enum numbers_result result;
	struct image_number found;
	struct numbers_walk numbers;
	struct arena arena;
	enum status status = OK;

	arena_init(&arena);
	if (walk->names == HELD_LRNS)
		skipped = (const struct template **)arena_alloc(
		    &arena, sizeof(const struct template *) << SKIPPED_BITS);
	(void)ocn_copy(selection.holder, walk->ocn);
	numbers_begin(&numbers, version, &selection);
	while (status == OK && (result = numbers_next(&numbers, &found)) != NUMBERS_END) {
		if (!spend(walk, result == NUMBERS_PAUSE ? COST_PAUSE : COST_NAME)) {
			status = ERR_TOO_LONG;
			break;
		}
		if (result == NUMBERS_PAUSE) {
			if (pause != NULL)
				pause(pause_arg);
			continue;
		}
		const size_t at = found.template->hash >> (32 - SKIPPED_BITS);
		if (walk->names == HELD_ENTRIES && !found.has_entries)
			continue;
		if (skipped != NULL &&
		    (skipped[at] == found.template ||
			(found.template->flags & TEMPLATE_HAS_LRN) == 0))
			continue;
		const struct owner owner = found.has_entries ?
		    entry_owner(found.tn, walk->ocn) :
		    numbers_owner(found.tn, found.is_block);
		walk->skips_alike = false;
		status = spend(walk, COST_VISIT) ? each(arg, owner_blob(&owner)) : ERR_TOO_LONG;
		if (skipped != NULL && walk->skips_alike && !may_be_own_digits(walk->lrn, found.tn))
			skipped[at] = found.template;
	}
	arena_fini(&arena);
	return status;
}
