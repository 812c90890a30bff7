/*
 * Answers with a list of flat JSON objects: a page of them, or all as CSV if
 * the client accepts that. The first column identifies a row, and serves as the
 * cursor. Not for HTTP_INLINE.
 */
#ifndef API_REGISTRY_ROWS_H
#define API_REGISTRY_ROWS_H

#include "http/call.h"

struct rows {
	struct http_call *call;
	const char *const *columns; /* the last one is NULL */
	const char *cursor;         /* the list begins after it; or NULL */
	size_t limit;
	json_t *items;
	bool has_more;
	FILE *csv; /* NULL: the answer is JSON */
};

/* Read `limit` and `cursor`. @return false: the call is refused. Otherwise call
 * rows_end. */
bool rows_begin(struct rows *out, struct http_call *call, const char *const *columns);

/* Add a row, which is consumed. @return false: add no more. */
bool rows_add(struct rows *rows, json_t *row);

/* Set the answer: the list, or the problem if status is not OK. */
void rows_end(struct rows *rows, enum status status, const struct reason *reason);

#endif
