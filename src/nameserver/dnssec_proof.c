/* Synthesizes the RRSIG and NSEC records of an answer (RFC 4035 3.1). */
#include "nameserver/dnssec_proof.h"

#include "base/check.h"
#include "base/compiler.h"
#include "dns/rdata.h"
#include "zone/chain.h"
#include "zone/nsec.h"

enum { POINTER = 0xc000 };

/* Where and how records are written. */
struct placement {
	enum message_section section;
	/* The owner name is written as these labels, followed by a compression pointer to
	 * `offset`. */
	struct blob labels;
	uint16_t offset;
	uint32_t ttl;
};

void
proof_begin(struct proof *proof, const struct dname *apex, const struct image_version *version,
    const struct signing *signing, struct reply *reply)
{
	proof->apex = apex;
	proof->version = version;
	proof->signing = signing;
	proof->reply = reply;
	proof->has_failed = false;
	proof->account = NULL;
	proof->is_over_budget = false;
	proof->n_nsecs = 0;
}

static bool
is_stopped(const struct proof *proof)
{
	return proof->has_failed || (proof->reply->flags & FLAG_TC) != 0;
}

static uint16_t
apex_offset(const struct proof *proof)
{
	return (uint16_t)(MESSAGE_HEADER + proof->reply->query->qname_len - proof->apex->len);
}

/*
 * Add a record whose rdata begins with `front`.
 * @param n_more how many bytes of rdata the caller will write after `front`.
 * @return where to write those bytes, or NULL if there is no space.
 */
static uint8_t *
put_record(struct proof *proof, const struct placement *placement, uint16_t type, struct blob front,
    size_t n_more)
{
	struct reply *reply = proof->reply;
	struct writer w = writer_make(reply_tail(reply), reply_space(reply, type));

	write_bytes(&w, placement->labels.data, placement->labels.len);
	write_u16(&w, (uint16_t)(POINTER | placement->offset));
	write_u16(&w, type);
	write_u16(&w, CLASS_IN);
	write_u32(&w, placement->ttl);
	write_u16(&w, (uint16_t)(front.len + n_more));
	write_bytes(&w, front.data, front.len);
	uint8_t *more = writer_advance(&w, n_more);
	if (!w.bad && reply_commit(reply, placement->section, type, 1, writer_len(&w)))
		return more;
	if (placement->section != SECTION_ADDITIONAL)
		reply_truncate(reply);
	return NULL;
}

/* Charge the client for one signature.
 * @return false if its budget is used up. The proof is then marked as failed. */
static bool
charge_signature(struct proof *proof)
{
	const struct query_client *account = proof->account;

	if (account == NULL || account->may_sign == NULL ||
	    account->may_sign(account->arg, proof->is_proven))
		return true;
	proof->is_over_budget = true;
	proof->has_failed = true;
	return false;
}

static void
put_rrsigs(struct proof *proof, const struct placement *placement, struct rrsig_set *set)
{
	const struct rrsig_plan plan = rrsig_plan(proof->signing, set);

	ensure(rrsig_data_len(proof->apex, set) <= sizeof proof->data);
	rrsig_sort(set);
	for (unsigned i = 0; i < plan.n_keys && !is_stopped(proof); i++) {
		struct sign_job job = { .key = &plan.keys[i] };
		job.data = rrsig_data_write(proof->data, proof->apex, set, &plan, i);
		job.signature = put_record(proof, placement, TYPE_RRSIG,
		    rrsig_front(job.data, proof->apex), RRSIG_SIGNATURE);
		if (job.signature == NULL)
			return;
		struct sign_batch batch = { .jobs = &job, .n = 1, .should_cache = true };
		signer_look_up(&proof->signer, &batch);
		if (batch.n > 0 && charge_signature(proof) && !signer_end(&proof->signer, &batch))
			proof->has_failed = true;
	}
}

/* Copy an RRset of the in-memory zone into proof->records.
 * @param set gets the rdata of its records, in canonical form.
 * @return false if the RRset is too long. */
static bool
read_rrset(struct proof *proof, struct rrsig_set *set, const struct image_rrset *rrset)
{
	size_t len = image_emit(rrset, 0, proof->records, sizeof proof->records);

	set->type = rrset->type;
	set->ttl = rrset->ttl;
	set->n = 0;
	for (size_t at = 0; at < len && set->n < RRSIG_SET_MAX;) {
		uint8_t *rdata = proof->records + at + REPLY_RECORD_FIXED;
		size_t rdata_len = get_u16(rdata - 2);
		rrsig_lower(rrset->type, rdata, rdata_len);
		set->rdatas[set->n++] = (struct blob){ rdata, rdata_len };
		at += REPLY_RECORD_FIXED + rdata_len;
	}
	return set->n == rrset->count;
}

