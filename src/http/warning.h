/*
 * Converts the warnings about a request to JSON. The caller owns each result. Any thread may call
 * these functions.
 */
#ifndef HTTP_WARNING_H
#define HTTP_WARNING_H

#include "http/call.h"
#include "rules/rules.h"

/* Make a JSON string of a number or block, or return NULL if the subject has no digits. */
json_t *http_subject(struct subject subject);

/* Make a JSON array of an outcome's warnings (the schema Warnings in doc/openapi.yaml). */
json_t *http_warnings(const struct outcome *outcome);

/* Make a JSON object of one warning (the schema Warning in doc/openapi.yaml). */
json_t *http_warning(const struct warning *warning);

/* Like http_warning, but add "type": "warning", for a line of a streamed progress report. */
json_t *http_warning_line(const struct warning *warning);

#endif
