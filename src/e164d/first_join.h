/*
 * Implements `e164d --join FILE`. A registrar (one e164d server) that has no data on disk yet joins
 * its cluster before it starts to serve.
 */
#ifndef E164D_FIRST_JOIN_H
#define E164D_FIRST_JOIN_H

#include "base/reason.h"
#include "base/status.h"
#include "conf/conf.h"

/*
 * Block until the directory conf->state holds a registrar's data. The function waits for an
 * invitation to appear in the file `path`, joins the cluster with it, and retries while the cluster
 * is unreachable. It also returns if e164ctl fills the directory first. Meanwhile, SIGTERM and
 * SIGINT end the process. Call this on the main thread, after server_block_signals.
 * @return OK, or an error of file_load, invitation_parse or join_cluster, with reason.
 */
enum status first_join(const struct conf *conf, const char *path, struct reason *reason);

#endif