void
proof_sign(struct proof *proof, enum message_section section, struct blob owner,
    const struct image_rrset *rrset, uint16_t offset)
{
	struct blob rdatas[RRSIG_SET_MAX] UNINITIALIZED;
	struct rrsig_set set = { .owner = owner, .rdatas = rdatas };
	const struct placement placement = {
		.section = section, .offset = offset, .ttl = rrset->ttl
	};

	if (is_stopped(proof))
		return;
	if (read_rrset(proof, &set, rrset))
		put_rrsigs(proof, &placement, &set);
	else
		proof->has_failed = true;
}

/* Read the zone's SOA into *set and *rdata. @return the TTL of negative answers. */
static uint32_t
read_soa(struct proof *proof, struct rrsig_set *set, struct blob *rdata)
{
	struct image_rrset soa;

	*set = (struct rrsig_set){ .rdatas = rdata };
	if (image_soa(proof->version, &soa) && soa.count == 1 && read_rrset(proof, set, &soa))
		return nsec_ttl(soa.ttl, *rdata);
	proof->has_failed = true;
	return 0;
}

void
proof_sign_negative(struct proof *proof)
{
	struct rrsig_set set;
	struct blob rdata;
	const struct placement placement = { .section = SECTION_AUTHORITY,
		.offset = apex_offset(proof),
		.ttl = read_soa(proof, &set, &rdata) };

	put_rrsigs(proof, &placement, &set);
}

void
proof_note(struct proof *proof, struct blob owner)
{
	for (unsigned i = 0; i < proof->n_nsecs; i++) {
		if (blob_equal(owner_blob(&proof->nsecs[i]), owner))
			return;
	}
	ensure(proof->n_nsecs < PROOF_NSECS_MAX);
	owner_set(&proof->nsecs[proof->n_nsecs++], owner);
}

void
proof_note_absent(struct proof *proof, struct blob owner)
{
	struct owner before UNINITIALIZED;

	chain_previous(proof->version, proof->apex, owner, &before);
	proof_note(proof, owner_blob(&before));
}

/* Write the rdata of a name's NSEC into proof->records. */
static struct blob
make_nsec(struct proof *proof, struct blob owner)
{
	struct image_node node UNINITIALIZED;
	const bool is_cut = chain_is_cut(proof->version, owner);
	struct nsec_types types UNINITIALIZED;
	struct owner next UNINITIALIZED;
	struct image_rrset rrset;
	uint32_t cursor = 0;

	(void)image_find_exact(proof->version, owner, &node);
	nsec_types_init(&types, is_cut && image_rrset(&node, TYPE_NS, &rrset));
	while (image_rrset_next(&node, &cursor, &rrset))
		nsec_types_add(&types, rrset.type);
	chain_next(proof->version, proof->apex, owner, is_cut, &next);
	return (struct blob){ proof->records,
		nsec_write(proof->records, proof->apex, owner_blob(&next), &types) };
}

/* Add the NSEC of a name, and its RRSIG if the query has DO. placement.ttl is ignored. */
static void
put_nsec(struct proof *proof, struct placement placement, struct blob owner)
{
	size_t start = proof->reply->len;
	struct rrsig_set set;
	struct blob rdata;

	placement.ttl = read_soa(proof, &set, &rdata);
	if (is_stopped(proof))
		return;
	rdata = make_nsec(proof, owner);
	if (put_record(proof, &placement, TYPE_NSEC, rdata, 0) == NULL)
		return;
	if ((proof->reply->query->edns.flags & EDNS_FLAG_DO) == 0) {
		/* Charge for one signature anyway. Otherwise walking the zone without DO would cost
		 * nothing. */
		(void)charge_signature(proof);
		return;
	}
	if (placement.labels.len > 0 && start <= REPLY_POINTER_MAX) {
		placement.labels.len = 0;
		placement.offset = (uint16_t)start;
	}
	set = (struct rrsig_set){
		.owner = owner, .type = TYPE_NSEC, .ttl = placement.ttl, .rdatas = &rdata, .n = 1
	};
	put_rrsigs(proof, &placement, &set);
}

void
proof_flush(struct proof *proof)
{
	uint8_t name[RRSIG_NAME_MAX] UNINITIALIZED;

	for (unsigned i = 0; i < proof->n_nsecs; i++) {
		const struct blob owner = owner_blob(&proof->nsecs[i]);
		size_t len = rrsig_name(name, proof->apex, owner);
		const struct placement placement = { .section = SECTION_AUTHORITY,
			.labels = { name, len - proof->apex->len },
			.offset = apex_offset(proof) };
		put_nsec(proof, placement, owner);
	}
	proof->n_nsecs = 0;
}

void
proof_answer_nsec(struct proof *proof, struct blob owner, uint16_t offset)
{
	put_nsec(proof, (struct placement){ .section = SECTION_ANSWER, .offset = offset }, owner);
}
