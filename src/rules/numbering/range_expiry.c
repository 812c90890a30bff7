/* Deletes the routing table entry of a customer's range once its aging ends (range_expiry.h). */
#include "rules/numbering/range_expiry.h"

#include "rules/numbering/holder.h"
#include "rules/numbering/prefix_walk.h"
#include "rules/stock/private_table.h"

/* A customer's entry covers up to 10,000 numbers. This bounds the walk below an entry. */
enum { RANGE_DIGITS_MAX = 4 };

/* Whether a stored number is out of a carrier's service: it ages, it belongs to another carrier, or
 * the request frees it. */
static bool
has_left(const struct write_set_name *number, struct blob ocn)
{
	struct blob value;

	if (attribute_now(number, ATTRIBUTE_OCN, &value))
		return !blob_equal(value, ocn);
	return attribute_now(number, ATTRIBUTE_AGING_UNTIL, &value) || number->release.erased_data;
}

/* Find out whether all numbers under an entry have left. A number in stock is not stored, so the
 * stored ones must fill the entry's whole prefix. */
static enum status
is_deserted(bool *out, struct validation *validation, struct write_set_name *entry)
{
	const struct name_class *class = write_set_class(entry);
	struct write_set_name *name;
	struct prefix_walk walk;
	uint64_t space = 0;

	prefix_walk_begin(&walk, validation, entry);
	while ((name = prefix_walk_next(&walk)) != NULL) {
		if (name->class.kind != NAME_NUMBER)
			continue;
		if (!has_left(name, blob_of_text(class->ocn)))
			break;
		space += numbering_space(tn_count(name->class.tn));
		prefix_walk_skip(&walk); /* the number's extensions */
	}
	*out = space == numbering_space(tn_count(class->tn));
	return prefix_walk_end(&walk, OK);
}

static enum status
expire_entry(struct validation *validation, struct tn prefix, struct blob ocn)
{
	const struct owner owner = entry_owner(prefix, ocn);
	struct write_set_name *entry;
	bool is_over;

	enum status status = write_set_lookup(&entry, &validation->write_set, owner_blob(&owner));
	if (status != OK || entry == NULL || entry->before.rrsets.len == 0 || entry->is_targeted ||
	    entry->scratch.is_range_checked || numbering_of(entry, BEFORE).list.len > 0)
		return status;
	entry->scratch.is_range_checked = true;
	status = is_deserted(&is_over, validation, entry);
	if (status != OK || !is_over)
		return status;
	write_set_clear(&validation->write_set, entry);
	/* The next customer must not inherit this one's labels either. */
	status = private_table_lookup(&entry, validation, prefix, ocn);
	if (entry != NULL)
		write_set_clear(&validation->write_set, entry);
	return status;
}

/* If the request frees a number, check each entry between the number and its block. A number that
 * is returned to its block may still be in service, or may have left a list by mistake. */
static enum status
expire_entries_of(struct validation *validation, struct write_set_name *number)
{
	const struct tn tn = number->class.tn;
	struct holder block;

	if (number->class.kind != NAME_NUMBER || !number->release.erased_data ||
	    number->release.is_returned || write_set_has_explicit(number))
		return OK;
	enum status status = holder_find_around(&block, &validation->write_set, number, NOW);
	if (status != OK || block.ocn.len == 0 || write_set_class(block.by)->kind != NAME_BLOCK)
		return status;
	for (unsigned n = tn_count(tn); status == OK && n > tn_count(block.by->class.tn) &&
	    tn_count(tn) - n <= RANGE_DIGITS_MAX;
	    n--)
		status = expire_entry(validation, tn_prefix(tn, n), block.ocn);
	return status;
}

enum status
range_expiry_apply(struct validation *validation)
{
	/* A sync or an undo may be a mistake that is soon corrected, and a sheet has rows for the
	 * entries that it wants. */
	if (validation->undo != NULL || validation_is_complete_file(validation))
		return OK;
	return validation_each_written(validation, expire_entries_of);
}
