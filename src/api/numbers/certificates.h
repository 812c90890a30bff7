/* Describes and changes the STIR certificates of numbers and carriers. Parsing a certificate is
 * slow (crypto/x509.h). */
#ifndef API_NUMBERS_CERTIFICATES_H
#define API_NUMBERS_CERTIFICATES_H

#include "http/call.h"

/* Encode a certificate as PEM (RFC 7468 5). The caller frees the text. */
char *certificate_pem(struct blob der);

/*
 * Describe the certificates among the records of a name. CERT records that only link to a
 * certificate are left out.
 * @return a new JSON array, whose elements follow the API schema Certificate.
 */
json_t *certificates_describe(struct arena *arena, struct blob rrsets);

/*
 * If the call's JSON body has the member `certificates`, add changes to the call's request that
 * replace the CERT records at `owner`, a carrier's name. This also overwrites that member of the
 * body with descriptions of the new certificates, in the form in which the answer shows them.
 * @return false if the call has been refused.
 */
bool certificates_change(struct http_call *call, struct blob owner);

#endif
