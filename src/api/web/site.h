/*
 * The files of the console: a fixed table, built into the program. While
 * somebody works on the page, they are read from a directory. The thread that
 * runs the loop.
 */
#ifndef API_WEB_SITE_H
#define API_WEB_SITE_H

#include "api/web/web.h"

struct site_file {
	const char *type;
	const char *policy; /* for Content-Security-Policy */
	char tag[40];       /* for ETag, with quotes; "": none */
	bool is_gzip;
};

/* Compress the built-in files. Call it once. */
void site_prepare(void);

/* Let the page load pictures from the server of map tiles.
 * @return false: the address is not like https://HOST/{z}/{x}/{y}.png. */
bool site_allow_tiles(const char *address);

/*
 * Find a file.
 * @param path with the leading slash; "/" is the console, and "/tiles" tells it
 * web->tiles.
 * @param out the content is added to it; it must live no longer than the
 * program.
 * @return false: there is none.
 */
bool site_find(struct site_file *file, const struct web *web, const char *path,
    bool accepts_gzip, struct evbuffer *out);

#endif
