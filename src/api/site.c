/*
 * The routes for the files of site.h. A browser may cache a file, but asks each
 * time whether it has changed, so an upgrade never mixes old and new scripts.
 */
#include "api/site.h"

#include "api/routes.h"
#include "http/fields.h"

#include <string.h>

enum { SITE_NAME_MAX = 100 }; /* longer than the name of any file */

/* The Content-Security-Policy lets the console talk only to this server. add_policy appends the
 * server of map tiles, if one is configured, as a source of images. */
#define POLICY                                                                                     \
	"default-src 'none'; script-src 'self'; style-src 'self'; "                                \
	"connect-src 'self'; base-uri 'none'; form-action 'none'; "                                \
	"frame-ancestors 'none'; require-trusted-types-for 'script'; "                             \
	"trusted-types console default; img-src 'self' data:"

static void
add_policy(struct http_call *call)
{
	const struct conf *conf = call->serving->conf;
	const char *tiles = conf->console_tiles;
	char policy[sizeof POLICY + sizeof conf->console_tiles] = POLICY;

	if (tiles[0] != '\0') {
		const char *path = strchr(strstr(tiles, "//") + 2, '/');
		snprintf(policy, sizeof policy, POLICY " %.*s", (int)(path - tiles), tiles);
	}
	http_reply_header(call, "Content-Security-Policy", policy);
	http_reply_header(call, "Cross-Origin-Opener-Policy", "same-origin");
	http_reply_header(call, "Cross-Origin-Resource-Policy", "same-origin");
	http_reply_header(call, "Referrer-Policy", "no-referrer");
}

static void
reply_file(struct http_call *call, const char *name)
{
	const bool is_gzip = http_accepts_gzip(call);
	const struct site_file *file = site_files;

	while (file->name != NULL && strcmp(file->name, name) != 0)
		file++;
	if (file->name == NULL) {
		http_refuse(call, 404, ERROR_CODE_NOT_FOUND, NULL,
		    "there is no file or route /%.100s; " HTTP_COMMON_CALLS, name);
		return;
	}
	http_reply_constant(call, file->type, is_gzip ? file->gzip : file->plain);
	if (is_gzip)
		http_reply_header(call, "Content-Encoding", "gzip");
	http_reply_header(call, "ETag", file->tag);
	http_reply_header(call, "Cache-Control", "no-cache");
	http_reply_header(call, "Vary", "Accept-Encoding");
	add_policy(call);
}

void
http_get_file(struct http_call *call)
{
	reply_file(call, call->args[0] != NULL ? call->args[0] : "index.html");
}

void
http_get_module(struct http_call *call)
{
	char name[SITE_NAME_MAX];

	snprintf(name, sizeof name, "console/%s/%s", call->args[0], call->args[1]);
	reply_file(call, name);
}

void
http_get_openapi(struct http_call *call)
{
	reply_file(call, "openapi.json");
}

void
http_get_tiles(struct http_call *call)
{
	http_reply_bytes(call, 200, "text/plain; charset=utf-8",
	    blob_of_text(call->serving->conf->console_tiles));
}
