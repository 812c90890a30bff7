/*
 * Adds to an event the addresses that must be notified of it. They are for the *notifier*, the
 * program that sends notices to subscribers. Normally the event's transaction lists these
 * recipients (model/recipients.h). If the transaction had no space for them, or this registrar
 * lacks its changeset, they come from the contact log (model/contact.h), which covers the last
 * CONTACT_DAYS.
 */
#include "api/history/history.h"

#include "api/porting/cancel_link.h"
#include "api/porting/port_view.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "model/numbering.h"
#include "replica/service/service.h"

#include <stdlib.h>

enum {
	EXTENSION_WORK = 200,
	EXTENSION_CONTACTS_MAX = 10000, /* the most extension contacts in one event */
};

static const struct blob nothing = { .len = 0 };

/* --- the number's own contacts */

/* Find the recipients of an event from the number's present contacts and its contact log. If the
 * number has been released since the event, nobody is notified, because its contacts may now be
 * another person's. */
static enum status
find_in_log(struct recipients *out, struct history_values *values, const struct event_item *item)
{
	struct service *service = values->call->service;
	const uint64_t time_ms = item->entry.time_ms;
	struct history_page page;
	struct recipients now;

	out->n = 0;
	if (time_ms + (uint64_t)CONTACT_DAYS * DAY_MS <= clock_wall_ms())
		return OK;
	enum status status = history_values_contacts(
	    &now, values->call->service, &values->call->arena, item->event.number);
	if (status != OK || now.n == 0)
		return status;
	const struct event_query releases = { .is_authority = true,
		.number.tn = item->event.number,
		.kinds = EVENT_BIT(EVENT_RELEASED),
		.omits_blocks = true,
		.cursor.slot = item->entry.slot,
		.last = service_history_last(service),
		.limit = 1 };
	status = history_page_read(&page, service, &releases);
	values->work += page.work;
	free(page.items);
	for (size_t i = 0; i < now.n && page.n == 0 && !page.has_more; i++) {
		const struct logged_contact *contact = &now.at[i].contact;
		const bool is_present = contact->until_ms == 0 || contact->until_ms >= time_ms;
		if (contact_is_warned_at(contact, time_ms))
			out->at[out->n++] = (struct recipient){ *contact, is_present, is_present };
	}
	return status;
}

static enum status
find_recipients(
    struct recipients *out, struct history_values *values, const struct event_item *item)
{
	out->n = 0;
	if (!item->event.has_recipients)
		return OK;
	if (!history_values_recipients(out, values, item))
		return find_in_log(out, values, item);
	/* The transaction lists these contacts, so they all existed at the time of the event. If
	 * one is dated later, the clock has gone back, so correct its date. */
	for (size_t i = 0; i < out->n; i++) {
		if (out->at[i].contact.since_ms > item->entry.time_ms)
			out->at[i].contact.since_ms = item->entry.time_ms;
	}
	return OK;
}

/* --- the contacts of its extensions */

struct extension_walk {
	struct history_values *values;
	struct blob whois; /* the whois name of the number itself */
	json_t *contacts;
	struct arena arena;
};

static enum status
note_extension(void *arg, struct blob owner)
{
	struct extension_walk *walk = arg;
	struct recipients found;
	struct node node;

	if (json_object_size(walk->contacts) >= EXTENSION_CONTACTS_MAX)
		return ERR_TOO_LONG;
	walk->values->work += EXTENSION_WORK;
	arena_reset(&walk->arena);
	const enum status status =
	    service_get(walk->values->call->service, owner, &walk->arena, &node);
	if (status != OK || blob_equal(owner, walk->whois))
		return status;
	recipients_read(&found, nothing, nothing, node.rrsets);
	for (size_t i = 0; i < found.n; i++) {
		const struct blob address = found.at[i].contact.address;
		json_object_setn_new(
		    walk->contacts, (const char *)address.data, address.len, json_true());
	}
	return OK;
}

