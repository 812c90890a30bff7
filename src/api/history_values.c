/*
 * Events are kept for ever, so they contain no values. Old and new values come
 * from the store, for as long as it retains the event's changeset.
 *
 * A changeset has only differences. So the whole list of contacts at an event
 * follows from the present list and the later changes: the first of these that
 * mentions a contact tells whether it was there.
 */
#include "api/history.h"

#include "api/number_lookup.h"
#include "api/port_view.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/contact.h"
#include "model/numbering.h"

#include <stdlib.h>
#include <string.h>

enum {
	CHANGESET_WORK = 1000,     /* and one for every 16 bytes */
	CONTACT_CHANGES_MAX = 256, /* read after one event */
	EXTENSION_WORK = 200,
	EXTENSION_CONTACTS_MAX = 10000, /* in one event */
};

/* --- changesets */

static int
compare_owner(const void *owner, const void *change)
{
	return owner_compare(*(const struct blob *)owner,
	    ((const struct name_change *)change)->owner);
}

/* @return NULL: the transaction does not change the name. */
static const struct name_change *
change_in(const struct transaction *transaction, struct blob owner)
{
	if (transaction->n_changes == 0)
		return NULL;
	return bsearch(&owner, transaction->changes, transaction->n_changes,
	    sizeof *transaction->changes, compare_owner);
}

/* Find what an event's transaction did to the public or whois name of a number.
 * @param out valid until the next call.
 * @return false: the store does not have it, or cannot read it. */
static bool
find_change(struct name_change *out, struct history_values *values,
    const struct event_item *item, struct subject subject, const char *top)
{
	const struct owner owner = subject_owner(subject, "", top);
	const struct blob key = owner_blob(&owner);
	struct changeset_header header;
	struct blob value = { .len = 0 };

	if (values->slot != item->entry.slot) {
		values->slot = item->entry.slot;
		arena_reset(&values->arena);
		if (service_changeset(values->call->service, values->slot,
			&values->arena, &value) != OK ||
		    changeset_decode(&values->arena, &header,
			&values->transactions, &values->n_transactions,
			value) != OK)
			values->n_transactions = 0;
		values->work += CHANGESET_WORK + value.len / 16;
	}
	if (item->entry.at >= values->n_transactions)
		return false;
	const struct name_change
	    *found = change_in(&values->transactions[item->entry.at], key);
	*out = found != NULL ? *found : (struct name_change){ .owner.len = 0 };
	return true;
}

static struct subject
item_subject(const struct event_item *item)
{
	return (struct subject){ item->event.number, item->event.is_block };
}

/* --- contacts. A set of them is a JSON object, with true for its members. */

