/*
 * Writes names and records into a message of a transfer.
 */
#include "nameserver/xfr/pack.h"

#include "base/bytes.h"
#include "base/check.h"
#include "dns/reply.h"
#include "dns/tsig.h"
#include "model/rrset.h"

#include <string.h>

enum {
	POINTER = 0xc000,
	POINTER_LEN = 2,
	RECORD_HEAD = REPLY_RECORD_FIXED - POINTER_LEN, /* TYPE .. RDLENGTH */
	QUESTION_TYPE_CLASS = 4,
	COUNT_QUESTION = 4, /* offsets in the header */
	COUNT_ANSWER = 6,
};

_Static_assert(RDATA_SENT_MAX + RECORD_HEAD + OWNER_MAX + POINTER_LEN + MESSAGE_HEADER + DNAME_MAX +
	    QUESTION_TYPE_CLASS + EDNS_LEN + TSIG_LEN_MAX <=
	MESSAGE_MAX,
    "every record can be sent");

void
pack_begin(
    struct pack *pack, const struct message *question, uint16_t flags, uint8_t *out, size_t limit)
{
	size_t len = (size_t)question->qname_len + QUESTION_TYPE_CLASS;

	memset(out, 0, MESSAGE_HEADER);
	put_u16(out, question->id);
	put_u16(out + 2, flags);
	put_u16(out + COUNT_QUESTION, 1);
	memcpy(out + MESSAGE_HEADER, message_qname(question), len);
	pack->bytes = out;
	pack->len = MESSAGE_HEADER + len;
	pack->limit = limit;
	pack->n_records = 0;
	pack->n_labels = 0;
	pack->name.len = 0;
	pack->ends[0] = 0;
	pack->offsets[0] = MESSAGE_HEADER;
}

/* Count the labels that a name shares with the previous name, starting at the apex. */
static unsigned
shared_labels(const struct pack *pack, struct blob owner)
{
	const uint8_t *last = pack->name.bytes;
	const size_t max = pack->name.len < owner.len ? pack->name.len : owner.len;
	size_t common = 0; /* bytes */
	unsigned n = pack->n_labels;

	while (common + 8 <= max && memcmp(last + common, owner.data + common, 8) == 0)
		common += 8;
	while (common < max && last[common] == owner.data[common])
		common++;
	while (pack->ends[n] > common)
		n--;
	return n;
}

/*
 * Write the labels that the previous name did not have, the deepest first. The
 * caller writes the pointer after them.
 * @param parent out: the offset to which that pointer must point.
 * @return false if there is no space. Nothing is changed then.
 */
static bool
put_labels(struct pack *pack, struct blob owner, uint16_t *parent)
{
	unsigned n = shared_labels(pack, owner);
	size_t used = pack->ends[n];
	size_t len = owner.len - used;

	/* Every label must stay within reach of a compression pointer. In an IXFR, the next name
	 * may be this name's parent, and would then point to one of these labels. */
	if (len > 0 && pack->len + len > REPLY_POINTER_MAX)
		return false;
	if (len + REPLY_RECORD_FIXED > pack->limit - pack->len)
		return false;
	*parent = pack->offsets[n];
	uint8_t *to = pack->bytes + pack->len + len;
	for (size_t at = used; at < owner.len;) {
		size_t step = 1u + owner.data[at];
		to -= step;
		for (size_t i = 0; i < step; i++, at++)
			to[i] = pack->name.bytes[at] = owner.data[at];
		pack->offsets[++n] = (uint16_t)(to - pack->bytes);
		pack->ends[n] = (uint8_t)at;
	}
	pack->name.len = (uint8_t)owner.len;
	pack->n_labels = (uint8_t)n;
	pack->len += len;
	return true;
}

/* Undo put_labels because the name's records did not fit. */
static void
undo_labels(struct pack *pack, size_t len)
{
	pack->len = len;
	pack->name.len = 0;
	pack->n_labels = 0;
}

bool
pack_rrset(struct pack *pack, struct blob owner, const struct image_rrset *rrset)
{
	size_t before = pack->len;
	uint16_t parent = 0;

	owner = owner_below_apex(owner, pack->n_digits);
	if (!put_labels(pack, owner, &parent))
		return false;
	/* The owner of the first record is the labels just written and a
	 * pointer; the owners of the others are pointers to it. */
	uint8_t *first = pack->bytes + pack->len;
	size_t len =
	    image_emit(rrset, pack->offsets[pack->n_labels], first, pack->limit - pack->len);
	if (len == 0) {
		undo_labels(pack, before);
		return false;
	}
	put_u16(first, (uint16_t)(POINTER | parent));
	pack->len += len;
	pack->n_records = (uint16_t)(pack->n_records + rrset->count);
	put_u16(pack->bytes + COUNT_ANSWER, pack->n_records);
	return true;
}

bool
pack_record(struct pack *pack, struct blob owner, uint16_t type, uint32_t ttl, struct blob rdata)
{
	size_t before = pack->len;
	uint16_t parent = 0;

	owner = owner_below_apex(owner, pack->n_digits);
	if (!put_labels(pack, owner, &parent))
		return false;
	if (POINTER_LEN + RECORD_HEAD + rdata.len > pack->limit - pack->len) {
		undo_labels(pack, before);
		return false;
	}
	uint8_t *to = pack->bytes + pack->len;
	put_u16(to, (uint16_t)(POINTER | parent));
	put_u16(to + 2, type);
	put_u16(to + 4, CLASS_IN);
	put_u32(to + 6, ttl);
	put_u16(to + 10, (uint16_t)rdata.len);
	memcpy(to + REPLY_RECORD_FIXED, rdata.data, rdata.len);
	pack->len += REPLY_RECORD_FIXED + rdata.len;
	pack->n_records++;
	put_u16(pack->bytes + COUNT_ANSWER, pack->n_records);
	return true;
}

bool
zone_soa_read(struct zone_soa *soa, struct blob rrsets)
{
	struct rrset rrset;
	struct blob rdata;

	if (!rrset_find(rrsets, TYPE_SOA, &rrset) || !rrset_next_rdata(&rrset.rdatas, &rdata))
		return false;
	require(rdata.len > SOA_TAIL_LEN && rdata.len <= sizeof soa->rdata);
	soa->ttl = rrset.ttl;
	soa->len = (uint16_t)rdata.len;
	memcpy(soa->rdata, rdata.data, rdata.len);
	return true;
}

bool
pack_soa(struct pack *pack, const struct zone_soa *soa, uint32_t serial)
{
	struct blob apex = { .data = NULL };

	if (!pack_record(pack, apex, TYPE_SOA, soa->ttl, (struct blob){ soa->rdata, soa->len }))
		return false;
	put_u32(pack->bytes + pack->len - SOA_TAIL_LEN, serial);
	return true;
}
