/*
 * Translates the decisions of the planners into changes (doc/reference/update.md).
 *
 * A step has the changes and prerequisites that an import sends for one name. An attribute is a TXT
 * record such as "ocn=1510". A name's holder is the carrier that serves it.
 */
#include "import/step.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "import/marks.h"
#include "model/backup_route.h"
#include "model/label.h"

#include <string.h>

/* A step that is being made. */
struct draft {
	struct row step;
	struct arena *arena;
};

static struct draft
draft_make(struct planner *planner, const struct row *row)
{
	return (struct draft){ { .name = row->name, .at = row->at, .spelling = row->spelling },
		&planner->arena };
}

/* --- records */

static void
add_attribute(struct draft *draft, enum attribute_id id, struct blob value)
{
	row_add_attribute(&draft->step, draft->arena, draft->step.name, ROW_TTL, id, value);
}

/* Delete an attribute. @param name its name after a length byte, such as "\3lrn". */
static void
delete_attribute(struct draft *draft, struct blob owner, const char *name)
{
	require((size_t)name[0] == strlen(name + 1));
	row_add(&draft->step, draft->arena,
	    (struct request_rr){ owner, TYPE_TXT, CLASS_NONE, 0, blob_of_text(name) },
	    draft->step.at);
}

static void
delete_routing(struct draft *draft, unsigned routing)
{
	if ((routing & ROUTING_ROUTE) != 0)
		delete_attribute(draft, draft->step.name, "\5route");
	if ((routing & ROUTING_LRN) != 0)
		delete_attribute(draft, draft->step.name, "\3lrn");
}

/* Add the stored backup routes again, because the changes for the columns backup_route and naptr
 * delete them. */
static void
keep_backups(struct draft *draft, struct blob records)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(records, TYPE_NAPTR, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (record_is_backup(TYPE_NAPTR, rdata))
			row_add(&draft->step, draft->arena,
			    (struct request_rr){
				draft->step.name, TYPE_NAPTR, CLASS_IN, rrset.ttl, rdata },
			    draft->step.at);
	}
}

static void
delete_name(struct draft *draft, struct blob owner)
{
	row_add(&draft->step, draft->arena,
	    (struct request_rr){ .owner = owner, .type = TYPE_ANY, .rclass = CLASS_ANY },
	    draft->step.at);
}

/* Add a prerequisite to the step.
 * @param label "\4_has" demands that the step's name has this attribute. "\6_force" lets the step
 * take its name from the holder `value`, and from no other. */
static void
add_prereq(struct draft *draft, const char *label, enum attribute_id id, struct blob value)
{
	const struct owner name = owner_join(draft->step.name, blob_of_text(label));

	row_add_attribute(&draft->step, draft->arena, owner_blob(&name), 0, id, value);
}

/* Remove a name by setting its status=. Prerequisites make the step fail if the name's holder,
 * aging date or reservation has changed since the plan. */
static void
add_status(struct draft *draft, const struct number_state *state, const char *status)
{
	static const enum attribute_id ids[] = { ATTRIBUTE_OCN, ATTRIBUTE_AGING_UNTIL,
		ATTRIBUTE_RESERVED };
	struct blob value;

	for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++) {
		if (attribute_in(state->records, ids[i], &value))
			add_prereq(draft, "\4_has", ids[i], value);
	}
	add_attribute(draft, ATTRIBUTE_STATUS, blob_of_text(status));
}

/* CSV has no TTLs, so give each record the TTL that its RRset has now.
 * @param records the stored records of the step's own name. */
static void
keep_ttls(struct planner *planner, struct row *step, struct blob records)
{
	struct blob owner = step->name; /* the name that `stored` belongs to */
	struct blob stored = records;
	struct rrset rrset;

	if (planner->import->options.is_raw || records.len == 0)
		return;
	for (size_t i = 0; i < step->n; i++) {
		struct request_rr *rr = &step->records[i].rr;
		if (rr->ttl == 0)
			continue;
		const bool is_own = blob_equal(rr->owner, step->name);
		if (!is_own && !blob_equal(rr->owner, owner)) {
			owner = rr->owner;
			stored = planner_records(planner, owner);
		}
		if (rrset_find(is_own ? records : stored, rr->type, &rrset))
			rr->ttl = rrset.ttl;
	}
}

/* --- the step of a row */

/* Whether a record is an origin= that only repeats the stored one, as in an exported file. */
static bool
repeats_origin(const struct target *target, struct blob rdata)
{
	const struct blob stored = target->state.stored.origin;
	struct blob origin;

	return target_is_stored(target) && attribute_is(rdata, ATTRIBUTE_ORIGIN, &origin) &&
	    blob_equal(origin, stored.len > 0 ? stored : blob_of_text("none"));
}

