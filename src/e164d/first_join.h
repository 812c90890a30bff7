/*
 * `e164d --join FILE`: a registrar without a state joins its cluster before it starts.
 */
#ifndef E164D_FIRST_JOIN_H
#define E164D_FIRST_JOIN_H

#include "base/reason.h"
#include "base/status.h"
#include "conf/conf.h"

/*
 * Block until conf->state holds a registrar's state: wait for an invitation in a file and join
 * with it, unless e164ctl creates the state first. Retries while the cluster is unreachable.
 * SIGTERM and SIGINT end the process meanwhile. Main thread, after server_block_signals.
 * @return OK; as file_load, invitation_parse and join_cluster, with reason.
 */
MUST_CHECK enum status first_join(const struct conf *conf, const char *path, struct reason *reason);

#endif
