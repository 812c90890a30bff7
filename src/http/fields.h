/*
 * Parses header fields of a request, on the thread that has the call. A route
 * that reads only sets its ETag: the core evaluates the preconditions.
 */
#ifndef HTTP_FIELDS_H
#define HTTP_FIELDS_H

#include "http/call.h"

/* All lines of a field, joined by commas in the call's arena; or NULL. */
const char *http_header_list(struct http_call *call, const char *name);

/* Whether a field's value is this word or media type, ignoring case and
 * parameters. @param value may be NULL. */
bool http_value_is(const char *value, const char *word);

/* Whether Accept prefers this media type to JSON. */
bool http_accepts(struct http_call *call, const char *type);

/* Whether Accept-Encoding allows gzip. */
bool http_accepts_gzip(struct http_call *call);

/*
 * Take the next entity tag from a list. A weak tag counts as a strong one,
 * because a proxy that compresses an answer makes its tag weak.
 * @param out the tag without its quotation marks. @return false at the end.
 */
bool http_next_etag(const char **list, struct blob *out);

/* Describe the values that differ, each as [old, new]. Both arguments are consumed.
 * @return a new object. */
json_t *http_changes(json_t *before, json_t *after);

#endif