/* Whether to leave one of a row's changes out of its step. */
static bool
is_omitted(const struct import *import, const struct target *target, const struct intent *intent,
    const struct request_rr *rr)
{
	struct blob value;

	if (intent->spared != 0 && (marks_routing_of(rr) & intent->spared) != 0)
		return true;
	if (rr->type != TYPE_TXT)
		return false;
	if (intent->spares_allocation && attribute_is(rr->rdata, ATTRIBUTE_OCN, &value))
		return true;
	if (intent->spares_locality &&
	    (attribute_is(rr->rdata, ATTRIBUTE_LOCALITY, &value) ||
		blob_is(rr->rdata, "\10locality")))
		return true;
	if (attribute_is(rr->rdata, ATTRIBUTE_SINCE, &value))
		return target->is_future || intent->spares_allocation ||
		    (target->ocn.len == 0 && !import->options.is_raw);
	return !intent->erases && repeats_origin(target, rr->rdata);
}

/* Whether a number goes to the carrier to which the file also gives its block. The number moves
 * before the block, so the rules would mistake it for a ported-in number, which ignores its
 * carrier's routing table. */
static bool
precedes_block(struct planner *planner, const struct target *target)
{
	const struct import *import = planner->import;

	return import->has_allocations && import->options.kind != IMPORT_RELABELING &&
	    !target->subject.is_block && target_is_taken(target) &&
	    planner_file_allocates(planner, target->subject, &target->state, &target->ocn);
}

/* Add the prerequisite about the name's present holder, if the step needs one. */
static void
add_holder(struct planner *planner, struct draft *draft, const struct target *target, bool expects)
{
	const struct blob holder = target->state.holder;

	if (target_is_taken(target))
		planner_note_move(planner, target->subject, target->ocn);
	if (target_is_taken(target) && !import_is_by_carrier(planner->import))
		add_prereq(draft, "\6_force", ATTRIBUTE_OCN, holder);
	else if (expects || (target->row.from.len > 0 && holder.len > 0))
		add_prereq(draft, "\4_has", ATTRIBUTE_OCN, holder);
}

static void
delete_whois(struct draft *draft, struct blob number)
{
	const struct owner whois = owner_join(whois_subtree, number);

	delete_name(draft, owner_blob(&whois));
}

/* Delete the subscriber data of a number that is ported, and of its extensions, so that the gaining
 * carrier cannot read them. The rules do that only in a port order. */
static void
drop_subscriber(struct planner *planner, struct draft *draft, const struct target *number)
{
	delete_whois(draft, draft->step.name);
	for (struct owner at = { .len = 0 }; target_next_extension(&at, planner, number);) {
		if (!subject_at(owner_blob(&at)).is_block)
			delete_whois(draft, owner_blob(&at));
	}
}

/* Whether a row ports a number whose subscriber data must not follow. They follow in a relabeling,
 * and if an ordinary import takes the customers over, as after an insolvency. */
static bool
leaves_subscriber(const struct import *import, const struct target *target)
{
	const enum import_kind kind = import->options.kind;

	return !target->subject.is_block && target->state.records.len > 0 &&
	    target_is_taken(target) && !import_is_by_carrier(import) && kind != IMPORT_RELABELING &&
	    (kind != IMPORT_PLAIN || !import->options.takes_over);
}

/* Return the private entry that gets the labels of a block's row. The row has them at *.P.w, which
 * means the holder at the time of the request. A label must not reach another carrier because the
 * block has moved since the plan, or because the prefix is a ported number.
 * @return in the planner's arena; empty if the rules have to decide, or refuse. */
static struct blob
find_label_owner(struct planner *planner, const struct target *target)
{
	const struct import *import = planner->import;
	const struct blob ocn =
	    target->ocn.len > 0 ? target->ocn : planner_label_holder(&target->state);

	if (!import->csv.has_labels || !target->subject.is_block || !ocn_is_valid(ocn) ||
	    (import_is_by_carrier(import) && !blob_is(ocn, import->call->actor.ocn)))
		return (struct blob){ .len = 0 };
	const struct owner owner = whois_entry_owner(target->subject.tn, ocn);
	return arena_copy_blob(&planner->arena, owner_blob(&owner));
}

/* Add one of a row's changes. @param label_owner the result of find_label_owner. */
static void
add_change(struct draft *draft, const struct row_record *record, struct blob label_owner)
{
	row_share(&draft->step, draft->arena, record);
	if (label_owner.len > 0 && owner_scope(record->rr.owner) == SCOPE_WHOIS)
		draft->step.records[draft->step.n - 1].rr.owner = label_owner;
}

