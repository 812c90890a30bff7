/*
 * Encodes the DNSSEC state and its commands, and derives DNSKEY and DS rdata.
 */
#include "model/signing.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/rrset.h"

enum {
	LAYOUT = 2,
	FLAG_GOING_INSECURE = 1,
	FLAG_EMERGENCY = 2,
	HEAD_LEN = 18,
	COMMAND_HEAD_LEN = 5,
	KEY_LEN = 9 + SIGNING_PUBLIC_LEN + SIGNING_DIGEST_LEN + SIGNING_SEALED_LEN,
	DNSKEY_FLAGS = 257, /* zone key and secure entry point */
	DNSKEY_PROTOCOL = 3,
	DIGEST_SHA256 = 2,
};

const struct blob signing_owner = { (const uint8_t *)"\11_registry\7_dnssec", 18 };

void
signing_dnskey(uint8_t out[SIGNING_DNSKEY_LEN], const struct signing_key *key)
{
	put_u16(out, DNSKEY_FLAGS);
	out[2] = DNSKEY_PROTOCOL;
	out[3] = SIGNING_ALGORITHM;
	memcpy(out + 4, key->public, SIGNING_PUBLIC_LEN);
}

void
signing_ds(uint8_t out[SIGNING_DS_LEN], const struct signing_key *key)
{
	put_u16(out, key->tag);
	out[2] = SIGNING_ALGORITHM;
	out[3] = DIGEST_SHA256;
	memcpy(out + 4, key->digest, SIGNING_DIGEST_LEN);
}

bool
signing_is_key_type(uint16_t type)
{
	return type == TYPE_DNSKEY || type == TYPE_CDS || type == TYPE_CDNSKEY;
}

static void
key_write(struct writer *w, const struct signing_key *key)
{
	write_u32(w, key->ready);
	write_u32(w, key->seen);
	write_u8(w, SIGNING_ALGORITHM);
	write_bytes(w, key->public, sizeof key->public);
	write_bytes(w, key->digest, sizeof key->digest);
	write_bytes(w, key->sealed, sizeof key->sealed);
}

static void
key_read(struct reader *r, struct signing_key *out)
{
	uint8_t dnskey[SIGNING_DNSKEY_LEN];
	uint32_t sum = 0;

	out->ready = read_u32(r);
	out->seen = read_u32(r);
	if (read_u8(r) != SIGNING_ALGORITHM)
		r->bad = true;
	read_bytes(r, out->public, sizeof out->public);
	read_bytes(r, out->digest, sizeof out->digest);
	read_bytes(r, out->sealed, sizeof out->sealed);
	signing_dnskey(dnskey, out);
	for (size_t i = 0; i < sizeof dnskey; i += 2)
		sum += get_u16(dnskey + i);
	out->tag = (uint16_t)(sum + (sum >> 16));
}

bool
signing_read(struct signing *out, struct blob rrsets)
{
	struct signing read = { .n_keys = 0 };
	struct blob rdata;

	*out = read;
	if (rrsets.len == 0)
		return true;
	if (rrset_only(rrsets, TYPE_SIGNING_RECORD, &rdata) != OK)
		return false;
	struct reader r = reader_make(rdata.data, rdata.len);
	uint8_t layout = read_u8(&r);
	uint8_t flags = read_u8(&r);
	read.is_going_insecure = (flags & FLAG_GOING_INSECURE) != 0;
	read.is_emergency = (flags & FLAG_EMERGENCY) != 0;
	read.clock = read_u32(&r);
	read.none = read_u32(&r);
	read.done = read_u32(&r);
	read.inception_s = read_u32(&r);
	while (reader_left(&r) > 0 && read.n_keys < SIGNING_KEYS_MAX)
		key_read(&r, &read.keys[read.n_keys++]);
	if (!reader_done(&r) || layout != LAYOUT || read.n_keys == 0 ||
	    flags > (FLAG_GOING_INSECURE | FLAG_EMERGENCY))
		return false;
	*out = read;
	return true;
}

struct blob
signing_encode(struct arena *arena, const struct signing *signing)
{
	size_t len = HEAD_LEN + (size_t)signing->n_keys * KEY_LEN;
	struct writer w = writer_make(arena_alloc(arena, len), len);

	require(signing->n_keys > 0 && signing->n_keys <= SIGNING_KEYS_MAX);
	write_u8(&w, LAYOUT);
	write_u8(&w,
	    (uint8_t)((signing->is_going_insecure ? FLAG_GOING_INSECURE : 0) |
		(signing->is_emergency ? FLAG_EMERGENCY : 0)));
	write_u32(&w, signing->clock);
	write_u32(&w, signing->none);
	write_u32(&w, signing->done);
	write_u32(&w, signing->inception_s);
	for (unsigned i = 0; i < signing->n_keys; i++)
		key_write(&w, &signing->keys[i]);
	return (struct blob){ w.start, len };
}

bool
signing_is_tick(struct arena *arena, struct blob before, struct blob after)
{
	struct signing old;
	struct signing new;

	if (!signing_read(&old, before) || !signing_read(&new, after) || old.n_keys == 0 ||
	    new.n_keys == 0 || new.clock < old.clock)
		return false;
	old.clock = new.clock;
	old.inception_s = new.inception_s;
	return blob_equal(signing_encode(arena, &old), signing_encode(arena, &new));
}

void
signing_request(struct arena *arena, struct request *request, const struct signing_command *command)
{
	const size_t len = COMMAND_HEAD_LEN + KEY_LEN;
	struct writer w = writer_make(arena_alloc(arena, len), len);
	struct request_rr *change = arena_alloc(arena, sizeof *change);

	write_u8(&w, (uint8_t)command->verb);
	write_u32(&w, command->n_ticks);
	key_write(&w, &command->key);
	*change = (struct request_rr){ .owner = signing_owner,
		.type = TYPE_SIGNING_COMMAND,
		.rclass = CLASS_IN,
		.rdata = { w.start, len } };
	request->changes = change;
	request->n_changes = 1;
}

bool
signing_command_read(struct signing_command *out, struct blob rdata)
{
	struct reader r = reader_make(rdata.data, rdata.len);
	uint8_t verb = read_u8(&r);

	out->n_ticks = read_u32(&r);
	key_read(&r, &out->key);
	if (!reader_done(&r) || verb < SIGNING_TICK || verb > SIGNING_RESEAL)
		return false;
	out->verb = (enum signing_verb)verb;
	return true;
}
