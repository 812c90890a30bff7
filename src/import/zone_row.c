/* Compares a row of a zone file with the stored records at and below its name. */
#include "import/zone_row.h"

#include "dns/rdata.h"
#include "model/inherit.h"
#include "model/lrn.h"
#include "model/naptr.h"
#include "zone/walk.h"

/* A name with more records might not fit into one request, so its rows are not all joined. */
enum { JOINED_RECORDS_MAX = 32 };

struct row
zone_row_join(struct planner *planner, struct subject_entry name)
{
	const struct subject_index *rows = &planner->import->names;
	struct row row = planner_row(planner, name);

	if (!planner->import->options.is_raw || name.key == 0)
		return row;
	size_t i = subject_index_seek(rows, name.key);
	if (rows->entries[i].value != name.value)
		return row;
	while (++i < rows->n && rows->entries[i].key == name.key) {
		const struct row rest = planner_row(planner, rows->entries[i]);
		if (!blob_equal(rest.name, row.name) || row.n + rest.n > JOINED_RECORDS_MAX)
			break;
		if (rest.digits.max != 0)
			row.digits = rest.digits;
		for (size_t k = 0; k < rest.n; k++)
			row_add(&row, &planner->arena, rest.records[k].rr, rest.records[k].at);
	}
	return row;
}

/* Whether a row contains a stored NAPTR record, either literally or as the lrn= that yields it. */
static bool
gives_naptr(struct arena *arena, const struct row *row, struct blob stored)
{
	struct blob lrn;

	for (size_t i = 0; i < row->n; i++) {
		const struct request_rr *rr = &row->records[i].rr;
		if (rr->type == TYPE_NAPTR && blob_equal(naptr_normalize(arena, rr->rdata), stored))
			return true;
		if (rr->type == TYPE_TXT && attribute_is(rr->rdata, ATTRIBUTE_LRN, &lrn) &&
		    lrn_is_naptr(lrn, stored))
			return true;
	}
	return false;
}

/* Whether a zone file has a NAPTR record at a name. Records of one name that are not adjacent in
 * the file make several rows. */
static bool
zone_has_naptr(struct planner *planner, struct blob name, struct blob rdata)
{
	const struct subject_index *rows = &planner->import->names;
	const uint64_t key = subject_key_of_owner(name);

	for (size_t i = subject_index_seek(rows, key); i < rows->n && rows->entries[i].key == key;
	    i++) {
		const struct row row = planner_row(planner, rows->entries[i]);
		if (blob_equal(row.name, name) && gives_naptr(&planner->arena, &row, rdata))
			return true;
	}
	return false;
}

/* Refuse a row whose name has a stored NAPTR record that the file lacks. The message suggests the
 * command 'unset' only for a number or prefix, because that command cannot address a name such as
 * 'www'. */
static void
refuse_old_route(struct import *import, const struct row *row)
{
	const struct subject subject = subject_of(row->name);
	const bool has_digits = tn_count(subject.tn) > 0;
	char name[SUBJECT_TEXT];
	struct reason why;

	reason_set(&why,
	    "%s has a NAPTR record that the file lacks, and a zone file removes nothing: "
	    "leave the name out, or first %s",
	    has_digits ? subject_format(name, subject) : "this name",
	    has_digits ? "'unset' its route, lrn and naptr" : "delete the record by DNS UPDATE");
	import_refuse(import, row, row->at, ERROR_CODE_IN_USE, why.text);
}

bool
zone_row_check_routes(struct planner *planner, const struct row *row, struct blob stored)
{
	struct rrset naptrs;
	struct blob rdata;

	if (!planner->import->options.is_raw || !rrset_find(stored, TYPE_NAPTR, &naptrs))
		return true;
	const bool directs_calls =
	    row_adds_category(row, CATEGORY_CALL_ROUTE) || row_adds_category(row, CATEGORY_LRN);
	while (rrset_next_rdata(&naptrs.rdatas, &rdata)) {
		const bool competes =
		    directs_calls || row_adds_category(row, inherit_category(TYPE_NAPTR, rdata));
		if (!competes || zone_has_naptr(planner, row->name, rdata))
			continue;
		refuse_old_route(planner->import, row);
		return false;
	}
	return true;
}