struct row
step_of_row(struct planner *planner, const struct target *target, struct intent intent)
{
	const struct import *import = planner->import;
	const struct row *row = &target->row;
	struct draft draft = draft_make(planner, row);
	char text[DIGITS_RANGE_TEXT];

	require(!row->is_delete && (intent.spared & intent.deleted) == 0);
	require(import_is_sync(import) || !(intent.joins_list || intent.lists_entry));
	require(target->subject.is_block || !(intent.spares_allocation || intent.lists_entry));
	if (intent.erases)
		add_status(&draft, &target->state, "returned");
	if (intent.erases_entry) {
		const struct owner entry = entry_owner(target->subject.tn, target->ocn);
		delete_name(&draft, owner_blob(&entry));
	}
	add_holder(planner, &draft, target, intent.expects_holder);
	if (leaves_subscriber(import, target))
		drop_subscriber(planner, &draft, target);
	if (precedes_block(planner, target))
		add_attribute(&draft, ATTRIBUTE_INHERIT, blob_of_text("table"));
	delete_routing(&draft, intent.deleted);
	if (intent.drops_backup_route)
		delete_attribute(&draft, row->name, "\14backup_route");
	const struct blob label_owner = find_label_owner(planner, target);
	for (size_t i = 0; i < row->n; i++) {
		const struct row_record *record = &row->records[i];
		if (!is_omitted(import, target, &intent, &record->rr))
			add_change(&draft, record, label_owner);
	}
	if ((intent.spared & ROUTING_ROUTE) != 0)
		keep_backups(&draft, intent.stored);
	if (intent.digits.max == 0 && !intent.spares_allocation)
		intent.digits = target_lengths(planner, target);
	if (intent.digits.max != 0)
		add_attribute(&draft, ATTRIBUTE_DIGITS,
		    blob_of_text(digits_range_format(text, intent.digits)));
	if (intent.is_origin)
		add_attribute(&draft, ATTRIBUTE_ORIGIN, target->ocn);
	if (intent.follows_table && !row_has(&target->row, ATTRIBUTE_INHERIT))
		add_attribute(&draft, ATTRIBUTE_INHERIT, blob_of_text(number_inherit_name(false)));
	if (intent.lists_entry) {
		const struct owner entry = entry_owner(target->subject.tn, target->ocn);
		row_add_attribute(&draft.step, draft.arena, owner_blob(&entry), ROW_TTL,
		    ATTRIBUTE_LIST, blob_of_text(import->options.list));
	}
	if (intent.joins_list)
		add_attribute(&draft, ATTRIBUTE_LIST, blob_of_text(import->options.list));
	if (intent.leaves_list)
		delete_attribute(&draft, row->name, "\4list");
	keep_ttls(planner, &draft.step, target->state.records);
	return draft.step;
}

struct row
step_of_agreement(struct planner *planner, const struct target *target, bool expects_holder)
{
	struct draft draft = draft_make(planner, &target->row);

	if (expects_holder)
		add_prereq(&draft, "\4_has", ATTRIBUTE_OCN, target->state.holder);
	add_attribute(&draft, ATTRIBUTE_OCN, target->state.holder);
	keep_ttls(planner, &draft.step, target->state.records);
	return draft.step;
}

struct row
step_of_labels(struct planner *planner, const struct target *target)
{
	const struct row *row = &target->row;
	const struct blob label_owner = find_label_owner(planner, target);
	struct draft draft = draft_make(planner, row);

	for (size_t i = 0; i < row->n; i++) {
		if (owner_scope(row->records[i].rr.owner) == SCOPE_WHOIS)
			add_change(&draft, &row->records[i], label_owner);
	}
	return draft.step;
}

struct row
step_of_other_row(struct planner *planner, const struct row *row)
{
	struct draft draft = draft_make(planner, row);

	for (size_t i = 0; i < row->n; i++)
		row_add(&draft.step, draft.arena, row->records[i].rr, row->records[i].at);
	keep_ttls(planner, &draft.step, planner_records(planner, row->name));
	return draft.step;
}

/* --- the steps of names that are removed, or have no row */

