/*
 * Serializes JSON as json_dumps does without flags, several times faster.
 * json_dumps was a seventh of the cost of a look-up, because it formats and
 * hashes the address of every container to detect cycles. It also leaves copies
 * of secrets in freed memory. Any thread may call this.
 */
#ifndef API_HTTP_JSON_TEXT_H
#define API_HTTP_JSON_TEXT_H

#include <jansson.h>

/* Serialize a value that has no cycle, and append a newline.
 * @param len out, bytes. @return the text with a NUL, for sec_free. */
char *http_json_text(json_t *value, size_t *len);

#endif
