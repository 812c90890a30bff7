/* Limits that apply to individual routes, and that GET /v1/registry also reports to clients. */
#ifndef API_ROUTE_LIMITS_H
#define API_ROUTE_LIMITS_H

enum {
	CODE_LEN = 20,    /* characters of a port code that the API makes */
	LOGO_MAX = 16000, /* bytes in the data URL of the authority's logo */
};

#endif
