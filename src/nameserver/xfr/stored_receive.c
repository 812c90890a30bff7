/*
 * Checks each record of a transfer of stored records (stored.h), and applies it to the in-memory
 * zone. The code that answers queries relies on valid data, so the checks are the same that a
 * registrar makes before it applies a change.
 */
#include "nameserver/xfr/stored_receive.h"

#include "base/check.h"
#include "base/compress.h"
#include "dns/rdata.h"
#include "model/numbering.h"
#include "model/soa.h"
#include "nameserver/xfr/stored.h"

#include <string.h>

enum { COUNT_ANSWER = 6 }; /* offset in the header */

void
stored_receiver_init(struct stored_receiver *receiver, const struct dname *apex,
    struct image *served, void *spare, size_t spare_len)
{
	*receiver = (struct stored_receiver){
		.image = served, .apex = apex, .spare = spare, .spare_len = spare_len
	};
	arena_init(&receiver->scratch);
	if (served != NULL)
		image_begin(served);
}

static enum status
refuse(struct reason *reason, const char *what)
{
	reason_set(reason, "the transfer is malformed: %s", what);
	return ERR_MALFORMED;
}

static void
drop_candidate(struct stored_receiver *receiver)
{
	if (receiver->image != NULL)
		image_abort(receiver->image);
	if (receiver->has_reset)
		image_destroy(receiver->image);
	receiver->image = NULL;
}

/* --- records */

static enum status
receive_reset(struct stored_receiver *receiver)
{
	drop_candidate(receiver);
	receiver->has_reset = true;
	if (image_create(&receiver->image, receiver->spare, receiver->spare_len) != OK)
		return ERR_FULL;
	image_begin(receiver->image);
	return OK;
}

static bool
is_servable(struct blob owner, struct blob rrsets)
{
	struct rrset rrset;

	if (owner_scope(owner) != SCOPE_PUBLIC || rrsets_check(rrsets) != OK ||
	    !numbering_is_readable(owner, rrsets))
		return false;
	while (rrset_next(&rrsets, &rrset)) {
		if (rrset_sent_len(&rrset) > RRSET_SENT_MAX)
			return false;
	}
	return true;
}

/* Replace all records of a name. */
static enum status
store_name(
    struct stored_receiver *receiver, struct blob owner, struct blob rrsets, struct reason *reason)
{
	struct name_change change = { .owner = owner };
	enum status status = ERR_EXISTS;
	struct node old;

	if (!is_servable(owner, rrsets))
		return refuse(reason, "a name is not public, or has invalid records");
	if (rrsets.len > 0)
		status = image_load(receiver->image, owner, &(struct node){ .rrsets = rrsets });
	if (status != ERR_EXISTS)
		return status;
	image_get(image_candidate(receiver->image), owner, &receiver->scratch, &old);
	rrsets_diff(&receiver->scratch, old.rrsets, rrsets, &change.removed, &change.added);
	if (change.removed.len + change.added.len == 0)
		return OK;
	return image_apply(receiver->image, &change);
}

/* Collect one piece of a name's encoded records, and store the name after its last piece.
 * @param n_left how many bytes of the name's records follow this piece. */
static enum status
receive_piece(struct stored_receiver *receiver, const struct owner *owner, struct blob piece,
    uint32_t n_left, struct reason *reason)
{
	struct writer *pieces = &receiver->pieces;
	const uint64_t len = (uint64_t)piece.len + n_left;

	if (pieces->start == NULL) {
		arena_reset(&receiver->scratch);
		if (n_left == 0)
			return store_name(receiver, owner_blob(owner), piece, reason);
		if (len > NODE_LEN_MAX)
			return refuse(reason, "a name has too many records");
		receiver->owner = *owner;
		*pieces = writer_make(arena_alloc(&receiver->scratch, len), len);
	}
	if (!blob_equal(owner_blob(owner), owner_blob(&receiver->owner)) ||
	    len != (uint64_t)(pieces->end - pieces->pos))
		return refuse(reason, "the pieces of a name do not fit together");
	write_bytes(pieces, piece.data, piece.len);
	if (n_left > 0)
		return OK;
	const struct blob rrsets = { pieces->start, writer_len(pieces) };
	pieces->start = NULL;
	return store_name(receiver, owner_blob(owner), rrsets, reason);
}

static enum status
receive_end(struct stored_receiver *receiver, struct blob rdata, struct reason *reason)
{
	const struct image_version *candidate = image_candidate(receiver->image);
	struct rrset keys;
	struct blob soa;
	struct node apex;

	if (candidate == image_current(receiver->image))
		return ERR_FULL; /* there was no memory even for an empty candidate */
	image_get(candidate, (struct blob){ .data = NULL }, &receiver->scratch, &apex);
	if (rdata_check(TYPE_SOA, rdata, NULL) != OK ||
	    rrset_only(apex.rrsets, TYPE_SOA, &soa) != OK)
		return refuse(reason, "the zone needs one SOA record");
	receiver->zone = (struct stored_zone){ .serial = soa_serial(rdata),
		.expire_s = soa_expire(soa),
		.is_signed = rrset_find(apex.rrsets, TYPE_DNSKEY, &keys) };
	receiver->has_ended = true;
	return OK;
}

