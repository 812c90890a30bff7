/* Frees the numbers that an undo has left aging inside a new block, and counts those that the block
 * still lacks (new_block.h). The engine thread calls this. */
#include "rules/numbering/new_block.h"

#include "rules/numbering/aging_rule.h"
#include "rules/numbering/prefix_walk.h"
#include "rules/numbering/release.h"
#include "rules/porting/open_orders.h"

#include <inttypes.h>

enum {
	/* The estimated bytes that a deleted name adds to a changeset for its framing and its
	 * history event, not counting its owner and its records. */
	NAME_COST = 32,
	CLEARED_BYTES_MAX = CHANGESET_MAX / 8 * 7,
};

/* Estimate what the names that the write set has loaded since `last` add to a changeset. */
static size_t
size_since(const struct write_set *write_set, const struct write_set_name *last)
{
	size_t size = 0;

	for (const struct write_set_name *name = write_set->names; name != last;
	    name = name->next) {
		if (name->is_written && name->before.rrsets.len > 0)
			size += NAME_COST + name->owner.len + name->before.rrsets.len;
	}
	return size;
}

/* Find out whether the client may end the aging of a name whose allocation was undone. */
static enum status
may_clear(bool *out, struct validation *validation, struct write_set_name *name)
{
	struct holder last = { .by = name, .is_own = true, .ages = true };
	bool is_ordered;

	enum status status = orders_has(&is_ordered, validation, name);
	if (status == OK)
		status = aging_find_last(&last, validation, name);
	*out = status == OK && !is_ordered &&
	    (validation_is_privileged(validation) ||
		(name->class.kind == NAME_NUMBER && validation_acts_for(validation, last.ocn)));
	return status;
}

enum status
new_block_clear_undone(bool *is_removed, size_t *n_bytes, struct validation *validation,
    const struct write_set_name *block, struct write_set_name *name)
{
	const struct numbering numbering = numbering_of(name, NOW);
	const struct write_set_name *last = validation->write_set.names;

	*is_removed = false;
	if (!numbering.is_undone || numbering.kind == NUMBERING_EXTENSION || name->is_targeted)
		return OK;
	/* A sheet removes these names by changes of its own, which its preview shows. */
	if (validation->import == IMPORT_SHEET || *n_bytes >= CLEARED_BYTES_MAX)
		return OK;
	enum status status = write_set_get(&name, &validation->write_set, name->owner);
	if (status != OK)
		return status;
	(void)write_set_class(name);
	status = may_clear(is_removed, validation, name);
	if (status != OK || !*is_removed)
		return status;
	name->change = block->change;
	status = release_remove(validation, name);
	*n_bytes += size_since(&validation->write_set, last);
	return status;
}

/* Whether a name keeps its numbers from a new block's carrier. An assigned number does not count,
 * because it is in service, and returns to the block afterwards.
 * @param arg the OCN of that carrier, a struct blob. */
static bool
is_withheld(void *arg, struct write_set_name *name)
{
	const struct blob *ocn = arg;
	struct holder holder = { .by = NULL };

	if (!holder_read_explicit(&holder, name, NOW))
		return false;
	return holder.ocn.len == 0 ||
	    (numbering_of(name, NOW).kind == NUMBERING_ALLOCATION && !holder_is(&holder, *ocn));
}

enum status
new_block_check(struct validation *validation, struct write_set_name *block)
{
	const struct digits_range digits = numbering_of(block, NOW).digits;
	const unsigned count = tn_count(block->class.tn);
	uint64_t space;
	struct blob ocn;

	if (!validation_is_by_hand(validation) || !attribute_now(block, ATTRIBUTE_OCN, &ocn))
		return OK;
	const enum status status =
	    prefix_walk_measure(&space, validation, block, digits, is_withheld, &ocn);
	if (status != OK)
		return status;
	if (space == numbering_space(count) && validation_is_privileged(validation))
		return validation_violation(validation, block->change, ERROR_CODE_RESERVED,
		    block->owner,
		    "all its numbers are reserved, aging, or in other carriers' blocks: choose "
		    "another block, or free them first");
	const uint64_t size = numbering_size(digits, count);
	const uint64_t n_withheld = space / (numbering_space(count) / size);
	if (n_withheld > 0)
		validation_warn_count(validation, WARNING_CODE_NUMBERS_WITHHELD, block->owner,
		    n_withheld,
		    "%" PRIu64 " of its %" PRIu64
		    " numbers stay%s reserved, aging, or in other carriers' blocks",
		    n_withheld, size, n_withheld == 1 ? "s" : "");
	return OK;
}
