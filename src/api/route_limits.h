/* The limits of single routes that GET /v1/registry also tells clients. */
#ifndef API_ROUTE_LIMITS_H
#define API_ROUTE_LIMITS_H

enum {
	CODE_LEN = 20,    /* characters of a port code that the API makes */
	LOGO_MAX = 16000, /* bytes of its data URL */
};

#endif
