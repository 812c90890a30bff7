/*
 * Reloads the configuration file of a running registrar. A reload is atomic: if
 * anything is invalid or cannot be applied, nothing changes.
 */
#ifndef SERVING_RELOAD_H
#define SERVING_RELOAD_H

#include "base/status.h"
#include "conf/conf.h"
#include "net/net.h"

#include <pthread.h>
#include <stdatomic.h>

struct reload {
	pthread_mutex_t mutex;
	struct conf *conf; /* the active configuration */
	const struct conf_source *source;
	struct net *net;
	const struct tls *tls; /* its `context` is NULL if the server has no TLS listener */
	/* Called before anything changes, to read whatever else the new configuration refers to.
	 * The function adds any differences that it finds there to `changes`. If it returns an
	 * error, the reload is refused. May be NULL. */
	enum status (*prepare)(void *arg, const struct conf *conf, struct conf_changes *changes,
	    struct reason *reason);
	/* Called after a successful reload. */
	void (*on_change)(void *arg, const struct conf *conf);
	void *arg;
	/* Whether listen.dns or listen.tls has an address other than loopback. Any thread may read
	 * this. */
	atomic_bool serves_network;
	/* This mutex guards `refusal`. It is separate from `mutex`, which stays locked while a
	 * reload reads files. */
	pthread_mutex_t refusal_mutex;
	struct reason refusal;
};

/* Initialize a reload.
 * @param how supplies the members from `conf` to `arg`. Its pointers must outlive the reload. */
void reload_init(struct reload *reload, const struct reload *how);
void reload_fini(struct reload *reload);

/*
 * Read and check the file, apply the settings that need no restart, and log the result. Any thread
 * may call it; calls are serialized.
 * @param text out: a report for the operator, which the caller frees; NULL if out of memory.
 * @return OK, or an error, after which nothing has changed:
 *	ERR_NOT_FOUND, ERR_MALFORMED, ERR_IO  the file or the certificate cannot be used
 *	ERR_EXISTS, ERR_REFUSED               an address cannot be bound
 *	ERR_NOT_OURS                          the file changes the server's name or role
 *	ERR_FULL                              out of memory
 */
enum status reload_run(struct reload *reload, char **text);

/* Why the last reload was refused; "" if it was not. Any thread may call it. */
struct reason reload_refusal(struct reload *reload);

/* Copy the addresses of listen.dns that are in force. Any thread may call it; if a reload is
 * running, it waits for that to end.
 * @return the number of addresses. */
size_t reload_dns_addresses(struct reload *reload, struct net_address out[CONF_ADDRESSES_MAX]);

#endif
