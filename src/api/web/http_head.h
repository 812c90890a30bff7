/*
 * The head of an HTTP request: method, target and the few headers that
 * e164-web looks at. HTTP/1.1 heads are read here, strictly (RFC 9112): what
 * two programs could understand in different ways is refused. HTTP/2 heads
 * come from nghttp2, one header at a time. Any thread may call these functions.
 */
#ifndef API_WEB_HTTP_HEAD_H
#define API_WEB_HTTP_HEAD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	REQUEST_HEAD_MAX = 8192,   /* bytes */
	REQUEST_TARGET_CAP = 4096, /* bytes of path and query, with NUL */
	REQUEST_NAME_CAP = 272,    /* bytes of a host or an origin, with NUL */
};

enum request_method {
	REQUEST_GET,
	REQUEST_HEAD,
	REQUEST_POST,
	REQUEST_OTHER,
};

struct http_head {
	enum request_method method;
	char target[REQUEST_TARGET_CAP]; /* the path; the query follows it */
	size_t query_at;                 /* in target, behind "?"; 0: none */
	char host[REQUEST_NAME_CAP];
	char origin[REQUEST_NAME_CAP]; /* "": no page sends this */
	char type[64];                 /* of the body, without parameters */
	char tags[256];                /* If-None-Match */
	char scheme[8];                /* of X-Forwarded-Proto */
	char client[48];               /* last entry of X-Forwarded-For */
	size_t head_len;               /* bytes of names and values */
	uint64_t body_len;             /* bytes; HTTP/2: 0 if it is not said */
	bool has_body_len;
	bool has_authority;  /* HTTP/2: the host came as :authority */
	bool is_encoded;     /* the body is compressed */
	bool accepts_gzip;   /* the client reads compressed answers */
	bool wants_continue; /* it waits for "100 Continue" */
	bool is_http10;      /* HTTP/1.0 */
	bool must_close;     /* HTTP/1: the connection ends with the answer */
	/* Why the request is refused; status 0: it is not. */
	unsigned status;
	const char *why;
};

/*
 * Read the head of an HTTP/1 request.
 * @param data what has come of the connection's next request.
 * @return bytes of the whole head, and out is complete, or out->status says why
 * it is refused; 0: the head is not whole yet.
 */
size_t http_head_read(struct http_head *out, const char *data, size_t len);

/*
 * Take one header of a request. A wrong one sets request->status.
 * @param name in lower case, or an HTTP/2 name such as ":path".
 */
void http_head_add(struct http_head *request, const char *name, size_t name_len,
    const char *value, size_t value_len);

/* Check that nothing is missing, once all headers were taken. */
void http_head_end(struct http_head *request);

#endif
