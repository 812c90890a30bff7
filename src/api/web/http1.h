/*
 * The requests of a connection that speaks HTTP/1.1. The thread that runs the
 * loop.
 */
#ifndef API_WEB_HTTP1_H
#define API_WEB_HTTP1_H

#include "api/web/http_client.h"

/* Begin. @return to be given to http1_close. */
struct http1 *http1_open(struct http_client *http_client);

/* Give up the requests that are under way. NULL is allowed. */
void http1_close(struct http1 *http1);

/* Read the bytes that have come. */
void http1_on_input(struct http1 *http1);

/* Queue more, because the client has taken most of what was queued. */
void http1_on_sent(struct http1 *http1);

/* The head of a request has not come in time: answer 408.
 * @return false: none of it has come, so close the connection. */
bool http1_on_late(struct http1 *http1);

#endif
