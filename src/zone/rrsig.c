/* Builds the canonical input of an RRSIG (RFC 4034 3.1.8.1). */
#include "zone/rrsig.h"

#include "base/check.h"
#include "base/compiler.h"
#include "dns/rdata.h"
#include "model/rollover_schedule.h"

struct rrsig_plan
rrsig_plan(const struct signing *signing, const struct rrsig_set *set)
{
	uint32_t signed_tick = rollover_turn(signing, rollover_bucket(set->owner));
	/* The expiration time wraps around at 2^32 seconds (RFC 4034 3.1.5). */
	uint32_t expiration_s = (signed_tick + SIGNING_VALID) * SIGNING_TICK_S;

	/* All keys sign the key RRsets at the apex, because the parent may have the DS record of
	 * either key. */
	if (set->owner.len == 0 && signing_is_key_type(set->type))
		return (struct rrsig_plan){ signing->keys, signing->n_keys, signing->inception_s,
			expiration_s };
	return (struct rrsig_plan){ rollover_key(signing, signed_tick), 1,
		rollover_inception_s(signed_tick), expiration_s };
}

size_t
rrsig_name(uint8_t out[RRSIG_NAME_MAX], const struct dname *apex, struct blob owner)
{
	owner = owner_below_apex(owner, apex->n_digits);
	for (size_t at = 0; at < owner.len;) {
		size_t step = 1u + owner.data[at];
		memcpy(out + owner.len - at - step, owner.data + at, step);
		at += step;
	}
	for (size_t i = 0; i < apex->len; i++)
		out[owner.len + i] = dns_lower(apex->bytes[i]);
	return owner.len + apex->len;
}

void
rrsig_lower(uint16_t type, uint8_t *rdata, size_t len)
{
	struct rdata_field field;

	if (!rdata_has_names(type))
		return;
	struct rdata_walk walk = rdata_walk_make(type, (struct blob){ rdata, len });
	while (rdata_next_field(&walk, &field)) {
		if (field.letter != 'N' && field.letter != 'n')
			continue;
		uint8_t *name = rdata + (field.data.data - rdata);
		for (size_t i = 0; i < field.data.len; i++)
			name[i] = dns_lower(name[i]);
	}
}

void
rrsig_sort(struct rrsig_set *set)
{
	/* Use insertion sort, because the records are few and nearly always in order. */
	for (size_t i = 1; i < set->n; i++) {
		const struct blob rdata = set->rdatas[i];
		size_t at = i;
		for (; at > 0 && blob_compare(set->rdatas[at - 1], rdata) > 0; at--)
			set->rdatas[at] = set->rdatas[at - 1];
		set->rdatas[at] = rdata;
	}
}

size_t
rrsig_data_len(const struct dname *apex, const struct rrsig_set *set)
{
	size_t head_len =
	    owner_below_apex(set->owner, apex->n_digits).len + apex->len + RRSIG_RECORD_HEAD;
	size_t len = (size_t)SIGNING_PUBLIC_LEN + RRSIG_FIXED + apex->len;

	for (size_t i = 0; i < set->n; i++)
		len += head_len + set->rdatas[i].len;
	return len;
}

/* Return the Labels field of an RRSIG, in which neither the root nor a leading '*' counts (RFC 4034
 * 3.1.3). */
static uint8_t
count_labels(const uint8_t *name)
{
	uint8_t n = 0;

	if (name[0] == 1 && name[1] == '*')
		name += 2;
	for (; name[0] != 0; name += 1u + name[0])
		n++;
	return n;
}

struct blob
rrsig_data_write(uint8_t *out, const struct dname *apex, const struct rrsig_set *set,
    const struct rrsig_plan *plan, unsigned which)
{
	const struct signing_key *key = &plan->keys[which];
	uint8_t name[RRSIG_NAME_MAX] UNINITIALIZED;
	size_t name_len = rrsig_name(name, apex, set->owner);
	struct writer w = writer_make(out, rrsig_data_len(apex, set));

	write_bytes(&w, key->public, sizeof key->public);
	write_u16(&w, set->type);
	write_u8(&w, SIGNING_ALGORITHM);
	write_u8(&w, count_labels(name));
	write_u32(&w, set->ttl);
	write_u32(&w, plan->expiration_s);
	write_u32(&w, plan->inception_s);
	write_u16(&w, key->tag);
	write_bytes(&w, name + name_len - apex->len, apex->len);
	for (size_t i = 0; i < set->n; i++) {
		write_bytes(&w, name, name_len);
		write_u16(&w, set->type);
		write_u16(&w, CLASS_IN);
		write_u32(&w, set->ttl);
		write_u16(&w, (uint16_t)set->rdatas[i].len);
		write_bytes(&w, set->rdatas[i].data, set->rdatas[i].len);
	}
	ensure(!w.bad && w.pos == w.end);
	return (struct blob){ out, writer_len(&w) };
}
