/*
 * The look-up algorithm of RFC 1034 4.3.2, with wildcards (RFC 4592), negative
 * answers (RFC 2308) and minimal ANY responses (RFC 8482). With DO, each step
 * also adds its signatures and NSEC records (RFC 4035 3.1, dnssec_proof.h).
 *
 * The owner names of records are written as compression pointers. They point to
 *
 * - QNAME, even in a wildcard answer, so that the client's upper and lower case is preserved
 * - the apex at the end of QNAME, for the SOA
 * - the rdata of a CNAME, for the records of its target
 * - the rdata of an NS record, for the addresses of that name server
 */
#include "nameserver/answer.h"

#include "base/bytes.h"
#include "base/check.h"
#include "base/compiler.h"
#include "dns/message.h"
#include "dns/rdata.h"
#include "nameserver/section.h"

enum step { STEP_DONE, STEP_FOLLOW };

_Static_assert((int)PROOF_NSECS_MAX >= ANSWER_CHAIN_MAX + 2,
    "each name of a chain may need an NSEC, and the last one two");

/* Return the offset in the reply of the apex, which is the end of QNAME. */
static uint16_t
apex_offset(const struct answer *a)
{
	return (uint16_t)(MESSAGE_HEADER + a->reply->query->qname_len - a->apex->len);
}

static bool
is_truncated(const struct answer *a)
{
	return (a->reply->flags & FLAG_TC) != 0;
}

/* Return the first n labels of a name in owner form (dns/name.h), which are those nearest to the
 * apex. */
static struct blob
owner_front(struct blob owner, unsigned n)
{
	size_t len = 0;

	for (; n > 0 && len < owner.len; n--)
		len += 1u + owner.data[len];
	return (struct blob){ .data = owner.data, .len = len };
}

/* Make the wildcard below the closest encloser of the current name. */
static void
wildcard_of(struct owner *out, const struct answer *a, const struct image_match *match)
{
	const struct qname *qname = &a->name.qname;
	/* If the apex has digits, as 0.2.4.e164.arpa does, the owner form begins with those labels
	 * too (dns/name.h). Count them. */
	unsigned n_prefix = (unsigned)(qname->n_labels - a->name.n_below);
	bool is_at_apex = match->encloser_labels <= n_prefix;

	owner_set(out, owner_front(qname->owner, is_at_apex ? 0 : match->encloser_labels));
	/* The label fits, because the current name is at least as long as the wildcard. */
	ensure(owner_push(out, "*", 1) == OK);
	if (is_at_apex)
		out->len = (uint8_t)owner_add_digits(out->bytes, out->len, a->apex);
}

/* Return the name that has the records of a match: the current name, the zone cut above it, or a
 * wildcard.
 * @param space holds the result if that is a wildcard. */
static struct blob
source_of(const struct answer *a, const struct image_match *match, struct owner *space)
{
	if (match->kind != MATCH_WILDCARD)
		return owner_front(a->name.qname.owner, match->encloser_labels);
	wildcard_of(space, a, match);
	return owner_blob(space);
}

/* Write an RRset of a match, and its signatures if they are wanted.
 * @return false if the reply is truncated. */
static bool
put_rrset(struct answer *a, enum message_section section, const struct image_match *match,
    const struct image_rrset *rrset, uint16_t owner)
{
	struct owner space UNINITIALIZED;

	if (!section_put(a->reply, section, rrset, owner))
		reply_truncate(a->reply);
	else if (a->proof != NULL)
		proof_sign(a->proof, section, source_of(a, match, &space), rrset, owner);
	return !is_truncated(a);
}

static void
put_negative(struct answer *a, uint16_t zone)
{
	enum status status = section_put_negative(a->reply, a->version, zone);

	if (status == ERR_NOT_FOUND)
		a->rcode = RCODE_SERVFAIL;
	else if (status != OK)
		reply_truncate(a->reply);
	else if (a->proof != NULL)
		proof_sign_negative(a->proof);
}

/* RFC 4035 3.1.3.1, 3.1.3.4: the name or a wildcard has records, but none of
 * the type. */
static void
put_no_data(struct answer *a, const struct image_match *match)
{
	struct owner space UNINITIALIZED;

	put_negative(a, apex_offset(a));
	if (a->proof != NULL)
		proof_note(a->proof, source_of(a, match, &space));
}

/* RFC 4035 3.1.3.2: neither the name nor a wildcard has records. */
static void
put_absent(struct answer *a, const struct image_match *match)
{
	struct owner wildcard UNINITIALIZED;

	put_negative(a, apex_offset(a));
	if (a->proof == NULL || a->name.qname.owner.len == 0)
		return;
	proof_note_absent(a->proof, a->name.qname.owner);
	if (match->encloser_labels == a->name.qname.n_labels)
		return; /* an empty non-terminal */
	wildcard_of(&wildcard, a, match);
	proof_note_absent(a->proof, owner_blob(&wildcard));
}

