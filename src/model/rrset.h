/*
 * The records of one name, in the canonical encoding that the replicated log, the database and the
 * validation of requests share: a sequence of RRsets in ascending order of type.
 *
 *	0  2  type
 *	2  4  TTL, seconds (0 .. 2^31-1)
 *	6  2  count of records, 1..RRSET_RECORDS_MAX
 *	8  for each record: 2 length, then that many bytes of uncompressed
 *	   rdata; in ascending order (memcmp, shorter first)
 *
 * An SOA is stored with serial 0. The serial belongs to the version of the zone
 * and is filled in when the record is read or sent. Any thread may call these
 * functions, each with its own arena.
 */
#ifndef MODEL_RRSET_H
#define MODEL_RRSET_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	RRSET_RECORDS_MAX = 100,    /* records of one RRset */
	NODE_TYPES_MAX = 100,       /* RRsets of one name */
	NODE_LEN_MAX = 1024 * 1024, /* bytes of all records of a name, encoded */
	/* The most bytes of rdata that fit into a message, together with names and a signature. */
	RDATA_SENT_MAX = 64000,
	RECORD_SENT_HEAD = 12, /* bytes before the rdata in an answer */
	/* The most bytes of an RRset in an answer. The whole RRset must fit into one message. */
	RRSET_SENT_MAX = RECORD_SENT_HEAD + RDATA_SENT_MAX,
	TTL_MAX = 0x7fffffff, /* seconds, RFC 2181 8 */
	RRSET_HEAD_LEN = 8,   /* bytes before the first record */
	RDATA_HEAD_LEN = 2,   /* bytes before the rdata: its length */
};

/* The records of one name. */
struct node {
	struct blob rrsets; /* the name's own records */
	/* Records inherited from the enclosing block or number
	 * (zone/inheritance.h). They are never stored; only image_get_served
	 * returns them. */
	struct blob inherited;
};

struct rrset {
	uint16_t type;
	uint16_t count;
	uint32_t ttl;
	struct blob rdatas; /* `count` records, each a 2-byte length and then its rdata */
};

/* The size of an RRset in an answer, in bytes. */
static inline size_t
rrset_sent_len(const struct rrset *rrset)
{
	return rrset->rdatas.len + (size_t)rrset->count * (RECORD_SENT_HEAD - RDATA_HEAD_LEN);
}

/*
 * Consume the next RRset from *rest. Call rrsets_check first on bytes from a
 * disk or a peer.
 * @return false at the end, or if the bytes are malformed, in which case *rest
 * is not empty.
 */
static inline bool
rrset_next(struct blob *rest, struct rrset *out)
{
	const uint8_t *head = rest->data;
	size_t len = RRSET_HEAD_LEN;

	if (rest->len < len)
		return false;
	const uint16_t count = get_u16(head + 6);
	for (unsigned i = 0; i < count; i++) {
		if (rest->len - len < RDATA_HEAD_LEN)
			return false;
		len += RDATA_HEAD_LEN + (size_t)get_u16(head + len);
		if (len > rest->len)
			return false;
	}
	*out = (struct rrset){ .type = get_u16(head),
		.ttl = get_u32(head + 2),
		.count = count,
		.rdatas = { head + RRSET_HEAD_LEN, len - RRSET_HEAD_LEN } };
	rest->data += len;
	rest->len -= len;
	return true;
}

/* Consume the next rdata from *rdatas. @return false at the end. */
static inline bool
rrset_next_rdata(struct blob *rdatas, struct blob *rdata)
{
	if (rdatas->len < RDATA_HEAD_LEN)
		return false;
	size_t len = get_u16(rdatas->data);
	if (rdatas->len - RDATA_HEAD_LEN < len)
		return false;
	*rdata = (struct blob){ rdatas->data + RDATA_HEAD_LEN, len };
	rdatas->data += RDATA_HEAD_LEN + len;
	rdatas->len -= RDATA_HEAD_LEN + len;
	return true;
}

/* Find the RRset of a type. @return false if there is none. */
static inline bool
rrset_find(struct blob rrsets, uint16_t type, struct rrset *out)
{
	struct rrset found;

	while (rrset_next(&rrsets, &found)) {
		if (found.type == type) {
			*out = found;
			return true;
		}
	}
	return false;
}

