/*
 * Computes the differences of difference.h slice by slice, and shares them
 * between transfers.
 */
#include "xfr/difference.h"

#include "base/check.h"
#include "base/compiler.h"
#include "base/xalloc.h"
#include "image/chain.h"
#include "image/walk.h"
#include "record/attribute.h"
#include "record/changeset.h"

#include <stdlib.h>

static bool
is_list(const struct difference_range *range)
{
	return range->selection.holder[0] != '\0';
}

/* --- taking the changesets back */

static enum status
take_back(struct difference *difference, const struct name_change *change)
{
	if (owner_scope(change->owner) == SCOPE_PUBLIC)
		return rewind_change(difference->rewind, change);
	/* it is one record, so a change removes all of it */
	if (blob_equal(change->owner, signing_owner) &&
	    !signing_read(&difference->signing, change->removed))
		return ERR_DAMAGED;
	return OK;
}

static enum status
revert_slot(struct difference *difference, struct arena *scratch)
{
	const struct xfr_source *source = difference->range.source;
	struct changeset_header header;
	const struct transaction *transactions;
	size_t n_transactions;
	struct blob value;

	arena_reset(scratch);
	enum status status = source->changeset(source->arg, difference->slot,
	    scratch, &value);
	if (status != OK)
		return status;
	if (changeset_decode(scratch, &header, &transactions, &n_transactions, value) != OK ||
	    header.slot != difference->slot)
		return ERR_DAMAGED;
	difference->slot--;
	difference->read_len += value.len;
	while (n_transactions > 0 && status == OK) {
		const struct transaction *transaction = &transactions[--n_transactions];
		for (size_t i = 0; i < transaction->n_changes && status == OK; i++)
			status = take_back(difference, &transaction->changes[i]);
	}
	return status;
}

/* @return OK: all are taken back; ERR_BUSY: there are more; an error. */
static enum status
revert_slots(struct difference *difference, struct arena *scratch)
{
	const size_t pause_len = difference->read_len + DIFFERENCE_STEP_BYTES;

	for (unsigned n = 0; difference->slot > difference->range.from_slot;
	     n++) {
		if (difference->read_len > DIFFERENCE_READ_MAX)
			return ERR_TOO_LONG;
		if (n == DIFFERENCE_STEP_SLOTS ||
		    difference->read_len >= pause_len)
			return ERR_BUSY;
		enum status status = revert_slot(difference, scratch);
		if (status != OK)
			return status;
	}
	/* all records differ if only one of the two zones is signed */
	return is_list(&difference->range) ||
		difference->is_signed == (difference->signing.n_keys > 0) ?
	    OK :
	    ERR_NOT_FOUND;
}

/* --- listing the names */

/* Canonical order. Of two entries for a name, the changed one is first. */
static int
compare_names(const void *left, const void *right)
{
	const struct difference_name *a = left;
	const struct difference_name *b = right;
	int order = chain_compare(a->apex, a->owner, b->owner);

	return order != 0 ? order :
			    (a->before.data == a->after.data) -
		(b->before.data == b->after.data);
}

/* @param before, after in the difference's arena. */
static void
add_name(struct difference *difference, struct blob owner, struct blob before,
    struct blob after)
{
	struct difference_name *name = arena_alloc(&difference->arena,
	    sizeof *name);

	*name = (struct difference_name){ .apex = difference->range.apex,
		.owner = arena_copy_blob(&difference->arena, owner),
		.before = before,
		.after = after };

	if (difference->is_signed) {
		list_sorter_add(&difference->sorter, name);
		difference->n_sorted++;
	} else {
		*difference->end = name;
		difference->end = &name->next;
	}
}

/* Copy records for the result. Runs of names have the same ones.
 * @param last in, out: those that were kept last on the same side. */
static struct blob
keep_records(struct difference *difference, struct blob records,
    struct blob *last)
{
	if (records.len == 0)
		return (struct blob){ .data = NULL };
	if (!blob_equal(records, *last))
		*last = arena_copy_blob(&difference->arena, records);
	return *last;
}

