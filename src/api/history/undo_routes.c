/*
 * Starts from the present values of a name, and steps back through the key's
 * transactions. A step counts only if the values are still as that transaction
 * left them. So it skips what is undone already, and what somebody else has set
 * since, and only names that need repair take memory.
 */
#include "api/history/undo_routes.h"

#include "api/csv/values.h"
#include "api/history/undo_advice.h"
#include "api/numbers/number_lookup.h"
#include "base/xalloc.h"
#include "dns/rdata.h"
#include "model/ended_list.h"
#include "nameserver/image_view.h"
#include "rules/numbering/number_state.h"

#include <stdlib.h>
#include <string.h>

/* In the order of their commands: a change of route or lrn can remove other NAPTR records. */
enum field {
	FIELD_ROUTE,
	FIELD_BACKUP_ROUTE,
	FIELD_LRN,
	FIELD_NAPTR,
	FIELD_CONTACT,
	FIELD_INHERIT,
	FIELDS
};

static const char *const field_names[FIELDS] = { "route", "backup_route", "lrn", "naptr", "contact",
	"inherit" };

void
left_routes_init(struct left_routes *out, struct http_call *call)
{
	*out = (struct left_routes){ .values.call = call,
		.names = json_object(),
		.found = json_object(),
		.begun = json_object(),
		.holders = json_object() };
	arena_init(&out->values.arena);
	arena_init(&out->arena);
}

void
left_routes_fini(struct left_routes *routes)
{
	json_decref(routes->names);
	json_decref(routes->found);
	json_decref(routes->begun);
	json_decref(routes->holders);
	arena_fini(&routes->values.arena);
	arena_fini(&routes->arena);
}

/* --- values: {FIELD: {VALUE: true}} */

static json_t *
field_of(const json_t *values, enum field field)
{
	return json_object_get(values, field_names[field]);
}

static void
add_text(void *values, struct blob name, struct blob text, bool is_listed)
{
	(void)is_listed;
	for (enum field field = 0; field < FIELD_INHERIT; field++) {
		if (blob_is(name, field_names[field]))
			json_object_setn_new(field_of(values, field), (const char *)text.data,
			    text.len, json_true());
	}
}

static void
add_inherit(json_t *values, bool skips_table)
{
	json_object_set_new(
	    field_of(values, FIELD_INHERIT), number_inherit_name(skips_table), json_true());
}

/* The values that some records have, except for inherit. */
static json_t *
values_of(struct blob rrsets)
{
	json_t *values = json_object();

	for (enum field field = 0; field < FIELDS; field++)
		json_object_set_new(values, field_names[field], json_object());
	number_each_text(rrsets, &(struct text_visitor){ add_text, values });
	return values;
}

/* Count the values of a field that `others` lacks. */
static size_t
count_missing(json_t *values, const json_t *others)
{
	const char *value;
	json_t *unused;
	size_t n = 0;

	json_object_foreach(values, value, unused)
	{
		n += json_object_get(others, value) == NULL;
	}
	return n;
}

/* Get the stored records of a name, with its numbering record. They last until the arena is
 * reset. */
static struct blob
read_records(struct left_routes *routes, struct blob owner)
{
	struct http_call *call = routes->values.call;
	struct node node = { .rrsets.len = 0 };

	if (owner_scope(owner) != SCOPE_PUBLIC) {
		routes->is_incomplete |=
		    service_get(call->service, owner, &routes->arena, &node) != OK;
		return node.rrsets;
	}
	const struct image_version *version = http_version_acquire(call);
	if (version != NULL)
		image_get(version, owner, &routes->arena, &node);
	else
		routes->is_incomplete = true;
	http_version_release(call);
	return node.rrsets;
}

static json_t *
present_values(struct blob owner, struct blob rrsets)
{
	const struct numbering numbering =
	    numbering_in(rrsets, name_is_prefix(name_classify(owner).kind));
	json_t *values = values_of(rrsets);

	if (numbering.kind == NUMBERING_ASSIGNMENT)
		add_inherit(values, numbering.skips_table);
	return values;
}

/* --- holders, and inherit, which is a flag of the numbering record */

/* Note the holders that a transaction's events name. Its records have only those that change. */
static void
read_holders(struct left_routes *routes, const struct transaction *transaction)
{
	struct event_reader reader;
	struct history_event event;
	char text[TN_TEXT_MAX];

	json_object_clear(routes->holders);
	events_begin(&reader, transaction->events);
	while (events_next(&reader, &event)) {
		if (!event.is_block && event.to[0] != '\0' &&
		    !history_event_is_order_step(event.kind))
			json_object_set_new(
			    routes->holders, tn_format(text, event.number), json_string(event.to));
	}
}

/* Whether a number is assigned to the carrier that the transaction has left it with. Otherwise a
 * port has set inherit anew. @param is_ported out: whether it is ported now. */
