/*
 * Finds changes that differ only in their owner, with a hash table of those
 * seen so far.
 */
#include "record/changeset.h"

#include "base/check.h"
#include "base/mix.h"

#include <string.h>

enum {
	PROBES_MAX = 8, /* an attacker may choose changes with equal hashes */
};

#define ALONE UINT32_MAX /* the place of a change that is not in the table */

/* Changes with the same records and flags. */
struct likes {
	const struct name_change *first; /* NULL: free */
	size_t n;
	uint32_t group; /* 0: not numbered yet */
	size_t at;      /* where the next one goes */
};

static bool
is_like(const struct name_change *a, const struct name_change *b)
{
	return a->flags_before == b->flags_before &&
	    a->flags_after == b->flags_after &&
	    blob_equal(a->removed, b->removed) &&
	    blob_equal(a->added, b->added);
}

/* Find the changes like this one. @return their place in the table; ALONE if
 * they are not to be found quickly. */
static uint32_t
find(struct likes *table, size_t cap, const struct name_change *change)
{
	uint64_t hash = mix_bytes(mix_bytes(0, change->removed), change->added);

	require((cap & (cap - 1)) == 0 && cap >= PROBES_MAX);
	for (size_t i = 0; i < PROBES_MAX; i++) {
		size_t at = (hash + i) & (cap - 1);
		if (table[at].first == NULL)
			table[at].first = change;
		if (is_like(table[at].first, change))
			return (uint32_t)at;
	}
	return ALONE;
}

void
part_group(struct arena *arena, struct name_change *changes, size_t n)
{
	size_t cap = 2 * PROBES_MAX;
	uint32_t n_groups = 0;

	while (cap < 2 * n)
		cap *= 2;
	struct likes *table = arena_alloc(arena, cap * sizeof *table);
	uint32_t *places = arena_alloc(arena, n * sizeof *places);
	struct name_change *sorted = arena_alloc(arena, n * sizeof *sorted);
	size_t n_grouped = 0;
	for (size_t i = 0; i < n; i++) {
		places[i] = find(table, cap, &changes[i]);
		if (places[i] != ALONE)
			table[places[i]].n++;
	}
	for (size_t i = 0; i < n; i++) {
		if (places[i] != ALONE && table[places[i]].n > 1)
			n_grouped++;
	}
	size_t alone = 0;
	size_t end = n - n_grouped; /* of the groups so far */
	for (size_t i = 0; i < n; i++) {
		struct likes *likes = places[i] == ALONE ? NULL :
							   &table[places[i]];
		if (likes == NULL || likes->n < 2) {
			sorted[alone++] = changes[i];
			continue;
		}
		if (likes->group == 0) {
			likes->group = ++n_groups;
			likes->at = end;
			end += likes->n;
		}
		struct name_change *change = &sorted[likes->at++];
		*change = changes[i];
		change->group = likes->group;
		/* the same memory, so that nobody needs to compare it again */
		change->removed = likes->first->removed;
		change->added = likes->first->added;
	}
	/* each change has got a place of its own */
	ensure(alone == n - n_grouped && end == n);
	if (n > 0)
		memcpy(changes, sorted, n * sizeof *sorted);
}
