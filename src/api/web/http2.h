/*
 * The requests of a connection that speaks HTTP/2. The thread that runs the
 * loop.
 */
#ifndef API_WEB_HTTP2_H
#define API_WEB_HTTP2_H

#include "api/web/http_client.h"

/* Begin. @return to be given to http2_close. */
struct http2 *http2_open(struct http_client *http_client);

/* Give up the requests that are under way. NULL is allowed. */
void http2_close(struct http2 *http2);

/* Read the bytes that have come.
 * @return false: they are not HTTP/2, so close the connection. */
bool http2_on_input(struct http2 *http2);

/* Queue more, because the client has taken most of what was queued. */
void http2_on_sent(struct http2 *http2);

#endif
