/*
 * Makes a new registrar join a cluster: `e164ctl join`, before its first start.
 * Presents the invitation to the registrar that made it, gets the cluster's
 * secrets, and fetches the whole state into a new state directory. Offline, one
 * thread.
 */
#ifndef REPLICA_SETUP_JOIN_H
#define REPLICA_SETUP_JOIN_H

#include "base/reason.h"
#include "base/status.h"
#include "cluster/wire/join.h"
#include "net/conf/conf.h"

#include <stdbool.h>
#include <stdint.h>

struct join_options {
	struct invitation invitation;
	struct dname server_name;  /* in the zone's NS records; len 0: none */
	struct net_address server; /* its address; the port does not matter */
	bool is_learner;           /* it follows and serves, but never votes */
	/* So many of about `of` names have come; also called at the beginning.
	 * May be NULL. */
	void (*progress)(void *arg, uint64_t n, uint64_t of);
	/* Reports the step under way, for people. May be NULL. */
	void (*tell)(void *arg, const char *what);
	void *arg; /* of both */
};

/*
 * Make the state directory settings->state for a new member of the cluster. If
 * this ends early, call it again with the same options, and it goes on.
 * @return OK: all is durable, and e164d can be started; ERR_BAD_VALUE: settings
 * and invitation do not belong together; ERR_REFUSED: the invitation is not
 * valid any more; as state_dir_create and stream_open; with reason.
 */
MUST_CHECK enum status join_cluster(const struct conf *conf,
    const struct join_options *options, struct reason *reason);

#endif
