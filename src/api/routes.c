/*
 * Makes the table of routes.
 */
#include "api/routes.h"

const struct http_route api_routes[] = {
#define ROUTE(method, path, right, mode, copy, stability, parameters, body, run)                   \
	{ method, path, HTTP_##right, HTTP_##mode, HTTP_##copy, parameters, body, run },
#include "api/routes.def"
#undef ROUTE
	{ .method = NULL },
};

/* A secondary is ready whenever it answers queries. */
const struct http_route api_secondary_routes[] = {
	{ "GET", "/healthz", HTTP_ANYBODY, HTTP_INLINE, HTTP_LOCAL, "", NULL, http_get_health },
	{ "GET", "/readyz", HTTP_ANYBODY, HTTP_INLINE, HTTP_LOCAL, "", NULL, http_get_health },
	{ "GET", "/metrics", HTTP_MONITOR, HTTP_LONG, HTTP_LOCAL, "", NULL,
	    http_get_secondary_metrics },
	{ "POST", "/v1/reload", HTTP_OPERATOR, HTTP_LONG, HTTP_LOCAL, "", NULL, http_reload },
	{ "POST", "/v1/stop", HTTP_OPERATOR, HTTP_INLINE, HTTP_LOCAL, "", NULL, http_stop },
	{ .method = NULL },
};
