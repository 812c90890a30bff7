/*
 * Serves the files of src/console. See site.h.
 */
#include "api/web/site.h"

#include "base/check.h"
#include "base/hash.h"
#include "base/xalloc.h"

#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

enum {
	TAG_BYTES = 16,
	ORIGIN_MAX = 270,      /* characters: scheme, host and port */
	GZIP = 16 + MAX_WBITS, /* zlib: with the header of gzip */
};

/* The assembler puts the files into the program. It looks for them in the
 * directory that the Makefile names. */
#define FILE_ROW(id, name, type)                                               \
	__asm__(".section .rodata\n"                                           \
		"console_" #id ": .incbin \"" name "\"\n"                      \
		"console_" #id "_end: .byte 0\n"                               \
		".previous\n");                                                \
	extern const uint8_t console_##id[]                                    \
	    __attribute__((visibility("hidden")));                             \
	extern const uint8_t console_##id##_end[]                              \
	    __attribute__((visibility("hidden")));
#include "api/web/site.def"
#undef FILE_ROW

static struct {
	const char *name;
	const char *type;
	const uint8_t *data;
	const uint8_t *end;
	uint8_t *gzip; /* NULL until site_prepare */
	size_t gzip_len;
	char tag[40];
} files[] = {
#define FILE_ROW(id, name, type)                                               \
	{ name, type "; charset=utf-8", console_##id, console_##id##_end,      \
		NULL, 0, "" },
#include "api/web/site.def"
#undef FILE_ROW
};

enum { FILES = sizeof files / sizeof files[0] };

/* The page talks to this server only. The server of tiles is added at the
 * end. */
#define POLICY                                                                 \
	"default-src 'none'; script-src 'self'; style-src 'self'; "            \
	"connect-src 'self'; base-uri 'none'; form-action 'none'; "            \
	"frame-ancestors 'none'; require-trusted-types-for 'script'; "         \
	"trusted-types console; img-src 'self' data:"
static char policy[sizeof POLICY + 1 + ORIGIN_MAX] = POLICY;

bool
site_allow_tiles(const char *address)
{
	if (strncmp(address, "https://", 8) != 0 &&
	    strncmp(address, "http://", 7) != 0)
		return false;
	const char *host = strchr(address, '/') + 2;
	const char *path = host +
	    strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789.-:");
	if (path == host || *path != '/' || path - address > ORIGIN_MAX ||
	    strstr(path, "{z}") == NULL || strstr(path, "{x}") == NULL ||
	    strstr(path, "{y}") == NULL)
		return false;
	snprintf(policy, sizeof policy, POLICY " %.*s", (int)(path - address),
	    address);
	return true;
}

static void
compress_file(unsigned i)
{
	size_t len = (size_t)(files[i].end - files[i].data);
	z_stream stream = { .next_in = (Bytef *)(uintptr_t)files[i].data,
		.avail_in = (uInt)len };

	if (deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, GZIP, 9,
		Z_DEFAULT_STRATEGY) != Z_OK)
		check_fail("memory", "zlib", __FILE__, __LINE__);
	size_t cap = deflateBound(&stream, (uLong)len);
	files[i].gzip = xmalloc(cap);
	stream.next_out = files[i].gzip;
	stream.avail_out = (uInt)cap;
	ensure(deflate(&stream, Z_FINISH) == Z_STREAM_END);
	files[i].gzip_len = stream.total_out;
	deflateEnd(&stream);
}

static void
make_tag(char out[40], const void *data, size_t len)
{
	uint8_t hash[TAG_BYTES];

	crypto_generichash(hash, sizeof hash, data, len, NULL, 0);
	out[0] = '"';
	sodium_bin2hex(out + 1, 2 * TAG_BYTES + 1, hash, sizeof hash);
	memcpy(out + 1 + 2 * TAG_BYTES, "\"", 2);
}

void
site_prepare(void)
{
	for (unsigned i = 0; i < FILES; i++) {
		compress_file(i);
		make_tag(files[i].tag, files[i].data,
		    (size_t)(files[i].end - files[i].data));
	}
}

/* Add a file of web->directory to out. */
static bool
add_from_directory(const struct web *web, const char *name,
    struct evbuffer *out)
{
	char path[1024];

	int len = snprintf(path, sizeof path, "%s/%s", web->directory, name);
	if (len < 0 || (size_t)len >= sizeof path)
		return false;
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	off_t size = fd < 0 ? -1 : lseek(fd, 0, SEEK_END);
	if (size <= 0) {
		if (fd >= 0)
			close(fd);
		return false;
	}
	return evbuffer_add_file(out, fd, 0, size) == 0; /* closes fd */
}

bool
site_find(struct site_file *file, const struct web *web, const char *path,
    bool accepts_gzip, struct evbuffer *out)
{
	const char *name = strcmp(path, "/") == 0 ? "index.html" : path + 1;
	unsigned i = 0;

	*file = (struct site_file){ .type = "text/plain", .policy = policy };
	if (strcmp(name, "tiles") == 0)
		return web->tiles == NULL ||
		    evbuffer_add(out, web->tiles, strlen(web->tiles)) == 0;
	while (i < FILES && strcmp(files[i].name, name) != 0)
		i++;
	if (i == FILES)
		return false;
	file->type = files[i].type;
	if (web->directory != NULL)
		return add_from_directory(web, name, out);
	file->is_gzip = accepts_gzip;
	memcpy(file->tag, files[i].tag, sizeof file->tag);
	if (accepts_gzip)
		evbuffer_add_reference(out, files[i].gzip, files[i].gzip_len,
		    NULL, NULL);
	else
		evbuffer_add_reference(out, files[i].data,
		    (size_t)(files[i].end - files[i].data), NULL, NULL);
	return true;
}
