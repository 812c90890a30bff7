/*
 * Joins a new registrar to a cluster before its first start: `e164ctl join`. Presents the
 * invitation to the registrar that issued it, receives the cluster's secrets, and fetches a
 * snapshot into a new state directory. This code runs on one thread, in e164ctl or in
 * `e164d --join` before the server starts.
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
	/* The name by which the zone's NS records list this registrar. Its len is 0 for none. */
	struct dname server_name;
	struct net_address server; /* the address of server_name; the port does not matter */
	bool is_learner;           /* never vote, even if the invitation allows it */
	/* Reports that n of about `of` names in the snapshot have arrived. It is also called when
	 * the fetch starts. May be NULL. */
	void (*progress)(void *arg, uint64_t n, uint64_t of);
	/* Reports the current step to the operator. May be NULL. */
	void (*on_step)(void *arg, const char *what);
	void *arg; /* passed to both callbacks */
};

/*
 * Create the state directory conf->state for a new member. An interrupted join
 * resumes when called again with the same options.
 * @return OK if everything is durable, so that e164d can be started; ERR_BAD_VALUE if the
 * configuration does not match the invitation; ERR_REFUSED if the invitation is no longer valid;
 * the errors of state_dir_create and stream_open. Errors set `reason`.
 */
enum status join_cluster(
    const struct conf *conf, const struct join_options *options, struct reason *reason);

#endif
