/* Encodes and decodes history entries. */
#include "model/history_entry.h"

#include "base/check.h"
#include "base/quick_hash.h"
#include "base/text.h"
#include "model/attribute.h"
#include "model/request.h"

#include <string.h>

bool
history_entry_is_due(const struct transaction *transaction)
{
	return transaction->events.len > 0 ||
	    (transaction->actor.role == ROLE_AUTHORITY && transaction->n_changes > 0);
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
		.origin = actor_origin(&transaction->actor),
		.proposer = transaction->proposer,
		.events = transaction->events,
		.action = action_of(&transaction->cached_reply.id) };
	memcpy(out->ocn, transaction->actor.ocn, sizeof out->ocn);
}

struct blob
history_entry_encode(struct arena *arena, const struct history_entry *entry)
{
	size_t len = 8 + 1 + 1 + strlen(entry->ocn) + 1 + entry->key.len + 1 +
	    strlen(entry->origin.registrar) + 1 + strlen(entry->origin.user) + 1 +
	    entry->proposer.len + entry->events.len + ACTION_LEN;
	struct writer w = writer_make(arena_alloc(arena, len), len);

	write_u64(&w, entry->time_ms);
	write_u8(&w, (uint8_t)entry->role);
	write_short_blob(&w, blob_of_text(entry->ocn));
	write_u8(&w, entry->key.len);
	write_bytes(&w, entry->key.bytes, entry->key.len);
	write_short_blob(&w, blob_of_text(entry->origin.registrar));
	write_short_blob(&w, blob_of_text(entry->origin.user));
	actor_write_registrar(&w, entry->proposer);
	write_bytes(&w, entry->events.data, entry->events.len);
	write_bytes(&w, entry->action.bytes, ACTION_LEN);
	ensure(!w.bad && writer_len(&w) == len);
	return (struct blob){ w.start, len };
}

uint64_t
history_entry_sum(const struct history_entry *entry, struct blob encoded)
{
	uint8_t place[8 + 2];

	put_u64(place, entry->slot);
	put_u16(place + 8, entry->at);
	return fnv_add(fnv_add(FNV_START, (struct blob){ place, sizeof place }), encoded);
}

/* Read a string with a length byte.
 * @return false unless the string is printable ASCII, and fits into cap bytes with its NUL. */
static bool
read_text(struct reader *r, char *out, size_t cap)
{
	return read_short_string(r, out, cap - 1) && ascii_all_between(blob_of_text(out), ' ', '~');
}

bool
history_entry_decode(struct history_entry *out, struct blob data)
{
	struct reader r = reader_make(data.data, data.len);
	struct history_entry entry = { .time_ms = read_u64(&r) };

	entry.role = (enum role)read_u8(&r);
	if (entry.role > ROLE_REGISTRAR || !read_text(&r, entry.ocn, OCN_MAX + 1))
		return false;
	entry.key.len = read_u8(&r);
	read_bytes(&r, entry.key.bytes, entry.key.len);
	if (!read_text(&r, entry.origin.registrar, sizeof entry.origin.registrar) ||
	    !read_text(&r, entry.origin.user, sizeof entry.origin.user) ||
	    !actor_read_registrar(&r, &entry.proposer) || reader_left(&r) < ACTION_LEN ||
	    (entry.ocn[0] != '\0' && !ocn_is_valid(blob_of_text(entry.ocn))) ||
	    (entry.key.len > 0 && dname_check(entry.key.bytes, entry.key.len) != entry.key.len))
		return false;
	entry.events = read_blob(&r, reader_left(&r) - ACTION_LEN);
	read_bytes(&r, entry.action.bytes, ACTION_LEN);
	*out = entry;
	return true;
}

const char *
history_entry_actor(const struct history_entry *entry, enum event_kind kind)
{
	if (entry->role == ROLE_NONE)
		return kind == EVENT_PIN_WRONG ? "anonymous" : "subscriber";
	if (entry->role == ROLE_REGISTRAR)
		return "registry"; /* for example, an aging period has ended */
	return entry->ocn[0] != '\0' ? entry->ocn : "authority";
}
