/* Substring search for the query parameter `q` of the API's listings. Any thread may call these
 * functions. */
#ifndef API_NUMBERS_SEARCH_TEXT_H
#define API_NUMBERS_SEARCH_TEXT_H

#include "http/call.h"

/*
 * Prepare a search string by folding its case and dropping its accents.
 * @param search is replaced with a folded copy, which is in the call's arena. A NULL string stays
 * NULL.
 * @return false if the call has been refused.
 */
bool search_text_fold(struct http_call *call, const char **search);

/* Whether `text` contains `part`, ignoring case and accents.
 * @param part must have been prepared with search_text_fold. */
bool search_text_is_in(struct blob text, const char *part);

/* A quick test on bytes that contain several texts. If it fails, search_text_is_in fails for each
 * of those texts. */
bool search_text_may_be_in(struct blob bytes, const char *part);

#endif
