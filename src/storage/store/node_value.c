/*
 * Encodes a node (the records of one name) as a value for records.db. Most nodes are ported
 * numbers: they have ocn=, lrn=, and the NAPTR record that follows from it (model/lrn.h), all with
 * one TTL. The store keeps only what differs between such nodes, a fifth of their bytes, and
 * computes the records when it reads them.
 *
 *	any node         its RRsets, encrypted (cipher.h)
 *	ported number    1 FORM_PORTED, 4 TTL, 1 length of the OCN, OCN, LRN
 *	one from a list  1 FORM_LISTED, 1 length of the numbering record, its
 *	                 data, then as above from the TTL on
 *
 * A list is a file of numbers that another system maintains, and that the registry imports. The two
 * short forms name only carriers, a switch and a list. That is no personal data, so they are not
 * encrypted, and an erasure (erase.c) leaves them alone.
 */
#include "storage/store/internal.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "model/attribute.h"
#include "model/lrn.h"
#include "model/numbering.h"

enum {
	FORM_PORTED = 1, /* less than CIPHER_TAG_MIN */
	FORM_LISTED = 2,
	PORTED_MAX = 256, /* bytes of the RRsets of a ported number */
};

struct ported {
	uint32_t ttl;
	struct blob owner;
	struct blob ocn;       /* valid */
	struct blob lrn;       /* valid */
	struct blob numbering; /* at most NUMBERING_RDATA_MAX bytes; may be empty */
};

static void
write_rrset_head(struct writer *w, uint16_t type, uint32_t ttl, uint16_t count)
{
	write_u16(w, type);
	write_u32(w, ttl);
	write_u16(w, count);
}

static void
write_rdata(struct writer *w, const uint8_t *rdata, size_t len)
{
	write_u16(w, (uint16_t)len);
	write_bytes(w, rdata, len);
}

static void
write_attribute(struct writer *w, enum attribute_id id, struct blob value)
{
	uint8_t text[ATTRIBUTE_RDATA_MAX];

	write_rdata(w, text, attribute_write(text, id, value));
}

/* Compute the RRsets of a ported number. @param out PORTED_MAX bytes. */
static struct blob
ported_rrsets(uint8_t *out, const struct ported *ported)
{
	struct writer w = writer_make(out, PORTED_MAX);
	uint8_t naptr[LRN_RDATA_MAX];

	write_rrset_head(&w, TYPE_TXT, ported->ttl, 2);
	/* In canonical order, the shorter text comes first. */
	if (ported->ocn.len < ported->lrn.len) {
		write_attribute(&w, ATTRIBUTE_OCN, ported->ocn);
		write_attribute(&w, ATTRIBUTE_LRN, ported->lrn);
	} else {
		write_attribute(&w, ATTRIBUTE_LRN, ported->lrn);
		write_attribute(&w, ATTRIBUTE_OCN, ported->ocn);
	}
	write_rrset_head(&w, TYPE_NAPTR, ported->ttl, 1);
	write_rdata(&w, naptr, lrn_naptr(naptr, ported->lrn, name_classify(ported->owner).tn));
	if (ported->numbering.len > 0) {
		write_rrset_head(&w, TYPE_NUMBERING, 0, 1);
		write_rdata(&w, ported->numbering.data, ported->numbering.len);
	}
	ensure(!w.bad);
	return (struct blob){ out, writer_len(&w) };
}

/* Whether ported_rrsets can reproduce these RRsets exactly. If so, *out has the values from which
 * it does. */
static bool
is_ported(struct ported *out, struct blob rrsets)
{
	uint8_t computed[PORTED_MAX];
	struct rrset texts;
	struct rrset numbering;

	if (!rrset_find(rrsets, TYPE_TXT, &texts) ||
	    !attribute_in(rrsets, ATTRIBUTE_LRN, &out->lrn) ||
	    !attribute_in(rrsets, ATTRIBUTE_OCN, &out->ocn) || !lrn_is_valid(out->lrn) ||
	    !ocn_is_valid(out->ocn))
		return false;
	out->ttl = texts.ttl;
	if (rrset_find(rrsets, TYPE_NUMBERING, &numbering))
		(void)rrset_next_rdata(&numbering.rdatas, &out->numbering);
	return out->numbering.len <= NUMBERING_RDATA_MAX &&
	    blob_equal(rrsets, ported_rrsets(computed, out));
}

struct blob
value_make(struct cipher *cipher, struct blob owner, const struct node *node, struct arena *arena)
{
	const size_t cap = CIPHER_HEADER_LEN + node->rrsets.len;
	struct writer w = writer_make(arena_alloc(arena, cap), cap);
	struct ported ported = { .owner = owner };

	if (is_ported(&ported, node->rrsets)) {
		const struct blob numbering = ported.numbering;
		write_u8(&w, numbering.len > 0 ? FORM_LISTED : FORM_PORTED);
		if (numbering.len > 0)
			write_short_blob(&w, numbering);
		write_u32(&w, ported.ttl);
		write_short_blob(&w, ported.ocn);
		write_bytes(&w, ported.lrn.data, ported.lrn.len);
	} else {
		const uint8_t header[CIPHER_HEADER_LEN] = { 0 };
		write_bytes(&w, header, sizeof header);
		write_bytes(&w, node->rrsets.data, node->rrsets.len);
		cipher_encrypt(cipher, w.start, cap);
	}
	return (struct blob){ w.start, writer_len(&w) };
}

int
value_decode(const struct cipher *cipher, struct blob owner, uint8_t *value, size_t len,
    struct arena *arena, struct node *out)
{
	struct reader r = reader_make(value, len);
	const uint8_t form = read_u8(&r);
	struct ported ported = { .owner = owner };

	if (cipher_decrypt(cipher, value, len, &out->rrsets))
		return 0;
	if (form == FORM_LISTED)
		ported.numbering.len = read_u8(&r);
	else if (form != FORM_PORTED)
		return DB_VERIFY_BAD;
	ported.numbering.data = reader_advance(&r, ported.numbering.len);
	ported.ttl = read_u32(&r);
	ported.ocn = read_blob(&r, read_u8(&r));
	ported.lrn = (struct blob){ r.pos, reader_left(&r) };
	if (r.bad || ported.numbering.len > NUMBERING_RDATA_MAX || !ocn_is_valid(ported.ocn) ||
	    !lrn_is_valid(ported.lrn))
		return DB_VERIFY_BAD;
	out->rrsets = ported_rrsets(arena_alloc(arena, PORTED_MAX), &ported);
	return 0;
}
