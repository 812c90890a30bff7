/*
 * Completes the holder's view of a number or prefix.
 *
 * A suspended number may have inherited its route, which the image then no longer shows. To find
 * that route, the rules' look-ups run on a view of the image in which no routes are parked.
 */
#include "api/numbers/holder_view.h"

#include "base/check.h"
#include "csv/values.h"
#include "dns/rdata.h"
#include "model/account.h"
#include "model/private_type.h"
#include "model/suspension.h"
#include "nameserver/image_view.h"
#include "rules/numbering/lineage.h"

#include <string.h>

/* --- parked routes */

struct unparked_view {
	struct image_view image; /* first, because the view's `arg` points to it */
	const struct holder_source *source;
};

static bool
is_no_route(const struct record *record, const void *unused)
{
	(void)unused;
	return !suspension_stops(record->type, record->rdata);
}

static bool
is_parking(const struct record *record, const void *unused)
{
	(void)unused;
	return record->type == TYPE_PARKED_ROUTES;
}

struct blob
holder_view_routes(struct arena *arena, struct blob rrsets)
{
	return rrsets_omit(arena, rrsets, is_no_route, NULL);
}

/*
 * Put the parked routes back among the stored records of a name. The store may be newer than the
 * version that these come from. If the name has been resumed since, its routes are the public ones
 * of now. If it has left its holder, the whois data are no longer that carrier's, and it gets no
 * routes. In neither case may the announcement pass for its route.
 */
static enum status
unpark(struct blob *records, const struct whois_source *source, struct subject subject,
    struct arena *arena)
{
	const struct owner public = subject_owner(subject, "", "");
	const struct owner private = subject_owner(subject, "", "w");
	struct record parking = { .type = TYPE_PARKED_ROUTES, .rdata = blob_of_text("") };
	struct blob holders[2] = { { .len = 0 }, { .len = 0 } };
	struct node whois;
	struct node now;

	enum status status = source->get(source->arg, owner_blob(&private), arena, &whois);
	if (status == OK)
		status = source->get(source->arg, owner_blob(&public), arena, &now);
	if (status != OK)
		return status;
	(void)attribute_in(*records, ATTRIBUTE_OCN, &holders[0]);
	(void)attribute_in(now.rrsets, ATTRIBUTE_OCN, &holders[1]);
	if (blob_equal(holders[0], holders[1])) {
		if (suspension_unpark(arena, records, &whois.rrsets, subject.is_block))
			return OK;
		parking.rdata = holder_view_routes(arena, now.rrsets);
	}
	if (rrsets_build(arena, &whois.rrsets, &parking, 1) == OK)
		(void)suspension_unpark(arena, records, &whois.rrsets, subject.is_block);
	return OK;
}

static enum status
get_unparked(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct unparked_view *view = arg;
	const struct subject subject = subject_at(owner);

	image_get(view->image.version, owner, arena, out);
	if (tn_count(subject.tn) == 0 || !numbering_in(out->rrsets, subject.is_block).is_parked)
		return OK;
	return unpark(&out->rrsets, &view->source->whois, subject, arena);
}

/* Give a view the state and the answer that it will have once it is resumed. */
static enum status
resume(struct holder_view *view, const struct holder_source *source, struct arena *arena)
{
	struct unparked_view unparked = { .source = source };
	struct write_set_name *name;
	struct write_set write_set;
	struct lineage lineage;

	image_view_init(&unparked.image, source->version);
	unparked.image.view.get = get_unparked;
	write_set_init(&write_set, arena, &unparked.image.view, 0);
	enum status status = number_state_dialed(
	    &view->state, number_reader_make(arena, &unparked.image.view), view->subject);
	if (status == OK)
		status = write_set_get_subject(&name, &write_set, view->subject);
	if (status == OK)
		status = lineage_find(&lineage, &write_set, name, BEFORE);
	if (status != OK)
		return status;
	const struct blob own = holder_view_routes(arena, view->state.records);
	const struct blob inherited = lineage_routes(&lineage, true, arena);
	view->served = view->answer;
	view->answer.rrsets = suspension_replace_routes(arena, view->answer.rrsets, own);
	view->answer.inherited =
	    suspension_replace_routes(arena, view->answer.inherited, inherited);
	return OK;
}

/* --- inherited values */

