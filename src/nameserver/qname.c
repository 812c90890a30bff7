/*
 * Converts query names to owner form: labels in reverse order and lower case.
 * This runs for every query.
 */
#include "nameserver/qname.h"

#include "dns/tn.h"
#include "model/scope.h"

#include <string.h>

/* Whether the bytes equal the apex, ignoring case. */
static bool
ends_with_apex(const uint8_t *tail, const struct dname *apex)
{
	/* Try memcmp first, because it is faster and the case nearly always matches too. */
	return memcmp(tail, apex->bytes, apex->len) == 0 || dns_equal(tail, apex->bytes, apex->len);
}

/* Copy labels in reverse order and lower case.
 * @return their count, or 0 if the first owner_len bytes of `wire` end in the middle of a label. */
static unsigned
reverse_labels(uint8_t *owner, const uint8_t *wire, size_t owner_len)
{
	size_t at = owner_len;
	unsigned n = 0;

	while (at > 0) {
		size_t step = 1u + wire[0];
		if (step > at)
			return 0;
		n++;
		at -= step;
		owner[at] = wire[0];
		for (size_t i = 1; i < step; i++)
			owner[at + i] = dns_lower(wire[i]);
		wire += step;
	}
	return n;
}

/* The fast path of query_name_make, for a name that is a number, as nearly all are. @return false
 * if the name is not a number. */
static bool
make_number(struct query_name *out, const uint8_t *wire, size_t owner_len)
{
	const unsigned n = (unsigned)owner_len / 2;
	uint64_t nibbles = 0;

	if (owner_len % 2 != 0 || n > TN_DIGITS_MAX)
		return false;
	for (size_t at = 0; at < owner_len; at += 2) {
		const unsigned digit = get_u16(wire + at) - (1u << 8 | '0');
		if (digit > 9)
			return false;
		memcpy(out->owner + owner_len - 2 - at, wire + at, 2);
		nibbles |= (uint64_t)digit << 2 * at;
	}
	out->n_below = (uint8_t)n;
	out->qname = (struct qname){ .owner = { out->owner, owner_len },
		.tn = tn_of_nibbles(nibbles, n),
		.n_labels = (uint8_t)n,
		.n_digits = (uint8_t)n };
	return true;
}

bool
query_name_make(struct query_name *out, const uint8_t *wire, size_t len, const struct dname *apex)
{
	if (len < apex->len || !ends_with_apex(wire + len - apex->len, apex))
		return false;
	size_t owner_len = len - apex->len;
	if (apex->n_digits == 0 && make_number(out, wire, owner_len))
		return true;
	unsigned n_labels = reverse_labels(out->owner, wire, owner_len);
	if (owner_len > 0 && n_labels == 0)
		return false;
	out->n_below = (uint8_t)n_labels;
	if (apex->n_digits > 0) {
		size_t whole_len = owner_add_digits(out->owner, owner_len, apex);
		n_labels += whole_len > owner_len ? apex->n_digits : 0u;
		owner_len = whole_len;
	}
	out->qname.owner.data = out->owner;
	out->qname.owner.len = owner_len;
	out->qname.n_labels = (uint8_t)n_labels;
	(void)e164_name_read(&out->qname.tn, out->owner, owner_len);
	out->qname.n_digits = (uint8_t)tn_count(out->qname.tn);
	return true;
}

bool
query_name_is_whois(const struct query_name *name)
{
	return name->qname.n_digits == 0 && /* fast path: most names are numbers */
	    owner_is_at_or_below(name->qname.owner, whois_subtree);
}