static bool
has_same_holder(bool *is_ported, struct left_routes *routes, struct subject number)
{
	struct http_call *call = routes->values.call;
	const struct image_version *version = http_version_acquire(call);
	struct number_state state = { .holder.len = 0 };
	struct image_view view;
	char text[TN_TEXT_MAX];

	if (version != NULL)
		image_view_init(&view, version);
	if (version == NULL ||
	    number_state_find(&state, number_reader_make(&routes->arena, &view.view), number) != OK)
		routes->is_incomplete = true;
	const char *holder =
	    json_string_value(json_object_get(routes->holders, tn_format(text, number.tn)));
	const bool is_same =
	    state.status == NUMBER_ASSIGNED && holder != NULL && blob_is(state.holder, holder);
	*is_ported = state.is_ported;
	http_version_release(call);
	return is_same;
}

/* Whether a number still has the carrier whose subscriber data a transaction has changed, and the
 * caller may read those. */
static bool
may_read_subscriber(struct left_routes *routes, struct subject number)
{
	const struct actor *actor = &routes->values.call->actor;
	char text[TN_TEXT_MAX];
	bool is_ported;

	if (!has_same_holder(&is_ported, routes, number))
		return false;
	const json_t *holder = json_object_get(routes->holders, tn_format(text, number.tn));
	return actor->role == ROLE_AUTHORITY || strcmp(json_string_value(holder), actor->ocn) == 0;
}

/* Add inherit to both sides of a number's change, if it differs. A number that the change gives to
 * its holder had no earlier value; it counts as having the one that fits where it came from. */
static void
add_inherit_change(
    json_t *removed, json_t *added, struct left_routes *routes, const struct name_change *change)
{
	struct blob old_rdata = { .len = 0 };
	struct blob new_rdata = { .len = 0 };
	struct blob old_ocn = { .len = 0 };
	struct blob new_ocn = { .len = 0 };
	bool is_ported;

	/* the flag is implied where an assignment has no such record */
	if (rrset_only(change->removed, TYPE_NUMBERING, &old_rdata) != OK)
		old_rdata.len = 0;
	if (rrset_only(change->added, TYPE_NUMBERING, &new_rdata) != OK)
		new_rdata.len = 0;
	const struct numbering old = numbering_read(old_rdata, false);
	const struct numbering new = numbering_read(new_rdata, false);
	(void)attribute_in(change->removed, ATTRIBUTE_OCN, &old_ocn);
	const bool is_new =
	    attribute_in(change->added, ATTRIBUTE_OCN, &new_ocn) && !blob_equal(old_ocn, new_ocn);
	/* outside all blocks, either value may be the registry's own choice */
	if (is_new ? new.origin.len > 0 : old.skips_table == new.skips_table)
		return;
	if (!has_same_holder(&is_ported, routes, subject_of(change->owner)))
		return;
	add_inherit(removed, is_new ? is_ported : old.skips_table);
	add_inherit(added, new.skips_table);
}

/* --- stepping back */

/* Take a change out of the values of a field. @return whether it had an effect. */
static bool
step_back(json_t *values, enum field field, json_t *removed, json_t *added)
{
	const char *value;
	json_t *unused;

	/* the same values on both sides have only another TTL */
	if (json_equal(removed, added))
		return false;
	/* it may be the contact of an earlier subscriber */
	if (field == FIELD_CONTACT && json_object_size(added) == 0)
		return false;
	/* other NAPTR records come and go one by one */
	if (field != FIELD_NAPTR &&
	    (count_missing(added, values) > 0 ||
		(json_object_size(added) == 0 && json_object_size(values) > 0)))
		return false;
	bool differs = false;
	json_object_foreach(added, value, unused)
	{
		if (json_object_get(removed, value) == NULL)
			differs |= json_object_del(values, value) == 0;
	}
	json_object_foreach(removed, value, unused)
	{
		if (json_object_get(added, value) != NULL || json_object_get(values, value) != NULL)
			continue;
		json_object_set_new(values, value, json_true());
		differs = true;
	}
	return differs;
}

static void
add_change(struct left_routes *routes, const struct name_change *change, enum name_kind kind)
{
	const char *key = (const char *)change->owner.data;
	json_t *removed = values_of(change->removed);
	json_t *added = values_of(change->added);
	json_t *values = NULL;
	json_t *found = NULL;
	bool differs = false;

	arena_reset(&routes->arena);
	if (kind == NAME_NUMBER)
		add_inherit_change(removed, added, routes, change);
	if (json_equal(removed, added) ||
	    (kind == NAME_WHOIS_NUMBER && !may_read_subscriber(routes, subject_at(change->owner))))
		goto done;
	values = json_incref(json_object_getn(routes->names, key, change->owner.len));
	if (values == NULL) {
		found = present_values(change->owner, read_records(routes, change->owner));
		values = json_deep_copy(found);
	}
	for (enum field field = 0; field < FIELDS; field++)
		differs |= step_back(field_of(values, field), field, field_of(removed, field),
		    field_of(added, field));
	if (!differs || found == NULL)
		goto done;
	if (json_object_size(routes->names) == LEFT_ROUTES_MAX) {
		routes->is_incomplete = true;
	} else {
		json_object_setn_nocheck(routes->names, key, change->owner.len, values);
		json_object_setn_nocheck(routes->found, key, change->owner.len, found);
	}
done:
	json_decref(found);
	json_decref(values);
	json_decref(removed);
	json_decref(added);
}

