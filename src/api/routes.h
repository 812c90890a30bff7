/*
 * The routes of the API, from routes.def. http/call.h explains what a route's handler must do, and
 * on which thread it runs.
 */
#ifndef API_ROUTES_H
#define API_ROUTES_H

#include "http/call.h"

/* A registrar's table of routes, for struct http_env. */
extern const struct http_route api_routes[];

/* The few routes that a secondary serves, and its advice to a client that calls any other. */
extern const struct http_route api_secondary_routes[];
#define API_SECONDARY_ADVICE                                                                       \
	"this is a secondary, and that needs a registrar: send it to one. To check a "             \
	"secondary, use 'e164ctl wait' or 'e164ctl metrics'"

/* A secondary's handlers for GET /v1/numbers/{number} and GET /metrics. */
void http_get_secondary_number(struct http_call *call);
void http_get_secondary_metrics(struct http_call *call);

/* Declare the handler of each row of routes.def. doc/openapi.yaml documents them. */
#define ROUTE(method, path, right, mode, copy, stability, parameters, body, run)                   \
	void run(struct http_call *call);
#include "api/routes.def"
#undef ROUTE

#endif
