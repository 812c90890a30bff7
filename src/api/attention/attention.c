/*
 * GET /v1/attention lists what a carrier or the authority should act on. This file finds the rows
 * about routing, credentials and PINs, and attention_orders.c those about port orders.
 */
#include "api/attention/attention.h"

#include "api/numbers/number_lookup.h"
#include "api/numbers/route_list.h"
#include "api/routes.h"
#include "base/sys/clock.h"
#include "base/text.h"
#include "crypto/x509.h"
#include "dns/rdata.h"
#include "model/key.h"
#include "nameserver/image_view.h"
#include "rules/numbering/holder.h"

#include <string.h>

enum {
	ROWS_DEFAULT = 5,
	/* A key or certificate is listed for this long before it expires. A key stays listed for as
	 * long afterwards. */
	EXPIRY_DAYS = 30,
	GUESSED_MAX = 10000, /* numbers with wrong PINs that are counted */
};

static const char *const kind_names[ATTENTION_KINDS] = { "default-lrn", "entry-lrn", "port-overdue",
	"port-ready", "port-locked", "port-request", "port-stopped", "port-failed", "certificate",
	"key", "pin-wrong", "entry-unused" };

/* Add the members `expires` and `expired` to an item. @return the item. */
static json_t *
with_expiry(json_t *item, const struct attention *attention, uint64_t expires_ms)
{
	json_object_set_new(item, "expires", http_time(expires_ms));
	if (expires_ms <= attention->now_ms)
		json_object_set_new(item, "expired", json_true());
	return item;
}

/* --- the caller's carrier */

static void
add_entry(void *attention, const struct entry_id *entry, struct blob lrn)
{
	attention_add(attention, lrn.len > 0 ? ATTENTION_ENTRY_LRN : ATTENTION_ENTRY_UNUSED, 0,
	    json_pack("{ss,so,so*}", "ocn", entry->ocn, "route_prefix",
		number_string((struct subject){ entry->prefix, true }), "lrn",
		lrn.len > 0 ? http_string(lrn.data, lrn.len) : NULL));
}

static void
add_default_lrn(
    struct attention *attention, const struct image_version *version, struct blob records)
{
	struct image_view view;
	struct blob holder;
	struct blob lrn;
	bool is_foreign;

	image_view_init(&view, version);
	if (attribute_in(records, ATTRIBUTE_DEFAULT_LRN, &lrn) &&
	    number_lrn_is_foreign(&is_foreign, &holder,
		number_reader_make(&attention->call->arena, &view.view), lrn,
		blob_of_text(attention->ocn)) == OK &&
	    is_foreign)
		attention_add(attention, ATTENTION_DEFAULT_LRN, 0,
		    json_pack(
			"{ss,so}", "ocn", attention->ocn, "lrn", http_string(lrn.data, lrn.len)));
}

/* Add the certificates that end soon, or have ended, unless another one takes over in time. */
static void
add_certificates(struct attention *attention, struct blob records)
{
	struct arena *arena = &attention->call->arena;
	const uint64_t now_ms = attention->now_ms;
	struct rrset rrset = { .count = 0 };
	struct blob rdata;
	size_t n = 0;

	(void)rrset_find(records, TYPE_CERT, &rrset);
	struct certificate *all = arena_alloc(arena, rrset.count * sizeof *all);
	while (rrset_next_rdata(&rrset.rdatas, &rdata))
		n += x509_read(&all[n], arena, rdata) == NULL;
	for (const struct certificate *one = all; one < all + n; one++) {
		const uint64_t end_ms = one->expires_ms;
		bool is_due = end_ms < now_ms + EXPIRY_DAYS * DAY_MS;
		for (const struct certificate *next = all; next < all + n; next++) {
			if (next->expires_ms > end_ms &&
			    (next->not_before_ms <= end_ms || next->not_before_ms <= now_ms))
				is_due = false;
		}
		if (!is_due)
			continue;
		json_t *item = json_pack("{ss,so}", "ocn", attention->ocn, "subject",
		    http_string(one->subject.data, one->subject.len));
		attention_add(
		    attention, ATTENTION_CERTIFICATE, end_ms, with_expiry(item, attention, end_ms));
	}
}

static enum status
add_carrier(struct attention *attention)
{
	struct http_call *call = attention->call;
	const struct image_version *version = http_version_acquire(call);
	enum status status = version != NULL ? OK : ERR_BUSY;

	if (status == OK && attention->ocn[0] != '\0') {
		const struct owner owner = ocn_owner(blob_of_text(attention->ocn));
		struct node node;
		image_get(version, owner_blob(&owner), &call->arena, &node);
		add_default_lrn(attention, version, node.rrsets);
		add_certificates(attention, node.rrsets);
		status =
		    route_list_find_faults(call, version, attention->ocn, add_entry, attention);
	}
	http_version_release(call);
	attention->groups[ATTENTION_ENTRY_LRN].has_more = status == ERR_TOO_LONG;
	attention->groups[ATTENTION_ENTRY_UNUSED].has_more = status == ERR_TOO_LONG;
	return status == ERR_TOO_LONG ? OK : status;
}

