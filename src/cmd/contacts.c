/*
 * Looks up whois data and carriers. A thief who takes a number over changes its
 * contact first, so this also finds the contacts that the event's slot removed.
 */
#include "cmd/contacts.h"

#include "cmd/past_line.h"
#include "control/changes_format.h"
#include "dns/rdata.h"
#include "record/attribute.h"
#include "record/scope.h"
#include "zonefile/subject.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LIST_CAP = 2048 }; /* bytes of a list of contacts, with NUL */

struct contacts {
	struct owner whois;
	uint64_t slot;
	char user[LIST_CAP];
	char carrier[LIST_CAP];
	char carrier_name[LIST_CAP];
};

/* Append a value, unless it is there or there is no room. */
static void
add_value(char list[LIST_CAP], struct blob value)
{
	size_t len = strlen(list);

	if (len + 2 + value.len >= LIST_CAP ||
	    memmem(list, len, value.data, value.len) != NULL)
		return;
	if (len > 0) {
		memcpy(list + len, ", ", 2);
		len += 2;
	}
	memcpy(list + len, value.data, value.len);
	list[len + value.len] = '\0';
}

/* Append the values of an attribute among records. */
static void
add_attributes(char list[LIST_CAP], struct blob records, enum attribute_id id)
{
	struct rrset rrset;
	struct blob rdata;
	struct blob value;

	if (!rrset_find(records, TYPE_TXT, &rrset))
		return;
	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		if (attribute_is(rdata, id, &value))
			add_value(list, value);
	}
}

static enum status
on_node(void *arg, struct blob owner, const struct node *node)
{
	struct contacts *contacts = arg;

	if (owner_compare(owner, owner_blob(&contacts->whois)) == 0) {
		add_attributes(contacts->user, node->rrsets, ATTRIBUTE_CONTACT);
		return OK;
	}
	add_attributes(contacts->carrier, node->rrsets, ATTRIBUTE_CONTACT);
	add_attributes(contacts->carrier_name, node->rrsets, ATTRIBUTE_NAME);
	return OK;
}

/* Take the contacts that a request of the event's slot has removed. */
static enum status
on_changes(void *arg, struct blob payload)
{
	struct contacts *contacts = arg;
	struct reader r = reader_make(payload.data, payload.len);
	struct request_changes changes;
	struct changes_name name;

	enum status status = changes_parse(&r, &changes);
	if (status == OK && changes.slot > contacts->slot)
		return ERR_CLOSED; /* enough */
	while (status == OK && (status = changes_next(&r, &name)) == OK) {
		if (owner_compare(name.owner, owner_blob(&contacts->whois)) ==
		    0)
			add_attributes(contacts->user, name.removed,
			    ATTRIBUTE_CONTACT);
	}
	return status == ERR_NOT_FOUND ? OK : status;
}

/* Read the records as they are now. */
static void
look_up(const struct tool *tool, struct contacts *contacts, const char *ocn)
{
	const struct client_sink sink = { .arg = contacts, .node = on_node };
	char name[NAME_TEXT_MAX];
	struct message *call = message_create();
	struct reason reason;
	struct dname apex;
	uint32_t serial;

	message_set_text(call, "verb", "get");
	if (tool_zone(tool, &apex, &serial, &reason) == OK) {
		message_append_text(call, "names",
		    owner_format(name, sizeof name,
			owner_blob(&contacts->whois), &apex));
		if (ocn[0] != '\0') {
			snprintf(name, sizeof name, "%.4s._ocn", ocn);
			message_append_text(call, "names", name);
		}
		/* an event without contacts is better than none */
		(void)!tool_stream(tool, call, &sink, &reason);
	}
	message_destroy(call);
}

static void
look_back(const struct tool *tool, struct contacts *contacts,
    struct subject subject)
{
	const struct client_sink sink = { .arg = contacts, .data = on_changes };
	char digits[TN_DIGITS_MAX + 1];
	struct message *call = message_create();
	struct reason reason;

	(void)tn_digits(digits, subject.tn);
	message_set_text(call, "verb", "changes");
	message_set_text(call, "number", digits);
	message_set_number(call, "slot", contacts->slot - 1);
	message_set_number(call, "last", contacts->slot);
	(void)!tool_stream(tool, call, &sink, &reason);
	message_destroy(call);
}

static void
set(struct message *event, const char *key, const char *value)
{
	if (value[0] != '\0')
		message_set_text(event, key, value);
}

void
contacts_add(const struct tool *tool, struct message *event, struct blob txt)
{
	struct contacts *contacts = calloc(1, sizeof *contacts);
	struct subject subject;
	struct reason unused;
	char text[64];
	char ocn[64];

	past_line_field(text, sizeof text, txt, "number");
	past_line_field(ocn, sizeof ocn, txt, "from");
	if (ocn[0] == '\0')
		past_line_field(ocn, sizeof ocn, txt, "by");
	if (!ocn_is_valid(blob_of_text(ocn)))
		ocn[0] = '\0';
	if (contacts != NULL &&
	    subject_parse(&subject, text, strlen(text), &unused) == OK) {
		contacts->whois = subject_owner(subject, "", "w");
		past_line_field(text, sizeof text, txt, "slot");
		contacts->slot = strtoull(text, NULL, 10);
		look_up(tool, contacts, ocn);
		if (contacts->slot > 0)
			look_back(tool, contacts, subject);
		set(event, "contact", contacts->user);
		set(event, "carrier", contacts->carrier_name);
		set(event, "carrier_contact", contacts->carrier);
	}
	free(contacts);
}
