/* The parameter `q` of lists, which finds a part of a text. Any thread may call these functions. */
#ifndef API_NUMBERS_SEARCH_TEXT_H
#define API_NUMBERS_SEARCH_TEXT_H

#include "http/call.h"

/* Prepare what is searched for: fold its case, and drop its accents.
 * @param search in and out, then in the call's arena; NULL stays NULL.
 * @return false: the call is refused. */
bool search_text_fold(struct http_call *call, const char **search);

/* Whether a text contains a part. @param part from search_text_fold. */
bool search_text_is_in(struct blob text, const char *part);

#endif
