/*
 * Encodes and decodes changesets (doc/internals/disk-format.md "Changeset"), and
 * maintains the digest of the state. The decoder checks everything that needs
 * no state: lengths, names, records and their order. Whether the changes fit
 * the state is checked when they are applied.
 */
#include "model/changeset.h"

#include "base/bytes.h"
#include "base/check.h"
#include "dns/name.h"
#include "model/event.h"
#include "model/request.h"
#include "model/scope.h"
#include "model/version.h"

#include <assert.h>
#include <string.h>

enum {
	DIGEST_LEN = 4 * 8,
	CACHED_REPLY_LEN = HASH_LEN + 8 + 2 + 2,
	/* The fixed fields of a transaction: its length, channel, cached reply and count of
	 * changes. The actor is not included. */
	TRANSACTION_FIXED_LEN = 4 + 1 + CACHED_REPLY_LEN + 4,
	TRANSACTION_LEN_MIN = TRANSACTION_FIXED_LEN + ACTOR_LEN_MIN,
	CHANGE_LEN_MIN = 1 + 4 + 4, /* the lengths of owner, removed and added */
	RCODE_MAX = 4095,           /* twelve bits, RFC 6891 6.1.3 */
	HAS_RECIPIENTS = 128,       /* a flag in the byte of the channel */
};

/* The header has the version, count, serial, slot, time, previous hash, digest, and the length of
 * the proposer's name. */
_Static_assert(2 + 2 + 4 + 8 + 8 + HASH_LEN + DIGEST_LEN + 1 == CHANGESET_HEADER_LEN,
    "as drawn in doc/internals/disk-format.md");
_Static_assert(CHANGESET_HEADER_LEN == 89, "as drawn in doc/internals/disk-format.md");
_Static_assert(CACHED_REPLY_LEN == 44, "as drawn in doc/internals/disk-format.md");
_Static_assert(TRANSACTION_FIXED_LEN == 53, "as drawn in doc/internals/disk-format.md");
_Static_assert(CHANGE_LEN_MIN == 9, "as drawn in doc/internals/disk-format.md");
_Static_assert(CHANGESET_TRANSACTIONS_MAX <= UINT16_MAX, "the count has two bytes");

size_t
name_change_len(const struct name_change *change)
{
	return CHANGE_LEN_MIN + change->owner.len + change->removed.len + change->added.len;
}

bool
transaction_changes_below(const struct transaction *transaction, struct blob subtree)
{
	for (size_t i = 0; i < transaction->n_changes; i++) {
		if (owner_is_at_or_below(transaction->changes[i].owner, subtree))
			return true;
	}
	return false;
}

size_t
transaction_len(const struct transaction *transaction)
{
	size_t len =
	    TRANSACTION_FIXED_LEN + actor_len(&transaction->actor) + transaction->events.len;

	if (transaction->recipients.len > 0)
		len += 4 + transaction->recipients.len;
	for (size_t i = 0; i < transaction->n_changes; i++)
		len += name_change_len(&transaction->changes[i]);
	return len;
}

size_t
transaction_recipients_cap(const struct transaction *transaction)
{
	const size_t len = CHANGESET_HEADER_MAX + transaction_len(transaction) + 4;

	return len < CHANGESET_MAX ? CHANGESET_MAX - len : 0;
}

size_t
transaction_first_change_from(const struct transaction *transaction, struct blob owner)
{
	size_t low = 0;
	size_t high = transaction->n_changes;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;
		if (blob_compare(owner, transaction->changes[middle].owner) <= 0)
			high = middle;
		else
			low = middle + 1;
	}
	return low;
}

const struct name_change *
transaction_change_of(const struct transaction *transaction, struct blob owner)
{
	const size_t i = transaction_first_change_from(transaction, owner);

	if (i == transaction->n_changes || !blob_equal(owner, transaction->changes[i].owner))
		return NULL;
	return &transaction->changes[i];
}

static void
write_header(struct writer *w, const struct changeset_header *header, size_t n_transactions)
{
	require(header->version >= VERSION_FIRST);
	write_u16(w, header->version);
	write_u16(w, (uint16_t)n_transactions);
	write_u32(w, header->serial);
	write_u64(w, header->slot);
	write_u64(w, header->time_ms);
	write_bytes(w, header->previous.bytes, HASH_LEN);
	for (size_t i = 0; i < 4; i++)
		write_u64(w, header->before.lane[i]);
	actor_write_registrar(w, header->proposer);
}

/* A change must have an effect, and owners must ascend. Pseudo names, which
 * only mean something in an UPDATE, are never stored. */
