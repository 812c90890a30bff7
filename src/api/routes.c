/*
 * Defines the two tables of HTTP routes: that of a registrar, and that of a secondary.
 */
#include "api/routes.h"

const struct http_route api_routes[] = {
#define ROUTE(method, path, right, mode, copy, stability, parameters, body, run)                   \
	{ method, path, HTTP_##right, HTTP_##mode, HTTP_##copy, parameters, body, run },
#include "api/routes.def"
#undef ROUTE
	{ .method = NULL },
};

/* A secondary is ready whenever it answers queries. It knows no keys, so the option allow-query
 * alone decides who may look up numbers. That includes POST /v1/lookups, which needs a key at a
 * registrar. A secondary serves /v1/parse because `e164ctl show` calls that route. */
const struct http_route api_secondary_routes[] = {
	{ "GET", "/healthz", HTTP_ANYBODY, HTTP_INLINE, HTTP_LOCAL, "", NULL, http_get_health },
	{ "GET", "/readyz", HTTP_ANYBODY, HTTP_INLINE, HTTP_LOCAL, "", NULL, http_get_health },
	{ "GET", "/metrics", HTTP_MONITOR, HTTP_LONG, HTTP_LOCAL, "", NULL,
	    http_get_secondary_metrics },
	{ "GET", "/v1/numbers/{number}", HTTP_PUBLIC, HTTP_INLINE, HTTP_LOCAL,
	    "at formatted last_ported", NULL, http_get_secondary_number },
	{ "GET", "/v1/numbers/{number}/cnam", HTTP_PUBLIC, HTTP_INLINE, HTTP_LOCAL, "", NULL,
	    http_get_caller_name },
	{ "GET", "/v1/numbers/{number}/certificates", HTTP_PUBLIC, HTTP_READ, HTTP_LOCAL, "", NULL,
	    http_get_certificates },
	{ "POST", "/v1/lookups", HTTP_PUBLIC, HTTP_READ, HTTP_LOCAL, "", "numbers",
	    http_look_up_numbers },
	{ "POST", "/v1/parse", HTTP_PUBLIC, HTTP_READ, HTTP_LOCAL, "force", "text columns table",
	    http_read_list },
	{ "POST", "/v1/reload", HTTP_OPERATOR, HTTP_LONG, HTTP_LOCAL, "", NULL, http_reload },
	{ "POST", "/v1/stop", HTTP_OPERATOR, HTTP_INLINE, HTTP_LOCAL, "", NULL, http_stop },
	{ .method = NULL },
};
