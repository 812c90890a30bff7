/*
 * The STIR certificates of numbers and carriers in the API. Reading one is slow
 * (crypto/x509.h).
 */
#ifndef API_NUMBERS_CERTIFICATES_H
#define API_NUMBERS_CERTIFICATES_H

#include "http/call.h"

/* Encode a certificate as PEM (RFC 7468 5). The caller frees the text. */
char *certificate_pem(struct blob der);

/* Describe the certificates among the records of a name, without links.
 * @return an array of the schema Certificate. */
json_t *certificates_describe(struct arena *arena, struct blob rrsets);

/* Turn the body's `certificates`, if any, into changes of a carrier's name, and
 * replace that member with its form in the answer.
 * @return false: the call is refused. */
bool certificates_change(struct http_call *call, struct blob owner);

#endif