static bool
change_is_storable(const struct name_change *change, const struct name_change *last)
{
	bool has_effect = change->removed.len > 0 || change->added.len > 0;

	return has_effect && owner_scope(change->owner) != SCOPE_UPDATE_ONLY &&
	    (last == NULL || blob_compare(last->owner, change->owner) < 0);
}

void
transaction_check_invariants(const struct transaction *transaction)
{
	ensure(transaction->channel <= CHANNEL_LAST);
	ensure(actor_is_valid(&transaction->actor));
	ensure(transaction->cached_reply.rcode <= RCODE_MAX);
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];

		ensure(owner_is_valid(change->owner));
		ensure(change_is_storable(change, i > 0 ? change - 1 : NULL));
		ensure(rrsets_check(change->removed) == OK);
		ensure(rrsets_check(change->added) == OK);
	}
	ensure(transaction->events.len == 0 || events_check(transaction->events));
}

void
changeset_check_invariants(const struct changeset_header *header,
    const struct transaction *transactions, size_t n_transactions)
{
	size_t len = CHANGESET_HEADER_LEN + header->proposer.len;

	ensure(n_transactions <= CHANGESET_TRANSACTIONS_MAX);
	ensure(actor_registrar_is_valid((const char *)header->proposer.data, header->proposer.len));
	for (size_t i = 0; i < n_transactions; i++) {
		transaction_check_invariants(&transactions[i]);
		len += transaction_len(&transactions[i]);
	}
	ensure(len <= CHANGESET_MAX);
}

static void
write_change(struct writer *w, const struct name_change *change)
{
	require(owner_is_valid(change->owner));
	write_short_blob(w, change->owner);
	write_u32(w, (uint32_t)change->removed.len);
	write_bytes(w, change->removed.data, change->removed.len);
	write_u32(w, (uint32_t)change->added.len);
	write_bytes(w, change->added.data, change->added.len);
}

static void
write_transaction(struct writer *w, const struct transaction *transaction)
{
	const struct blob recipients = transaction->recipients;
	const unsigned flag = recipients.len > 0 ? HAS_RECIPIENTS : 0;

	require(
	    transaction->channel <= CHANNEL_LAST && transaction->cached_reply.rcode <= RCODE_MAX);
	write_u32(w, (uint32_t)(transaction_len(transaction) - 4));
	write_u8(w, (uint8_t)(transaction->channel | flag));
	actor_write(w, &transaction->actor);
	write_bytes(w, transaction->cached_reply.id.bytes, HASH_LEN);
	time_signed_write(
	    w, transaction->cached_reply.time_signed_s, transaction->cached_reply.is_idempotent);
	write_u16(w, transaction->cached_reply.rcode);
	write_u16(w, transaction->cached_reply.error_code);
	write_u32(w, (uint32_t)transaction->n_changes);
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		/* Owners must ascend, and each change must have an effect (M5 in
		 * doc/internals/invariants.md). */
		require(change_is_storable(change, i > 0 ? change - 1 : NULL));
		write_change(w, change);
	}
	if (recipients.len > 0) {
		write_u32(w, (uint32_t)recipients.len);
		write_bytes(w, recipients.data, recipients.len);
	}
	write_bytes(w, transaction->events.data, transaction->events.len);
}

enum status
changeset_encode(struct arena *arena, struct blob *out, const struct changeset_header *header,
    const struct transaction *transactions, size_t n_transactions)
{
	size_t len = CHANGESET_HEADER_LEN + header->proposer.len;

	if (n_transactions > CHANGESET_TRANSACTIONS_MAX)
		return ERR_TOO_LONG;
	for (size_t i = 0; i < n_transactions; i++)
		len += transaction_len(&transactions[i]);
	if (len > CHANGESET_MAX)
		return ERR_TOO_LONG;

	struct writer w = writer_make(arena_alloc(arena, len), len);
	write_header(&w, header, n_transactions);
	for (size_t i = 0; i < n_transactions; i++)
		write_transaction(&w, &transactions[i]);
	ensure(!w.bad && writer_len(&w) == len);
	*out = (struct blob){ w.start, len };
	return OK;
}

/* Read a header. This does not check *n_transactions, so the caller must. */
static enum status
read_header(struct reader *r, struct changeset_header *header, size_t *n_transactions)
{
	header->version = read_u16(r);
	*n_transactions = read_u16(r);
	header->serial = read_u32(r);
	header->slot = read_u64(r);
	header->time_ms = read_u64(r);
	read_bytes(r, header->previous.bytes, HASH_LEN);
	for (size_t i = 0; i < 4; i++)
		header->before.lane[i] = read_u64(r);
	if (!actor_read_registrar(r, &header->proposer) || header->version < VERSION_FIRST)
		return ERR_MALFORMED;
	return header->version > VERSION_MAX ? ERR_NEWER : OK;
}

