/*
 * Encodes and decodes headers, records and entries. Bytes that were read from a
 * disk are checked, never asserted.
 */
#include "storage/journal/layout.h"

#include "base/check.h"
#include "model/version.h"

#include <assert.h>
#include <string.h>

enum {
	MAGIC_LEN = 8,
	BALLOT_LEN = 12,
	HEADER_COPY_AT = 216, /* offset of the fields that only a mark has */
	HEADER_USED = 252,    /* bytes before the zeroes */
	/* These are the values of the header's field at offset 116. */
	HEADER_ACCEPTED = 1,
	HEADER_JOURNAL_START = 2,
};

static_assert(
    (int)HEADER_CHECKSUM_AT + (int)HASH_LEN == (int)HEADER_LEN, "the checksum ends the header");
static_assert((int)HEADER_USED < (int)HEADER_CHECKSUM_AT, "header too small");

static const char *const magics[] = {
	[HEADER_SEGMENT] = "e164djnl",
	[HEADER_MARK] = "e164dmrk",
};

bool
is_zero(const uint8_t *data, size_t len)
{
	return len == 0 || (data[0] == 0 && memcmp(data, data + 1, len - 1) == 0);
}

static void
write_hash(struct writer *w, const struct hash *hash)
{
	write_bytes(w, hash->bytes, HASH_LEN);
}

static void
read_hash(struct reader *r, struct hash *hash)
{
	read_bytes(r, hash->bytes, HASH_LEN);
}

void
header_encode(uint8_t *out, struct header *header, const struct hash_ops *hash)
{
	const struct journal_state *state = &header->state;
	struct writer w = writer_make(out, HEADER_LEN);

	memset(out, 0, HEADER_LEN);
	write_bytes(&w, magics[header->kind], MAGIC_LEN);
	write_u32(&w, JOURNAL_FORMAT);
	write_u32(&w, header->registrar);
	write_u32(&w, header->segment);
	write_u32(&w, header->segment_len);
	write_u64(&w, state->sequence);
	write_hash(&w, &state->chain);
	write_hash(&w, &header->previous);
	write_u64(&w, state->incarnation);
	write_ballot(&w, state->promised);
	uint32_t flags = 0;
	if (state->is_accepted)
		flags = HEADER_ACCEPTED;
	else if (header->is_journal_start)
		flags = HEADER_JOURNAL_START;
	write_u32(&w, flags);
	write_u64(&w, state->applied_slot);
	write_hash(&w, &state->applied_hash);
	if (state->is_accepted) {
		write_ballot(&w, state->accepted_ballot);
		write_u32(&w, state->accepted_at.segment);
		write_u32(&w, state->accepted_at.offset);
		write_u32(&w, state->accepted_at.len);
		write_hash(&w, &state->accepted_hash);
		ensure(writer_len(&w) == HEADER_COPY_AT);
	}
	w = writer_make(out + HEADER_COPY_AT, HEADER_USED - HEADER_COPY_AT);
	write_u32(&w, header->copy_len);
	write_hash(&w, &header->before);
	hash->blake2b(&header->checksum, out, HEADER_CHECKSUM_AT);
	memcpy(out + HEADER_CHECKSUM_AT, header->checksum.bytes, HASH_LEN);
}

static void
read_state(struct reader *r, struct header *header)
{
	struct journal_state *state = &header->state;

	state->sequence = read_u64(r);
	read_hash(r, &state->chain);
	read_hash(r, &header->previous);
	state->incarnation = read_u64(r);
	state->promised = read_ballot(r);
	uint32_t kind = read_u32(r);
	state->is_accepted = kind == HEADER_ACCEPTED;
	header->is_journal_start = kind == HEADER_JOURNAL_START;
	state->applied_slot = read_u64(r);
	read_hash(r, &state->applied_hash);
	state->accepted_ballot = read_ballot(r);
	state->accepted_at.segment = read_u32(r);
	state->accepted_at.offset = read_u32(r);
	state->accepted_at.len = read_u32(r);
	read_hash(r, &state->accepted_hash);
	header->copy_len = read_u32(r);
	read_hash(r, &header->before);
}

/* Whether a counter is at its maximum, and would overflow next. No real journal gets that far, so
 * such a header is corrupt. */
static bool
has_counter_at_max(const struct journal_state *state)
{
	return state->sequence == UINT64_MAX || state->incarnation == UINT64_MAX ||
	    state->applied_slot == UINT64_MAX;
}

