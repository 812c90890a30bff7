/*
 * GET /v1/changes lists each request that the store retains, with the records that it removed and
 * added. For a private name, the list says only that records were removed or added, so no secret
 * leaves the registrar. Derived records are left out, because they are computed from the stored
 * ones.
 *
 * The requests are read by *slot*, which is the position of a changeset in the cluster's log.
 */
#include "api/history/history.h"
#include "api/routes.h"

#include "base/check.h"
#include "base/encoding.h"
#include "base/text.h"
#include "dns/rdata.h"
#include "model/private_type.h"
#include "model/failed_attempts.h"
#include "model/key.h"
#include "model/pin.h"
#include "model/signing.h"
#include "replica/service/service.h"
#include "storage/time_search.h"

#include <inttypes.h>

/* The costs of reading one changeset and of describing one name, in the units of PAGE_WORK_MAX. */
enum { SLOT_WORK = 1000, NAME_WORK = 200 };

struct listing {
	struct history_paging paging;
	uint64_t since_ms;
	struct owner number; /* show only this number's names; if empty, show all */
	struct dname apex;
	struct arena arena; /* holds the changeset that is being read */
	json_t *items;
	size_t work;
};

/* --- what is shown */

/* Whether a name is at or below a number, or has the number's whois data or PIN. If `number` is
 * empty, every name matches. */
static bool
belongs_to(struct blob owner, struct blob number)
{
	static const size_t w_len = 2; /* the label "w" */
	struct owner space;

	if (number.len == 0)
		return true;
	switch (owner_scope(owner)) {
	case SCOPE_PUBLIC:
		return owner_is_at_or_below(owner, number);
	case SCOPE_WHOIS:
		if (name_classify(owner).kind == NAME_WHOIS_ENTRY)
			return owner_is_at_or_below(subject_name(&space, owner), number);
		return owner_is_at_or_below(
		    (struct blob){ owner.data + w_len, owner.len - w_len }, number);
	case SCOPE_PRIVATE:
		pin_owner(&space, number);
		return owner_compare(owner, owner_blob(&space)) == 0;
	case SCOPE_UPDATE_ONLY:
		break;
	}
	return false;
}

/* Replace private records by a TXT record that says "(not shown)", so that the reader sees that a
 * key or PIN was removed or added. The record that a revoked key leaves behind is dropped, so that
 * a revocation looks like a removal. */
static struct blob
without_secret(struct blob records)
{
	static const char not_shown[] = "\0\20"
					"\0\0\0\0"
					"\0\1"
					"\0\14"
					"\13(not shown)";
	struct key_record key;

	if (records.len == 0 || (key_read(&key, records) == OK && key.state == KEY_REVOKED))
		return (struct blob){ .len = 0 };
	return (struct blob){ (const uint8_t *)not_shown, sizeof not_shown - 1 };
}

/* Replace the private record that holds the DNSSEC state by a TXT record that describes its public
 * parts, such as the key tags. */
static struct blob
signing_in_words(struct arena *arena, struct blob records)
{
	char keys[SIGNING_KEYS_MAX][sizeof "key 65535 (DS seen), "] = { "" };
	char clock[TIME_TEXT];
	char text[256];
	struct signing signing;
	struct blob out;

	if (!signing_read(&signing, records) || signing.n_keys == 0)
		return without_secret(records);
	for (unsigned i = 0; i < signing.n_keys; i++)
		snprintf(keys[i], sizeof keys[i], "key %u%s, ", signing.keys[i].tag,
		    signing.keys[i].seen != 0 ? " (DS seen)" : "");
	text[0] = (char)snprintf(text + 1, sizeof text - 1, "%s%s%s%s%s%sclock %s", keys[0],
	    keys[1], signing.is_emergency ? "hurried, " : "",
	    signing.done != 0 ? "new key has signed all names, " : "",
	    signing.is_going_insecure ? "leaving, " : "", signing.none != 0 ? "no DS, " : "",
	    time_format(clock, (uint64_t)signing.clock * SIGNING_TICK_S * 1000));
	const struct record record = { .type = TYPE_TXT,
		.rdata = { (const uint8_t *)text, 1u + (uint8_t)text[0] } };
	ensure(rrsets_build(arena, &out, &record, 1) == OK);
	return out;
}

/* Whether a transaction does nothing but advance the DNSSEC signing clock, as registrars do
 * periodically. */
static bool
is_tick(struct arena *arena, const struct transaction *transaction)
{
	const struct name_change *change = transaction->changes;

	return transaction->actor.role == ROLE_REGISTRAR && transaction->n_changes == 1 &&
	    blob_equal(change->owner, signing_owner) &&
	    signing_is_tick(arena, change->removed, change->added);
}

static bool
is_bookkeeping(const struct record *record, const void *unused)
{
	(void)unused;
	return record->type == TYPE_ACCOUNT_RECORD || record->type == TYPE_PARKED_ROUTES;
}

