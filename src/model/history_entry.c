/* Encodes and decodes history entries, and formats events as TXT records. */
#include "model/history_entry.h"

#include "base/check.h"
#include "base/text.h"
#include "model/attribute.h"
#include "model/request.h"

#include <string.h>

bool
history_entry_is_due(const struct transaction *transaction)
{
	return transaction->events.len > 0 ||
	    (transaction->actor.role == ROLE_AUTHORITY &&
		transaction->n_changes > 0);
}

void
history_entry_make(struct history_entry *out, uint64_t slot, uint64_t time_ms,
    const struct transaction *transaction, size_t at)
{
	require(at < CHANGESET_TRANSACTIONS_MAX);
	*out = (struct history_entry){ .slot = slot,
		.at = (uint16_t)at,
		.time_ms = time_ms,
		.role = transaction->actor.role,
		.key = transaction->actor.key,
		.proposer = transaction->proposer,
		.events = transaction->events,
		.action = action_of(&transaction->cached_reply.id) };
	memcpy(out->ocn, transaction->actor.ocn, sizeof out->ocn);
}

struct blob
history_entry_encode(struct arena *arena, const struct history_entry *entry)
{
	size_t ocn_len = strlen(entry->ocn);
	size_t len = 8 + 1 + 1 + ocn_len + 1 + entry->key.len + 1 +
	    entry->proposer.len + entry->events.len + ACTION_LEN;
	struct writer w = writer_make(arena_alloc(arena, len), len);

	write_u64(&w, entry->time_ms);
	write_u8(&w, (uint8_t)entry->role);
	write_u8(&w, (uint8_t)ocn_len);
	write_bytes(&w, entry->ocn, ocn_len);
	write_u8(&w, entry->key.len);
	write_bytes(&w, entry->key.bytes, entry->key.len);
	actor_write_registrar(&w, entry->proposer);
	write_bytes(&w, entry->events.data, entry->events.len);
	write_bytes(&w, entry->action.bytes, ACTION_LEN);
	ensure(!w.bad && writer_len(&w) == len);
	return (struct blob){ w.start, len };
}

bool
history_entry_decode(struct history_entry *out, struct blob data)
{
	struct reader r = reader_make(data.data, data.len);
	struct history_entry entry = { .time_ms = read_u64(&r) };

	entry.role = (enum role)read_u8(&r);
	size_t ocn_len = read_u8(&r);
	if (entry.role > ROLE_REGISTRAR || (ocn_len != 0 && ocn_len != OCN_LEN))
		return false;
	read_bytes(&r, entry.ocn, ocn_len);
	entry.key.len = read_u8(&r);
	read_bytes(&r, entry.key.bytes, entry.key.len);
	if (!actor_read_registrar(&r, &entry.proposer) ||
	    reader_left(&r) < ACTION_LEN ||
	    (ocn_len > 0 && !ocn_is_valid(blob_of_text(entry.ocn))) ||
	    (entry.key.len > 0 &&
		dname_check(entry.key.bytes, entry.key.len) != entry.key.len))
		return false;
	entry.events.len = reader_left(&r) - ACTION_LEN;
	entry.events.data = reader_advance(&r, entry.events.len);
	read_bytes(&r, entry.action.bytes, ACTION_LEN);
	if (entry.events.len > 0 && !events_check(entry.events))
		return false;
	*out = entry;
	return true;
}

/* --- text */

enum { SHOW_NOBODY = 0, SHOW_FROM = 1, SHOW_TO = 2 };

static const struct {
	const char *name;
	const char *detail;
	int shown;
} kinds[] = {
#define EVENT(id, name, detail, shown, help) { name, detail, shown },
#include "model/event.def"
#undef EVENT
};

/* Append the string `name=value`, truncated if it is too long. */
static void
put(struct writer *w, const char *name, struct blob value)
{
	size_t name_len = strlen(name);
	size_t len = value.len < 254 - name_len ? value.len : 254 - name_len;

	write_u8(w, (uint8_t)(name_len + 1 + len));
	write_bytes(w, name, name_len);
	write_u8(w, '=');
	write_bytes(w, value.data, len);
}

static void
put_text(struct writer *w, const char *name, const char *value)
{
	if (value[0] != '\0')
		put(w, name, blob_of_text(value));
}

static void
put_slot(struct writer *w, const struct history_entry *entry)
{
	uint8_t digits[DIGITS_MAX];
	char time[TIME_TEXT];

	put(w, "slot", digits_of_number(digits, entry->slot));
	put_text(w, "time", time_format(time, entry->time_ms));
}

static void
put_number(struct writer *w, const struct history_event *event)
{
	char digits[TN_DIGITS_MAX + 2];

	size_t n = tn_digits(digits, event->number);
	if (event->is_block)
		digits[n++] = '*';
	digits[n] = '\0';
	put_text(w, event->kind == EVENT_POOL_LOW ? "pool" : "number", digits);
}

/* Name the actor. An unauthenticated client is the subscriber if it knew the
 * PIN, and an outsider otherwise. */
static const char *
name_actor(const struct history_entry *entry, enum event_kind kind)
{
	if (entry->role == ROLE_NONE)
		return kind == EVENT_PIN_WRONG ? "outside" : "subscriber";
	if (entry->role == ROLE_REGISTRAR)
		return "registry"; /* an aging period has ended */
	return entry->ocn[0] != '\0' ? entry->ocn : "authority";
}

size_t
history_event_txt(uint8_t out[EVENT_TXT_MAX], const struct history_entry *entry,
    const struct history_event *event, const struct history_reader *reader)
{
	struct writer w = writer_make(out, EVENT_TXT_MAX);
	const char *by = name_actor(entry, event->kind);
	bool is_its_key = reader->is_authority ||
	    (reader->ocn[0] != '\0' && strcmp(reader->ocn, entry->ocn) == 0);
	char key[NAME_TEXT_MAX];

	require(event->kind < EVENT_KINDS);
	put_slot(&w, entry);
	put_text(&w, "event", kinds[event->kind].name);
	put_number(&w, event);
	if (kinds[event->kind].shown & SHOW_FROM)
		put_text(&w, "from", event->from);
	if (kinds[event->kind].shown & SHOW_TO)
		put_text(&w, "to", event->to);
	else if (reader->wants_holder)
		put_text(&w, "holder", event->to);
	if (kinds[event->kind].detail != NULL && event->detail.len > 0)
		put(&w, kinds[event->kind].detail, event->detail);
	put_text(&w, "by", by);
	if (is_its_key && entry->key.len > 1) {
		dname_format(key, sizeof key, &entry->key);
		key[strlen(key) - 1] = '\0'; /* the dot of the root */
		put_text(&w, "key", key);
	}
	if (entry->proposer.len > 0)
		put(&w, "registrar", entry->proposer);
	ensure(!w.bad);
	return writer_len(&w);
}
