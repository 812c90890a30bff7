/*
 * Reads STIR certificates. Any thread may call this, but OpenSSL needs a
 * fraction of a millisecond for each, so the HTTP thread should not.
 */
#ifndef CRYPTO_X509_H
#define CRYPTO_X509_H

#include "base/arena.h"
#include "model/certificate.h"

/*
 * Read the certificate in a CERT record. Its signature is not verified.
 * @param out points into arena and rdata.
 * @return NULL, or why the record is not a certificate with a TNAuthList.
 */
const char *x509_read(struct certificate *out, struct arena *arena, struct blob rdata);

#endif
