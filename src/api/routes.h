/*
 * The routes of the API, from routes.def. http/call.h says what a route
 * does, and on which thread.
 */
#ifndef API_ROUTES_H
#define API_ROUTES_H

#include "http/call.h"

/* The table, for struct http_env. */
extern const struct http_route api_routes[];

/* The function of each row. doc/openapi.yaml documents them. */
#define ROUTE(method, path, right, mode, copy, stability, parameters, body, run)                   \
	void run(struct http_call *call);
#include "api/routes.def"
#undef ROUTE

#endif
