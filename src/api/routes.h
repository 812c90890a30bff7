/*
 * The routes of the API, from routes.def. api/http/call.h says what a route
 * does, and on which thread.
 */
#ifndef API_ROUTES_H
#define API_ROUTES_H

#include "api/http/call.h"

/* Ends each refusal of a path or method. */
#define HTTP_COMMON_CALLS                                                                          \
	"common calls: GET or PATCH /v1/numbers/NUMBER; GET /v1/numbers, /v1/available, "          \
	"/v1/events, "                                                                             \
	"/v1/carriers, /v1/pools, /v1/keys, /v1/login, /v1/status, /healthz; POST /v1/numbers, "   \
	"/v1/numbers/release, /v1/ports, /v1/imports, /v1/undo; /v1/openapi.json lists all"

/* The table, for struct http_env. */
extern const struct http_route api_routes[];

/* The function of each row. doc/openapi.yaml documents them. */
#define ROUTE(method, path, right, mode, copy, stability, parameters, body, run)                   \
	void run(struct http_call *call);
#include "api/routes.def"
#undef ROUTE

#endif