/* Note the contacts among some records, unless they were noted before. */
static void
note_contacts(json_t *set, struct blob records, bool is_member)
{
	struct rrset rrset;
	struct blob rdata;
	struct blob value;

	if (!rrset_find(records, TYPE_TXT, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (attribute_is(rdata, ATTRIBUTE_CONTACT, &value) &&
		    json_object_getn(set, (const char *)value.data,
			value.len) == NULL)
			json_object_setn_new(set, (const char *)value.data,
			    value.len, json_boolean(is_member));
	}
}

/* List the members of a set, which is consumed. @return NULL: it has none. */
static json_t *
list_members(json_t *set)
{
	json_t *list = json_array();

	for (void *at = json_object_iter(set); at != NULL;
	     at = json_object_iter_next(set, at)) {
		if (json_is_true(json_object_iter_value(at)))
			json_array_append_new(list,
			    json_string(json_object_iter_key(at)));
	}
	json_decref(set);
	if (json_array_size(list) > 0)
		return list;
	json_decref(list);
	return NULL;
}

/* Read the events that may have changed the contacts of an event's number. */
static enum status
read_contact_events(struct history_page *page, struct history_values *values,
    const struct event_item *item, struct event_query query)
{
	query.is_authority = true;
	query.number = item_subject(item);
	query.kinds = EVENT_HOLDER_KINDS | 1 << EVENT_CHANGED;
	query.what = "contact";
	query.limit = CONTACT_CHANGES_MAX;
	enum status status = history_page_read(page, values->call->service,
	    &query);
	values->work += page->work;
	return status;
}

static bool
is_later(const struct event_item *a, const struct event_item *b)
{
	return a->entry.slot > b->entry.slot ||
	    (a->entry.slot == b->entry.slot && a->entry.at > b->entry.at);
}

/* Note the contacts that a number had just after an event. If a later change
 * cannot be read, the present ones are left out: they may be another
 * person's. */
static enum status
note_contacts_after(json_t *set, struct history_values *values,
    const struct event_item *item)
{
	struct http_call *call = values->call;
	const struct owner whois = subject_owner(item_subject(item), "", "w");
	struct history_page page;
	struct name_change change;
	struct node present;

	/* first the present records, so that the events explain them */
	enum status status = service_get(call->service, owner_blob(&whois),
	    &call->arena, &present);
	if (status != OK)
		return status;
	/* An import has thousands of events in a slot. If its changeset is at
	 * hand, do not scan them again for each. */
	const bool has_slot = values->slot == item->entry.slot &&
	    values->n_transactions > 0;
	for (size_t at = item->entry.at + 1u;
	     has_slot && at < values->n_transactions; at++) {
		const struct name_change *later =
		    change_in(&values->transactions[at], owner_blob(&whois));
		values->work++;
		if (later != NULL) {
			note_contacts(set, later->removed, true);
			note_contacts(set, later->added, false);
		}
	}
	status = read_contact_events(&page, values, item,
	    (struct event_query){ .cursor.slot = item->entry.slot + has_slot,
		.last = service_history_last(call->service) });
	const size_t work_max = values->work + PAGE_WORK_MAX;
	size_t i = 0;
	for (; i < page.n && values->work < work_max; i++) {
		if (!is_later(&page.items[i], item))
			continue;
		if (!find_change(&change, values, &page.items[i],
			item_subject(item), "w"))
			break;
		note_contacts(set, change.removed, true);
		note_contacts(set, change.added, false);
	}
	if (i == page.n && !page.has_more)
		note_contacts(set, present.rrsets, true);
	free(page.items);
	return status;
}

/* Add those whom the contact log names for the time of an event, as false. */
static enum status
add_logged_contacts(json_t *out, struct history_values *values,
    const struct event_item *item)
{
	const struct action id = contact_log_id(item->event.number);
	const struct owner owner = order_owner(contact_log_subtree, &id);
	struct contact_log log;
	struct node node;

	const enum status status = service_get(values->call->service,
	    owner_blob(&owner), &values->call->arena, &node);
	if (status != OK)
		return status;
	contact_log_read(&log, node.rrsets);
	for (size_t i = 0; i < log.n; i++) {
		const struct logged_contact *one = &log.at[i];
		if (one->since_ms <= item->entry.time_ms &&
		    contact_expiry_ms(one) > item->entry.time_ms)
			json_object_setn_new(out,
			    (const char *)one->address.data, one->address.len,
			    json_false());
	}
	return OK;
}

/* Find out whether a number has a contact, or a log of former ones. */
static enum status
is_reachable(bool *out, struct http_call *call, struct subject number)
{
	const struct owner whois = subject_owner(number, "", "w");
	const struct action id = contact_log_id(number.tn);
	const struct owner log = order_owner(contact_log_subtree, &id);
	struct node node;

	/* in this order, because a removed contact moves to the log */
	enum status status = service_get(call->service, owner_blob(&whois),
	    &call->arena, &node);
	if (status != OK)
		return status;
	json_t *present = json_object();
	note_contacts(present, node.rrsets, true);
	*out = json_object_size(present) > 0;
	json_decref(present);
	if (*out)
		return OK;
	status = service_get(call->service, owner_blob(&log), &call->arena,
	    &node);
	*out = status == OK && node.rrsets.len > 0;
	return status;
}

/* Find whom to notify of an event.
 * @param out gets true for the contacts just before and after it. For a port or
 * an order, it gets false for former ones. */
static enum status
find_recipients(json_t *out, struct history_values *values,
    const struct event_item *item)
{
	json_t *contacts = json_object();
	struct name_change change;
	enum status status = OK;
	bool has_any = true;

	if (item->event.kind != EVENT_PORT_PENDING && /* changes no contact */
	    find_change(&change, values, item, item_subject(item), "w"))
		note_contacts(contacts, change.removed, true);
	/* Any carrier can cause a thousand steps with one call, so search the
	 * history only if there is somebody to warn. */
	if (history_event_is_order_step(item->event.kind))
		status = is_reachable(&has_any, values->call,
		    item_subject(item));
	if (status == OK && has_any)
		status = note_contacts_after(contacts, values, item);
	if (status == OK && has_any &&
	    (item->event.kind == EVENT_PORTED ||
		history_event_is_order_step(item->event.kind)))
		status = add_logged_contacts(out, values, item);
	for (void *at = json_object_iter(contacts); at != NULL;
	     at = json_object_iter_next(contacts, at)) {
		if (json_is_true(json_object_iter_value(at)))
			json_object_set(out, json_object_iter_key(at),
			    json_true());
	}
	json_decref(contacts);
	return status;
}

struct extension_walk {
	struct history_values *values;
	struct blob whois; /* of the number itself */
	json_t *contacts;
	struct arena arena;
};

static enum status
note_extension(void *arg, struct blob owner)
{
	struct extension_walk *walk = arg;
	struct node node;

	if (json_object_size(walk->contacts) >= EXTENSION_CONTACTS_MAX)
		return ERR_TOO_LONG;
	walk->values->work += EXTENSION_WORK;
	arena_reset(&walk->arena);
	const enum status status = service_get(walk->values->call->service,
	    owner, &walk->arena, &node);
	if (status == OK && !blob_equal(owner, walk->whois))
		note_contacts(walk->contacts, node.rrsets, true);
	return status;
}

/* Whether the names below a number are its extensions. */
static bool
has_extensions(struct http_call *call, struct subject number)
{
	const struct owner owner = subject_owner(number, "", "");
	const struct image_version
	    *version = publish_acquire_shared(call->service->publish);
	struct node node;

	if (version == NULL)
		return false;
	image_get(version, owner_blob(&owner), &call->arena, &node);
	const struct numbering numbering = numbering_in(node.rrsets, false);
	publish_release_shared(call->service->publish, version);
	return numbering_has_extensions(&numbering);
}

/* Note the present contacts of the extensions of an ordered number. Once the
 * number has left the order, they may be another subscriber's. */
static enum status
note_extension_contacts(json_t *set, struct history_values *values,
    const struct event_item *item)
{
	struct http_call *call = values->call;
	const struct owner whois = subject_owner(item_subject(item), "", "w");
	struct extension_walk walk = {
		.values = values, .whois = owner_blob(&whois), .contacts = set
	};
	const struct order_source source = port_source(call);
	struct order_entry entry;
	struct port_order order;

	if (!order_decode(&order, item->event.order) ||
	    !has_extensions(call, item_subject(item)))
		return OK;
	enum status status = order_entry_load(&entry, &source,
	    item->event.number);
	if (status != OK || !action_equal(&entry.id, &order.id))
		return status == ERR_NOT_FOUND ? OK : status;
	arena_init(&walk.arena);
	status = store_walk_owners(engine_store(call->service->engine),
	    walk.whois, note_extension, &walk);
	arena_fini(&walk.arena);
	return status == ERR_TOO_LONG ? OK : status;
}

/* Append an object of the schema Contact to a list in an event. */
static void
add_contact(json_t *event, const char *list, const char *address)
{
	const enum contact_type type = contact_type_of(blob_of_text(address));

	if (type == CONTACT_INVALID)
		return; /* a dishonest registrar wrote it */
	if (json_object_get(event, list) == NULL)
		json_object_set_new(event, list, json_array());
	json_array_append_new(json_object_get(event, list),
	    json_pack("{ss,ss}", "type", type == CONTACT_SMS ? "sms" : "mail",
		"address", address));
}

/* Add `contacts`, `previous_contacts` and `extension_contacts`. */
static enum status
add_contacts(struct history_values *values, json_t *event,
    const struct event_item *item)
{
	const enum event_kind kind = item->event.kind;
	json_t *own = json_object();
	json_t *extensions = json_object();

	enum status status = find_recipients(own, values, item);
	if (status == OK &&
	    (kind == EVENT_PORT_PENDING || kind == EVENT_PORT_CONFIRMED))
		status = note_extension_contacts(extensions, values, item);
	for (void *at = json_object_iter(own); at != NULL;
	     at = json_object_iter_next(own, at)) {
		const bool is_present =
		    json_is_true(json_object_iter_value(at));
		add_contact(event,
		    is_present ? "contacts" : "previous_contacts",
		    json_object_iter_key(at));
		json_object_del(extensions, json_object_iter_key(at));
	}
	for (void *at = json_object_iter(extensions); at != NULL;
	     at = json_object_iter_next(extensions, at))
		add_contact(event, "extension_contacts",
		    json_object_iter_key(at));
	json_decref(own);
	json_decref(extensions);
	return status;
}

enum status
history_contacts_at_order(json_t *out, struct history_values *values,
    const struct port_order *order, struct tn number)
{
	struct slots slots = { .n = 0 };

	enum status status = service_slots_of_number(values->call->service,
	    &slots, &(struct slots_query){ .ocn = "", .action = &order->id });
	if (status == OK && slots.n > 0) {
		/* as if it were the last event of the order's first slot */
		const struct event_item item = {
			.entry = { .slot = slots.at[0],
			    .at = UINT16_MAX,
			    .time_ms = order->created_ms },
			.event = { .kind = EVENT_PORT_PENDING,
			    .number = number },
		};
		status = find_recipients(out, values, &item);
	}
	free(slots.at);
	return status;
}

/* --- old and new values */

/* Add a pair for each member that differs. The objects are consumed. */
static void
add_pairs(json_t *changes, json_t *old, json_t *new)
{
	json_t *both = json_copy(old);

	json_object_update(both, new);
	for (void *at = json_object_iter(both); at != NULL;
	     at = json_object_iter_next(both, at)) {
		const char *name = json_object_iter_key(at);
		json_t *a = json_object_get(old, name);
		json_t *b = json_object_get(new, name);
		if (!json_equal(a, b) && strcmp(name, "aging-until") != 0)
			json_object_set_new(changes, name,
			    json_pack("[O?O?]", a, b));
	}
	json_decref(both);
	json_decref(old);
	json_decref(new);
}

/* Replace the difference of the contacts by their whole lists. */
static enum status
complete_contacts(json_t *changes, struct history_values *values,
    const struct event_item *item, const struct name_change *change)
{
	json_t *before = json_object();
	json_t *after = json_object();
	json_t *added = json_object();

	note_contacts(before, change->removed, true);
	note_contacts(before, change->added, false);
	note_contacts(added, change->added, true);
	/* an available number had no contacts, so the difference is all */
	enum status status = history_event_was_available(&item->event) ?
	    OK :
	    note_contacts_after(after, values, item);
	json_object_update_new(after, added);
	json_object_update_missing(before, after);
	json_object_set_new(changes, "contact",
	    json_pack("[o?o?]", list_members(before), list_members(after)));
	return status;
}

/* Whether the caller could read the subscriber's data before and after an
 * event. What a carrier replaces may be the previous subscriber's. So may what
 * a release leaves: it can be the undo of the port of an aging number. */
static bool
sees_subscriber(const struct http_call *call, const struct event_item *item)
{
	const struct history_event *event = &item->event;

	if (call->actor.role != ROLE_CARRIER)
		return call->actor.role == ROLE_AUTHORITY ||
		    item->entry.role == ROLE_NONE;
	return event->from[0] == '\0' || strcmp(event->from, event->to) == 0;
}

static enum status
add_changes(struct history_values *values, json_t *event,
    const struct event_item *item)
{
	struct name_change change;
	enum status status = OK;

	if (!find_change(&change, values, item, item_subject(item), ""))
		return OK;
	json_t *changes = json_object();
	add_pairs(changes, number_values_json(change.removed, NULL),
	    number_values_json(change.added, NULL));
	if (sees_subscriber(values->call, item) &&
	    find_change(&change, values, item, item_subject(item), "w")) {
		/* what is left after aging may be another carrier's */
		if (values->call->actor.role != ROLE_AUTHORITY &&
		    item->event.kind != EVENT_CHANGED &&
		    item->event.from[0] == '\0')
			change.removed.len = 0;
		add_pairs(changes, number_values_json(change.removed, NULL),
		    number_values_json(change.added, NULL));
	}
	if (json_object_get(changes, "contact") != NULL)
		status = complete_contacts(changes, values, item, &change);
	if (json_object_size(changes) > 0)
		json_object_set(event, "changes", changes);
	json_decref(changes);
	return status;
}

enum status
history_values_add(struct history_values *values, json_t *event,
    const struct event_item *item)
{
	const enum event_kind kind = item->event.kind;
	enum status status = OK;

	if (json_object_get(event, "number") == NULL)
		return OK;
	if (kind == EVENT_CHANGED || (EVENT_HOLDER_KINDS >> kind & 1))
		status = add_changes(values, event, item);
	/* imports make these events by the million, and nobody is notified */
	if (status != OK || values->call->caller != CALLER_OPERATOR ||
	    kind == EVENT_ALLOCATED || kind == EVENT_RENAMED ||
	    item->event.is_block ||
	    (kind == EVENT_CHANGED &&
		!history_event_names(&item->event, "contact")))
		return status;
	return add_contacts(values, event, item);
}