/* Whether somebody has decided where the calls of a number or block go: by a route, a routing
 * number or route=none. A carrier's default route does not count. */
static bool
is_routed(const struct number_state *state)
{
	struct blob none;

	return (state->has_route && !state->is_default_route) ||
	    attribute_in(state->records, ATTRIBUTE_ROUTE, &none);
}

/* Whether a stored name is a carrier's block, or a carrier's number outside all blocks, that lacks
 * a route. The carrier's default route does not count as a route here, but route=none does. */
static bool
needs_route(const struct view *view, struct arena *scratch, struct blob name)
{
	const enum name_kind kind = name_classify(name).kind;
	struct number_state state;

	if (!name_is_subject(kind))
		return false;
	arena_reset(scratch);
	ensure(
	    number_state_find(&state, number_reader_make(scratch, view), subject_at(name)) == OK);
	if (!number_is_held(&state) || is_routed(&state))
		return false;
	if (kind == NAME_BLOCK)
		return state.stored.kind == NUMBERING_ALLOCATION;
	return state.block_holder.len == 0;
}

/* Whether the file has a name at or below a prefix. */
static bool
zone_has_branch(const struct import *import, struct tn prefix)
{
	const struct subject number = { .tn = prefix };
	uint64_t row;

	return subject_index_find(&import->names, subject_key(number), &row) ||
	    subject_index_has_inside(&import->names, prefix);
}

/* Report a name that a wildcard would not route. The error has no position in the file, because
 * otherwise only the first such error for the wildcard's line would be listed. These errors may use
 * only half of IMPORT_LINES_MAX, so that the errors of rows are still listed. */
static void
report_unrouted(struct import *import, const struct row *wildcard, struct subject subject)
{
	char name[SUBJECT_TEXT];
	char prefix[SUBJECT_TEXT];

	if (import->n_listed_errors >= IMPORT_LINES_MAX / 2) {
		import->n_omitted_errors++;
		return;
	}
	import_report(import, LINE_ERROR, NULL, (struct position){ 0, 0 },
	    error_code_id(ERROR_CODE_OVERLAP), "%s would not get the route of %s",
	    subject_format(name, subject), subject_format(prefix, subject_of(wildcard->name)));
}

/*
 * Report the stored names that need a route, and for which a standard name server would answer from
 * a wildcard of the file. Any name of the file in their branch hides the wildcard (RFC 4592 3.3.1):
 * with +12015550123 in the file, +1* matches nothing that begins with +12.
 *
 * Report all of them, up to the limit of report_unrouted, and not just the first. Once the user has
 * copied the wildcard to one block, that copy hides the wildcard from the block's neighbors, and
 * the next run would no longer find them.
 * @return how many there are.
 */
static size_t
report_unrouted_matches(struct planner *planner, const struct row *row, struct tn wildcard)
{
	const struct view *view = &planner->sandbox.view;
	const struct owner top = numbers_owner(wildcard, false);
	struct arena scratch; /* there may be millions of numbers */
	size_t n = 0;

	arena_init(&scratch);
	for (struct owner at = { .len = 0 };
	    view->next_below(view->arg, owner_blob(&top), owner_blob(&at), &at);) {
		const struct subject subject = subject_of(owner_blob(&at));
		if (tn_count(subject.tn) == tn_count(wildcard))
			continue;
		const struct tn branch = tn_prefix(subject.tn, tn_count(wildcard) + 1);
		if (zone_has_branch(planner->import, branch)) {
			owner_subtree_end(&at, numbers_owner(branch, false).len);
		} else if (needs_route(view, &scratch, owner_blob(&at))) {
			report_unrouted(planner->import, row, subject);
			n++;
		}
	}
	arena_fini(&scratch);
	return n;
}

/*
 * Refuse a bare *, the wildcard at the apex. In this registry, a wildcard with digits keeps
 * answering beside the names below it, but a bare * does not. So the first customer in +44 would
 * hide a bare * from all of +4. The error suggests a wildcard for each first digit for which the *
 * answers in the file.
 * @return false.
 */