/* Get the record of a type of which a name has at most one.
 * @return OK; ERR_NOT_FOUND; ERR_MALFORMED if there are several. */
enum status rrset_only(struct blob rrsets, uint16_t type, struct blob *rdata);

/* Whether the RRset has a record with equal rdata (rdata_equal). */
bool rrset_has_rdata(const struct rrset *rrset, struct blob rdata);

/* Whether encoded RRsets have a record of this type with equal rdata (rdata_equal). */
bool rrsets_have(struct blob rrsets, uint16_t type, struct blob rdata);

/* Whether no two records of an RRset are equal (rdata_equal). The records must be sorted. */
bool rrset_is_distinct(const struct rrset *rrset);

/*
 * Whether the name is delegated: it has NS records (RFC 1034 4.2.1). Do not
 * call this for the apex.
 */
bool rrsets_have_cut(struct blob rrsets);

/*
 * Check bytes from a disk or a peer: structure, order, no duplicates, limits,
 * well-formed rdata, SOA serial 0.
 * @return OK; ERR_MALFORMED.
 */
enum status rrsets_check(struct blob rrsets);

/*
 * Assert the invariants of RRsets that this process has encoded. They make the
 * encoding canonical (M2 in doc/internals/invariants.md), so that equal sets of records
 * have equal bytes:
 *
 * 1. The bytes are a sequence of complete RRsets.
 * 2. Types strictly ascend, and there are at most NODE_TYPES_MAX.
 * 3. An RRset has 1 to RRSET_RECORDS_MAX records and a TTL up to TTL_MAX.
 * 4. Within an RRset, rdata strictly ascends.
 * 5. No two records differ only in the case of a name in their rdata.
 * 6. An SOA has serial 0.
 *
 * For untrusted bytes use rrsets_check, which also validates each rdata.
 */
void rrsets_check_invariants(struct blob rrsets);

/* One record, as input of rrsets_build. */
struct record {
	uint16_t type;
	uint32_t ttl;
	struct blob rdata;
};

/*
 * Encode the records of one name. Of duplicates (rdata_equal), the last one
 * wins. All records of a type get the TTL of the last one; a TTL above TTL_MAX
 * becomes 0 (RFC 2181 8). The serial of an SOA becomes 0.
 * @param records well formed (rdata_check), in any order; n may be 0.
 * @param out in arena.
 * @return OK, or ERR_FULL if the records exceed RRSET_RECORDS_MAX or NODE_TYPES_MAX.
 */
enum status rrsets_build(
    struct arena *arena, struct blob *out, const struct record *records, size_t n);

/*
 * List the records of valid RRsets, as input for rrsets_build.
 * @param n out: their count. @param n_spare room for this many more is left at the end.
 * @return in arena.
 */
struct record *rrsets_list(struct arena *arena, struct blob rrsets, size_t *n, size_t n_spare);

/*
 * Leave the records for which `is_omitted` returns true out of valid RRsets.
 * @return rrsets itself if there are none, or else a copy in arena.
 */
struct blob rrsets_omit(struct arena *arena, struct blob rrsets,
    bool (*is_omitted)(const struct record *record, const void *arg), const void *arg);

/*
 * Get the records of a name as DNS serves them: own and inherited records of a type are one RRset,
 * with the lower TTL (RFC 2181 5.2). If both together would exceed a limit, the inherited records
 * are left out, as they are in the zone.
 * @param node any two valid sets of RRsets, such as those of image_get_served.
 * @return in arena, or one of the node's own blobs.
 */
struct blob node_served(struct arena *arena, const struct node *node);

/*
 * Apply a diff: remove and add records. All three inputs must pass rrsets_check. To change a TTL, a
 * diff must remove the whole RRset and add it again.
 * @param out in arena, or `added` itself.
 * @return OK; ERR_DIVERGED: a removed record does not exist, or an added one
 * already exists; ERR_FULL as in rrsets_build.
 */
enum status rrsets_patch(struct arena *arena, struct blob *out, struct blob before,
    struct blob removed, struct blob added);

/*
 * Compute the diff with which rrsets_patch turns `before` into `after`. Records
 * are compared byte by byte, so a difference in case is a change.
 * @param before, after must pass rrsets_check.
 * @param removed, added out, in arena.
 */
void rrsets_diff(struct arena *arena, struct blob before, struct blob after, struct blob *removed,
    struct blob *added);

#endif