/* Return whois data without its account, and with any parked routes as ordinary records. */
static struct blob
readable_whois(struct arena *arena, struct blob whois)
{
	return history_values_with_parked(
	    arena, rrsets_omit(arena, whois, is_bookkeeping, NULL), whois);
}

/* Remove from a change what the reader must not see. @return false: nothing is left to show. */
static bool
hide_secrets(struct arena *arena, struct name_change *change)
{
	if (blob_equal(change->owner, signing_owner)) {
		change->removed = signing_in_words(arena, change->removed);
		change->added = signing_in_words(arena, change->added);
		return true;
	}
	if (owner_scope(change->owner) == SCOPE_PRIVATE) {
		change->removed = without_secret(change->removed);
		change->added = without_secret(change->added);
		return true;
	}
	if (owner_scope(change->owner) == SCOPE_WHOIS) {
		change->removed = readable_whois(arena, change->removed);
		change->added = readable_whois(arena, change->added);
	}
	return change->removed.len + change->added.len > 0;
}

/* --- one request */

/* Say who made a request: a key, a registrar, or a user on a registrar's machine. */
static json_t *
describe_actor(const struct actor *actor)
{
	const struct actor_origin origin = actor_origin(actor);
	char key[NAME_TEXT_MAX];

	if (actor->key.len > 0)
		return json_sprintf("key %s", dname_format(key, sizeof key, &actor->key));
	if (actor->role == ROLE_REGISTRAR)
		return json_sprintf("registrar %s", origin.registrar);
	return json_sprintf(
	    "%s at %s", origin.user[0] != '\0' ? origin.user : "no key", origin.registrar);
}

/* If a name belongs to a number or block, add the member `number` to its JSON object. For a name
 * that is not public, also add `part`, which says what kind of data the name has. */
static void
add_number(json_t *name, struct blob owner)
{
	static const struct {
		void (*top)(struct owner *out, struct blob number);
		const char *text;
	} kinds[] = { { pin_owner, "PIN or port code" }, { attempts_owner, "wrong PINs" } };
	struct name_class class = name_classify(owner);
	const char *part = class.scope == SCOPE_WHOIS ? "whois data" : NULL;
	char text[SUBJECT_TEXT];

	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		struct owner top;
		kinds[i].top(&top, blob_of_text(""));
		if (!owner_is_at_or_below(owner, owner_blob(&top)))
			continue;
		class = name_classify((struct blob){ owner.data + top.len, owner.len - top.len });
		part = kinds[i].text;
	}
	const bool is_block = class.kind == NAME_BLOCK;
	if (is_block || class.kind == NAME_NUMBER || class.kind == NAME_WHOIS_NUMBER)
		json_object_update_new(name,
		    json_pack("{ss,ss*}", "number",
			subject_format(text, (struct subject){ class.tn, is_block }), "part",
			part));
}

static json_t *
describe_records(struct arena *arena, struct blob rrsets)
{
	json_t *list = json_array();
	struct rrset rrset;
	struct blob rdata;

	while (rrset_next(&rrsets, &rrset)) {
		while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
			char *hex = arena_alloc(arena, 2 * rdata.len + 1);
			hex_format(hex, rdata.data, rdata.len);
			json_array_append_new(list,
			    json_pack("{sI,si,ss}", "ttl", (json_int_t)rrset.ttl, "type",
				rrset.type, "rdata", hex));
		}
	}
	return list;
}

static json_t *
describe_names(struct listing *listing, const struct transaction *transaction)
{
	json_t *names = json_array();
	char text[NAME_TEXT_MAX];

	for (size_t i = 0; i < transaction->n_changes; i++) {
		struct name_change change = transaction->changes[i];
		if (!belongs_to(change.owner, owner_blob(&listing->number)) ||
		    !hide_secrets(&listing->arena, &change))
			continue;
		json_t *name = json_pack("{ss,so,so}", "name",
		    owner_format(text, sizeof text, change.owner, &listing->apex), "removed",
		    describe_records(&listing->arena, change.removed), "added",
		    describe_records(&listing->arena, change.added));
		add_number(name, change.owner);
		json_array_append_new(names, name);
		listing->work += NAME_WORK + (change.removed.len + change.added.len) / 2;
	}
	return names;
}

static void
add_request(struct listing *listing, const struct changeset_header *header,
    const struct transaction *transaction)
{
	static const char *const channels[] = { "init", "control", "update", "link", "sign-out" };
	const struct cached_reply *reply = &transaction->cached_reply;
	const struct action action = action_of(&reply->id);
	json_t *names = describe_names(listing, transaction);
	char text[ACTION_TEXT];

	if ((json_array_size(names) > 0 || listing->number.len == 0) &&
	    !is_tick(&listing->arena, transaction))
		json_array_append_new(listing->items,
		    json_pack("{ss,so,sI,so,sI,so,ss,ss,sO}", "action_id",
			action_format(text, &action), "id",
			history_position(listing->paging.cursor), "slot", (json_int_t)header->slot,
			"time", http_time(header->time_ms), "serial", (json_int_t)header->serial,
			"by", describe_actor(&transaction->actor), "channel",
			channels[transaction->channel], "result",
			reply->rcode == 0 ? "done" :
					    error_code_id((enum error_code)reply->error_code),
			"names", names));
	json_decref(names);
}

