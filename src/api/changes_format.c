/*
 * Writes and reads past changes without their secrets.
 */
#include "api/changes_format.h"

#include "base/check.h"
#include "base/text.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "model/account.h"
#include "model/key.h"
#include "model/pin.h"
#include "model/request.h"
#include "model/scope.h"
#include "model/signing.h"

#include <stdio.h>

enum { HEAD_LEN = 25, NAME_LEN = 1 + 4 + 4 };

/* Tell whether a name is the number's own, below it, its whois data or its PIN.
 * Every name belongs to the empty number. */
static bool
belongs_to(struct blob owner, struct blob number)
{
	static const size_t w_len = 2; /* the label "w" */
	struct owner pin;

	if (number.len == 0)
		return true;
	switch (owner_scope(owner)) {
	case SCOPE_PUBLIC:
		return owner_is_at_or_below(owner, number);
	case SCOPE_WHOIS:
		return owner_is_at_or_below((struct blob){ owner.data + w_len,
						owner.len - w_len },
		    number);
	case SCOPE_PRIVATE:
		pin_owner(&pin, number);
		return owner_compare(owner, owner_blob(&pin)) == 0;
	case SCOPE_UPDATE_ONLY:
		break;
	}
	return false;
}

/* Replace private records by a TXT record that says "(not shown)", so that the
 * reader sees that a key or PIN was removed or added. A revoked key leaves a
 * record behind, which counts as none. */
static struct blob
without_secret(struct blob records)
{
	static const char not_shown[] = "\0\20"
					"\0\0\0\0"
					"\0\1"
					"\0\14"
					"\13(not shown)";
	struct key_record key;

	if (records.len == 0 ||
	    (key_read(&key, records) == OK && key.state == KEY_REVOKED))
		return (struct blob){ .len = 0 };
	return (struct blob){ (const uint8_t *)not_shown,
		sizeof not_shown - 1 };
}

/* Replace the state of DNSSEC by a TXT record with its public parts. */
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
		snprintf(keys[i], sizeof keys[i], "key %u%s, ",
		    signing.keys[i].tag,
		    signing.keys[i].seen != 0 ? " (DS seen)" : "");
	text[0] = (char)snprintf(text + 1, sizeof text - 1,
	    "%s%s%s%s%s%sclock %s", keys[0], keys[1],
	    signing.is_emergency ? "hurried, " : "",
	    signing.done != 0 ? "new key has signed all, " : "",
	    signing.is_going_insecure ? "leaving, " : "",
	    signing.none != 0 ? "no DS, " : "",
	    time_format(clock,
		(uint64_t)signing.clock * SIGNING_TICK_S * 1000));
	const struct record record = { .type = TYPE_TXT,
		.rdata = { (const uint8_t *)text, 1u + (uint8_t)text[0] } };
	ensure(rrsets_build(arena, &out, &record, 1) == OK);
	return out;
}

/* Whether a registrar has moved the signing clock on, and done nothing else. */
static bool
is_tick(struct arena *arena, const struct transaction *transaction)
{
	struct signing before;
	struct signing after;

	if (transaction->actor.role != ROLE_REGISTRAR ||
	    transaction->n_changes != 1 ||
	    !blob_equal(transaction->changes[0].owner, signing_owner) ||
	    !signing_read(&before, transaction->changes[0].removed) ||
	    !signing_read(&after, transaction->changes[0].added) ||
	    before.n_keys == 0 || after.n_keys == 0 ||
	    after.clock < before.clock)
		return false;
	before.clock = after.clock;
	before.inception_s = after.inception_s;
	return blob_equal(signing_encode(arena, &before),
	    signing_encode(arena, &after));
}

/* Make the entry of a name. @return false if it is to be left out. */
static bool
name_fill(struct arena *arena, struct changes_name *out,
    const struct name_change *change, struct blob number)
{
	if (!belongs_to(change->owner, number))
		return false;
	out->owner = change->owner;
	if (blob_equal(change->owner, signing_owner)) {
		out->removed = signing_in_words(arena, change->removed);
		out->added = signing_in_words(arena, change->added);
		return true;
	}
	if (owner_scope(change->owner) == SCOPE_PRIVATE) {
		out->removed = without_secret(change->removed);
		out->added = without_secret(change->added);
		return true;
	}
	out->removed = account_hide(change->removed);
	out->added = account_hide(change->added);
	/* leave it out if only the account has changed */
	return out->removed.len + out->added.len > 0;
}

static void
write_records(struct writer *w, struct blob records)
{
	write_u32(w, (uint32_t)records.len);
	write_bytes(w, records.data, records.len);
}

void
changes_format(struct arena *arena, struct blob *out,
    const struct changeset_header *header,
    const struct transaction *transaction, struct blob number)
{
	size_t len = HEAD_LEN + actor_len(&transaction->actor) + 4;
	uint32_t n = 0;

	for (size_t i = 0; i < transaction->n_changes; i++) {
		struct changes_name name;
		if (!name_fill(arena, &name, &transaction->changes[i], number))
			continue;
		len += NAME_LEN + name.owner.len + name.removed.len +
		    name.added.len;
		n++;
	}
	*out = (struct blob){ .data = NULL };
	if ((n == 0 && number.len > 0) || is_tick(arena, transaction))
		return;
	struct writer w = writer_make(arena_alloc(arena, len), len);
	write_u64(&w, header->slot);
	write_u64(&w, header->time_ms);
	write_u32(&w, header->serial);
	write_u8(&w, (uint8_t)transaction->channel);
	write_u16(&w, transaction->cached_reply.rcode);
	write_u16(&w, transaction->cached_reply.error_code);
	actor_write(&w, &transaction->actor);
	write_u32(&w, n);
	for (size_t i = 0; i < transaction->n_changes; i++) {
		struct changes_name name;
		if (!name_fill(arena, &name, &transaction->changes[i], number))
			continue;
		write_u8(&w, (uint8_t)name.owner.len);
		write_bytes(&w, name.owner.data, name.owner.len);
		write_records(&w, name.removed);
		write_records(&w, name.added);
	}
	ensure(!w.bad && writer_len(&w) == len);
	*out = (struct blob){ w.start, len };
}

enum status
changes_parse(struct reader *r, struct request_changes *out)
{
	out->slot = read_u64(r);
	out->time_ms = read_u64(r);
	out->serial = read_u32(r);
	unsigned channel = read_u8(r);
	out->rcode = read_u16(r);
	out->error_code = read_u16(r);
	if (r->bad || channel > CHANNEL_CONSOLE || !actor_read(r, &out->actor))
		return ERR_MALFORMED;
	out->channel = (enum channel)channel;
	out->n_names = read_u32(r);
	return r->bad ? ERR_MALFORMED : OK;
}

static bool
read_records(struct reader *r, struct blob *out)
{
	out->len = read_u32(r);
	out->data = reader_advance(r, out->len);
	return !r->bad && rrsets_check(*out) == OK;
}

enum status
changes_next(struct reader *r, struct changes_name *out)
{
	if (reader_done(r))
		return ERR_NOT_FOUND;
	out->owner.len = read_u8(r);
	out->owner.data = reader_advance(r, out->owner.len);
	if (r->bad || !owner_is_valid(out->owner) ||
	    !read_records(r, &out->removed) || !read_records(r, &out->added))
		return ERR_MALFORMED;
	return OK;
}
