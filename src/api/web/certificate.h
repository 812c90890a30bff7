/*
 * The certificate of e164-web. A renewed one is taken without a restart, and
 * without closing connections. The thread that runs the loop.
 */
#ifndef API_WEB_CERTIFICATE_H
#define API_WEB_CERTIFICATE_H

#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <sys/types.h>
#include <time.h>

struct ssl_ctx_st;

struct certificate {
	const char *chain; /* path of a PEM file: ours first, then others */
	const char *private_key; /* path of a PEM file; may be the same */
	struct timespec seen[2]; /* when the two files last changed */
};

/*
 * Read the files, if they have changed since the last call.
 * @param tls in and out: for new connections. Old ones keep theirs.
 * @return OK; ERR_NOT_FOUND (nothing has changed); ERR_IO, ERR_CORRUPT (they do
 * not fit together: renewal writes them one after the other, so try again),
 * with reason, and *tls is as before.
 */
MUST_CHECK enum status certificate_load(struct certificate *certificate,
    struct ssl_ctx_st **tls, struct reason *reason);

#endif