/* Whether the names below a number are its extensions. */
static bool
has_extensions(struct http_call *call, struct subject number)
{
	const struct owner owner = subject_owner(number, "", "");
	const struct image_version *version = publish_acquire_shared(call->serving->publish);
	struct node node;

	if (version == NULL)
		return false;
	image_get(version, owner_blob(&owner), &call->arena, &node);
	const struct numbering numbering = numbering_in(node.rrsets, false);
	publish_release_shared(call->serving->publish, version);
	return numbering_has_extensions(&numbering);
}

/* Add to `set` the present contacts of all extensions of the event's number. Add none if the number
 * is no longer in the event's port order, because the contacts may then be another subscriber's. */
static enum status
note_extension_contacts(json_t *set, struct history_values *values, const struct event_item *item)
{
	struct http_call *call = values->call;
	const struct subject number = { .tn = item->event.number };
	const struct owner whois = subject_owner(number, "", "w");
	struct extension_walk walk = {
		.values = values, .whois = owner_blob(&whois), .contacts = set
	};
	const struct order_source source = port_source(call);
	struct order_entry entry;
	struct port_order order;

	if (!order_decode(&order, item->event.order) || !has_extensions(call, number))
		return OK;
	enum status status = order_entry_load(&entry, &source, item->event.number);
	if (status != OK || !action_equal(&entry.id, &order.id))
		return status == ERR_NOT_FOUND ? OK : status;
	arena_init(&walk.arena);
	status = store_walk_owners(
	    engine_store(call->service->engine), walk.whois, note_extension, &walk);
	arena_fini(&walk.arena);
	return status == ERR_TOO_LONG ? OK : status;
}

/* --- the members of an event */

/* Append an address to a list in an event, as an object of the schema Contact in
 * doc/openapi.yaml. */
static void
add_contact(json_t *event, const char *list, struct blob address)
{
	const enum contact_type type = contact_type_of(address);

	if (type == CONTACT_INVALID)
		return; /* only a dishonest registrar would have stored this */
	if (json_object_get(event, list) == NULL)
		json_object_set_new(event, list, json_array());
	json_array_append_new(json_object_get(event, list),
	    json_pack("{ss,ss%}", "type", type == CONTACT_SMS ? "sms" : "mail", "address",
		(const char *)address.data, address.len));
}

/* Add the member `ordered` to an event if the number has an open port order now. Otherwise the
 * notifier would need one more call for each number whose contacts change, and a large import of
 * contacts would delay the warnings that follow it. */
static enum status
add_ordered(json_t *event, struct http_call *call, struct tn number)
{
	const struct order_source source = port_source(call);
	struct order_entry entry;

	const enum status status = order_entry_load(&entry, &source, number);
	if (status == OK)
		json_object_set_new(event, "ordered", json_true());
	return status == ERR_NOT_FOUND ? OK : status;
}

enum status
history_contacts_add(struct history_values *values, json_t *event, const struct event_item *item)
{
	const enum event_kind kind = item->event.kind;
	const bool is_warning = kind == EVENT_PORT_PENDING || kind == EVENT_PORT_CONFIRMED;
	struct recipients own;

	if (values->call->caller != CALLER_OPERATOR || !(item->event.has_recipients || is_warning))
		return OK;
	json_t *extensions = json_object();
	enum status status = find_recipients(&own, values, item);
	if (status == OK && is_warning)
		status = note_extension_contacts(extensions, values, item);
	if (status == OK && kind == EVENT_CHANGED)
		status = add_ordered(event, values->call, item->event.number);
	for (size_t i = 0; i < own.n; i++) {
		const struct recipient *recipient = &own.at[i];
		const struct blob address = recipient->contact.address;
		if (recipient->was_contact || recipient->is_contact)
			add_contact(event, "contacts", address);
		else if (history_event_is_port_news(kind) &&
		    contact_is_warned_at(&recipient->contact, item->entry.time_ms))
			add_contact(event, "previous_contacts", address);
		else
			continue;
		json_object_deln(extensions, (const char *)address.data, address.len);
	}
	for (void *at = json_object_iter(extensions); at != NULL;
	    at = json_object_iter_next(extensions, at))
		add_contact(event, "extension_contacts", blob_of_text(json_object_iter_key(at)));
	json_decref(extensions);
	cancel_link_add_tokens(values->call, event, item->event.order, &own);
	return status;
}
