/*
 * Lets a client send the answer of a GET as the body of a PATCH. An answer also
 * shows inherited values and defaults, which such a call must not store. The
 * functions run on the thread of their call.
 */
#ifndef API_WRITE_BACK_H
#define API_WRITE_BACK_H

#include "http/call.h"

/*
 * Remove from call->body all read-only members, and all values that the client has not edited. Call
 * this if the body has the member `id`, which marks it as the answer of a GET.
 * @param current what a GET answers now; it is consumed.
 * @param id the name of the read-only member that identifies the thing described, such as "number".
 * @return false: the call is refused, because the body describes something else, or names another
 * holder.
 */
bool write_back_reduce(struct http_call *call, json_t *current, const char *id);

#endif