/* End the authority section, and add the addresses of name servers.
 * @param start the offset in the reply of the first record of `ns`. */
static void
put_addresses(struct answer *a, size_t start, const struct image_rrset *ns, const struct blob *cut)
{
	if (a->proof != NULL)
		proof_flush(a->proof);
	if (!is_truncated(a) &&
	    !section_put_addresses(a->reply, a->version, a->apex, start, ns->count, cut, a->proof))
		reply_truncate(a->reply);
}

/* Answer with NS records, and the addresses of their names. */
static void
put_servers(struct answer *a, const struct image_match *match, const struct image_rrset *ns)
{
	size_t start = a->reply->len;

	if (put_rrset(a, SECTION_ANSWER, match, ns, a->owner))
		put_addresses(a, start, ns, NULL);
}

/* RFC 1034 4.3.2, 3b: the name is at or below a delegation. Only for DS at the
 * delegation does the parent answer itself (RFC 4035 3.1.4.1). */
static void
answer_cut(struct answer *a, const struct image_match *match)
{
	const struct qname *qname = &a->name.qname;
	struct image_rrset ns UNINITIALIZED;
	struct image_rrset ds UNINITIALIZED;
	bool has_ds = image_rrset(&match->node, TYPE_DS, &ds);

	if (a->qtype == TYPE_DS && match->encloser_labels == qname->n_labels) {
		if (has_ds)
			(void)put_rrset(a, SECTION_ANSWER, match, &ds, a->owner);
		else
			put_no_data(a, match);
		return;
	}
	if (!image_rrset(&match->node, TYPE_NS, &ns)) {
		a->rcode = RCODE_SERVFAIL;
		return;
	}
	if (a->n_chain == 0)
		a->reply->flags &= (uint16_t)~FLAG_AA;
	struct blob cut = owner_front(qname->owner, match->encloser_labels);
	uint16_t owner = (uint16_t)reply_suffix(
	    a->reply, a->owner, (unsigned)(qname->n_labels - match->encloser_labels));
	size_t start = a->reply->len;
	if (!section_put(a->reply, SECTION_AUTHORITY, &ns, owner)) {
		reply_truncate(a->reply);
		return;
	}
	/* RFC 4035 3.1.4: the DS, or the proof that there is none */
	if (a->proof != NULL && has_ds)
		(void)put_rrset(a, SECTION_AUTHORITY, match, &ds, owner);
	else if (a->proof != NULL)
		proof_note(a->proof, cut);
	put_addresses(a, start, &ns, &cut);
}

/* RFC 1034 4.3.2, step 3a: after a CNAME, look up its target next. */
static enum step
follow(struct answer *a, size_t start)
{
	size_t target = start + REPLY_RECORD_FIXED;
	size_t at = target;
	struct dname name UNINITIALIZED;

	a->chain[a->n_chain++] = a->owner;
	if (a->n_chain == ANSWER_CHAIN_MAX || target > REPLY_POINTER_MAX ||
	    dname_read(&name, a->reply->bytes, a->reply->len, &at) != OK ||
	    !query_name_make(&a->name, name.bytes, name.len, a->apex) ||
	    query_name_is_whois(&a->name))
		return STEP_DONE;
	for (unsigned i = 0; i < a->n_chain; i++) {
		if (reply_names_equal(a->reply, a->chain[i], target))
			return STEP_DONE; /* a loop */
	}
	a->owner = (uint16_t)target;
	return STEP_FOLLOW;
}

/* Answer QTYPE NSEC, or RRSIG with the signatures of one RRset (RFC 8482 7). */
static void
answer_on_demand(struct answer *a, const struct image_match *match)
{
	struct owner space;
	const struct blob source = source_of(a, match, &space);
	struct image_rrset rrset UNINITIALIZED;
	uint32_t cursor = 0;

	if (a->qtype == TYPE_NSEC)
		proof_answer_nsec(a->on_demand, source, a->owner);
	else if (image_rrset_next(&match->node, &cursor, &rrset))
		proof_sign(a->on_demand, SECTION_ANSWER, source, &rrset, a->owner);
}

