/*
 * Compares the file of a sync with the registry, by merging the sorted rows with a walk over the
 * image (the zone in memory). A sync imports the current file of a list that another system
 * maintains, such as a database of ported numbers. A stored name is "in" the list that wrote it,
 * and a route or lrn that the list wrote is "marked" (marks.h). An entry is a carrier's values for
 * a prefix, in its routing table.
 *
 * Most ported numbers share their stored records (a template, zone/template.h) and their row's
 * values (spool.h) with many others. A template and a row that are found to match are not compared
 * again in the same batch of names.
 */
#include "import/list_diff.h"

#include "import/marks.h"
#include "import/target.h"
#include "import/unchanged.h"
#include "rules/numbering/entry_rule.h"
#include "zone/template.h"
#include "zone/walk.h"

/* How many rows ahead to prefetch. If the file was not sorted, consecutive names have their rows
 * far apart in the temporary file. */
enum { PREFETCH_ROWS = 4 };

/* In import->names, this replaces the offset of an unchanged number's row. drop_unchanged removes
 * those elements after the merge. */
static const uint64_t UNCHANGED = UINT64_MAX;

/* Outside a dry run, only this many names without a list get a warning. The rest are counted. */
enum { UNLISTED_NAMED = 10 };

/* The size of the cache merge.contents. It is a prime, because the keys are aligned addresses. */
enum { CONTENTS = 251 };

/* The stored records of a name, and what follows from them. This is valid for one batch. */
struct content {
	/* The template of the numbers that share this content, or NULL if it is not shared. */
	const struct template *template;
	struct blob records;
	struct numbering stored;
	struct blob entry;  /* the records of the holder's entry, for a block with a row */
	struct blob labels; /* those of its private half, if the file has labels */
	unsigned marked;    /* the marked routing values; for a block, those of its entry */
	bool is_block;
	bool is_listed;
	uint64_t equal_row; /* 1 + the offset of a matching row, or 0 */
};

struct merge {
	struct list_diff *diff;
	struct planner *planner;
	size_t next_row;      /* the next row to compare, as an index into import->names */
	uint64_t last_key;    /* the key of the last name that the walk has visited */
	struct tn outermost;  /* the last block that n_held includes */
	bool reports_blocks;  /* report held blocks that are in no list */
	bool reports_numbers; /* report ported numbers that are in no list */
	/* The allocations that enclose the walk's current name, outermost first. They tell whether
	 * a number is ported. A registry may have millions of assignments in no list, too many to
	 * look up the state of each. */
	struct {
		struct tn tn;
		char holder[OCN_TEXT];
	} around[TN_DIGITS_MAX];
	unsigned n_around;
	/* The last name visited, if it is an assignment in no list. Whether it is ported is decided
	 * only at the next name, because that may be the block with the same digits, which could be
	 * the number's allocation. */
	struct tn unlisted;
	bool is_ported;
	bool is_by_port;
	struct content contents[CONTENTS]; /* a direct-mapped cache */
};

/* --- one row */

/* Whether a name already has one of a row's records. A since= record need not match. */
static bool
has_record(const struct content *content, const struct request_rr *rr)
{
	const bool is_in_entry = content->is_block && entry_is_value(rr->type, rr->rdata);
	const struct blob records = is_in_entry ? content->entry : content->records;
	struct rrset rrset;
	struct blob date;

	return rrset_find(records, rr->type, &rrset) &&
	    (rrset_has_rdata(&rrset, rr->rdata) ||
		(rr->type == TYPE_TXT && attribute_is(rr->rdata, ATTRIBUTE_SINCE, &date)));
}

/* Whether a name already has all values of a row. False only means that the rules must decide. */
static bool
is_unchanged(struct planner *planner, const struct row *row, const struct content *content)
{
	const struct import *import = planner->import;
	const struct numbering *stored = &content->stored;
	const struct digits_range digits = row_lengths(row);

	if (digits.max != 0 &&
	    (digits.min != stored->digits.min || digits.max != stored->digits.max))
		return false;
	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->owner.len != row->name.len) {
			const struct blob whois = content->is_block ?
			    content->labels :
			    planner_records(planner, rr->owner);
			if (!unchanged_by(whois, row, rr))
				return false;
			continue;
		}
		if (rr->rclass == CLASS_IN && !has_record(content, rr))
			return false;
		if (rr->rclass != CLASS_IN &&
		    (!unchanged_by(content->records, row, rr) ||
			!unchanged_by(content->entry, row, rr)))
			return false;
	}
	return marks_are_current(import, row, content->marked, content->is_listed) &&
	    !marks_drop_backup(import, row, content->marked,
		content->is_block ? content->entry : content->records);
}

