/* Reads and sets the cookie in which a browser holds its sign-in token (RFC 6265). The functions
 * run on the thread that has the call. */
#include "http/internal.h"

#include "crypto/crypto.h"
#include "serving/no_engine.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

/* The prefix __Host- keeps other hosts of the domain from planting a session. It is used only with
 * HTTPS, because not all browsers accept it from http://localhost. */
static const char *
cookie_name(const struct http_call *call)
{
	return call->exchange->is_https ? "__Host-e164" : "e164";
}

struct cookie_search {
	const char *name;
	struct blob value;
};

/* A proxy that speaks HTTP/2 may pass the cookies in several fields. */
static enum MHD_Result
search_field(void *arg, enum MHD_ValueKind kind, const char *field, const char *text)
{
	struct cookie_search *cookie = arg;
	const size_t name_len = strlen(cookie->name);

	(void)kind;
	if (strcasecmp(field, "Cookie") != 0)
		return MHD_YES;
	for (const char *at = text; at != NULL; at = strchr(at, ';')) {
		at += strspn(at, "; \t");
		if (strncmp(at, cookie->name, name_len) == 0 && at[name_len] == '=') {
			at += name_len + 1;
			cookie->value = (struct blob){ (const uint8_t *)at, strcspn(at, "; \t") };
			return MHD_NO;
		}
	}
	return MHD_YES;
}

/* We parse the Cookie field ourselves, for two reasons. libmicrohttpd gives up at the first cookie
 * that breaks RFC 6265, as those of other sites in the domain often do. It also ignores the case of
 * names, but older browsers protect the prefix __Host- only in exactly that spelling. */
struct blob
http_cookie(const struct http_call *call)
{
	struct cookie_search cookie = { .name = cookie_name(call) };

	(void)MHD_get_connection_values(
	    call->exchange->mhd, MHD_HEADER_KIND, search_field, &cookie);
	return cookie.value;
}

void
http_set_cookie(struct http_call *call, const char *token, uint64_t life_s)
{
	char field[TOKEN_TEXT + 100];

	snprintf(field, sizeof field,
	    "%s=%s; Max-Age=%" PRIu64 "; Path=/; HttpOnly; SameSite=Strict; Secure",
	    cookie_name(call), token, life_s);
	http_reply_header(call, "Set-Cookie", field);
	sec_wipe(field, sizeof field);
}
