/*
 * An open-addressing hash table of the whois and private names that were read or changed while
 * building the candidate, the next uncommitted state (storage/state_machine.h). Runs on the engine
 * thread.
 */
#include "storage/overlay.h"

#include "base/check.h"
#include "base/quick_hash.h"
#include "dns/name.h"

#include <stdint.h>

enum { SLOTS_MIN = 64 };

struct overlay_entry {
	struct blob owner;
	struct node node;
	bool is_changed; /* the candidate has changed it; otherwise it is only cached */
};

static size_t
bucket_of(const struct overlay *overlay, struct blob owner)
{
	uint64_t sum = fnv_add(FNV_START, owner);

	ensure(overlay->n < overlay->n_slots); /* in a full table, the loop might never end */
	size_t at = (size_t)(sum ^ sum >> 32) & (overlay->n_slots - 1);
	for (;; at = (at + 1) & (overlay->n_slots - 1)) {
		const struct overlay_entry *entry = overlay->slots[at];
		if (entry == NULL || blob_equal(entry->owner, owner))
			return at;
	}
}

bool
overlay_get(const struct overlay *overlay, struct blob owner, struct node *out)
{
	if (overlay->n == 0)
		return false;
	const struct overlay_entry *entry = overlay->slots[bucket_of(overlay, owner)];
	if (entry == NULL)
		return false;
	*out = entry->node;
	return true;
}

static void
grow(struct overlay *overlay, struct arena *arena)
{
	struct overlay old = *overlay;

	overlay->n_slots = old.n_slots == 0 ? SLOTS_MIN : old.n_slots * 2;
	overlay->slots = arena_alloc(arena, overlay->n_slots * sizeof(struct overlay_entry *));
	for (size_t i = 0; i < old.n_slots; i++) {
		struct overlay_entry *entry = old.slots[i];
		if (entry != NULL)
			overlay->slots[bucket_of(overlay, entry->owner)] = entry;
	}
}

enum status
overlay_walk(const struct overlay *overlay, struct blob subtree,
    enum status (*each)(void *arg, struct blob owner), void *arg)
{
	/* Walk the present array even if `each` makes the table grow. That is safe, because the old
	 * array stays in the arena. */
	struct overlay_entry *const *slots = overlay->slots;
	size_t n_slots = overlay->n_slots;

	for (size_t i = 0; i < n_slots; i++) {
		const struct overlay_entry *entry = slots[i];
		if (entry == NULL || !entry->is_changed ||
		    !owner_is_at_or_below(entry->owner, subtree))
			continue;
		enum status status = each(arg, entry->owner);
		if (status != OK)
			return status;
	}
	return OK;
}

static struct overlay_entry *
set(struct overlay *overlay, struct arena *arena, struct blob owner, const struct node *node)
{
	if (overlay->n * 2 >= overlay->n_slots)
		grow(overlay, arena);
	size_t at = bucket_of(overlay, owner);
	struct overlay_entry *entry = overlay->slots[at];
	if (entry == NULL) {
		entry = arena_alloc(arena, sizeof *entry);
		entry->owner = arena_copy_blob(arena, owner);
		overlay->slots[at] = entry;
		overlay->n++;
	}
	entry->node.rrsets = arena_copy_blob(arena, node->rrsets);
	return entry;
}

void
overlay_cache(
    struct overlay *overlay, struct arena *arena, struct blob owner, const struct node *node)
{
	(void)set(overlay, arena, owner, node);
}

void
overlay_put(
    struct overlay *overlay, struct arena *arena, struct blob owner, const struct node *node)
{
	set(overlay, arena, owner, node)->is_changed = true;
}