static bool
refuse_bare_wildcard(struct import *import, const struct row *row)
{
	char names[9 * sizeof " *.1"];
	struct reason why = { "this wildcard answers for no number, because each first digit has "
			      "names of its own: delete it" };
	size_t len = 0;

	for (unsigned digit = 1; digit <= 9; digit++) {
		if (!zone_has_branch(import, tn_of_nibbles(digit, 1)))
			len += (size_t)snprintf(names + len, sizeof names - len, " *.%u", digit);
	}
	if (len > 0)
		reason_set(&why,
		    "one new number would hide this wildcard from all numbers with the same first "
		    "digit: move its records to the wildcards%s",
		    names);
	import_refuse(import, row, row->at, ERROR_CODE_OVERLAP, why.text);
	return false;
}

bool
zone_row_check_wildcard(struct planner *planner, const struct row *row)
{
	struct number_state state;
	struct reason why;

	if (!planner->import->options.is_raw)
		return true;
	const struct subject wildcard = { subject_of(row->name).tn, true };
	const struct owner name = numbers_owner(wildcard.tn, true);
	if (!blob_equal(row->name, owner_blob(&name)))
		return true;
	if (tn_count(wildcard.tn) == 0)
		return refuse_bare_wildcard(planner->import, row);
	if (row_has(row, ATTRIBUTE_OCN) || !row_adds_category(row, CATEGORY_CALL_ROUTE))
		return true;
	planner_state(&state, planner, wildcard);
	const size_t n =
	    state.holder.len > 0 ? 0 : report_unrouted_matches(planner, row, wildcard.tn);
	if (n == 0)
		return true;
	reason_set(&why,
	    "this wildcard has no holder, so it would not route the blocks and numbers that are "
	    "allocated below it (%zu in all): copy its records to every one of them, or, "
	    "if one carrier holds the whole prefix, add TXT \"ocn=...\" in the wildcard's next "
	    "line",
	    n);
	import_refuse(planner->import, row, row->at, ERROR_CODE_OVERLAP, why.text);
	return false;
}

static struct blob
values_at(const struct number_state *prefix)
{
	const bool is_entry = prefix->holder.len > 0 && prefix->status != NUMBER_ASSIGNED;

	return is_entry ? prefix->entry : prefix->records;
}

/* Find the nearest enclosing wildcard, and return true if it has the same holder and values as
 * `copy`. The search fails if a stored number lies between the two. */
static bool
find_original(struct subject *out, struct planner *planner, struct subject copy)
{
	struct number_state own;
	struct number_state outer;

	planner_state(&own, planner, copy);
	for (*out = copy; tn_count(out->tn) > 1;) {
		const struct owner number = numbers_owner(out->tn, false);
		if (planner_records(planner, owner_blob(&number)).len > 0)
			return false;
		out->tn = tn_prefix(out->tn, tn_count(out->tn) - 1);
		planner_state(&outer, planner, *out);
		if (outer.records.len > 0)
			return blob_equal(own.holder, outer.holder) &&
			    blob_equal(values_at(&own), values_at(&outer));
	}
	return false;
}

void
zone_row_warn_of_copy(struct planner *planner, const struct target *target)
{
	const struct row *row = &target->row;
	char texts[2][SUBJECT_TEXT];
	struct subject original;

	/* A row that states the lengths of its numbers comes from an e164d export. It is then a
	 * real block, and not a copy of a wildcard. */
	if (!planner->import->options.is_raw || !target->subject.is_block || row->digits.max != 0 ||
	    !(row_has(row, ATTRIBUTE_OCN) || row_adds_category(row, CATEGORY_CALL_ROUTE)) ||
	    !find_original(&original, planner, target->subject))
		return;
	const char *copy = subject_format(texts[0], target->subject);
	struct reason advice = {
		"if the file comes from a secondary, use an export or a backup instead"
	};
	if (!row_has(row, ATTRIBUTE_OCN))
		reason_set(&advice, "remove it with: e164ctl unset '%s' route lrn naptr", copy);
	import_warn(planner->import, row, WARNING_CODE_WILDCARD_COPY,
	    "%s repeats %s, and will not follow its changes; %.200s", copy,
	    subject_format(texts[1], original), advice.text);
}
