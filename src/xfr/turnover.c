/*
 * The two passes of turnover.h.
 */
#include "xfr/turnover.h"

#include "base/mix.h"
#include "judge/holder.h"

struct turnover_name {
	struct turnover_name *next; /* in its bucket */
	struct blob owner;
	struct node now;  /* in the version */
	struct node then; /* before the last slot that was undone */
};

/* Find the link to a name, or the empty one at the end of its bucket. */
static struct turnover_name **
find(struct turnover *turnover, struct blob owner)
{
	struct turnover_name *
	    *at = &turnover->buckets[mix_bytes(0, owner) % TURNOVER_BUCKETS];

	while (*at != NULL && !blob_equal((*at)->owner, owner))
		at = &(*at)->next;
	return at;
}

/* Whether the carrier's ocn= is among own or inherited records. */
static bool
names_carrier(const struct turnover *turnover, struct blob rrsets)
{
	struct blob ocn;

	return (attribute_in(rrsets, ATTRIBUTE_OCN, &ocn) ||
		   attribute_in(rrsets_inherited(rrsets), ATTRIBUTE_OCN,
		       &ocn)) &&
	    blob_equal(ocn, blob_of_text(turnover->selection.holder));
}

/* First pass. A name that had the carrier's ocn= has it still, or some change
 * has removed it. */
static void
note(struct turnover *turnover, const struct name_change *change,
    struct arena *scratch)
{
	const struct name_class class = name_classify(change->owner);
	struct arena *arena = turnover->arena;
	struct node now;

	if ((class.kind != NAME_NUMBER && class.kind != NAME_BLOCK) ||
	    !tn_is_prefix(turnover->selection.prefix, class.tn))
		return;
	struct turnover_name **at = find(turnover, change->owner);
	if (*at != NULL)
		return;
	arena_reset(scratch);
	image_get(turnover->version, change->owner, scratch, &now);
	if (!names_carrier(turnover, now.rrsets) &&
	    !names_carrier(turnover, change->removed))
		return;
	if (now.rrsets.len > 0)
		now.rrsets.data = arena_copy(arena, now.rrsets.data,
		    now.rrsets.len);
	*at = arena_alloc(arena, sizeof **at);
	**at = (struct turnover_name){ .now = now, .then = now };
	(*at)->owner.data = arena_copy(arena, change->owner.data,
	    change->owner.len);
	(*at)->owner.len = change->owner.len;
}

/* Second pass. */
static enum status
undo(struct turnover *turnover, const struct name_change *change,
    struct arena *scratch)
{
	struct turnover_name *name = *find(turnover, change->owner);
	struct blob before;

	if (name == NULL)
		return OK;
	arena_reset(scratch);
	enum status status = rrsets_patch(scratch, &before, name->then.rrsets,
	    change->added, change->removed);
	if (status != OK)
		return status;
	name->then = (struct node){ .flags = change->flags_before };
	if (before.len > 0)
		name->then.rrsets = (struct blob){ arena_copy(turnover->arena,
						       before.data, before.len),
			before.len };
	return OK;
}

/* Note or undo the changes of a slot, the last part first. */
static enum status
read_slot(struct turnover *turnover, uint64_t slot, bool is_undoing)
{
	const struct xfr_source *source = turnover->source;
	struct changeset_header header;
	const struct part *parts = NULL;
	size_t n_parts = 0;
	struct blob value = { .len = 0 };
	struct arena arena;
	struct arena scratch;

	arena_init(&arena);
	arena_init(&scratch);
	enum status status = source->changeset(source->arg, slot, &arena,
	    &value);
	if (status == OK)
		status = changeset_decode(&arena, &header, &parts, &n_parts,
		    value);
	while (status == OK && n_parts > 0) {
		const struct part *part = &parts[--n_parts];
		for (size_t i = 0; i < part->n_changes && status == OK; i++) {
			if (is_undoing)
				status = undo(turnover, &part->changes[i],
				    &scratch);
			else
				note(turnover, &part->changes[i], &scratch);
			if (turnover->arena->total > TURNOVER_MEMORY_MAX)
				status = ERR_TOO_LONG;
		}
	}
	turnover->read_len += value.len;
	arena_fini(&scratch);
	arena_fini(&arena);
	return status;
}

/* The records that the list has of a name. */
static struct blob
listed(const struct turnover *turnover, const struct node *node)
{
	if ((node->flags & NODE_DERIVED) != 0 ||
	    !names_carrier(turnover, node->rrsets))
		return (struct blob){ .data = NULL };
	return node->rrsets;
}

/* Remove all that was listed, and add all that is. Equal records cancel. */
static enum status
compare_names(struct turnover *turnover, struct difference *out)
{
	for (size_t i = 0; i < TURNOVER_BUCKETS; i++) {
		for (const struct turnover_name *name = turnover->buckets[i];
		     name != NULL; name = name->next) {
			const struct name_change change = {
				.owner = name->owner,
				.removed = listed(turnover, &name->then),
				.added = listed(turnover, &name->now),
			};
			const struct part part = { .changes = &change,
				.n_changes = 1 };
			difference_add(out, turnover->arena, &part, 1);
			if (turnover->arena->total > TURNOVER_MEMORY_MAX)
				return ERR_TOO_LONG;
		}
	}
	difference_settle(out);
	return OK;
}

enum status
turnover_step(struct turnover *turnover, struct difference *out)
{
	const uint64_t to_slot = image_slot(turnover->version);
	const uint64_t n_slots = to_slot - turnover->from_slot;
	const uint64_t pause_len = turnover->read_len + XFR_STEP_BYTES;

	for (unsigned i = 0; turnover->n_read < 2 * n_slots; i++) {
		if (turnover->read_len > TURNOVER_READ_MAX)
			return ERR_TOO_LONG;
		if (i == XFR_STEP_SLOTS || turnover->read_len >= pause_len)
			return ERR_BUSY;
		const bool is_undoing = turnover->n_read >= n_slots;
		enum status status = read_slot(turnover,
		    is_undoing ? to_slot - (turnover->n_read - n_slots) :
				 turnover->from_slot + 1 + turnover->n_read,
		    is_undoing);
		if (status != OK)
			return status;
		turnover->n_read++;
	}
	return compare_names(turnover, out);
}
