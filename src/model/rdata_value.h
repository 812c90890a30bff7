/*
 * These functions make rdata for NAPTR, CERT and LOC records from the values that a client gives to
 * the API. They check only the syntax; src/rules checks what the record means. Any thread may call
 * these functions.
 *
 * Each returns NULL, or what is wrong with the value. If the rdata is too long, it sets the flag
 * `bad` of the writer.
 */
#ifndef MODEL_RDATA_VALUE_H
#define MODEL_RDATA_VALUE_H

#include "base/bytes.h"

/* The size of a buffer for the rdata, in bytes. No carrier may store more at a number or block. */
enum { RDATA_VALUE_MAX = 4096 };

/* Write NAPTR rdata from the six fields of a zone file (RFC 3403 4.1). ENUM has no use for a
 * replacement, so it must be ".". */
const char *naptr_from_text(struct writer *out, const char *text);

/* Write CERT rdata from one certificate in PEM, or an https URL (RFC 4398 2.1). */
const char *cert_from_text(struct writer *out, const char *text);

/* Write LOC rdata from degrees north and east, with the default precision (RFC 1876 3). */
const char *loc_from_degrees(struct writer *out, double latitude, double longitude);

#endif
