/*
 * Decides where a request ends, and defends against request smuggling (RFC 9112 6.3, 11.2).
 * libmicrohttpd 1.0 refuses malformed lines and chunks itself. Debian 12 has 0.9.75, which does
 * not, and needs the workarounds here. "The old library" means any version before 1.0, and "the
 * head" is the request line with the header fields.
 */
#include "http/internal.h"

#include "http/fields.h"
#include "serving/no_engine.h"

#include <string.h>
#include <strings.h>

#if HTTP_HAS_WORKAROUNDS

enum { PAGE = 4096 }; /* the smallest size of a memory page on any machine, in bytes */

/* The library may have been upgraded since the build. */
static bool
is_old_library(void)
{
	return MHD_get_version()[0] == '0';
}

/*
 * Check that every header line ends with CRLF, contains no NUL and does not begin with a colon. The
 * old library mistakes a colon or NUL before a bare LF for the end of the head. It parses in place,
 * so the evidence is gone afterwards. But when it reports the request line, the fields that follow
 * `uri` are still untouched in its buffer, followed by zeroes (see buffer_len in server.c). We
 * cannot learn where that buffer ends, so this function reads only to the end of the memory page.
 *
 * @return false if the head is malformed, continues beyond the page, or has not arrived in one
 * piece.
 */
static bool
is_head_clean(const char *uri)
{
	static const char version[] = "HTTP/1.1\0"; /* the library has turned CRLF into two NULs */
	const char *at = uri + strlen(uri);
	const char *end = at + (PAGE - (uintptr_t)at % PAGE);

	if (end - at <= (ptrdiff_t)sizeof version || memcmp(++at, version, sizeof version) != 0)
		return false;
	for (at += sizeof version;;) {
		const char *lf = memchr(at, '\n', strnlen(at, (size_t)(end - at)));
		if (lf == NULL || lf[-1] != '\r' || at[0] == ':')
			return false;
		if (lf == at + 1)
			return true;
		at = lf + 1;
	}
}

void *
http_inspect_head(void *arg, const char *uri, struct MHD_Connection *mhd)
{
	struct http_connection *connection =
	    MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;

	(void)arg;
	connection->is_head_clean = is_old_library() && uri != NULL && is_head_clean(uri);
	return NULL;
}

static bool
extends(const char *name, const char *prefix)
{
	const size_t len = strlen(prefix);

	return strncasecmp(name, prefix, len) == 0 && name[len] != '\0';
}

/*
 * Check one header field. The old library appends a folded line to the field's name, and allows a
 * bare CR. A proxy in front may read such a field differently, and would then let a hidden request
 * through.
 * @param arg out: the end of the field in the buffer; NULL if it is malformed.
 */
static enum MHD_Result
check_line(void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	const char **end = arg;

	(void)kind;
	*end = NULL;
	if (extends(name, "Content-Length") || extends(name, "Transfer-Encoding") ||
	    strpbrk(name, " \t\r") != NULL || strchr(value, '\r') != NULL)
		return MHD_NO;
	*end = value + strlen(value);
	return MHD_YES;
}

/* The old library ends the head at a line that begins with NUL or a colon. The head is parsed in
 * place and begins at `method`, so such a line can be detected: more than CRLF CRLF then lies
 * between the end of the last field and the end of the head. */
static bool
has_malformed_line(struct MHD_Connection *mhd, const char *method, const char *version)
{
	const union MHD_ConnectionInfo *info =
	    MHD_get_connection_info(mhd, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
	const char *end = version + strlen(version);

	(void)MHD_get_connection_values(mhd, MHD_HEADER_KIND, check_line, &end);
	return end == NULL ||
	    (info != NULL &&
		(uintptr_t)method + info->header_size - (uintptr_t)end > strlen("\r\n\r\n"));
}

#endif /* HTTP_HAS_WORKAROUNDS */

/* Whether a header field has several values, either on several lines or separated by commas. */
static bool
is_repeated(struct http_call *call, const char *name)
{
	const char *list = http_header_list(call, name);

	return list != NULL && strchr(list, ',') != NULL;
}

/* RFC 9112 6.1 */
static bool
check_codings(struct http_call *call, const char *codings, const char *version)
{
	const char *comma = strrchr(codings, ',');
	const char *last = comma == NULL ? codings : comma + strspn(comma, ", \t");

	if (strcasecmp(last, "chunked") != 0 || strcmp(version, MHD_HTTP_VERSION_1_0) == 0 ||
	    http_header(call, "Content-Length") != NULL)
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "Transfer-Encoding: expected chunked, with HTTP/1.1 and without "
		    "Content-Length");
	return comma == NULL ||
	    http_refuse(
		call, 501, ERROR_CODE_FORMAT, NULL, "Transfer-Encoding: only chunked is supported");
}

bool
http_check_framing(struct http_call *call, const char *method, const char *version)
{
	struct http_exchange *exchange = call->exchange;
	const char *codings = http_header_list(call, "Transfer-Encoding");

	if (is_repeated(call, "Content-Length") || is_repeated(call, "Host"))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected one Host, and at most one Content-Length");
	if (codings != NULL && !check_codings(call, codings, version))
		return false;
	exchange->is_http_1_0 = strcmp(version, MHD_HTTP_VERSION_1_0) == 0;
	exchange->is_head = strcmp(method, "HEAD") == 0;
	exchange->is_chunked = codings != NULL;
#if HTTP_HAS_WORKAROUNDS
	if (is_old_library()) {
		if (has_malformed_line(exchange->mhd, method, version))
			return http_refuse(
			    call, 400, ERROR_CODE_FORMAT, NULL, "a header field is malformed");
		/* The old library also parses chunks laxly. So close the connection after a chunked
		 * request, and after a head that is not known to be clean. */
		if (exchange->is_chunked || !exchange->connection->is_head_clean)
			return true;
	}
#endif
	exchange->may_keep_alive = true;
	return true;
}