static bool
read_changes(struct arena *arena, struct reader *r, struct transaction *transaction)
{
	size_t n = read_u32(r);

	if (n > reader_left(r) / CHANGE_LEN_MIN)
		return false;
	struct name_change *changes = arena_alloc(arena, n * sizeof *changes);
	for (size_t i = 0; i < n; i++) {
		struct name_change *change = &changes[i];
		change->owner = read_blob(r, read_u8(r));
		change->removed = read_blob(r, read_u32(r));
		change->added = read_blob(r, read_u32(r));
		if (r->bad || !owner_is_valid(change->owner) ||
		    rrsets_check(change->removed) != OK || rrsets_check(change->added) != OK ||
		    !change_is_storable(change, i > 0 ? change - 1 : NULL))
			return false;
	}
	transaction->changes = changes;
	transaction->n_changes = n;
	return true;
}

static bool
read_transaction(struct arena *arena, struct reader *whole, struct transaction *transaction)
{
	struct blob own = read_blob(whole, read_u32(whole));
	struct reader r = reader_make(own.data, own.len);

	const uint8_t first = read_u8(&r);
	const uint8_t channel = first % HAS_RECIPIENTS;
	if (whole->bad || channel > CHANNEL_LAST)
		return false;
	transaction->channel = (enum channel)channel;
	if (!actor_read(&r, &transaction->actor))
		return false;
	read_bytes(&r, transaction->cached_reply.id.bytes, HASH_LEN);
	transaction->cached_reply.time_signed_s =
	    time_signed_read(&r, &transaction->cached_reply.is_idempotent);
	transaction->cached_reply.rcode = read_u16(&r);
	transaction->cached_reply.error_code = read_u16(&r);
	if (transaction->cached_reply.rcode > RCODE_MAX || !read_changes(arena, &r, transaction))
		return false;
	transaction->recipients = (struct blob){ .len = 0 };
	if (first & HAS_RECIPIENTS) {
		transaction->recipients = read_blob(&r, read_u32(&r));
		if (transaction->recipients.len == 0)
			return false;
	}
	transaction->events = read_blob(&r, reader_left(&r));
	return reader_done(&r) &&
	    (transaction->events.len == 0 || events_check(transaction->events));
}

enum status
changeset_peek(struct changeset_header *header, struct blob data)
{
	struct reader r = reader_make(data.data, data.len);
	struct changeset_header head;
	size_t n_transactions;

	enum status status = read_header(&r, &head, &n_transactions);
	if (status == OK || status == ERR_NEWER)
		*header = head;
	return status;
}

bool
changeset_part_next(struct changeset_part *part, struct blob data, size_t min_len)
{
	struct reader r = reader_make(data.data, data.len);
	struct changeset_header header;
	size_t n;

	if (part->n > 0)
		(void)reader_advance(&r, (size_t)(part->bytes.data - data.data) + part->bytes.len);
	else if (read_header(&r, &header, &n) != OK)
		return false;
	*part = (struct changeset_part){ .first = part->first + part->n, .bytes.data = r.pos };
	for (; !r.bad && reader_left(&r) > 0 && part->bytes.len < min_len; part->n++)
		part->bytes.len += 4 + read_blob(&r, read_u32(&r)).len;
	return !r.bad && part->n > 0;
}

static bool
decode_part(struct changeset_part *part, struct arena *arena, struct blob proposer)
{
	struct reader r = reader_make(part->bytes.data, part->bytes.len);

	if (part->n > CHANGESET_TRANSACTIONS_MAX || part->n > part->bytes.len / TRANSACTION_LEN_MIN)
		return false;
	struct transaction *all = arena_alloc(arena, part->n * sizeof *all);
	for (size_t i = 0; i < part->n; i++) {
		if (!read_transaction(arena, &r, &all[i]))
			return false;
		all[i].proposer = proposer;
	}
	part->transactions = all;
	return reader_done(&r);
}

bool
changeset_part_decode(struct changeset_part *part, struct arena *arena)
{
	return decode_part(part, arena, (struct blob){ .len = 0 });
}

