/*
 * Finds the contacts that a number had at the slot of an event. The follower
 * may be late, and a thief changes the contact. So the present contacts are not
 * enough: the first change of a contact after the slot tells whether it was
 * there. The number's history names the slots that can have such changes.
 */
#include "e164ctl/contacts.h"

#include "api/changes_format.h"
#include "dns/rdata.h"
#include "e164ctl/history.h"
#include "e164ctl/history_line.h"
#include "model/subject.h"
#include "model/attribute.h"
#include "model/scope.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	LIST_CAP = 2048,  /* bytes of a list of values, with NUL */
	FIELD_CAP = 256,  /* bytes of a field of an event */
	VALUES_MAX = 256, /* that are remembered */
	SLOTS_MAX = 128,  /* later ones that are read */
};

/* Values of an attribute. The first mention of a value decides. */
struct values {
	struct blob known[VALUES_MAX];
	size_t n_known;
	char list[LIST_CAP]; /* those that count, with ", " between */
};

struct search {
	const struct tool *tool;
	struct reason *reason;
	struct arena arena;
	struct subject subject;
	struct owner whois;
	struct blob found;         /* records of the last look_up */
	uint64_t slots[SLOTS_MAX]; /* that of the event, then later ones */
	size_t n_slots;
	struct values contacts;
};

/* Note the values of an attribute. @param records must outlive `values`. */
static void
note_values(struct values *values, struct blob records, enum attribute_id id,
    bool counts)
{
	struct rrset rrset;
	struct blob rdata;
	struct blob value;

	if (!rrset_find(records, TYPE_TXT, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata) &&
	    values->n_known < VALUES_MAX) {
		size_t len = strlen(values->list);
		bool is_new = attribute_is(rdata, id, &value);
		for (size_t i = 0; i < values->n_known && is_new; i++)
			is_new = !blob_equal(values->known[i], value);
		if (!is_new)
			continue;
		values->known[values->n_known++] = value;
		if (counts && len + 2 + value.len < LIST_CAP)
			snprintf(values->list + len, LIST_CAP - len, "%s%.*s",
			    len > 0 ? ", " : "", (int)value.len,
			    (const char *)value.data);
	}
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct search *search = arg;

	(void)owner;
	search->found = arena_copy_blob(&search->arena, node->rrsets);
	return OK;
}

/* Read the present records of a name into search->found. */
static enum status
look_up(struct search *search, const char *name)
{
	const struct client_sink sink = { .arg = search, .node = on_node };
	struct json_message *call = message_create();

	search->found = (struct blob){ .data = NULL };
	message_set_text(call, "verb", "get");
	message_append_text(call, "names", name);
	enum status status = tool_stream(search->tool, call, &sink,
	    search->reason);
	message_destroy(call);
	return status;
}

/* --- the user */

/* Note a later slot that may have changed the contacts. */
static void
on_event(void *arg, struct blob txt)
{
	struct search *search = arg;
	uint64_t slot = history_line_slot(txt);
	char text[FIELD_CAP];

	if (slot <= search->slots[search->n_slots - 1] ||
	    search->n_slots == SLOTS_MAX)
		return;
	if (history_line_changes_holder(txt) ||
	    strstr(history_line_field(text, sizeof text, txt, "what"),
		"contact") != NULL)
		search->slots[search->n_slots++] = slot;
}

static enum status
on_changes(void *arg, struct blob payload)
{
	struct search *search = arg;
	struct reader r = reader_make(payload.data, payload.len);
	struct request_changes changes;
	struct changes_name name;

	enum status status = changes_parse(&r, &changes);
	while (status == OK && (status = changes_next(&r, &name)) == OK) {
		if (!blob_equal(name.owner, owner_blob(&search->whois)))
			continue;
		note_values(&search->contacts,
		    arena_copy_blob(&search->arena, name.removed),
		    ATTRIBUTE_CONTACT, true);
		note_values(&search->contacts,
		    arena_copy_blob(&search->arena, name.added),
		    ATTRIBUTE_CONTACT, changes.slot == search->slots[0]);
	}
	return status == ERR_NOT_FOUND ? OK : status;
}

static enum status
read_slot(struct search *search, uint64_t slot)
{
	const struct client_sink sink = { .arg = search, .data = on_changes };
	char digits[TN_DIGITS_MAX + 1];
	struct json_message *call = message_create();

	(void)tn_digits(digits, search->subject.tn);
	message_set_text(call, "verb", "changes");
	message_set_text(call, "number", digits);
	message_set_number(call, "slot", slot - 1);
	message_set_number(call, "last", slot);
	enum status status = tool_stream(search->tool, call, &sink,
	    search->reason);
	message_destroy(call);
	return status == ERR_NOT_FOUND ? OK : status; /* not kept any more */
}

/* The present records are read first, so that the history explains them. */
static enum status
add_subscriber(struct search *search, struct json_message *event)
{
	char name[NAME_TEXT_MAX];
	struct dname apex;
	uint32_t serial;

	search->whois = subject_owner(search->subject, "", "w");
	enum status status = tool_zone(search->tool, &apex, &serial,
	    search->reason);
	if (status == OK)
		status = look_up(search,
		    owner_format(name, sizeof name, owner_blob(&search->whois),
			&apex));
	if (status == OK)
		status = history_fetch(search->tool, search->subject, on_event,
		    search, search->reason);
	for (size_t i = 0; i < search->n_slots && status == OK; i++)
		status = read_slot(search, search->slots[i]);
	note_values(&search->contacts, search->found, ATTRIBUTE_CONTACT, true);
	if (status == OK && search->contacts.list[0] != '\0')
		message_set_text(event, "contact", search->contacts.list);
	return status;
}

/* --- carriers */

/* Add an attribute of a carrier as the member `key`. @param ocn NULL: none. */
static enum status
add_carrier(struct search *search, struct json_message *event, const char *key,
    const char *ocn, enum attribute_id id)
{
	struct values values = { .n_known = 0 };
	char name[sizeof "1510._ocn"];

	if (ocn == NULL)
		return OK;
	snprintf(name, sizeof name, "%.4s._ocn", ocn);
	enum status status = look_up(search, name);
	note_values(&values, search->found, id, true);
	if (values.list[0] != '\0')
		message_set_text(event, key, values.list);
	return status;
}

enum status
contacts_add(const struct tool *tool, struct json_message *event, uint64_t slot,
    struct reason *reason)
{
	struct search search = {
		.tool = tool, .reason = reason, .slots = { slot }, .n_slots = 1
	};
	const char *number = message_text(event, "number");
	const char *ocn = message_text(event, "from");

	if (number == NULL ||
	    subject_parse(&search.subject, number, strlen(number), reason) !=
		OK)
		return OK;
	if (ocn == NULL)
		ocn = message_text(event, "holder");
	arena_init(&search.arena);
	enum status status = add_subscriber(&search, event);
	if (status == OK)
		status = add_carrier(&search, event, "carrier", ocn,
		    ATTRIBUTE_NAME);
	if (status == OK)
		status = add_carrier(&search, event, "carrier_contact", ocn,
		    ATTRIBUTE_CONTACT);
	if (status == OK)
		status = add_carrier(&search, event, "new_carrier",
		    message_text(event, "to"), ATTRIBUTE_NAME);
	arena_fini(&search.arena);
	return status;
}
