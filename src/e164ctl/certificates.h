/*
 * Certificates that sign calls (RFC 8226): takes them from files, and prints
 * what the registrar says of them.
 */
#ifndef E164CTL_CERTIFICATES_H
#define E164CTL_CERTIFICATES_H

#include "e164ctl/tool.h"

#include <jansson.h>

/*
 * Get the first certificate of a PEM file, which in a chain is the signer's.
 * The rest must not be sent: it may hold the private key.
 * @return a string, for json_decref; NULL with reason.
 */
json_t *certificates_load_first(const char *path, struct reason *reason);

/* Print the member `certificates` of a number or carrier, if it has any. */
void certificates_print(const json_t *owner, bool has_fingerprints);

#endif