enum status
changeset_decode(struct arena *arena, struct changeset_header *header,
    const struct transaction **transactions, size_t *n_transactions, struct blob data)
{
	struct reader r = reader_make(data.data, data.len);
	struct changeset_header head;
	size_t n = 0;

	if (data.len > CHANGESET_MAX)
		return ERR_MALFORMED;
	enum status status = read_header(&r, &head, &n);
	if (status == ERR_NEWER)
		*header = head;
	if (status != OK)
		return status;
	struct changeset_part all = { .n = n, .bytes = { r.pos, reader_left(&r) } };
	if (!decode_part(&all, arena, head.proposer))
		return ERR_MALFORMED;
	debug_check(changeset_check_invariants(&head, all.transactions, n));
	*header = head;
	*transactions = all.transactions;
	*n_transactions = n;
	return OK;
}

/*
 * The digest. Each record is hashed in this form:
 *
 *	0  1  length of owner
 *	1  n  owner
 *	   2  type
 *	   4  TTL
 *	   2  length of rdata
 *	   n  rdata, or its BLAKE2b if it is longer than RDATA_INLINE_MAX
 */

enum {
	RDATA_INLINE_MAX = 1024, /* in bytes; longer rdata is replaced by its hash */
	RECORD_HEAD_LEN = 2 + 4 + 2,
	INPUT_MAX = 1 + OWNER_MAX + RECORD_HEAD_LEN + RDATA_INLINE_MAX,
};

_Static_assert(RDATA_INLINE_MAX >= (int)HASH_LEN, "a hash fits instead");

/* The buffer in which a record is laid out for hashing. The owner is written only once for all
 * records of a name. */
struct input {
	const struct hash_ops *ops;
	size_t owner_len; /* including the owner's length byte */
	uint8_t bytes[INPUT_MAX];
};

enum sign { SIGN_PLUS, SIGN_MINUS };

static void
input_open(struct input *input, const struct hash_ops *ops, struct blob owner)
{
	require(owner.len <= OWNER_MAX);
	input->ops = ops;
	input->bytes[0] = (uint8_t)owner.len;
	if (owner.len > 0)
		memcpy(input->bytes + 1, owner.data, owner.len);
	input->owner_len = 1 + owner.len;
}

static void
sum_record(struct digest *digest, struct input *input, enum sign sign, const struct record *record)
{
	uint8_t *p = input->bytes + input->owner_len;
	struct blob tail = record->rdata;
	struct hash hash;

	require(tail.len <= UINT16_MAX); /* a truncated length could make two records collide */
	put_u16(p, record->type);
	put_u32(p + 2, record->ttl);
	put_u16(p + 6, (uint16_t)record->rdata.len);
	p += RECORD_HEAD_LEN;
	if (tail.len > RDATA_INLINE_MAX) {
		input->ops->blake2b(&hash, tail.data, tail.len);
		tail = (struct blob){ hash.bytes, HASH_LEN };
	}
	if (tail.len > 0)
		memcpy(p, tail.data, tail.len);
	p += tail.len;
	input->ops->blake2b(&hash, input->bytes, (size_t)(p - input->bytes));
	struct reader lanes = reader_make(hash.bytes, HASH_LEN);
	for (size_t i = 0; i < 4; i++) {
		uint64_t lane = read_u64(&lanes);
		digest->lane[i] += sign == SIGN_PLUS ? lane : -lane;
	}
}

static void
sum_rrsets(struct digest *digest, struct input *input, enum sign sign, struct blob rrsets)
{
	struct rrset rrset;

	while (rrset_next(&rrsets, &rrset)) {
		struct record record = { .type = rrset.type, .ttl = rrset.ttl };
		while (rrset_next_rdata(&rrset.rdatas, &record.rdata))
			sum_record(digest, input, sign, &record);
	}
}

void
digest_change(struct digest *digest, const struct hash_ops *hash, const struct name_change *change)
{
	struct input input;

	input_open(&input, hash, change->owner);
	sum_rrsets(digest, &input, SIGN_MINUS, change->removed);
	sum_rrsets(digest, &input, SIGN_PLUS, change->added);
}

void
digest_node(
    struct digest *digest, const struct hash_ops *hash, struct blob owner, const struct node *node)
{
	struct input input;

	input_open(&input, hash, owner);
	sum_rrsets(digest, &input, SIGN_PLUS, node->rrsets);
}

bool
digest_equal(const struct digest *a, const struct digest *b)
{
	return memcmp(a->lane, b->lane, sizeof a->lane) == 0;
}

struct hash
digest_hash(const struct digest *digest)
{
	struct hash out;
	struct writer w = writer_make(out.bytes, sizeof out.bytes);

	static_assert(sizeof digest->lane == sizeof out.bytes, "a digest is as long as a hash");
	for (size_t i = 0; i < sizeof digest->lane / sizeof *digest->lane; i++)
		write_u64(&w, digest->lane[i]);
	return out;
}
