/*
 * Writes RRsets into the sections of a reply. For the TTL of negative answers, see RFC 2308 3 and
 * 5. For the addresses of name servers, see RFC 1034 4.3.2 and RFC 9471.
 */
#include "nameserver/section.h"

#include "base/bytes.h"
#include "base/compiler.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "nameserver/answer.h"
#include "nameserver/qname.h"
#include "zone/chain.h"

enum {
	SOA_MINIMUM_BACK = 4, /* MINIMUM begins this many bytes before the end of an SOA */
	RECORD_TTL = 6,       /* the offset of the TTL in a record whose owner is a pointer */
};

/* Write an RRset at the end of the reply. @return its length, or 0 if it does not fit. */
static size_t
emit(struct reply *reply, const struct image_rrset *rrset, uint16_t owner)
{
	return image_emit(rrset, owner, reply_tail(reply), reply_space(reply, rrset->type));
}

bool
section_put(struct reply *reply, enum message_section section, const struct image_rrset *rrset,
    uint16_t owner)
{
	size_t len = emit(reply, rrset, owner);

	return reply_commit(reply, section, rrset->type, rrset->count, len);
}

enum status
section_put_negative(struct reply *reply, const struct image_version *version, uint16_t owner)
{
	struct image_rrset soa UNINITIALIZED;

	if (!image_soa(version, &soa))
		return ERR_NOT_FOUND;
	size_t len = emit(reply, &soa, owner);
	if (len > REPLY_RECORD_FIXED + SOA_MINIMUM_BACK) {
		uint8_t *tail = reply_tail(reply);
		uint32_t minimum = get_u32(tail + len - SOA_MINIMUM_BACK);
		uint32_t ttl = minimum < soa.ttl ? minimum : soa.ttl;
		put_u32(tail + RECORD_TTL, ttl);
	}
	return reply_commit(reply, SECTION_AUTHORITY, TYPE_SOA, 1, len) ? OK : ERR_NO_SPACE;
}

/* Write the A and AAAA records of a name server, whose name is at `offset` in the reply.
 * @return false if an RRset did not fit. */
static bool
put_address(struct reply *reply, const struct image_version *version, const struct qname *target,
    size_t offset, struct proof *proof)
{
	static const uint16_t types[] = { TYPE_A, TYPE_AAAA };
	struct image_node node;

	if (!image_find_exact(version, target->owner, &node))
		return true;
	if (proof != NULL &&
	    (chain_is_occluded(version, target->owner) || chain_is_cut(version, target->owner)))
		proof = NULL; /* glue is not signed */
	for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
		struct image_rrset rrset;
		if (!image_rrset(&node, types[i], &rrset))
			continue;
		if (offset > REPLY_POINTER_MAX ||
		    !section_put(reply, SECTION_ADDITIONAL, &rrset, (uint16_t)offset))
			return false;
		if (proof != NULL)
			proof_sign(
			    proof, SECTION_ADDITIONAL, target->owner, &rrset, (uint16_t)offset);
	}
	return true;
}

enum glue { GLUE_NEEDED, GLUE_USEFUL };

/* Write the addresses of some of the name servers. The pass GLUE_NEEDED takes the servers inside
 * the delegated zone, which a client cannot find without glue. The pass GLUE_USEFUL takes the
 * others. */
static bool
put_pass(struct reply *reply, const struct image_version *version, const struct dname *apex,
    size_t start, uint16_t count, const struct blob *cut, enum glue pass, unsigned *n_names,
    struct proof *proof)
{
	size_t pos = start;

	for (uint16_t i = 0; i < count; i++) {
		const uint8_t *record = reply->bytes + pos;
		size_t offset = pos + REPLY_RECORD_FIXED;
		pos = offset + get_u16(record + 10);
		struct dname target UNINITIALIZED;
		struct query_name name UNINITIALIZED;
		size_t at = offset;
		if (dname_read(&target, reply->bytes, reply->len, &at) != OK ||
		    !query_name_make(&name, target.bytes, target.len, apex))
			continue;
		bool needed = cut != NULL && owner_is_at_or_below(name.qname.owner, *cut);
		if (needed != (pass == GLUE_NEEDED) || query_name_is_whois(&name))
			continue;
		if (++*n_names > ANSWER_ADDITIONAL_MAX && !needed)
			return true;
		if (!put_address(reply, version, &name.qname, offset, proof) && needed)
			return false;
	}
	return true;
}

bool
section_put_addresses(struct reply *reply, const struct image_version *version,
    const struct dname *apex, size_t start, uint16_t count, const struct blob *cut,
    struct proof *proof)
{
	unsigned n_names = 0;

	if (cut != NULL &&
	    !put_pass(reply, version, apex, start, count, cut, GLUE_NEEDED, &n_names, proof))
		return false;
	return put_pass(reply, version, apex, start, count, cut, GLUE_USEFUL, &n_names, proof);
}
