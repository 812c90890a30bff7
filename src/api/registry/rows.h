/*
 * Answers with a list of flat JSON objects: one page of them, or all of them as CSV if the client
 * accepts that. The first column identifies a row, and serves as the cursor. A route that runs on
 * the HTTP thread (HTTP_INLINE) must not use these functions.
 */
#ifndef API_REGISTRY_ROWS_H
#define API_REGISTRY_ROWS_H

#include "http/call.h"

struct rows {
	struct http_call *call;
	const char *const *columns; /* ends with NULL */
	const char *cursor;         /* the list begins after this row; NULL on the first page */
	size_t limit;
	json_t *items;
	bool has_more;
	FILE *csv; /* NULL if the answer is JSON */
};

/* Begin a list, and read the parameters `limit` and `cursor`. The caller must skip the rows up to
 * the cursor itself, and finally call rows_end.
 * @return false: the call is refused, so do not call rows_end. */
bool rows_begin(struct rows *out, struct http_call *call, const char *const *columns);

/* Add a row, which is consumed.
 * @return false: add no more, because the page is full or the CSV stream has to stop. */
bool rows_add(struct rows *rows, json_t *row);

/* Answer the call with the list, or with an error if `status` is not OK. */
void rows_end(struct rows *rows, enum status status, const struct reason *reason);

#endif
