/*
 * Lets a client send the answer of a GET as the body of a PATCH. An answer also
 * shows inherited values and defaults, which such a call must not store. The
 * functions run on the thread of their call.
 */
#ifndef API_WRITE_BACK_H
#define API_WRITE_BACK_H

#include "http/call.h"

/*
 * Reduce a body that has the member `id` to what the client has edited.
 * @param current what a GET answers now; it is consumed.
 * @param id the read-only member that says what the answer describes.
 * @return false: the call is refused, because the body describes something
 * else, or names another holder.
 */
bool write_back_reduce(struct http_call *call, json_t *current, const char *id);

#endif
