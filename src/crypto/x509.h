/*
 * Reads STIR certificates (RFC 8226). Any thread may call these functions, but the HTTP thread
 * should not, because OpenSSL needs a fraction of a millisecond for each certificate.
 */
#ifndef CRYPTO_X509_H
#define CRYPTO_X509_H

#include "base/arena.h"
#include "model/certificate.h"

/*
 * Check that a certificate has a key on the named curve P-256. Call this before
 * OpenSSL sees untrusted DER: it decodes the key while it parses, and a crafted
 * curve makes that a thousand times slower.
 * @return NULL, or why the certificate is refused.
 */
const char *x509_check_key(struct blob der);

/*
 * Read the certificate in a CERT record. Its signature is not verified.
 * @param out points into arena and rdata.
 * @return NULL, or why the record is not a certificate with a P-256 key and a TNAuthList.
 */
const char *x509_read(struct certificate *out, struct arena *arena, struct blob rdata);

#endif
