/* Merges a carrier's blocks and entries in the zone with the rows of its private table. */
#include "api/numbers/own_prefixes.h"

#include <string.h>

struct own_prefixes
own_prefixes_find(struct arena *arena, const struct image_version *version,
    const struct private_table *table, const char *ocn, struct tn prefix)
{
	struct selection selection = {
		.prefix = prefix, .trait = TRAIT_BLOCK, .has_entries = true
	};
	size_t row = private_table_seek(table, prefix);
	struct own_prefixes found = { .n = 0 };
	struct numbers_walk walk;
	struct image_number name;
	size_t cap = 0;

	ocn_copy(selection.holder, blob_of_text(ocn));
	numbers_begin(&walk, version, &selection);
	for (bool has_name = numbers_find_next(&walk, &name); has_name || row < table->n;) {
		struct tn next;
		if (has_name &&
		    (row == table->n || tn_compare(name.tn, table->rows[row].id.prefix) <= 0)) {
			next = name.tn;
			has_name = numbers_find_next(&walk, &name);
		} else {
			const struct entry_id *id = &table->rows[row++].id;
			if (strcmp(id->ocn, ocn) != 0 || !tn_is_prefix(prefix, id->prefix))
				continue;
			next = id->prefix;
		}
		if (found.n > 0 && found.at[found.n - 1].packed == next.packed)
			continue;
		found.at = arena_grow(arena, found.at, &cap, found.n + 1, sizeof next);
		found.at[found.n++] = next;
	}
	return found;
}

size_t
own_prefixes_after(const struct own_prefixes *prefixes, struct tn tn)
{
	size_t low = 0;

	for (size_t high = prefixes->n; low < high;) {
		const size_t middle = low + (high - low) / 2;
		if (tn_compare(prefixes->at[middle], tn) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}
