/* Limits that apply to individual routes, and that GET /v1/registry also reports to clients. */
#ifndef API_ROUTE_LIMITS_H
#define API_ROUTE_LIMITS_H

enum {
	CODE_LEN = 20,    /* the length of the port codes that the API generates */
	LOGO_MAX = 16000, /* the maximum length of the data URL of the authority's logo */
};

#endif
