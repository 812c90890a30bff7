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
