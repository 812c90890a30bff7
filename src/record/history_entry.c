/* The encoding that history_entry.h draws, and events as text. */
#include "record/history_entry.h"

#include "base/check.h"
#include "base/text.h"
#include "record/request.h"
#include "record/attribute.h"

#include <string.h>

void
history_entry_take(struct history_entry *out, uint64_t slot, uint64_t time_ms,
    const struct part *part, size_t at)
{
	require(at < CHANGESET_PARTS_MAX);
	*out = (struct history_entry){ .slot = slot,
		.at = (uint16_t)at,
		.time_ms = time_ms,
		.role = part->actor.role,
		.key = part->actor.key,
		.proposer = part->proposer,
		.events = part->events };
	memcpy(out->ocn, part->actor.ocn, sizeof out->ocn);
}

struct blob
history_entry_encode(struct arena *arena, const struct history_entry *part)
{
	size_t ocn_len = strlen(part->ocn);
	size_t len = 8 + 1 + 1 + ocn_len + 1 + part->key.len + 1 +
	    part->proposer.len + part->events.len;
	struct writer w = writer_make(arena_alloc(arena, len), len);

	write_u64(&w, part->time_ms);
	write_u8(&w, (uint8_t)part->role);
	write_u8(&w, (uint8_t)ocn_len);
	write_bytes(&w, part->ocn, ocn_len);
	write_u8(&w, part->key.len);
	write_bytes(&w, part->key.bytes, part->key.len);
	actor_write_registrar(&w, part->proposer);
	write_bytes(&w, part->events.data, part->events.len);
	ensure(!w.bad && writer_len(&w) == len);
	return (struct blob){ w.start, len };
}

bool
history_entry_decode(struct history_entry *out, struct blob data)
{
	struct reader r = reader_make(data.data, data.len);
	struct history_entry part = { .time_ms = read_u64(&r) };

	part.role = (enum role)read_u8(&r);
	size_t ocn_len = read_u8(&r);
	if (part.role > ROLE_REGISTRAR || (ocn_len != 0 && ocn_len != OCN_LEN))
		return false;
	read_bytes(&r, part.ocn, ocn_len);
	part.key.len = read_u8(&r);
	read_bytes(&r, part.key.bytes, part.key.len);
	if (!actor_read_registrar(&r, &part.proposer) ||
	    (ocn_len > 0 && !ocn_is_valid(blob_of_text(part.ocn))) ||
	    (part.key.len > 0 &&
		dname_check(part.key.bytes, part.key.len) != part.key.len))
		return false;
	part.events.len = reader_left(&r);
	part.events.data = reader_take(&r, part.events.len);
	if (!events_check(part.events))
		return false;
	*out = part;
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
#include "record/event.def"
#undef EVENT
};

/* Append the string `name=value`; one that is too long is cut. */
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
put_slot(struct writer *w, const struct history_entry *part)
{
	uint8_t digits[DIGITS_MAX];
	char time[TIME_TEXT];

	put(w, "slot", digits_of_number(digits, part->slot));
	put_text(w, "time", time_format(time, part->time_ms));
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

/* Name the actor. A client without a key is the user if it knew the PIN, and an
 * outsider if not. */
static const char *
name_actor(const struct history_entry *part, enum event_kind kind)
{
	if (part->role == ROLE_NONE)
		return kind == EVENT_PIN_WRONG ? "outside" : "user";
	if (part->role == ROLE_REGISTRAR)
		return "registry"; /* a rest is over */
	return part->ocn[0] != '\0' ? part->ocn : "authority";
}

size_t
history_event_txt(uint8_t out[EVENT_TXT_MAX], const struct history_entry *part,
    const struct history_event *event, const struct history_reader *reader)
{
	struct writer w = writer_make(out, EVENT_TXT_MAX);
	const char *by = name_actor(part, event->kind);
	bool is_its_key = reader->is_authority ||
	    (reader->ocn[0] != '\0' && strcmp(reader->ocn, part->ocn) == 0);
	char key[NAME_TEXT_MAX];

	require(event->kind < EVENT_KINDS);
	put_slot(&w, part);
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
	if (is_its_key && part->key.len > 1) {
		dname_format(key, sizeof key, &part->key);
		key[strlen(key) - 1] = '\0'; /* the dot of the root */
		put_text(&w, "key", key);
	}
	if (part->proposer.len > 0)
		put(&w, "registrar", part->proposer);
	ensure(!w.bad);
	return writer_len(&w);
}
