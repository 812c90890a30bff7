/*
 * The warnings of an outcome as JSON. The caller owns each result. Any thread
 * may call these functions.
 */
#ifndef HTTP_WARNING_H
#define HTTP_WARNING_H

#include "http/call.h"
#include "rules/rules.h"

/* A number or block as a string; NULL if the subject has no digits. */
json_t *http_subject(struct subject subject);

/* The schema Warnings of doc/openapi.yaml. */
json_t *http_warnings(const struct outcome *outcome);

/* The schema Warning. */
json_t *http_warning(const struct warning *warning);

/* One warning as a line of a progress stream. */
json_t *http_warning_line(const struct warning *warning);

#endif
