/*
 * Shared by the routes that read and change numbers. The functions run on the
 * thread of their call.
 */
#ifndef API_NUMBERS_H
#define API_NUMBERS_H

#include "api/http/call.h"

/* The members of the schema Values. */
#define HTTP_VALUES "properties subscriber pin locks current_pin"

/* --- number_values.c */

/* Get a string that fits into a TXT record. @param field its JSON pointer.
 * @return NULL: the call is refused. */
const char *http_read_string(struct http_call *call, const json_t *value,
    const char *field);

/* Add the records for an object of the schema Values.
 * @param field its JSON pointer. @return false: the call is refused. */
bool http_add_values(struct http_call *call, json_t *values, const char *field);

/* --- number_lookup.c */

/* Describe a carrier by the schema CarrierName. @return a new object. */
json_t *http_describe_carrier(struct http_call *call,
    const struct image_version *version, struct blob ocn);

/* Describe the holder of call->subject likewise. NULL: it has none. */
json_t *http_describe_holder(struct http_call *call,
    const struct image_version *version);

/* Whether call->subject has NAPTR records for services other than SIP. */
bool http_has_other_services(struct http_call *call);

#endif