/* @param is_first whether the record is the first one in its message. */
static enum status
receive_record(struct stored_receiver *receiver, const struct message *message,
    const struct message_rr *rr, bool is_first, struct reason *reason)
{
	const struct blob rdata = { message->bytes + rr->rdata, rr->rdlen };
	const bool is_between_names = receiver->pieces.start == NULL;
	size_t at = rr->owner;
	struct dname name;
	struct owner owner;

	if (receiver->has_ended)
		return refuse(reason, "a record follows its end");
	if (rr->rclass != CLASS_IN || dname_read(&name, message->bytes, message->len, &at) != OK ||
	    owner_from_dname(&owner, &name, receiver->apex) != OK)
		return refuse(reason, "a record is outside the zone");
	if (rr->type == TYPE_STORED_RESET && owner.len == 0 && is_first && is_between_names)
		return receive_reset(receiver);
	if (receiver->image == NULL)
		return refuse(reason, "it does not begin with a reset");
	if (rr->type == TYPE_STORED_NAME)
		return receive_piece(receiver, &owner, rdata, rr->ttl, reason);
	if (rr->type == TYPE_SOA && owner.len == 0 && is_between_names)
		return receive_end(receiver, rdata, reason);
	return refuse(reason, "a record is out of place");
}

/* --- messages */

static enum status
check_message(const struct dname *apex, const struct message *message, struct reason *reason)
{
	if (message->qname_len != apex->len ||
	    !dns_equal(message_qname(message), apex->bytes, apex->len)) {
		reason_set(reason, "the transfer is for another zone");
		return ERR_NOT_OURS;
	}
	if (message->edns.stored == NULL) {
		reason_set(
		    reason, "it sends only ordinary zone transfers: upgrade it to e164d 1.2");
		return ERR_UNSUPPORTED;
	}
	if (edns_stored_byte(&message->edns) != SERVING_RULES) {
		reason_set(reason, "it serves the zone by newer rules: upgrade this secondary");
		return ERR_UNSUPPORTED;
	}
	if (message->counts[SECTION_ANSWER] == 0)
		return refuse(reason, "a message is empty");
	return OK;
}

/* If a message's only record is a TYPE_STORED_ZSTD, turn it into the message that was compressed,
 * but without OPT and TSIG.
 * @param bytes has room for MESSAGE_MAX bytes, and holds the new message. */
static enum status
decompress_records(struct message *message, uint8_t *bytes, struct reason *reason)
{
	const size_t at = message_records(message);
	struct message_rr rr;
	size_t len;

	(void)message_rr_at(message, at, &rr);
	if (rr.type != TYPE_STORED_ZSTD || message->counts[SECTION_ANSWER] != 1)
		return OK;
	const struct blob frame = { message->bytes + rr.rdata, rr.rdlen };
	memcpy(bytes, message->bytes, at);
	struct writer counts = writer_make(bytes + COUNT_ANSWER, MESSAGE_HEADER - COUNT_ANSWER);
	write_u16(&counts, (uint16_t)rr.ttl);
	write_u32(&counts, 0); /* the other two sections are empty */
	if (rr.ttl == 0 || rr.ttl > UINT16_MAX ||
	    !decompress_blob(bytes + at, MESSAGE_MAX - at, &len, frame) ||
	    message_parse(message, bytes, at + len) != OK)
		return refuse(reason, "compressed records are damaged, or too long");
	return OK;
}

enum status
stored_receive(
    struct stored_receiver *receiver, const struct message *message, struct reason *reason)
{
	enum status status = check_message(receiver->apex, message, reason);
	size_t at = message_records(message);
	struct message plain = *message;
	uint8_t bytes[MESSAGE_MAX];
	struct message_rr rr;

	if (status == OK)
		status = decompress_records(&plain, bytes, reason);
	for (unsigned i = 0; status == OK && i < plain.counts[SECTION_ANSWER]; i++) {
		at = message_rr_at(&plain, at, &rr);
		status = receive_record(receiver, &plain, &rr, i == 0, reason);
	}
	if (status == ERR_FULL)
		reason_set(reason, "the zone needs more than %zu MiB of memory",
		    receiver->spare_len >> 20);
	return status;
}

const struct image_version *
stored_receiver_commit(struct stored_receiver *receiver, uint64_t slot)
{
	require(receiver->has_ended);
	arena_fini(&receiver->scratch);
	return image_commit(receiver->image, slot, receiver->zone.serial);
}

void
stored_receiver_abort(struct stored_receiver *receiver)
{
	drop_candidate(receiver);
	arena_fini(&receiver->scratch);
}