/* List a name with the records that the version serves. */
static void
add_unchanged(struct difference *difference, struct blob owner,
    struct arena *scratch)
{
	struct node node;

	image_get_served(difference->range.version, owner, scratch, &node);
	const struct blob records = keep_records(difference,
	    node_served(scratch, &node), &difference->kept[1]);
	add_name(difference, owner, records, records);
}

/* List the names whose NSEC record a changed name affects. */
static void
add_neighbors(struct difference *difference, struct blob owner,
    struct blob before, struct blob after, struct arena *scratch)
{
	const struct image_version *version = difference->range.version;
	struct image_walk walk UNINITIALIZED;
	struct owner previous;

	if (chain_may_hide(owner) &&
	    rrsets_have_cut(before) != rrsets_have_cut(after)) {
		difference->has_other_cuts = true;
		image_walk_begin(&walk, version, WALK_SERVED, owner, owner);
		while (difference->arena.total <= DIFFERENCE_ZONE_MAX &&
		    image_walk_next(&walk)) {
			arena_reset(scratch);
			add_unchanged(difference, owner_blob(&walk.owner),
			    scratch);
		}
	}
	if ((before.len > 0) == (after.len > 0) || owner.len == 0 ||
	    chain_is_hidden(version, owner))
		return;
	chain_previous(version, difference->range.apex, owner, &previous);
	add_unchanged(difference, owner_blob(&previous), scratch);
}

/* The records that the zone or the carrier's list has of a name. */
static struct blob
listed(const struct difference *difference, struct blob owner,
    const struct node *node, struct arena *scratch)
{
	const struct selection *selection = &difference->range.selection;
	struct blob ocn;

	if (!is_list(&difference->range))
		return node_served(scratch, node);
	const struct name_class class = name_classify(owner);
	if ((class.kind != NAME_NUMBER && class.kind != NAME_BLOCK) ||
	    !tn_is_prefix(selection->prefix, class.tn) ||
	    !attribute_in(node->rrsets, ATTRIBUTE_OCN, &ocn) ||
	    !blob_is(ocn, selection->holder))
		return (struct blob){ .data = NULL };
	return node_served(scratch, node);
}

static void
add_changed(struct difference *difference, const struct rewind_name *name,
    struct arena *scratch)
{
	const struct blob owner = owner_blob(&name->owner);
	struct blob before = listed(difference, owner, &name->before, scratch);
	struct blob after = listed(difference, owner, &name->after, scratch);

	if (blob_equal(before, after))
		return;
	if (!difference->is_signed && before.len > 0 && after.len > 0)
		rrsets_diff(scratch, before, after, &before, &after);
	before = keep_records(difference, before, &difference->kept[0]);
	after = keep_records(difference, after, &difference->kept[1]);
	if (owner.len == 0)
		difference->apex_before = before;
	add_name(difference, owner, before, after);
	if (difference->is_signed)
		add_neighbors(difference, owner, before, after, scratch);
}

/* Put the names of a signed zone into an array, each once. */
static void
index_names(struct difference *difference)
{
	struct difference_name **sorted = arena_alloc(&difference->arena,
	    difference->n_sorted * sizeof *sorted);
	size_t n = 0;

	difference->names = list_sorter_end(&difference->sorter);
	for (struct difference_name *name = difference->names; name != NULL;
	     name = name->next) {
		sorted[n++] = name;
		while (name->next != NULL &&
		    blob_equal(name->next->owner, name->owner))
			name->next = name->next->next;
	}
	difference->sorted = sorted;
	difference->n_sorted = n;
}

/* @return OK: all are listed; ERR_BUSY: there are more. */
static enum status
list_names(struct difference *difference, struct arena *scratch)
{
	struct rewind_name name;

	while (difference->arena.total <= DIFFERENCE_ZONE_MAX) {
		arena_reset(scratch);
		enum rewind_result result = rewind_next(difference->rewind,
		    scratch, &name);
		if (result != REWIND_FOUND)
			return result == REWIND_END ? OK : ERR_BUSY;
		add_changed(difference, &name, scratch);
	}
	return ERR_BUSY;
}

/* --- sharing */