static struct content *
content_of(struct merge *merge, const struct image_number *found)
{
	struct planner *planner = merge->planner;
	struct content *content = &merge->contents[(uintptr_t)found->template % CONTENTS];
	struct node node;

	if (!found->is_block && content->template == found->template)
		return content;
	const struct owner owner = numbers_owner(found->tn, found->is_block);
	image_get(planner->sandbox.base, owner_blob(&owner), &planner->arena, &node);
	*content = (struct content){ .records = node.rrsets,
		.stored = numbering_in(node.rrsets, found->is_block) };
	content->is_block = found->is_block;
	content->marked = content->stored.marked;
	content->is_listed = blob_is(content->stored.list, planner->import->options.list);
	if (content->stored.is_parked)
		content->records = planner_unpark(planner, owner_blob(&owner), node.rrsets);
	else if (!found->is_block && found->template->values == 0 &&
	    !template_has_digits(found->template))
		content->template = found->template;
	return content;
}

/* Give the content of a block the values of its holder's entry. */
static void
add_entry(struct content *content, struct planner *planner, const struct image_number *block)
{
	const struct owner owner = entry_owner(block->tn, blob_of_text(block->holder));
	struct node node;

	image_get(planner->sandbox.base, owner_blob(&owner), &planner->arena, &node);
	content->entry = node.rrsets;
	content->labels = planner_private_entry(planner, block->tn, blob_of_text(block->holder));
	content->marked = numbering_in(node.rrsets, true).marked;
}

/* Whether a row of import->names would leave a name as it is. */
static bool
matches(struct planner *planner, struct content *content, struct subject_entry entry)
{
	const struct import *import = planner->import;
	const uint64_t original = 1 + spool_original(&import->rows, entry.value);

	if (!content->is_listed && import->options.takes_over)
		return false;
	/* A real sync must write a number that joins the list, even if its values are equal. A dry
	 * run should not report that as a difference. */
	if (list_diff_may_join(&content->stored) && !import->call->is_dry_run)
		return false;
	if (content->equal_row != original) {
		const struct row row = planner_row(planner, entry);
		if (is_unchanged(planner, &row, content))
			content->equal_row = original;
	}
	return content->equal_row == original;
}

/* --- names that are in no list */

/* Report a held block or a ported number that is in no list and has no row. */
static void
report_unlisted(struct planner *planner, struct subject subject)
{
	struct import *import = planner->import;
	const bool is_dry = import->call->is_dry_run;
	const bool is_difference = is_dry && !subject.is_block;

	if (!is_difference &&
	    import_omits_warning(
		import, WARNING_CODE_UNLISTED, is_dry ? IMPORT_LINES_PER_KIND_MAX : UNLISTED_NAMED))
		return;
	const struct owner owner = numbers_owner(subject.tn, subject.is_block);
	const struct row row = { .name = owner_blob(&owner) };
	const struct blob holder = image_states_find(&planner->published, subject).holder;
	char number[SUBJECT_TEXT];
	struct reason why;

	reason_set(&why, "is %s to %.*s, but no list has it",
	    subject.is_block ? "allocated" : "ported", (int)holder.len, (const char *)holder.data);
	import->n_unlisted += is_difference;
	if (is_difference)
		import_report(import, LINE_DIFFERENCE, &row, row.at, "unlisted", "it %s", why.text);
	else
		import_warn(import, &row, WARNING_CODE_UNLISTED, "%s %s",
		    subject_format(number, subject), why.text);
}

/* Pop the allocations that do not contain `tn` from merge->around.
 * @return the holder of the innermost remaining allocation, or "". */