void
left_routes_add(struct left_routes *routes, uint64_t slot, size_t at)
{
	const struct transaction *transaction =
	    history_values_transaction(&routes->values, slot, at);

	if (transaction == NULL) {
		routes->is_incomplete = true;
		return;
	}
	read_holders(routes, transaction);
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const enum name_kind kind = name_classify(transaction->changes[i].owner).kind;
		if (name_has_numbering(kind) || kind == NAME_WHOIS_NUMBER)
			add_change(routes, &transaction->changes[i], kind);
	}
}

/* --- what to restore */

/* Whether a field differs, or restoring those before it may remove it. */
static bool
needs_setting(enum field field, const json_t *earlier, const json_t *present, bool follows_others)
{
	const bool is_at_risk = (field == FIELD_BACKUP_ROUTE || field == FIELD_NAPTR) &&
	    follows_others && json_object_size(field_of(earlier, field)) > 0;

	return is_at_risk || !json_equal(field_of(earlier, field), field_of(present, field));
}

/* --- finishing what the undo has begun */

/* The transactions of the undo itself. */
struct own_changes {
	struct action action;
	struct own_change {
		uint64_t slot;
		uint16_t at;
	} *all;
	size_t n;
	size_t cap;
};

static bool
note_own_change(void *arg, const struct history_entry *entry)
{
	struct own_changes *own = arg;

	if (!action_equal(&entry->action, &own->action))
		return true;
	if (own->n == own->cap) {
		own->cap = 2 * own->cap + 64;
		own->all = xrealloc(own->all, own->cap * sizeof *own->all);
	}
	own->all[own->n++] = (struct own_change){ entry->slot, entry->at };
	return true;
}

/* Add the values that a transaction has removed from routes->names. @param removed by owner. */
static void
add_removed(json_t *removed, struct left_routes *routes, struct own_change own)
{
	const struct transaction *transaction =
	    history_values_transaction(&routes->values, own.slot, own.at);

	routes->is_incomplete |= transaction == NULL;
	for (size_t i = 0; transaction != NULL && i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		const char *key = (const char *)change->owner.data;
		if (json_object_getn(routes->names, key, change->owner.len) == NULL)
			continue;
		json_t *values = values_of(change->removed);
		json_t *known = json_object_getn(removed, key, change->owner.len);
		if (known != NULL)
			json_object_update_recursive(values, known);
		json_object_setn_new_nocheck(removed, key, change->owner.len, values);
	}
}

/* Convert the values of a field for values_convert. @return NULL: a request cannot set them. */
static json_t *
json_of_field(json_t *values, enum value_form form)
{
	json_t *list = json_array();
	const char *value;
	json_t *unused;

	json_object_foreach(values, value, unused)
	{
		json_array_append_new(list, json_string_nocheck(value));
	}
	if (value_is_list(form))
		return list;
	json_t *one = json_array_size(list) == 0 ? json_null() : NULL;
	if (json_array_size(list) == 1)
		one = json_incref(json_array_get(list, 0));
	json_decref(list);
	return one;
}

struct repair {
	struct http_call *call;
	struct blob owner;
};

static void
add_to_repair(struct value_sink *sink, struct request_rr rr)
{
	const struct repair *repair = sink->arg;

	rr.owner = repair->owner;
	rr.ttl = rr.rclass == CLASS_IN ? HTTP_TTL_S : 0;
	http_change_add(repair->call, SECTION_UPDATE, rr);
}

/* Send the request for some values, and free them. @return false: the cluster decides nothing. */
static bool
send_repair(struct repair repair, struct value *values, size_t n)
{
	struct value_sink sink = { .add = add_to_repair, .arg = &repair };
	bool is_decided = true;

	http_change_create(repair.call);
	if (values_convert(&sink, values, n))
		is_decided = http_change_decide(repair.call) ||
		    repair.call->change->answer.error_code != ERROR_CODE_NOT_DECIDED;
	for (size_t i = 0; i < n; i++)
		json_decref(values[i].json);
	return is_decided;
}

/*
 * Give a name those of its earlier values that it had before the undo. Any other may be an earlier
 * subscriber's. @param removed what the undo has removed from it. @return as send_repair.
 */
