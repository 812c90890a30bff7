/*
 * Lets a client GET an object, edit it, and send the whole of it back as the body of a PATCH. Such
 * a body also contains inherited values and defaults, which the PATCH must not store. So the body
 * is first reduced to what the client has edited. This runs on the thread of the call.
 */
#ifndef API_WRITE_BACK_H
#define API_WRITE_BACK_H

#include "http/call.h"

/*
 * Remove from call->body all read-only members, and all values that the client has not edited. Call
 * this if the body has the member that `id` names, because such a body came from a GET.
 * @param current what a GET answers now; it is consumed.
 * @param id the name of the read-only member that identifies the thing described, such as "number".
 * @return false: the call is refused, because the body describes another object than the path does,
 * or names a carrier that is not the holder.
 */
bool write_back_reduce(struct http_call *call, json_t *current, const char *id);

#endif
