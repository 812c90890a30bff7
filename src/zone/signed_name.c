/* Lists the records of a signed name, and computes the diff of two lists. */
#include "zone/signed_name.h"

#include "base/check.h"
#include "base/compiler.h"
#include "base/list_sort.h"
#include "dns/rdata.h"
#include "model/rrset.h"
#include "zone/nsec.h"
#include "zone/rrsig.h"

#include <stddef.h>

struct lister {
	struct arena *arena;
	const struct signed_zone *zone;
	struct blob owner;
	struct signed_record **end;
};

static void
append(struct lister *lister, uint16_t type, uint32_t ttl, struct blob data,
    const struct signing_key *key)
{
	struct signed_record *record = arena_alloc(lister->arena, sizeof *record);

	*record = (struct signed_record){
		.owner = lister->owner, .type = type, .ttl = ttl, .data = data, .key = key
	};
	*lister->end = record;
	lister->end = &record->next;
}

static void
append_rrsigs(struct lister *lister, struct rrsig_set *set)
{
	const struct dname *apex = lister->zone->apex;
	const struct rrsig_plan plan = rrsig_plan(&lister->zone->signing, set);

	rrsig_sort(set);
	for (unsigned i = 0; i < plan.n_keys; i++) {
		uint8_t *out = arena_alloc(lister->arena, rrsig_data_len(apex, set));
		append(lister, TYPE_RRSIG, set->ttl, rrsig_data_write(out, apex, set, &plan, i),
		    &plan.keys[i]);
	}
}

static void
append_rrset(struct lister *lister, struct rrset rrset, bool is_signed)
{
	const uint16_t type = rrset.type;
	bool is_soa = lister->owner.len == 0 && type == TYPE_SOA;
	struct blob rdatas[RRSIG_SET_MAX] UNINITIALIZED;
	struct rrsig_set set = {
		.owner = lister->owner, .type = type, .ttl = rrset.ttl, .rdatas = rdatas
	};
	struct blob rdata;

	while (rrset_next_rdata(&rrset.rdatas, &rdata)) {
		uint8_t *copy = arena_copy(lister->arena, rdata.data, rdata.len);
		rrsig_lower(type, copy, rdata.len);
		require(set.n < RRSIG_SET_MAX);
		rdatas[set.n++] = (struct blob){ copy, rdata.len };
		if (is_soa)
			put_u32(copy + rdata.len - SOA_TAIL_LEN, lister->zone->serial);
		else
			append(lister, type, set.ttl, rdata, NULL);
	}
	if (is_signed)
		append_rrsigs(lister, &set);
}

static void
append_nsec(struct lister *lister, struct blob next, const struct nsec_types *types)
{
	uint8_t bytes[NSEC_RDATA_MAX] UNINITIALIZED;
	size_t len = nsec_write(bytes, lister->zone->apex, next, types);
	struct blob rdata = { arena_copy(lister->arena, bytes, len), len };
	struct rrsig_set set = { .owner = lister->owner,
		.type = TYPE_NSEC,
		.ttl = lister->zone->nsec_ttl,
		.rdatas = &rdata,
		.n = 1 };

	append(lister, TYPE_NSEC, set.ttl, rdata, NULL);
	append_rrsigs(lister, &set);
}

struct signed_record *
signed_name_list(
    struct arena *arena, const struct signed_zone *zone, const struct signed_name *name)
{
	struct signed_record *list = NULL;
	struct lister lister = { arena, zone, name->owner, &list };
	struct nsec_types types UNINITIALIZED;
	struct rrset rrset;

	bool is_delegation = name->is_cut && rrset_find(name->rrsets, TYPE_NS, &rrset);
	nsec_types_init(&types, is_delegation);
	for (struct blob rest = name->rrsets; rrset_next(&rest, &rrset);) {
		nsec_types_add(&types, rrset.type);
		append_rrset(&lister, rrset,
		    !name->is_occluded && (!is_delegation || rrset.type == TYPE_DS));
	}
	if (name->rrsets.len > 0 && !name->is_occluded)
		append_nsec(&lister, name->next, &types);
	return list;
}

static int
compare(const void *left, const void *right)
{
	const struct signed_record *a = left;
	const struct signed_record *b = right;

	if (a->type != b->type)
		return a->type < b->type ? -1 : 1;
	if (a->ttl != b->ttl)
		return a->ttl < b->ttl ? -1 : 1;
	return blob_compare(a->data, b->data);
}

struct signed_record *
signed_name_subtract(struct signed_record *list, struct signed_record *other)
{
	const size_t next = offsetof(struct signed_record, next);

	list = list_sort(list, next, compare);
	other = list_sort(other, next, compare);
	for (struct signed_record **at = &list; *at != NULL && other != NULL;) {
		int order = compare(*at, other);
		if (order < 0)
			at = &(*at)->next;
		else if (order > 0)
			other = other->next;
		else
			*at = (*at)->next;
	}
	return list;
}
