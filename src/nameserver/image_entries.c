/*
 * Walks over routing table entries, each of which has one carrier's values for one prefix. An inner
 * walk over the numbers (zone/walk.h) finds the prefixes that have entries, and skips the rest of
 * the zone. The entries of a prefix are the names OCN._route.PREFIX.
 */
#include "nameserver/image_entries.h"

#include "zone/template.h"

#include <string.h>

void
entries_walk_begin(struct entries_walk *walk, const struct image_version *version,
    const struct entry_id *within, const struct entry_id *after)
{
	struct selection selection = { .prefix = within->prefix,
		.from = after->prefix,
		.trait = TRAIT_ENTRY,
		.has_entries = true };

	memcpy(selection.holder, within->ocn, OCN_TEXT);
	numbers_begin(&walk->prefixes, version, &selection);
	memcpy(walk->carrier, within->ocn, OCN_TEXT);
	walk->version = version;
	walk->at = *after;
	walk->is_in_prefix = false;
}

/* Go to the next entry of the current prefix. If the walk is restricted to one carrier, skip the
 * entries of the others. */
static bool
next_in_prefix(struct entries_walk *walk)
{
	const struct owner all = entry_owner(walk->at.prefix, blob_of_text(""));
	struct owner next = entry_owner(walk->at.prefix, blob_of_text(walk->at.ocn));

	for (struct owner last = next;
	    image_next_below(walk->version, owner_blob(&all), owner_blob(&last), &next);
	    last = next) {
		const struct name_class class = name_classify(owner_blob(&next));
		if (class.kind == NAME_ENTRY &&
		    (walk->carrier[0] == '\0' || strcmp(class.ocn, walk->carrier) == 0)) {
			ocn_copy(walk->at.ocn, blob_of_text(class.ocn));
			return true;
		}
	}
	return false;
}

bool
entries_walk_next(struct entries_walk *walk)
{
	struct image_number found;

	while (!walk->is_in_prefix || !next_in_prefix(walk)) {
		if (!numbers_find_next(&walk->prefixes, &found))
			return false;
		if (tn_compare(found.tn, walk->at.prefix) != 0)
			walk->at = (struct entry_id){ .prefix = found.tn };
		walk->is_in_prefix = true;
	}
	return true;
}

void
entry_begin_heirs(
    struct numbers_walk *walk, const struct image_version *version, const struct entry_id *entry)
{
	struct selection selection = { .prefix = entry->prefix };

	memcpy(selection.holder, entry->ocn, OCN_TEXT);
	numbers_begin(walk, version, &selection);
}

bool
entry_next_heir(struct numbers_walk *walk, struct subject *out)
{
	struct image_number found;

	while (numbers_find_next(walk, &found)) {
		if (!found.is_extension && (found.template->flags & TEMPLATE_SKIPS_TABLE) == 0) {
			*out = (struct subject){ found.tn, found.is_block };
			return true;
		}
	}
	return false;
}