/* --- keys */

static enum status
add_key(void *arg, struct blob owner, const struct node *node)
{
	struct attention *attention = arg;
	const uint64_t warning_ms = EXPIRY_DAYS * DAY_MS;
	struct key_record key;
	struct dname name;

	if (!key_name(&name, owner) || key_read(&key, node->rrsets) != OK ||
	    key.state != KEY_ACTIVE || !number_may_read(attention->call, key.ocn) ||
	    key.until_ms > attention->now_ms + warning_ms ||
	    key.until_ms + warning_ms < attention->now_ms) /* or 0, for never */
		return OK;
	json_t *item = json_pack(
	    "{so,ss*}", "name", http_dname(&name), "ocn", key.ocn[0] != '\0' ? key.ocn : NULL);
	attention_add(attention, ATTENTION_KEY,
	    dname_equal(&name, &attention->call->actor.key) ? 0 : key.until_ms,
	    with_expiry(item, attention, key.until_ms));
	return OK;
}

/* --- wrong PINs */

struct guesses {
	struct attention *attention;
	json_t *listed; /* has each number with a row as a key */
};

/* Add a row for the latest wrong PIN of a number. @return true: there are too many. */
static bool
on_wrong_pin(void *arg, const struct history_entry *entry, const struct history_event *event)
{
	struct guesses *guesses = arg;
	const struct actor *actor = &guesses->attention->call->actor;
	char number[TN_TEXT_MAX];

	if (json_object_size(guesses->listed) == GUESSED_MAX)
		return true;
	/* Leave out the holder's own mistakes, and the caller's. */
	if (entry->role == ROLE_CARRIER &&
	    (strcmp(entry->ocn, event->to) == 0 || strcmp(entry->ocn, actor->ocn) == 0))
		return false;
	(void)tn_format(number, event->number);
	if (json_object_get(guesses->listed, number) != NULL)
		return false;
	json_object_set_new(guesses->listed, number, json_true());
	attention_add(guesses->attention, ATTENTION_PIN_WRONG, UINT64_MAX - entry->time_ms,
	    json_pack("{ss,so}", "number", number, "time", http_time(entry->time_ms)));
	return false;
}

static enum status
add_wrong_pins(struct attention *attention)
{
	struct guesses guesses = { attention, json_object() };
	const struct event_query query = {
		.kinds = EVENT_BIT(EVENT_PIN_WRONG), .select = on_wrong_pin, .select_arg = &guesses
	};

	const enum status status = attention_read_events(
	    &attention->groups[ATTENTION_PIN_WRONG].has_more, attention, query);
	json_decref(guesses.listed);
	return status;
}

/* --- the route */

/* Make the answer, which takes over the items of all rows. */
static json_t *
take_answer(struct attention *attention)
{
	json_t *kinds = json_array();
	bool has_more = false;

	for (size_t kind = 0; kind < ATTENTION_KINDS; kind++) {
		const struct attention_group *group = &attention->groups[kind];
		has_more |= group->has_more;
		if (group->count == 0)
			continue;
		json_t *items = json_array();
		for (size_t i = 0; i < group->n_rows; i++)
			json_array_append_new(items, group->rows[i].item);
		json_array_append_new(kinds,
		    json_pack("{ss,sI,so*,so}", "kind", kind_names[kind], "count",
			(json_int_t)group->count, "more", group->has_more ? json_true() : NULL,
			"items", items));
	}
	return json_pack("{so,so*}", "kinds", kinds, "incomplete", has_more ? json_true() : NULL);
}

void
http_list_attention(struct http_call *call)
{
	struct reason reason = { "" };
	uint64_t limit = ROWS_DEFAULT;

	if (!http_parameter_integer(call, "limit", &limit, 1, ATTENTION_ROWS_MAX))
		return;
	struct attention attention = { .call = call,
		.ocn = http_default_carrier(call),
		.now_ms = clock_wall_ms(),
		.limit = limit };
	enum status status = add_carrier(&attention);
	if (status == OK)
		status = attention_add_orders(&attention, &reason);
	if (status == OK)
		status = service_walk(call->service, key_subtree(), add_key, &attention, &reason);
	if (status == OK)
		status = add_wrong_pins(&attention);
	json_t *answer = take_answer(&attention);
	if (status == OK) {
		http_reply(call, 200, answer);
		return;
	}
	json_decref(answer);
	http_fail(call, status, &reason);
}