/* RFC 1034 4.3.2, steps 3a and 3c: answer from the name itself or from a wildcard. */
static enum step
answer_node(struct answer *a, const struct image_match *match)
{
	struct image_rrset rrset UNINITIALIZED;
	size_t start = a->reply->len;
	uint32_t cursor = 0;
	/* RFC 8482 4.1: ANY gets one RRset, the one with the lowest type */
	bool found;
	if (a->qtype == TYPE_ANY)
		found = image_rrset_next(&match->node, &cursor, &rrset);
	else
		found = image_rrset(&match->node, a->qtype, &rrset);
	bool is_alias = !found && image_rrset(&match->node, TYPE_CNAME, &rrset);

	/* RFC 4035 3.1.3.3: no closer name could have answered */
	if (a->proof != NULL && match->kind == MATCH_WILDCARD)
		proof_note_absent(a->proof, a->name.qname.owner);
	/* RFC 4592 erratum 5119: an NSEC is never synthesized. A resolver would
	 * cache it as a link of the chain, and deny the names that it spans. */
	if (a->on_demand != NULL && (a->qtype != TYPE_NSEC || match->kind != MATCH_WILDCARD)) {
		answer_on_demand(a, match);
		return STEP_DONE;
	}
	if (!found && !is_alias) {
		put_no_data(a, match);
		return STEP_DONE;
	}
	if (rrset.type == TYPE_NS) {
		put_servers(a, match, &rrset);
		return STEP_DONE;
	}
	if (!put_rrset(a, SECTION_ANSWER, match, &rrset, a->owner))
		return STEP_DONE;
	return is_alias ? follow(a, start) : STEP_DONE;
}

/* Look up the wildcard *.<apex> in a zone whose apex has digits, such as 0.2.4.e164.arpa. The
 * in-memory zone keeps that wildcard among the numbers, as +420*. So image_find misses it for names
 * that are not numbers, although it must answer for those too. */
static void
find_apex_wildcard(const struct answer *a, struct image_match *match)
{
	struct query_name asterisk;
	uint8_t wire[2 + DNAME_MAX] = { 1, '*' };

	memcpy(wire + 2, a->apex->bytes, a->apex->len);
	ensure(query_name_make(&asterisk, wire, 2u + a->apex->len, a->apex));
	image_find(a->version, &asterisk.qname, match);
	if (match->kind == MATCH_EXACT)
		match->kind = MATCH_WILDCARD;
	match->encloser_labels = 0;
}

static enum step
answer_step(struct answer *a)
{
	struct image_match match UNINITIALIZED;

	image_find(a->version, &a->name.qname, &match);
	if (match.kind == MATCH_NONE && match.encloser_labels == 0 && a->apex->n_digits > 0)
		find_apex_wildcard(a, &match);
	switch (match.kind) {
	case MATCH_EXACT:
	case MATCH_WILDCARD:
		return answer_node(a, &match);
	case MATCH_NONE:
		/* RFC 6604 3: after CNAMEs, the RCODE is that of the last
		 * name */
		a->rcode = RCODE_NXDOMAIN;
		put_absent(a, &match);
		return STEP_DONE;
	case MATCH_EMPTY:
		put_absent(a, &match);
		return STEP_DONE;
	case MATCH_CUT:
		answer_cut(a, &match);
		return STEP_DONE;
	}
	return STEP_DONE;
}

/* Write the queued NSEC records. */
static void
finish_proof(struct answer *a)
{
	struct proof *proof = a->proof != NULL ? a->proof : a->on_demand;

	if (proof == NULL)
		return;
	proof_flush(proof);
	if (!proof->has_failed)
		return;
	reply_truncate(a->reply); /* removes the records */
	a->reply->flags &= (uint16_t)~FLAG_TC;
	a->rcode = RCODE_SERVFAIL;
}

void
answer_name(struct answer *answer)
{
	/* follow() ends this loop after at most ANSWER_CHAIN_MAX steps. */
	while (answer_step(answer) == STEP_FOLLOW)
		;
	finish_proof(answer);
}

void
answer_whois_apex(struct answer *a)
{
	struct image_match match UNINITIALIZED;

	struct image_rrset rrset UNINITIALIZED;

	image_find(a->version, &a->name.qname, &match);
	if (a->qtype == TYPE_DS && match.kind == MATCH_CUT) {
		answer_cut(a, &match);
		finish_proof(a);
		return;
	}
	a->proof = NULL; /* the zone below the cut is not signed */
	bool has_ns = (a->qtype == TYPE_NS || a->qtype == TYPE_ANY) && match.kind == MATCH_CUT &&
	    image_rrset(&match.node, TYPE_NS, &rrset);
	if (has_ns) {
		put_servers(a, &match, &rrset);
		return;
	}
	if (a->qtype != TYPE_SOA) {
		put_negative(a, a->owner);
		return;
	}
	if (!image_soa(a->version, &rrset))
		a->rcode = RCODE_SERVFAIL;
	else if (!section_put(a->reply, SECTION_ANSWER, &rrset, a->owner))
		reply_truncate(a->reply);
}
