/* Substring search for the parameter `q` of lists. Any thread may call these functions. */
#ifndef API_NUMBERS_SEARCH_TEXT_H
#define API_NUMBERS_SEARCH_TEXT_H

#include "http/call.h"

/*
 * Prepare a search string by folding its case and dropping its accents.
 * @param search in and out. The folded copy is in the call's arena. A NULL string stays NULL.
 * @return false: the call is refused.
 */
bool search_text_fold(struct http_call *call, const char **search);

/* Whether `text` contains `part`, ignoring case and accents. @param part from search_text_fold. */
bool search_text_is_in(struct blob text, const char *part);

#endif