static const char *
holder_around(struct merge *merge, struct tn tn)
{
	for (; merge->n_around > 0; merge->n_around--) {
		if (tn_is_prefix(merge->around[merge->n_around - 1].tn, tn))
			return merge->around[merge->n_around - 1].holder;
	}
	return "";
}

static void
enter_allocation(struct merge *merge, const struct image_number *block)
{
	(void)holder_around(merge, block->tn);
	ensure(merge->n_around < TN_DIGITS_MAX);
	merge->around[merge->n_around].tn = block->tn;
	strcpy(merge->around[merge->n_around++].holder, block->holder != NULL ? block->holder : "");
}

static void
note_unlisted(struct merge *merge, const struct image_number *found, bool is_by_port)
{
	if (found->is_block && merge->reports_blocks) {
		report_unlisted(merge->planner, (struct subject){ found->tn, true });
	} else if (!found->is_block && merge->reports_numbers) {
		merge->unlisted = found->tn;
		merge->is_by_port = is_by_port;
		merge->is_ported = numbering_is_ported(blob_of_text(found->holder),
		    blob_of_text(holder_around(merge, found->tn)), found->has_other_origin);
	}
}

/*
 * Decide about the pending number merge->unlisted, if there is one. If it is ported, report that
 * the file does not list it. If this registry has already ported it back to the carrier of its
 * block, and the import has `take_over`, add it to diff->ports_back.
 * @param next the digits of the next name; empty at the end. If they equal the number's digits, the
 * next name is a block that may be the number's allocation. This function then looks up again
 * whether the number is ported.
 */
static void
finish_unlisted(struct merge *merge, struct tn next)
{
	const struct subject number = { merge->unlisted, false };

	if (tn_count(number.tn) == 0)
		return;
	merge->unlisted = (struct tn){ 0 };
	if (next.packed == number.tn.packed)
		merge->is_ported = image_states_find(&merge->planner->published, number).is_ported;
	if (merge->is_ported)
		report_unlisted(merge->planner, number);
	else if (merge->is_by_port && merge->planner->import->options.takes_over)
		subject_index_add(&merge->diff->ports_back,
		    (struct subject_entry){ subject_key(number), subject_key(number) });
}

/* --- the merge */

/* Advance past the rows that sort before a key. None of them has been found unchanged, so the
 * blocks among them go into diff->blocks.
 * @return the next row if it has that key, otherwise NULL. */
static struct subject_entry *
pass_rows(struct merge *merge, uint64_t key)
{
	const struct subject_index *rows = &merge->planner->import->names;

	for (; merge->next_row < rows->n; merge->next_row++) {
		struct subject_entry *row = &rows->entries[merge->next_row];
		if (row->key >= key)
			return row->key == key ? row : NULL;
		if (subject_key_is_block(row->key))
			subject_index_add(&merge->diff->blocks, *row);
	}
	return NULL;
}

static void
count_held(struct merge *merge, struct subject subject, const struct numbering *stored)
{
	if (tn_count(merge->outermost) > 0 && tn_is_prefix(merge->outermost, subject.tn))
		return;
	merge->diff->n_held += numbering_size(stored->digits, tn_count(subject.tn));
	if (subject.is_block)
		merge->outermost = subject.tn;
}

bool
list_diff_is_released_port(
    struct planner *planner, struct subject number, const struct number_state *state)
{
	struct blob last;

	if (!state->allocation.is_block || state->allocated_to.len == 0)
		return false;
	const struct blob records = released_records(planner, number, state);
	return attribute_in(records, ATTRIBUTE_OCN, &last) &&
	    !blob_equal(last, state->allocated_to) &&
	    blob_is(numbering_in(records, false).list, planner->import->options.list);
}

/* Whether the sync must remove a name that has no row, or take it out of the list. That includes a
 * withdrawn block that is still aging (held back from reuse), if a row around it allocates its
 * numbers again. */
