/* Finds the rows of a sheet that would lose their calls with an entry (sheet_calls.h). */
#include "import/sheet_calls.h"

#include "base/check.h"
#include "import/marks.h"
#include "model/inherit.h"

static struct blob
carrier_of(const struct planner *planner)
{
	return blob_of_text(planner->import->csv.holder);
}

static struct blob
entry_records(struct planner *planner, struct tn prefix)
{
	const struct owner entry = entry_owner(prefix, carrier_of(planner));

	return planner_records(planner, owner_blob(&entry));
}

static bool
has_category(struct planner *planner, struct blob records, uint64_t category)
{
	size_t n;
	const struct record *all = rrsets_list(&planner->arena, records, &n, 0);

	for (size_t i = 0; i < n; i++) {
		if (inherit_category(all[i].type, all[i].rdata) == category)
			return true;
	}
	return false;
}

/* Whether records keep a name from inheriting a call route. */
static bool
decides_route(struct planner *planner, struct blob records)
{
	return has_category(planner, records, CATEGORY_CALL_ROUTE) ||
	    has_category(planner, records, CATEGORY_ROUTE_NONE);
}

/* Find the innermost entry that decides a number's call route. Unlike number_state.route_entry,
 * this also finds the one that a suspended number follows when it is resumed.
 * @return the entry's prefix, which has no digits if there is none. */
static struct tn
find_route_entry(struct planner *planner, struct tn tn)
{
	unsigned n = tn_count(tn);

	while (n > 0 && !decides_route(planner, entry_records(planner, tn_prefix(tn, n))))
		n--;
	return tn_prefix(tn, n);
}

static bool
is_inside(struct tn tn, struct tn prefix)
{
	return tn_count(tn) >= tn_count(prefix) &&
	    tn_compare(tn_prefix(tn, tn_count(prefix)), prefix) == 0;
}

void
sheet_calls_note(struct sheet_calls *calls, struct tn prefix, unsigned marked)
{
	struct planner *planner = calls->planner;
	const struct subject_index *rows = &planner->import->names;
	const struct blob records = entry_records(planner, prefix);
	const bool has_route =
	    !(marked & ROUTING_ROUTE) && has_category(planner, records, CATEGORY_CALL_ROUTE);
	const bool has_lrn =
	    !(marked & ROUTING_LRN) && has_category(planner, records, CATEGORY_LRN);
	struct number_state state;

	if (!has_route && !has_lrn)
		return;
	for (size_t i = subject_index_seek(rows, subject_key((struct subject){ prefix, false }));
	    i < rows->n; i++) {
		const struct subject name = subject_of_key(rows->entries[i].key);
		const struct subject_entry served = { rows->entries[i].key,
			subject_key((struct subject){ prefix, true }) };
		if (!is_inside(name.tn, prefix) || !planner_next_row(planner))
			return;
		planner_state(&state, planner, name);
		const bool is_extension = state.status == NUMBER_ASSIGNED &&
		    (name.is_block || tn_compare(state.assignment, name.tn) != 0);
		if (is_extension || state.skips_table ||
		    !blob_equal(state.holder, carrier_of(planner)) ||
		    decides_route(planner, state.records))
			continue;
		if (has_route && tn_compare(find_route_entry(planner, name.tn), prefix) == 0)
			subject_index_add(&calls->by_route, served);
		else if (has_lrn && tn_compare(state.lrn_entry, prefix) == 0)
			subject_index_add(&calls->by_lrn, served);
	}
}

/* Whether a name has a call route after the removals. For a number that is left without a block, a
 * default or a wider entry does not count: the file has probably just forgotten its blocks. */
static bool
keeps_route(struct planner *planner, struct subject name)
{
	const struct tn entry = find_route_entry(planner, name.tn);
	struct number_state state;

	planner_state(&state, planner, name);
	if (!name.is_block && state.block_holder.len == 0)
		return false;
	if (tn_count(entry) > 0)
		return has_category(planner, entry_records(planner, entry), CATEGORY_CALL_ROUTE);
	/* A suspension hides the default from the number, but not from the prefix above it. */
	if (!state.is_default_route && !name.is_block)
		planner_state(&state, planner,
		    (struct subject){ tn_prefix(name.tn, tn_count(name.tn) - 1), true });
	return state.is_default_route && blob_equal(state.holder, carrier_of(planner));
}

static bool
keeps_any_routing(struct planner *planner, struct subject name)
{
	struct number_state state;

	planner_state(&state, planner, name);
	return state.has_route;
}

static void
refuse(struct planner *planner, struct subject_entry served, const char *value)
{
	struct subject_entry name = { .key = served.key };
	char number[SUBJECT_TEXT];
	char entry[SUBJECT_TEXT];
	struct reason why;

	ensure(subject_index_find(&planner->import->names, name.key, &name.value));
	const struct row row = planner_row(planner, name);
	subject_format(entry, subject_of_key(served.value));
	reason_set(&why,
	    "%s would lose its %s, which comes from %s: add a row for %s, or give each row inside "
	    "it a route of its own (none for no calls)",
	    subject_format(number, subject_of_key(served.key)), value, entry, entry);
	import_refuse(planner->import, &row, row.at, ERROR_CODE_IN_USE, why.text);
}

static void
check(struct planner *planner, struct subject_index *served,
    bool (*keeps)(struct planner *planner, struct subject name), const char *value)
{
	uint64_t refused = 0; /* the key of the last entry for which a row was refused */

	for (size_t i = 0; i < served->n && planner_next_row(planner); i++) {
		const struct subject_entry one = served->entries[i];
		if (one.value == refused || keeps(planner, subject_of_key(one.key)))
			continue;
		refuse(planner, one, value);
		refused = one.value;
	}
	subject_index_clear(served);
}

void
sheet_calls_check(struct sheet_calls *calls)
{
	check(calls->planner, &calls->by_route, keeps_route, "route");
	check(calls->planner, &calls->by_lrn, keeps_any_routing, "routing number");
}
