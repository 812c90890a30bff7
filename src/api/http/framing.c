/*
 * Defends against request smuggling (RFC 9112 6.3, 11.2). libmicrohttpd 1.0
 * refuses ambiguous requests itself. Debian 12 has 0.9.75, which does not.
 */
#include "api/http/internal.h"

#include <string.h>
#include <strings.h>

enum { PAGE = 4096 }; /* bytes; no machine has smaller ones */

static bool
is_old_library(void)
{
	return MHD_get_version()[0] == '0';
}

/*
 * The old library takes a colon or NUL before a bare LF for the end of the
 * head. It parses in place, so nothing shows afterwards. But when it reports
 * the request line, the fields behind it are still untouched in its buffer,
 * followed by zeroes (see BUFFER in server.c). The buffer's size is private, so
 * this reads only to the end of the memory page.
 *
 * @return false also if the head is longer, or has not arrived in one piece.
 */
static bool
is_head_clean(const char *uri)
{
	static const char version[] = "HTTP/1.1\0"; /* its CRLF is two NULs */
	const char *at = uri + strlen(uri);
	const char *end = at + (PAGE - (uintptr_t)at % PAGE);

	if (end - at <= (ptrdiff_t)sizeof version ||
	    memcmp(++at, version, sizeof version) != 0)
		return false;
	for (at += sizeof version;;) {
		const char *lf = memchr(at, '\n',
		    strnlen(at, (size_t)(end - at)));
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
	struct http_connection *connection = MHD_get_connection_info(mhd,
	    MHD_CONNECTION_INFO_SOCKET_CONTEXT)
						 ->socket_context;

	(void)arg;
	connection->is_head_clean = !is_old_library() ||
	    (uri != NULL && is_head_clean(uri));
	return NULL;
}

struct framing {
	unsigned n_lengths;
	bool is_ambiguous;
	const char *end; /* of the last field, in the library's buffer */
};

/* libmicrohttpd 0.9.75 takes the first of several lengths, appends a folded
 * line to the field's name, and allows a bare CR. A proxy in front may read
 * these differently, and would then let a hidden request through. */
static enum MHD_Result
check_field(void *arg, enum MHD_ValueKind kind, const char *name,
    const char *value)
{
	static const char length[] = "Content-Length";
	static const char encoding[] = "Transfer-Encoding";
	struct framing *framing = arg;

	(void)kind;
	if (strcasecmp(name, length) == 0)
		framing->n_lengths++;
	else if (strncasecmp(name, length, sizeof length - 1) == 0 ||
	    strncasecmp(name, encoding, sizeof encoding - 1) == 0)
		framing->is_ambiguous = true;
	if (strpbrk(name, " \t\r") != NULL || strchr(value, '\r') != NULL)
		framing->is_ambiguous = true;
	framing->end = value + strlen(value);
	return MHD_YES;
}

/* Before 1.0, the library ends the head at a line that begins with NUL or a
 * colon. Such a line shows as a gap behind the last field, because the head is
 * parsed in place, beginning at the method. */
static bool
ends_early(struct http_call *call, const char *method, const char *end)
{
	const union MHD_ConnectionInfo
	    *info = MHD_get_connection_info(call->exchange->mhd,
		MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);

	return is_old_library() && info != NULL &&
	    (uintptr_t)method + info->header_size - (uintptr_t)end >
	    strlen("\r\n\r\n");
}

bool
http_check_framing(struct http_call *call, const char *method,
    const char *version)
{
	struct framing framing = { .end = version + strlen(version) };

	(void)MHD_get_connection_values(call->exchange->mhd, MHD_HEADER_KIND,
	    check_field, &framing);
	if (framing.is_ambiguous || framing.n_lengths > 1 ||
	    ends_early(call, method, framing.end))
		return http_refuse(call, 400, ERROR_CODE_FORMAT, NULL,
		    "expected well-formed header fields, at most one "
		    "Content-Length, and no Transfer-Encoding");
	call->exchange->may_keep_alive = call->exchange->connection
					     ->is_head_clean;
	return true;
}
