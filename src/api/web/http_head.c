/*
 * Reads heads of HTTP requests. See http_head.h.
 */
#include "api/web/http_head.h"

#include <string.h>
#include <strings.h>

enum { LENGTH_DIGITS = 9 }; /* far above every limit, and below 2^32 */

static const char too_long[] = "The head of a request has at most 8192 bytes.";

static void
refuse(struct http_head *request, unsigned status, const char *why)
{
	if (request->status != 0)
		return; /* the first reason counts */
	request->status = status;
	request->why = why;
}

/* --- headers */

static bool
is(const char *name, size_t len, const char *wanted)
{
	return len == strlen(wanted) && strncasecmp(name, wanted, len) == 0;
}

/* Copy a value that may stand there only once. */
static void
set_once(struct http_head *request, char *out, size_t cap, const char *value,
    size_t len)
{
	if (out[0] != '\0')
		refuse(request, 400, "A header stands there twice.");
	else if (len >= cap)
		refuse(request, 431, "A header is too long.");
	else
		memcpy(out, value, len);
}

/* Copy the last entry of a list: the server in front of us has added it. */
static void
set_last(char *out, size_t cap, const char *value, size_t len)
{
	size_t from = len;

	while (from > 0 && value[from - 1] != ',' && value[from - 1] != ' ')
		from--;
	memset(out, 0, cap);
	if (len - from < cap)
		memcpy(out, value + from, len - from);
}

static void
parse_method(struct http_head *request, const char *value, size_t len)
{
	request->method = is(value, len, "GET") ? REQUEST_GET :
	    is(value, len, "HEAD")              ? REQUEST_HEAD :
	    is(value, len, "POST")              ? REQUEST_POST :
						  REQUEST_OTHER;
}

static void
parse_target(struct http_head *request, const char *value, size_t len)
{
	if (len == 0 || value[0] != '/') {
		refuse(request, 400, "The target has to begin with /.");
		return;
	}
	if (len >= sizeof request->target) {
		refuse(request, 414, "The address is too long.");
		return;
	}
	for (size_t i = 0; i < len; i++) {
		if (value[i] <= ' ' || value[i] > '~')
			refuse(request, 400, "The target has a wrong byte.");
	}
	memcpy(request->target, value, len);
	char *mark = strchr(request->target, '?');
	if (mark != NULL) {
		*mark = '\0';
		request->query_at = (size_t)(mark + 1 - request->target);
	}
}

static void
parse_length(struct http_head *request, const char *value, size_t len)
{
	if (request->has_body_len || len == 0 || len > LENGTH_DIGITS) {
		refuse(request, 400,
		    "Content-Length is no number, or too big.");
		return;
	}
	for (size_t i = 0; i < len; i++) {
		if (value[i] < '0' || value[i] > '9')
			refuse(request, 400, "Content-Length is no number.");
		request->body_len = request->body_len * 10 +
		    (uint64_t)(value[i] - '0');
	}
	request->has_body_len = true;
}

/* Whether a list such as "gzip, br" has an entry. */
static bool
has_entry(const char *value, size_t len, const char *wanted)
{
	size_t wanted_len = strlen(wanted);

	for (size_t at = 0; at + wanted_len <= len; at++) {
		bool begins = at == 0 || value[at - 1] == ',' ||
		    value[at - 1] == ' ';
		if (begins && is(value + at, wanted_len, wanted))
			return true;
	}
	return false;
}

void
http_head_add(struct http_head *request, const char *name, size_t name_len,
    const char *value, size_t value_len)
{
	request->head_len += name_len + value_len;
	if (request->head_len > REQUEST_HEAD_MAX) {
		refuse(request, 431, too_long);
	} else if (is(name, name_len, ":method")) {
		parse_method(request, value, value_len);
	} else if (is(name, name_len, ":path")) {
		parse_target(request, value, value_len);
	} else if (request->has_authority && is(name, name_len, "host") &&
	    is(value, value_len, request->host)) {
		return; /* the same again (RFC 9113 8.3.1) */
	} else if (is(name, name_len, "host") ||
	    is(name, name_len, ":authority")) {
		request->has_authority = name[0] == ':';
		set_once(request, request->host, sizeof request->host, value,
		    value_len);
	} else if (is(name, name_len, "origin")) {
		set_once(request, request->origin, sizeof request->origin,
		    value, value_len);
	} else if (is(name, name_len, "content-type")) {
		size_t len = 0;
		while (len < value_len && value[len] != ';' &&
		    value[len] != ' ')
			len++;
		set_once(request, request->type, sizeof request->type, value,
		    len);
	} else if (is(name, name_len, "content-length")) {
		parse_length(request, value, value_len);
	} else if (is(name, name_len, "content-encoding")) {
		request->is_encoded = true;
	} else if (is(name, name_len, "transfer-encoding")) {
		refuse(request, 411,
		    "A body needs Content-Length here, not Transfer-Encoding.");
	} else if (is(name, name_len, "accept-encoding")) {
		request->accepts_gzip = has_entry(value, value_len, "gzip");
	} else if (is(name, name_len, "if-none-match")) {
		if (value_len < sizeof request->tags)
			memcpy(request->tags, value, value_len);
	} else if (is(name, name_len, "connection")) {
		request->must_close |= has_entry(value, value_len, "close");
	} else if (is(name, name_len, "expect")) {
		request->wants_continue = is(value, value_len, "100-continue");
	} else if (is(name, name_len, "x-forwarded-for")) {
		set_last(request->client, sizeof request->client, value,
		    value_len);
	} else if (is(name, name_len, "x-forwarded-proto")) {
		set_last(request->scheme, sizeof request->scheme, value,
		    value_len);
	}
}