/* --- the route */

static bool
is_full(const struct listing *listing)
{
	return json_array_size(listing->items) == listing->paging.limit ||
	    listing->work > PAGE_WORK_MAX;
}

/* Add the requests of the cursor's slot until the page is full, and move the cursor past them. */
static enum status
add_slot(struct listing *listing, struct service *service)
{
	struct position *cursor = &listing->paging.cursor;
	const struct transaction *transactions;
	struct changeset_header header;
	struct blob value;
	size_t n = 0;

	arena_reset(&listing->arena);
	enum status status = service_changeset(service, cursor->slot, &listing->arena, &value);
	if (status == OK)
		status = changeset_decode(&listing->arena, &header, &transactions, &n, value);
	if (status != OK)
		return status;
	if (header.time_ms < listing->since_ms)
		n = 0;
	while (cursor->rank < n && !is_full(listing))
		add_request(listing, &header, &transactions[cursor->rank++]);
	if (cursor->rank >= n)
		*cursor = (struct position){ cursor->slot + 1, 0 };
	listing->work += SLOT_WORK + value.len / 16;
	return OK;
}

/*
 * Find the first slot to read for the changes since since_ms. That slot's changeset may have been
 * deleted. If none of the deleted changesets had an event since since_ms, begin at the oldest
 * retained one instead.
 * @return false: the call is refused.
 */
static bool
find_since(
    uint64_t *out, struct http_call *call, uint64_t since_ms, const struct engine_status *now)
{
	struct time_search search = { .since_ms = since_ms, .low = 1, .high = now->slot_applied };
	struct time_run run;

	const enum status status =
	    time_search_next(&run, &search, engine_store(call->service->engine));
	if (status != OK)
		return http_fail(call, status, NULL);
	*out = run.low;
	if (*out < now->slot_readable && (run.first == 0 || run.first >= now->slot_readable))
		*out = now->slot_readable;
	return true;
}

static bool
read_listing(struct listing *out, struct http_call *call)
{
	const char *number = http_parameter(call, "number");
	struct engine_status now = { .serial = 0 };
	uint64_t first = 1;

	if (!history_paging_read(&out->paging, call) ||
	    !http_parameter_since(call, &out->since_ms) ||
	    (number != NULL && !http_read_subject(call, number, NULL)))
		return false;
	out->number.len = (uint8_t)e164_name_write(out->number.bytes, call->subject.tn);
	service_status(call->service, &now);
	out->apex = now.apex;
	if (out->since_ms != 0 && !find_since(&first, call, out->since_ms, &now))
		return false;
	/* A client that names a number, or gives neither a time nor a cursor, wants whatever is
	 * still retained. So skip the expired slots, rather than answer 410. */
	if (first < now.slot_readable &&
	    (number != NULL || (out->since_ms == 0 && !out->paging.has_cursor)))
		first = now.slot_readable;
	if (out->paging.cursor.slot < first)
		out->paging.cursor = (struct position){ first, 0 };
	return true;
}

static void
refuse_expired(struct http_call *call, uint64_t slot)
{
	struct engine_status now = { .serial = 0 };

	service_status(call->service, &now);
	http_refuse(call, 410, ERROR_CODE_NOT_FOUND, NULL,
	    "this registrar keeps changes from slot %" PRIu64 " on, not those of slot %" PRIu64,
	    now.slot_readable, slot);
}

void
http_list_changes(struct http_call *call)
{
	struct store *store = engine_store(call->service->engine);
	struct listing *listing = call->state;
	enum status status = OK;

	if (listing == NULL) {
		listing = call->state = arena_alloc(&call->arena, sizeof *listing);
		if (!read_listing(listing, call))
			return;
	}
	if (!history_paging_begin(&listing->paging, call) ||
	    !history_paging_check_lost(&listing->paging, call))
		return;
	struct position *cursor = &listing->paging.cursor;
	listing->items = json_array();
	listing->work = 0;
	arena_init(&listing->arena);
	while (status == OK && cursor->slot <= call->slot && !is_full(listing)) {
		/* The slots can have gaps, because a recovery of the cluster skips some numbers. */
		const uint64_t slot = store_slot_after(store, cursor->slot - 1);
		if (slot != cursor->slot)
			*cursor = (struct position){ slot, 0 };
		else
			status = add_slot(listing, call->service);
	}
	arena_fini(&listing->arena);
	const bool has_more = cursor->slot <= call->slot;
	if (status == ERR_NOT_FOUND)
		refuse_expired(call, cursor->slot);
	else if (status != OK)
		http_fail(call, status, NULL);
	else if (json_array_size(listing->items) > 0 || has_more ||
	    !history_paging_wait(&listing->paging, call))
		http_reply(call, 200,
		    json_pack("{sO,so,sb}", "items", listing->items, "next",
			history_position(*cursor), "more", has_more));
	json_decref(listing->items);
}
