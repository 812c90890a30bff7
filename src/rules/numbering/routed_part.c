/*
 * Finds out whether an entry of the losing carrier routes calls that would move with a block
 * (routed_part.h). The "part" is the wildcard for the entry's prefix, and stands for the unassigned
 * numbers there. The engine thread calls this.
 */
#include "rules/numbering/routed_part.h"

#include "model/backup_route.h"
#include "model/subject.h"
#include "rules/numbering/lineage.h"
#include "rules/numbering/prefix_walk.h"

/* Whether a lineage takes its call route from an entry for exactly this prefix. */
static bool
is_routed_by_entry_at(const struct lineage *lineage, struct tn prefix)
{
	const struct write_set_name *source = lineage_source(lineage, CATEGORY_CALL_ROUTE);

	return source != NULL && source != lineage->carrier && source->class.kind == NAME_ENTRY &&
	    tn_compare(source->class.tn, prefix) == 0;
}

/* Find out whether a part had a route other than its block's, and loses it to a route that nobody
 * has written for that part. */
static enum status
loses_own_route(bool *out, struct validation *validation, struct write_set_name *block,
    struct write_set_name *part)
{
	struct write_set *write_set = &validation->write_set;
	const struct tn prefix = write_set_class(part)->tn;
	struct lineage of_block;
	struct lineage before;
	struct lineage now;

	*out = false;
	enum status status = lineage_find(&of_block, write_set, block, BEFORE);
	if (status == OK)
		status = lineage_find(&before, write_set, part, BEFORE);
	if (status == OK)
		status = lineage_find(&now, write_set, part, NOW);
	if (status != OK || blob_equal(before.ocn, now.ocn) ||
	    !is_routed_by_entry_at(&before, prefix) || is_routed_by_entry_at(&now, prefix))
		return status;
	*out =
	    !lineage_serve_the_same(&before, &of_block, CATEGORY_CALL_ROUTE, validation->arena) &&
	    !lineage_serve_the_same(&before, &now, CATEGORY_CALL_ROUTE, validation->arena);
	return OK;
}

struct survey {
	const char *losing;  /* the OCN of the entry's carrier */
	bool has_assignment; /* that carrier has assigned a number in the part */
};

/* Whether a name keeps its numbers from following the block. @param arg a struct survey. */
static bool
stays_behind(void *arg, struct write_set_name *name)
{
	struct survey *survey = arg;
	struct blob ocn;

	survey->has_assignment |= name->class.kind == NAME_NUMBER &&
	    attribute_now(name, ATTRIBUTE_OCN, &ocn) && blob_is(ocn, survey->losing);
	return holder_is_explicit_now(name);
}

enum status
routed_part_check(
    struct validation *validation, struct write_set_name *block, struct write_set_name *entry)
{
	const struct tn prefix = entry->class.tn;
	const struct owner owner = subject_owner((struct subject){ prefix, true }, "", "");
	struct write_set_name part = { .owner = owner_blob(&owner), .change = block->change };
	struct survey survey = { .losing = entry->class.ocn };
	struct digits_range digits;
	uint64_t staying_space;
	bool is_lost;

	if (!validation_is_by_hand(validation) || tn_count(prefix) == tn_count(block->class.tn) ||
	    call_route_first(entry->before.rrsets).len == 0)
		return OK;
	enum status status = loses_own_route(&is_lost, validation, block, &part);
	if (status != OK || !is_lost)
		return status;
	status = holder_find_digits(&digits, &validation->write_set, block, BEFORE);
	if (status == OK)
		status = prefix_walk_measure(
		    &staying_space, validation, &part, digits, stays_behind, &survey);
	if (status != OK || survey.has_assignment ||
	    staying_space == numbering_space(tn_count(prefix)))
		return status;
	return validation_violation(validation, block->change, ERROR_CODE_REROUTES, block->owner,
	    "%s routes %s separately, and would lose its calls: have %s assign the working numbers "
	    "there, or unset that prefix's route if none works",
	    survey.losing, validation_name(validation, part.owner), survey.losing);
}
