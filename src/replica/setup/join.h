/*
 * Joins a new registrar to a cluster before its first start: `e164ctl join`.
 * Presents the invitation to the registrar that issued it, receives the
 * cluster's secrets, and fetches a snapshot into a new state directory.
 * Offline, one thread.
 */
#ifndef REPLICA_SETUP_JOIN_H
#define REPLICA_SETUP_JOIN_H

#include "base/reason.h"
#include "base/status.h"
#include "cluster/wire/join.h"
#include "conf/conf.h"

#include <stdbool.h>
#include <stdint.h>

struct join_options {
	struct invitation invitation;
	struct dname server_name;  /* in the zone's NS records; len 0: none */
	struct net_address server; /* its address; the port does not matter */
	bool is_learner;           /* it follows and serves, but never votes */
	/* Reports that n of about `of` names have arrived; also called at the
	 * start. May be NULL. */
	void (*progress)(void *arg, uint64_t n, uint64_t of);
	/* Reports the current step to the operator. May be NULL. */
	void (*on_step)(void *arg, const char *what);
	void *arg; /* passed to both callbacks */
};

/*
 * Create the state directory conf->state for a new member. An interrupted join
 * resumes when called again with the same options.
 * @return OK: everything is durable, and e164d can be started; ERR_BAD_VALUE:
 * the configuration does not match the invitation; ERR_REFUSED: the invitation
 * is no longer valid; as state_dir_create and stream_open; with reason.
 */
MUST_CHECK enum status join_cluster(
    const struct conf *conf, const struct join_options *options, struct reason *reason);

#endif
