/*
 * Parses header fields of a request, on the thread that has the call. A GET route need not look at
 * If-Match or If-None-Match. It just sets the ETag of its answer, and the HTTP core evaluates those
 * preconditions.
 */
#ifndef HTTP_FIELDS_H
#define HTTP_FIELDS_H

#include "http/call.h"

/* Return the values of all header lines with this name, joined by commas, in the call's arena. The
 * result is NULL if the request has no such line. */
const char *http_header_list(struct http_call *call, const char *name);

/* Whether a field's value is this word or media type, ignoring case and
 * parameters. @param value may be NULL. */
bool http_value_is(const char *value, const char *word);

/* Whether Accept prefers this media type to JSON. */
bool http_accepts(struct http_call *call, const char *type);

/* Whether the header field Prefer (RFC 7240) lists this preference. */
bool http_prefers(struct http_call *call, const char *preference);

/* Whether Accept-Encoding allows gzip. */
bool http_accepts_gzip(struct http_call *call);

/*
 * Take the next entity tag from a list. A weak tag counts as a strong one,
 * because a proxy that compresses an answer makes its tag weak.
 * @param out the tag without its quotation marks. @return false at the end.
 */
bool http_next_etag(const char **list, struct blob *out);

/* Compare two JSON objects, and return a new object that has [old, new] for each member that
 * differs. A missing value is null. Both arguments are consumed. */
json_t *http_changes(json_t *before, json_t *after);

#endif
