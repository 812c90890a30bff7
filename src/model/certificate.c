/*
 * Compares the scope of a certificate with carriers and numbers (RFC 8226 9).
 */
#include "model/certificate.h"

struct blob
cert_data(struct blob rdata, uint16_t type)
{
	if (rdata.len <= CERT_HEAD_LEN || get_u16(rdata.data) != type)
		return (struct blob){ .len = 0 };
	return (struct blob){ rdata.data + CERT_HEAD_LEN, rdata.len - CERT_HEAD_LEN };
}

bool
certificate_names_carrier(const struct certificate *certificate, struct blob ocn)
{
	for (size_t i = 0; i < certificate->n_scope && ocn.len > 0; i++) {
		if (blob_equal(certificate->scope[i].ocn, ocn))
			return true;
	}
	return false;
}

/* The value of a prefix that is filled up to `len` digits with one digit. */
static uint64_t
padded(struct tn prefix, unsigned len, unsigned digit)
{
	uint64_t value = 0;

	for (unsigned i = 0; i < len; i++)
		value = 10 * value + (i < tn_count(prefix) ? tn_digit(prefix, i) : digit);
	return value;
}

bool
certificate_names_number(const struct certificate *certificate, struct subject subject)
{
	const unsigned given = tn_count(subject.tn);

	for (size_t i = 0; i < certificate->n_scope; i++) {
		const struct certificate_scope *range = &certificate->scope[i];
		const unsigned len = tn_count(range->first);
		const uint64_t first = padded(range->first, len, 0);
		const bool fits = subject.is_block ? len > given : len == given;
		if (fits && first <= padded(subject.tn, len, 9) &&
		    padded(subject.tn, len, 0) < first + range->count)
			return true;
	}
	return false;
}