void
http_head_end(struct http_head *request)
{
	if (request->target[0] == '\0')
		refuse(request, 400, "The request has no target.");
	if (request->host[0] == '\0')
		refuse(request, 400, "The header Host is missing.");
}

/* --- HTTP/1 */

/* RFC 9110 5.6.2. */
static bool
is_token(const char *text, size_t len)
{
	static const char signs[] = "!#$%&'*+-.^_`|~";

	for (size_t i = 0; i < len; i++) {
		char c = text[i];
		bool is_good = (c >= 'a' && c <= 'z') ||
		    (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
		    (c != '\0' && strchr(signs, c) != NULL);
		if (!is_good)
			return false;
	}
	return len > 0;
}

/* "GET /path HTTP/1.1": exactly two spaces. */
static void
read_first_line(struct http_head *request, const char *line, size_t len)
{
	static const char version[] = " HTTP/1.";
	const size_t version_len = sizeof version; /* and a digit */
	const char *space = memchr(line, ' ', len);

	if (space == NULL || len < version_len ||
	    memcmp(line + len - version_len, version, version_len - 1) != 0 ||
	    (line[len - 1] != '0' && line[len - 1] != '1') ||
	    !is_token(line, (size_t)(space - line)) ||
	    space >= line + len - version_len) {
		refuse(request, 400, "The request line is wrong.");
		return;
	}
	request->is_http10 = line[len - 1] == '0';
	request->must_close = request->is_http10;
	parse_method(request, line, (size_t)(space - line));
	parse_target(request, space + 1,
	    len - version_len - (size_t)(space + 1 - line));
}

static void
read_line(struct http_head *request, const char *line, size_t len)
{
	const char *colon = memchr(line, ':', len);

	/* No space before the colon, and no line that continues another:
	 * proxies read those in different ways (RFC 9112 5.1, 5.2). */
	if (colon == NULL || !is_token(line, (size_t)(colon - line))) {
		refuse(request, 400, "A header line is wrong.");
		return;
	}
	const char *value = colon + 1;
	const char *end = line + len;
	while (value < end && (*value == ' ' || *value == '\t'))
		value++;
	while (end > value && (end[-1] == ' ' || end[-1] == '\t'))
		end--;
	for (const char *c = value; c < end; c++) {
		if (((unsigned char)*c < ' ' && *c != '\t') || *c == 0x7f)
			refuse(request, 400, "A header has a wrong byte.");
	}
	http_head_add(request, line, (size_t)(colon - line), value,
	    (size_t)(end - value));
}

size_t
http_head_read(struct http_head *out, const char *data, size_t len)
{
	size_t at = 0;

	memset(out, 0, sizeof *out);
	for (unsigned n = 0;; n++) {
		const char *line = data + at;
		const char *end = memchr(line, '\n', len - at);
		if (end == NULL && len < REQUEST_HEAD_MAX)
			return 0;
		if (end == NULL || end - data >= REQUEST_HEAD_MAX) {
			refuse(out, 431, too_long);
			return len;
		}
		/* Some programs take a bare LF for the end of a line. */
		if (end == line || end[-1] != '\r') {
			refuse(out, 400, "A line has to end with CR LF.");
			return len;
		}
		size_t line_len = (size_t)(end - line) - 1;
		at += line_len + 2;
		if (line_len == 0 && n > 0)
			break;
		if (n == 0)
			read_first_line(out, line, line_len);
		else
			read_line(out, line, line_len);
	}
	http_head_end(out);
	return at;
}
