/*
 * Loads the certificates with which calls are signed (STIR, RFC 8226) from files, and prints the
 * registrar's description of stored ones.
 */
#ifndef E164CTL_INPUT_CERTIFICATES_H
#define E164CTL_INPUT_CERTIFICATES_H

#include "e164ctl/tool.h"

#include <jansson.h>

/*
 * Get the first certificate of a PEM file, which in a chain is the signer's. The rest of the file
 * must not be sent to the registrar, because it may hold the private key.
 * @return a JSON string, which the caller frees with json_decref; or NULL, with `reason` set.
 */
json_t *certificates_load_first(const char *path, struct reason *reason);

/* Print the member `certificates` of a number or carrier, if it has any. */
void certificates_print(const json_t *owner, bool has_fingerprints);

#endif