/* Whether a difference takes more memory than it may. Carriers' lists have
 * limits of their own, so that they take nothing from secondaries. */
static bool
is_too_large(const struct differences *all, const struct difference *difference)
{
	size_t bytes = 0;

	if (is_list(&difference->range))
		return difference->arena.total > DIFFERENCE_LIST_MAX;
	for (const struct difference *one = all->first; one != NULL;
	     one = one->next) {
		if (!is_list(&one->range) && one->n_users > 0)
			bytes += one->arena.total +
			    (one->rewind != NULL ? rewind_bytes(one->rewind) :
						   0);
	}
	return bytes > DIFFERENCE_ZONE_MAX;
}

enum status
difference_step(struct differences *all, struct difference *difference)
{
	struct arena scratch;

	if (difference->status != ERR_BUSY)
		return difference->status;
	arena_init(&scratch);
	enum status status = revert_slots(difference, &scratch);
	if (status == OK)
		status = list_names(difference, &scratch);
	arena_fini(&scratch);
	if (is_too_large(all, difference))
		status = ERR_TOO_LONG;
	difference->status = status;
	if (status == ERR_BUSY)
		return status;
	rewind_destroy(difference->rewind);
	difference->rewind = NULL;
	if (status != OK)
		arena_fini(&difference->arena);
	else if (difference->is_signed)
		index_names(difference);
	return status;
}

static struct difference *
difference_create(const struct difference_range *range)
{
	struct difference *difference = xcalloc(1, sizeof *difference);
	struct arena scratch;

	*difference = (struct difference){ .range = *range,
		.to_slot = image_slot(range->version),
		.is_signed = range->signing != NULL,
		.slot = image_slot(range->version),
		.sorter = { .next = offsetof(struct difference_name, next),
		    .compare = compare_names },
		.end = &difference->names };
	if (range->signing != NULL)
		difference->signing = *range->signing;
	difference->rewind = rewind_create(range->version,
	    is_list(range) ? DIFFERENCE_LIST_MAX : DIFFERENCE_REWIND_MAX,
	    is_list(range) ? range->selection.holder : NULL);
	difference->status = difference->rewind != NULL ? ERR_BUSY : ERR_FULL;
	arena_init(&difference->arena);
	arena_init(&scratch);
	/* the SOA's RRSIG covers the serial, which no change has */
	if (difference->is_signed)
		add_unchanged(difference, (struct blob){ .data = NULL },
		    &scratch);
	arena_fini(&scratch);
	return difference;
}

static bool
can_share(const struct difference *difference,
    const struct difference_range *range)
{
	return !is_list(range) && !is_list(&difference->range) &&
	    difference->range.from_slot == range->from_slot &&
	    difference->to_slot == image_slot(range->version) &&
	    (difference->status == OK ||
		(difference->status == ERR_BUSY &&
		    difference->range.version == range->version));
}

struct difference *
difference_acquire(struct differences *all,
    const struct difference_range *range)
{
	struct difference *difference = all->first;

	while (difference != NULL && !can_share(difference, range))
		difference = difference->next;
	if (difference == NULL) {
		difference = difference_create(range);
		difference->next = all->first;
		all->first = difference;
	}
	difference->n_users++;
	return difference;
}

/* Free the difference at a link of the list. */
static void
drop(struct difference **link)
{
	struct difference *difference = *link;

	require(difference->n_users == 0);
	*link = difference->next;
	rewind_destroy(difference->rewind);
	arena_fini(&difference->arena);
	free(difference);
}

void
difference_release(struct differences *all, struct difference *difference)
{
	if (difference == NULL || --difference->n_users > 0)
		return;
	const bool is_kept = difference->status == OK &&
	    !is_list(&difference->range) &&
	    difference->arena.total <= DIFFERENCE_KEPT_MAX;
	/* it goes, or takes the place of the one that was kept */
	for (struct difference **link = &all->first; *link != NULL;
	     link = &(*link)->next) {
		if ((*link)->n_users == 0 && (*link == difference) != is_kept) {
			drop(link);
			return;
		}
	}
}

void
differences_fini(struct differences *all)
{
	while (all->first != NULL)
		drop(&all->first);
}