void
header_explain_format(struct reason *reason, const char *path, const uint8_t *data)
{
	(void)!version_check(get_u32(data + MAGIC_LEN), path, reason);
}

enum status
header_decode(struct header *out, const uint8_t *data, enum header_kind kind, uint32_t registrar,
    const struct hash_ops *hash)
{
	struct reader r = reader_make(data + MAGIC_LEN, HEADER_CHECKSUM_AT - MAGIC_LEN);
	struct header header = { .kind = kind };

	if (is_zero(data, HEADER_LEN))
		return ERR_NOT_FOUND;
	hash->blake2b(&header.checksum, data, HEADER_CHECKSUM_AT);
	if (memcmp(header.checksum.bytes, data + HEADER_CHECKSUM_AT, HASH_LEN) != 0)
		return ERR_CORRUPT;
	if (memcmp(data, magics[kind], MAGIC_LEN) != 0)
		return ERR_CORRUPT;
	const uint32_t format = read_u32(&r);
	if (format != JOURNAL_FORMAT)
		return format > VERSION_MAX ? ERR_NEWER : ERR_CORRUPT;
	header.registrar = read_u32(&r);
	header.segment = read_u32(&r);
	header.segment_len = read_u32(&r);
	read_state(&r, &header);
	if (header.registrar != registrar)
		return ERR_NOT_OURS;
	if (has_counter_at_max(&header.state))
		return ERR_CORRUPT;
	*out = header;
	return OK;
}

/* Length of an entry's payload. */
static size_t
entry_len(const struct entry *entry)
{
	switch (entry->kind) {
	case ENTRY_INCARNATION:
		return 8;
	case ENTRY_PROMISE:
		return BALLOT_LEN;
	case ENTRY_ACCEPTED:
		return 8 + BALLOT_LEN + HASH_LEN + entry->value.len;
	case ENTRY_CHOSEN:
		return 8 + HASH_LEN + entry->value.len;
	}
	never("entry kind");
}

size_t
record_len(const struct entry *entries, unsigned n)
{
	size_t len = RECORD_HEAD_LEN;

	for (unsigned i = 0; i < n; i++)
		len += ENTRY_HEAD_LEN + entry_len(&entries[i]);
	return len;
}

size_t
record_padded(size_t len)
{
	return (len + RECORD_ALIGN - 1) / RECORD_ALIGN * RECORD_ALIGN;
}

static void
write_entry(struct writer *w, const struct entry *entry)
{
	write_u32(w, (uint32_t)entry->kind << 24);
	write_u32(w, (uint32_t)entry_len(entry));
	switch (entry->kind) {
	case ENTRY_INCARNATION:
		write_u64(w, entry->incarnation);
		break;
	case ENTRY_PROMISE:
		write_ballot(w, entry->ballot);
		break;
	case ENTRY_ACCEPTED:
		write_u64(w, entry->slot);
		write_ballot(w, entry->ballot);
		write_hash(w, &entry->hash);
		write_bytes(w, entry->value.data, entry->value.len);
		break;
	case ENTRY_CHOSEN:
		write_u64(w, entry->slot);
		write_hash(w, &entry->hash);
		write_bytes(w, entry->value.data, entry->value.len);
		break;
	}
}

void
record_encode(uint8_t *out, const struct entry *entries, unsigned n, uint64_t sequence,
    const struct hash *before, struct hash *chain, const struct hash_ops *hash)
{
	size_t len = record_len(entries, n);
	size_t padded = record_padded(len);
	struct writer w = writer_make(out, len);

	require(n >= 1 && n <= RECORD_ENTRIES_MAX);
	write_hash(&w, before);
	write_u32(&w, (uint32_t)len);
	write_u16(&w, (uint16_t)n);
	write_u16(&w, 0);
	write_u64(&w, sequence);
	for (unsigned i = 0; i < n; i++)
		write_entry(&w, &entries[i]);
	ensure(!w.bad && writer_len(&w) == len);
	memset(out + len, 0, padded - len);
	hash->blake2b(chain, out, len);
	memcpy(out, chain->bytes, HASH_LEN);
}

