/*
 * A STIR certificate (RFC 8226) as the registry sees it: when it is valid, and for which carriers
 * and numbers. crypto/x509.h reads one from a CERT record. Its issuer does not matter, because only
 * the holder of a name can store a certificate there. Any thread may call these functions.
 *
 * The rdata of a CERT record (RFC 4398 2):
 *
 *	0  2  type: CERT_PKIX or CERT_IPKIX
 *	2  3  key tag and algorithm, which we ignore
 *	5     the certificate in DER, or its URL
 */
#ifndef MODEL_CERTIFICATE_H
#define MODEL_CERTIFICATE_H

#include "base/bytes.h"
#include "model/subject.h"

enum {
	CERT_PKIX = 1,
	CERT_IPKIX = 4,
	CERT_HEAD_LEN = 5,
	/* This is enough for four keys, each with an old and a new certificate during a
	 * rollover. */
	CARRIER_CERTIFICATES_MAX = 8,
};

/* An entry of the TNAuthList: a carrier, or consecutive numbers. */
struct certificate_scope {
	struct blob ocn; /* the service provider code; empty for numbers */
	struct tn first;
	uint64_t count; /* 0 for a carrier */
};

struct certificate {
	struct blob der;
	struct blob subject; /* as in RFC 2253 */
	uint64_t not_before_ms;
	uint64_t expires_ms;
	struct certificate_scope *scope;
	size_t n_scope;
};

/* Return the certificate or URL in the rdata of a CERT record. The result is empty unless the
 * record's certificate type is `type`, such as CERT_PKIX. */
struct blob cert_data(struct blob rdata, uint16_t type);

/* Whether the certificate covers the carrier with this OCN. This is false if `ocn` is empty. */
bool certificate_names_carrier(const struct certificate *certificate, struct blob ocn);

/* Whether the certificate covers this number, or at least one number of this block. */
bool certificate_names_number(const struct certificate *certificate, struct subject subject);

#endif