static bool
is_gone(struct planner *planner, const struct image_number *found, bool is_listed)
{
	const struct subject subject = { found->tn, found->is_block };
	uint64_t around[TN_DIGITS_MAX];
	struct number_state state;

	/* A file that has only allocations is a regulator's numbering plan. Its sync need not look
	 * up every aging number. */
	const bool is_plan = planner->import->has_allocations && !planner->import->has_assignments;
	if (found->holder != NULL || (is_plan && !subject.is_block && !is_listed))
		return is_listed;
	planner_state(&state, planner, subject);
	if (state.status != NUMBER_AGING)
		return is_listed;
	if (!subject.is_block)
		return list_diff_is_released_port(planner, subject, &state);
	return state.stored.kind == NUMBERING_ALLOCATION &&
	    subject_index_around(&planner->import->names, subject, around) > 0;
}

static void
merge_name(struct merge *merge, const struct image_number *found)
{
	struct planner *planner = merge->planner;
	struct import *import = planner->import;
	const struct subject subject = { found->tn, found->is_block };
	const uint64_t key = subject_key(subject);

	if (key <= merge->last_key)
		return;
	merge->last_key = key;
	finish_unlisted(merge, found->tn);
	struct content *content = content_of(merge, found);
	const struct numbering *stored = &content->stored;
	if (stored->kind != NUMBERING_ALLOCATION && stored->kind != NUMBERING_ASSIGNMENT)
		return;
	if (stored->kind == NUMBERING_ALLOCATION)
		enter_allocation(merge, found);
	struct subject_entry *entry = pass_rows(merge, key);
	if (content->is_listed && found->holder != NULL)
		count_held(merge, subject, stored);
	if (entry != NULL) {
		if (merge->next_row + PREFETCH_ROWS < import->names.n)
			spool_prefetch(&import->rows, entry[PREFETCH_ROWS].value);
		if (found->is_block && found->holder != NULL)
			add_entry(content, planner, found);
		if (matches(planner, content, *entry)) {
			import_count(import, EFFECT_NONE);
			merge->next_row++;
			if (!subject.is_block)
				entry->value = UNCHANGED;
		}
	} else if (is_gone(planner, found, content->is_listed)) {
		subject_index_add(
		    subject.is_block ? &merge->diff->gone_blocks : &merge->diff->gone_numbers,
		    (struct subject_entry){ key, key });
	} else if (stored->list.len == 0 && found->holder != NULL) {
		note_unlisted(merge, found, stored->is_by_port);
	}
}

/* Merge the next batch of names, from one version of the zone. @return false at the end. */
static bool
merge_batch(struct merge *merge)
{
	const struct selection rest = { .from = subject_of_key(merge->last_key).tn };
	struct numbers_walk walk;
	struct image_number found;

	memset(merge->contents, 0, sizeof merge->contents);
	numbers_begin(&walk, merge->planner->sandbox.base, &rest);
	for (unsigned n = 0; n < IMPORT_BATCH_ROWS;) {
		const enum numbers_result result = numbers_next(&walk, &found);
		if (result == NUMBERS_END)
			return false;
		if (result == NUMBERS_FOUND) {
			merge_name(merge, &found);
			n++;
		}
	}
	return true;
}

static void
drop_unchanged(struct subject_index *rows)
{
	size_t n = 0;

	for (size_t i = 0; i < rows->n; i++) {
		if (rows->entries[i].value != UNCHANGED)
			rows->entries[n++] = rows->entries[i];
	}
	rows->n = n;
}

void
list_diff_find(struct list_diff *out, struct planner *planner)
{
	const struct import *import = planner->import;
	struct merge merge = { .diff = out,
		.planner = planner,
		.reports_blocks = import->has_allocations,
		.reports_numbers = import->has_assignments || import->options.assigns };

	require(import_is_sync(import));
	*out = (struct list_diff){ .n_held = 0 };
	while (planner_next_batch(planner)) {
		if (!merge_batch(&merge)) {
			finish_unlisted(&merge, (struct tn){ 0 });
			(void)pass_rows(&merge, UINT64_MAX);
			break;
		}
	}
	drop_unchanged(&planner->import->names);
}

void
list_diff_clear(struct list_diff *diff)
{
	subject_index_clear(&diff->blocks);
	subject_index_clear(&diff->gone_blocks);
	subject_index_clear(&diff->gone_numbers);
	subject_index_clear(&diff->ports_back);
}
