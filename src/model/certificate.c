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

bool
certificate_names_number(const struct certificate *certificate, struct subject subject)
{
	const unsigned given = tn_count(subject.tn);

	for (size_t i = 0; i < certificate->n_scope; i++) {
		const struct certificate_scope *range = &certificate->scope[i];
		const unsigned len = tn_count(range->first);
		const uint64_t first = tn_to_integer(range->first);
		const bool fits = subject.is_block ? len > given : len == given;
		if (fits && first <= tn_to_integer(tn_pad(subject.tn, 9, len)) &&
		    tn_to_integer(tn_pad(subject.tn, 0, len)) < first + range->count)
			return true;
	}
	return false;
}
