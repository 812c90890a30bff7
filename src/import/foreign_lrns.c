/*
 * Searches for routing numbers (LRNs) that lie outside their carrier's blocks. It walks over the
 * names that the import would change (the sandbox), and then over those of the registry.
 *
 * Names with the same records share a template (zone/template.h), which includes the holder and the
 * LRN. So it is enough to check one name for each template. An LRN can also come from an entry of a
 * carrier's routing table. It then counts only if some number or block still inherits it.
 */
#include "import/foreign_lrns.h"

#include "base/check.h"
#include "nameserver/image_entries.h"
#include "zone/template.h"
#include "zone/walk.h"

struct search {
	struct planner *planner;
	bool reports_all;              /* also those that were foreign before the import */
	struct entry_id last_entry;    /* the last entry that has been checked */
	struct tn from;                /* where the next batch begins */
	struct offset_cache templates; /* the set of templates that have been checked */
	json_t *reported;              /* the pairs reported so far, with keys "LRN of OCN" */
};

static void
check_state(struct search *search, struct blob name, const struct number_state *state)
{
	struct planner *planner = search->planner;
	const struct blob lrn = state->lrn;
	const struct blob ocn = state->holder;
	struct row row = { .name = name };
	char number[SUBJECT_TEXT];
	struct blob holder;
	struct reason key;
	bool is_foreign;

	if (lrn.len == 0 || ocn.len == 0)
		return;
	ensure(
	    number_lrn_is_foreign(&is_foreign, &holder, planner_reader(planner), lrn, ocn) == OK);
	if (!is_foreign)
		return;
	reason_set(&key, "%.*s of %.*s", (int)lrn.len, (const char *)lrn.data, (int)ocn.len,
	    (const char *)ocn.data);
	if (json_object_get(search->reported, key.text) != NULL)
		return;
	json_object_set_new(search->reported, key.text, json_true());
	struct number_reader *before =
	    number_reader_make(&planner->arena, &planner->published.image.view);
	ensure(number_lrn_is_foreign(&is_foreign, &(struct blob){ 0 }, before, lrn, ocn) == OK);
	if (is_foreign && !search->reports_all)
		return;
	if (holder.len == 0)
		holder = blob_of_text("nobody");
	(void)import_find_row(planner->import, &planner->arena, &row, name);
	import_warn(planner->import, &row, WARNING_CODE_FOREIGN_LRN,
	    "%s: %.*s holds the routing number %s: check it, and all numbers that have it",
	    subject_format(number, subject_of(name)), (int)holder.len, (const char *)holder.data,
	    key.text);
}

static void
check_name(
    struct search *search, const struct image_version *version, const struct image_number *found)
{
	struct planner *planner = search->planner;
	/* The key includes the hash, because a later version of the zone may have another template
	 * at the same address. */
	const uint64_t id[] = { (uintptr_t)found->template, found->template->hash };
	const struct blob key = { (const uint8_t *)id, sizeof id };
	struct number_state state;
	struct node node;
	uint64_t unused;

	if (offset_cache_get(&search->templates, key, &unused))
		return;
	const struct owner name = numbers_owner(found->tn, found->is_block);
	planner_state(&state, planner, (struct subject){ found->tn, found->is_block });
	if (state.has_own_lrn)
		check_state(search, owner_blob(&name), &state);
	image_get(version, owner_blob(&name), &planner->arena, &node);
	if (blob_equal(node.rrsets, state.records) && !template_has_digits(found->template))
		offset_cache_put(&search->templates, key, 0);
}

/* @return false at the end. */
static bool
check_batch(struct search *search, const struct image_version *version)
{
	struct numbers_walk walk;
	struct image_number found;

	numbers_begin(&walk, version, &(struct selection){ .from = search->from });
	for (unsigned n = 0; n < IMPORT_BATCH_ROWS; n++) {
		if (!numbers_find_next(&walk, &found))
			return false;
		search->from = found.tn;
		if (found.holder != NULL && (found.template->flags & TEMPLATE_HAS_LRN) != 0)
			check_name(search, version, &found);
	}
	return true;
}

/* If the number or block `heir` inherits its routing number from `entry`, check that routing
 * number.
 * @return whether it inherits from that entry. */
static bool
check_heir(struct search *search, const struct entry_id *entry, struct subject heir)
{
	const struct owner name = numbers_owner(heir.tn, heir.is_block);
	struct number_state state;

	planner_state(&state, search->planner, heir);
	if (!blob_is(state.holder, entry->ocn) || tn_compare(state.lrn_entry, entry->prefix) != 0)
		return false;
	check_state(search, owner_blob(&name), &state);
	return true;
}

static void
check_entry(struct search *search, const struct entry_id *entry)
{
	struct planner *planner = search->planner;
	const struct image_version *versions[] = { sandbox_changes(&planner->sandbox),
		planner->sandbox.base };
	const struct blob ocn = blob_of_text(entry->ocn);
	const struct owner name = entry_owner(entry->prefix, ocn);
	struct subject heir = { entry->prefix, true };
	struct numbers_walk walk;
	struct blob holder;
	bool is_foreign;

	const struct blob lrn =
	    number_entry_lrn(&planner->arena, planner_records(planner, owner_blob(&name)));
	if (lrn.len == 0)
		return;
	ensure(
	    number_lrn_is_foreign(&is_foreign, &holder, planner_reader(planner), lrn, ocn) == OK);
	if (!is_foreign || check_heir(search, entry, heir))
		return;
	for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
		entry_begin_heirs(&walk, versions[i], entry);
		while (entry_next_heir(&walk, &heir)) {
			if (check_heir(search, entry, heir))
				return;
		}
	}
}

/* @return false at the end. */
static bool
check_entries(struct search *search, const struct image_version *version)
{
	struct entries_walk walk;

	entries_walk_begin(&walk, version, &(struct entry_id){ .ocn = "" }, &search->last_entry);
	for (unsigned n = 0; n < IMPORT_BATCH_ROWS; n++) {
		if (!entries_walk_next(&walk))
			return false;
		search->last_entry = walk.at;
		check_entry(search, &walk.at);
	}
	return true;
}

void
foreign_lrns_warn(struct planner *planner)
{
	static bool (*const passes[])(
	    struct search *, const struct image_version *) = { check_entries, check_batch };
	const struct import *import = planner->import;
	struct search search = { .planner = planner,
		.reports_all = import->call->is_dry_run && import_is_sync(import) };

	if (!import_is_running(planner->import) || (!search.reports_all && !planner->takes_block))
		return;
	search.reported = json_object();
	for (size_t i = 0; i < sizeof passes / sizeof passes[0]; i++) {
		while (planner_next_batch(planner) &&
		    passes[i](&search, sandbox_changes(&planner->sandbox)))
			continue;
		search.from = (struct tn){ 0 };
		search.last_entry = (struct entry_id){ .ocn = "" };
		while (planner_next_batch(planner) && passes[i](&search, planner->sandbox.base))
			continue;
	}
	offset_cache_clear(&search.templates);
	json_decref(search.reported);
}