static bool
has_value(const struct holder_view *view, const struct attribute *wanted)
{
	struct rrset texts = { .count = 0 };
	struct attribute own;
	struct blob rdata;

	for (size_t i = 0; i < view->n_inherited; i++) {
		if (blob_is(wanted->name, view->inherited[i].name))
			return true;
	}
	(void)rrset_find(view->whois, TYPE_TXT, &texts);
	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (attribute_read(&own, rdata) && attribute_same_name(&own, wanted))
			return true;
	}
	return false;
}

/* Let a view inherit the labels and the suspension that it lacks from the next source, in the order
 * of model/label.h. */
static void
inherit(struct holder_view *view, struct blob source, struct tn entry, struct arena *arena)
{
	struct rrset texts;
	struct attribute attribute;
	struct blob rdata;

	if (!rrset_find(source, TYPE_TXT, &texts))
		return;
	size_t cap = view->n_inherited;
	view->inherited = arena_grow(
	    arena, view->inherited, &cap, view->n_inherited + texts.count, sizeof *view->inherited);
	while (rrset_next_rdata(&texts.rdatas, &rdata)) {
		if (attribute_read(&attribute, rdata) &&
		    (attribute.id == ATTRIBUTE_LABEL || attribute.id == ATTRIBUTE_SUSPENDED) &&
		    !has_value(view, &attribute))
			view->inherited[view->n_inherited++] =
			    (struct inherited_value){ value_copy_text(arena, attribute.name),
				    attribute.value, entry };
	}
}

/* Let an extension inherit from the numbers that it extends. */
static enum status
follow_numbers(struct holder_view *view, const struct holder_source *source, struct arena *arena)
{
	const unsigned n_assigned = tn_count(view->state.assignment);
	struct whois whois;
	struct node node;

	for (unsigned n = tn_count(view->subject.tn) - !view->subject.is_block; n >= n_assigned;
	    n--) {
		const struct subject number = { .tn = tn_prefix(view->subject.tn, n) };
		struct owner owner = subject_owner(number, "", "");
		image_get(source->version, owner_blob(&owner), arena, &node);
		if (node.rrsets.len == 0)
			continue;
		view->is_suspended |= numbering_in(node.rrsets, false).is_parked;
		owner = subject_owner(number, "", "w");
		const enum status status =
		    whois_find(&whois, arena, &source->whois, owner_blob(&owner));
		if (status != OK)
			return status;
		if (strcmp(whois.holder, view->holder) == 0)
			inherit(view, whois.rrsets, (struct tn){ 0 }, arena);
	}
	return OK;
}

/* --- the view */

struct blob
holder_view_labels(const struct holder_view *view, const struct private_table *table)
{
	const struct private_row *row = NULL;

	if (view->subject.is_block)
		row = private_table_find(table, view->state.holder, view->subject.tn);
	return row != NULL ? row->labels : (struct blob){ .len = 0 };
}

const struct private_row *
holder_view_reservation(const struct holder_view *view, const struct private_table *table)
{
	if (view->subject.is_block || view->state.status != NUMBER_ALLOCATED)
		return NULL;
	const struct private_row *row =
	    private_table_find(table, view->state.holder, view->subject.tn);
	return row != NULL && row->reserved_for.len > 0 ? row : NULL;
}

enum status
holder_view_complete(struct holder_view *view, const char *holder, struct blob whois,
    const struct holder_source *source, struct arena *arena)
{
	const struct private_table *table = source->table;
	enum status status = OK;

	view->version = source->version;
	ocn_copy(view->holder, blob_of_text(holder));
	if (!view->subject.is_block)
		view->whois = rrsets_omit(arena, account_hide(whois), is_parking, NULL);
	if (!number_is_held(&view->state) || !blob_is(view->state.holder, holder))
		return OK;
	if (view->subject.is_block)
		view->whois = holder_view_labels(view, table);
	if (view->subject.is_block && view->whois.len > 0 &&
	    view->state.stored.kind == NUMBERING_NONE)
		view->state.stored.kind = NUMBERING_ENTRY;
	const struct private_row *row = holder_view_reservation(view, table);
	if (row != NULL) {
		view->reserved_for = row->reserved_for;
		view->reserved_until = row->reserved_until;
	}
	view->is_suspended = view->state.stored.is_parked;
	if (holder_view_is_extension(view))
		status = follow_numbers(view, source, arena);
	for (row = NULL; !view->state.skips_table &&
	    (row = private_table_next_above(table, view->state.holder, view->subject.tn, row)) !=
		NULL;)
		inherit(view, row->labels, row->id.prefix, arena);
	return status == OK && view->is_suspended ? resume(view, source, arena) : status;
}