size_t
record_peek(const uint8_t *data, uint64_t sequence)
{
	struct reader r = reader_make(data + HASH_LEN, RECORD_HEAD_LEN - HASH_LEN);
	size_t len = read_u32(&r);
	unsigned n = read_u16(&r);
	unsigned zero = read_u16(&r);

	if (read_u64(&r) != sequence || zero != 0 || n == 0 || n > RECORD_ENTRIES_MAX ||
	    len <= RECORD_HEAD_LEN)
		return 0;
	return len;
}

bool
record_check(uint8_t *data, size_t len, const struct hash *before, struct hash *chain,
    const struct hash_ops *hash)
{
	struct hash got;

	memcpy(chain->bytes, data, HASH_LEN);
	memcpy(data, before->bytes, HASH_LEN);
	hash->blake2b(&got, data, len);
	memcpy(data, chain->bytes, HASH_LEN);
	return memcmp(got.bytes, chain->bytes, HASH_LEN) == 0;
}

/* Read the fields that entries of this kind have. */
static bool
read_fields(struct reader *r, struct entry *entry)
{
	switch (entry->kind) {
	case ENTRY_INCARNATION:
		entry->incarnation = read_u64(r);
		return reader_done(r);
	case ENTRY_PROMISE:
		entry->ballot = read_ballot(r);
		return reader_done(r);
	case ENTRY_ACCEPTED:
		entry->slot = read_u64(r);
		entry->ballot = read_ballot(r);
		break;
	case ENTRY_CHOSEN:
		entry->slot = read_u64(r);
		break;
	}
	read_hash(r, &entry->hash);
	entry->value = read_blob(r, reader_left(r));
	return !r->bad;
}

enum status
entry_next(struct reader *entries, struct entry *out)
{
	if (reader_done(entries))
		return ERR_NOT_FOUND;
	uint32_t head = read_u32(entries);
	size_t len = read_u32(entries);
	const uint8_t *data = reader_advance(entries, len);
	unsigned kind = head >> 24;
	if (entries->bad || (head & 0xffffff) != 0 || kind < ENTRY_INCARNATION ||
	    kind > ENTRY_CHOSEN)
		return ERR_MALFORMED;
	*out = (struct entry){ .kind = (enum entry_kind)kind };
	struct reader fields = reader_make(data, len);
	return read_fields(&fields, out) ? OK : ERR_MALFORMED;
}

static enum status
apply_accepted(struct journal_state *state, const struct entry *entry, struct location at)
{
	/* Only the slot after the applied one can be accepted, and never at a ballot below the
	 * promised one (P2 in doc/internals/invariants.md). */
	if (entry->slot != state->applied_slot + 1 ||
	    ballot_compare(entry->ballot, state->promised) < 0)
		return ERR_CORRUPT;
	state->promised = entry->ballot;
	state->is_accepted = true;
	state->accepted_ballot = entry->ballot;
	state->accepted_hash = entry->hash;
	state->accepted_at = at;
	return OK;
}

static enum status
apply_chosen(struct journal_state *state, const struct entry *entry, struct location at,
    struct location *chosen)
{
	if (entry->slot != state->applied_slot + 1)
		return ERR_CORRUPT;
	bool is_accepted =
	    state->is_accepted && memcmp(&state->accepted_hash, &entry->hash, HASH_LEN) == 0;
	if (!is_accepted && entry->value.len == 0)
		return ERR_CORRUPT;
	*chosen = entry->value.len > 0 ? at : state->accepted_at;
	state->applied_slot = entry->slot;
	state->applied_hash = entry->hash;
	state->is_accepted = false;
	return OK;
}

enum status
state_apply(struct journal_state *state, const struct entry *entry, struct location at,
    struct location *chosen)
{
	/* Refuse a counter at its maximum, which would overflow next. No real journal gets that
	 * far. */
	if (entry->incarnation == UINT64_MAX || entry->slot == UINT64_MAX)
		return ERR_CORRUPT;
	switch (entry->kind) {
	case ENTRY_INCARNATION:
		if (entry->incarnation <= state->incarnation)
			return ERR_CORRUPT;
		state->incarnation = entry->incarnation;
		return OK;
	case ENTRY_PROMISE:
		if (ballot_compare(entry->ballot, state->promised) <= 0)
			return ERR_CORRUPT;
		state->promised = entry->ballot;
		return OK;
	case ENTRY_ACCEPTED:
		return apply_accepted(state, entry, at);
	case ENTRY_CHOSEN:
		return apply_chosen(state, entry, at, chosen);
	}
	never("entry kind");
}
