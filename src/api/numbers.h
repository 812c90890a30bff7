/*
 * Shared by the routes that read and change numbers. The functions run on the
 * thread of their call.
 */
#ifndef API_NUMBERS_H
#define API_NUMBERS_H

#include "api/http/call.h"

/* --- number_lookup.c */

/* Describe a carrier by the schema CarrierName. @return a new object. */
json_t *http_describe_carrier(struct http_call *call,
    const struct image_version *version, struct blob ocn);

#endif