/* Delete those labels of a carrier's prefix for which the file has a column. */
static void
delete_labels(struct planner *planner, struct draft *draft, struct tn prefix, struct blob ocn)
{
	const struct csv_reader *csv = &planner->import->csv;
	struct blob value;

	if (!csv->has_labels)
		return;
	const struct owner owner = whois_entry_owner(prefix, ocn);
	const struct blob records = planner_private_entry(planner, prefix, ocn);
	for (size_t i = 0; i < csv->n_values; i++) {
		const struct blob name = blob_of_text(csv->values[i].name);
		char counted[1 + LABEL_NAME_MAX + 1];
		if (!value_is_label(csv->values[i].type) || !label_find(records, name, &value))
			continue;
		snprintf(counted, sizeof counted, "%c%s", (int)name.len, csv->values[i].name);
		delete_attribute(draft, owner_blob(&owner), counted);
	}
}

struct row
step_of_removal(struct planner *planner, const struct target *target, enum departure departure,
    enum entry_result entry)
{
	const struct number_state *state = &target->state;
	struct draft draft = draft_make(planner, &target->row);
	char text[DIGITS_RANGE_TEXT];

	require(departure != DEPART_RETURN || state->status == NUMBER_ASSIGNED);
	if (departure == DEPART_RETURN && state->allocated_to.len == 0)
		departure = DEPART_RELEASE;
	if (departure == DEPART_RETURN && !state->allocation.is_block) {
		/* The allocation is not a block, and ends together with the assignment. So give the
		 * emptied number to the allocation's carrier again. */
		add_status(&draft, state, "returned");
		add_attribute(&draft, ATTRIBUTE_OCN, state->allocated_to);
		add_attribute(&draft, ATTRIBUTE_ORIGIN, state->allocated_to);
		if (state->stored.digits.max != 0)
			add_attribute(&draft, ATTRIBUTE_DIGITS,
			    blob_of_text(digits_range_format(text, state->stored.digits)));
		keep_ttls(planner, &draft.step, state->records);
	} else {
		add_status(&draft, state, departure == DEPART_RELEASE ? "released" : "returned");
	}
	if (entry == ENTRY_GOES && state->entry.len > 0) {
		const struct owner name = entry_owner(target->subject.tn, state->holder);
		delete_name(&draft, owner_blob(&name));
	}
	if (entry == ENTRY_GOES && state->holder.len > 0)
		delete_labels(planner, &draft, target->subject.tn, state->holder);
	return draft.step;
}

struct row
step_of_entry_removal(struct planner *planner, struct blob entry)
{
	struct draft draft =
	    draft_make(planner, &(struct row){ .name = arena_copy_blob(&planner->arena, entry) });

	const struct name_class class = name_classify(entry);
	require(class.kind == NAME_ENTRY);
	if (planner_records(planner, entry).len > 0)
		delete_name(&draft, entry);
	delete_labels(planner, &draft, class.tn, blob_of_text(class.ocn));
	return draft.step;
}

static void
add_deletion(struct value_sink *sink, struct request_rr rr)
{
	struct draft *draft = sink->arg;
	const struct owner whois = owner_join(whois_subtree, draft->step.name);

	rr.owner = sink->value->is_private ? owner_blob(&whois) : draft->step.name;
	if (marks_routing_of(&rr) == 0)
		row_add(&draft->step, draft->arena, rr, draft->step.at);
}

struct row
step_of_emptying(struct planner *planner, struct blob name, struct emptying emptying)
{
	const struct csv_reader *csv = &planner->import->csv;
	const struct name_class class = name_classify(name);
	const bool is_entry = class.kind == NAME_ENTRY;
	struct draft draft =
	    draft_make(planner, &(struct row){ .name = arena_copy_blob(&planner->arena, name) });
	struct value_sink sink = { .add = add_deletion, .arg = &draft };

	require(is_entry ? emptying.holder.len == 0 : class.kind == NAME_NUMBER);
	if (emptying.holder.len > 0)
		add_prereq(&draft, "\4_has", ATTRIBUTE_OCN, emptying.holder);
	delete_routing(&draft, emptying.routing);
	for (size_t i = 0; emptying.other_columns && i < csv->n_values; i++) {
		const struct value_type *type = csv->values[i].type;
		const struct value value = { csv->values[i].name, json_null(), .form = type->form,
			.is_private = value_is_private(type) };
		if (value_is_removable(type, is_entry) && !(is_entry && value_is_label(type)))
			ensure(values_convert(&sink, &value, 1));
	}
	if (is_entry && emptying.other_columns)
		delete_labels(planner, &draft, class.tn, blob_of_text(class.ocn));
	if (emptying.keeps_backups)
		keep_backups(&draft, planner_unpark(planner, name, planner_records(planner, name)));
	if (emptying.leaves_list)
		delete_attribute(&draft, name, "\4list");
	return draft.step;
}
