/*
 * Reads the settings file again while the registrar serves. Either everything
 * in it is valid and possible, or nothing changes.
 */
#ifndef REPLICA_SERVICE_RELOAD_H
#define REPLICA_SERVICE_RELOAD_H

#include "base/status.h"
#include "net/conf/conf.h"
#include "net/net.h"

#include <pthread.h>

struct reload {
	pthread_mutex_t mutex;
	struct conf *conf;  /* in force */
	const char *config; /* path of the file */
	struct net *net;
	const struct tls *tls; /* not open without listen.tls */
	/* Called when settings have changed. */
	void (*on_change)(void *arg, const struct conf *conf);
	void *arg;
};

/* @param how everything but the mutex. Its pointers must outlive the reload. */
void reload_init(struct reload *reload, const struct reload *how);
void reload_fini(struct reload *reload);

/*
 * Read and check the file, and apply the settings that can change without a
 * restart. Logs the result. Any thread may call it; calls wait for each other.
 * @param text out: the result as lines for people, to be given to free; NULL if
 * there is no memory.
 * @return OK; after any other status nothing has changed: ERR_NOT_FOUND,
 * ERR_MALFORMED, ERR_IO (the file, or the certificate), ERR_EXISTS, ERR_REFUSED
 * (an address), ERR_FOREIGN (another registrar's name), ERR_FULL (no memory).
 */
MUST_CHECK enum status reload_run(struct reload *reload, char **text);

#endif