static bool
finish_name(struct left_routes *routes, struct blob owner, json_t *removed)
{
	const char *key = (const char *)owner.data;
	const json_t *earlier = json_object_getn(routes->names, key, owner.len);
	json_t *present = present_values(owner, read_records(routes, owner));
	const bool is_unassigned = name_classify(owner).kind == NAME_NUMBER &&
	    json_object_size(field_of(present, FIELD_INHERIT)) == 0;
	/* somebody may have changed it while other names were restored */
	const bool is_as_found =
	    json_equal(present, json_object_getn(routes->found, key, owner.len));
	struct value values[FIELDS];
	size_t n = 0;

	json_object_update_recursive(removed, present);
	for (enum field field = 0; field < FIELDS && is_as_found && !is_unassigned; field++) {
		if (!needs_setting(field, earlier, present, n > 0) ||
		    count_missing(field_of(earlier, field), field_of(removed, field)) > 0)
			continue;
		const enum value_form form = value_type_find(field_names[field])->form;
		values[n++] = (struct value){ .name = field_names[field],
			.json = json_of_field(field_of(earlier, field), form),
			.form = form };
	}
	json_decref(present);
	if (n == 0)
		return true;
	json_object_setn_new_nocheck(routes->begun, key, owner.len, json_true());
	return send_repair((struct repair){ routes->values.call, owner }, values, n);
}

void
left_routes_finish(struct left_routes *routes, uint64_t slot)
{
	struct http_call *call = routes->values.call;
	struct own_changes own = { .action = http_action(call) };
	const char *key;
	json_t *values;
	size_t len;

	if (json_object_size(routes->names) == 0)
		return;
	json_t *removed = json_object();
	if (service_events_after(call->service, slot, note_own_change, &own) != OK)
		routes->is_incomplete = true;
	for (size_t i = 0; i < own.n && !http_is_canceled(call); i++)
		add_removed(removed, routes, own.all[i]);
	json_object_keylen_foreach(removed, key, len, values)
	{
		arena_reset(&routes->arena);
		if (http_is_canceled(call) ||
		    !finish_name(routes, (struct blob){ (const uint8_t *)key, len }, values)) {
			routes->is_incomplete = true;
			break;
		}
	}
	json_decref(removed);
	free(own.all);
}

/* --- the list */

/* The list that supplies a field and has not ended, so that `set` is refused; or empty. */
static struct blob
supplying_list(struct left_routes *routes, const struct numbering *numbering, enum field field)
{
	const struct blob none = { .len = 0 };
	const bool is_marked = ((field == FIELD_ROUTE || field == FIELD_BACKUP_ROUTE) &&
				   (numbering->marked & ROUTING_ROUTE) != 0) ||
	    (field == FIELD_LRN && (numbering->marked & ROUTING_LRN) != 0);
	struct node node;

	if (!is_marked || numbering->list.len == 0)
		return none;
	const struct owner ended = ended_list_owner(numbering->list);
	const enum status status =
	    service_get(routes->values.call->service, owner_blob(&ended), &routes->arena, &node);
	routes->is_incomplete |= status != OK;
	return status == OK && node.rrsets.len > 0 ? none : numbering->list;
}

static void
list_name(json_t *out, struct left_routes *routes, struct blob owner, const json_t *earlier)
{
	const struct blob rrsets = read_records(routes, owner);
	const struct numbering numbering =
	    numbering_in(rrsets, name_is_prefix(name_classify(owner).kind));
	json_t *present = present_values(owner, rrsets);
	const size_t n_listed = json_array_size(out);
	/* a name without any value of the key's may have another subscriber by now */
	bool is_listed =
	    json_object_getn(routes->begun, (const char *)owner.data, owner.len) != NULL;

	for (enum field field = 0; field < FIELDS; field++)
		is_listed |= count_missing(field_of(present, field), field_of(earlier, field)) > 0;
	for (enum field field = 0; field < FIELDS && is_listed; field++) {
		const struct route_difference difference = { .owner = owner,
			.field = field_names[field],
			.earlier = field_of(earlier, field),
			.present = field_of(present, field),
			.has_route = json_object_size(field_of(earlier, FIELD_ROUTE)) > 0,
			.list = supplying_list(routes, &numbering, field) };
		if (needs_setting(field, earlier, present, json_array_size(out) > n_listed))
			json_array_append_new(out, advice_for_route(&difference));
	}
	json_decref(present);
}

void
left_routes_list(json_t *out, struct left_routes *routes)
{
	const char *key;
	json_t *earlier;
	size_t len;

	json_object_keylen_foreach(routes->names, key, len, earlier)
	{
		arena_reset(&routes->arena);
		list_name(out, routes, (struct blob){ (const uint8_t *)key, len }, earlier);
	}
}
