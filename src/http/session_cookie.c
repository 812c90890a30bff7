/* The cookie in which a browser holds its token (RFC 6265). It runs on the
 * thread that has the call. */
#include "http/internal.h"

#include "crypto/crypto.h"

#include <inttypes.h>
#include <string.h>

/* The prefix keeps other hosts of the domain from planting a session. Not all
 * browsers accept it from http://localhost. */
static const char *
cookie_name(const struct http_call *call)
{
	return call->exchange->is_https ? "__Host-e164" : "e164";
}

struct cookie_search {
	const char *name;
	const char *value;
};

static enum MHD_Result
match_cookie(void *arg, enum MHD_ValueKind kind, const char *name, const char *value)
{
	struct cookie_search *cookie = arg;

	(void)kind;
	if (strcmp(name, cookie->name) != 0)
		return MHD_YES;
	cookie->value = value;
	return MHD_NO;
}

/* The library's look-up ignores case, but older browsers guard only the exact
 * prefix. */
const char *
http_cookie(const struct http_call *call)
{
	struct cookie_search cookie = { .name = cookie_name(call) };

	(void)MHD_get_connection_values(
	    call->exchange->mhd, MHD_COOKIE_KIND, match_cookie, &cookie);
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
