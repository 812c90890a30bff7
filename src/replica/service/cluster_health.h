/*
 * Registrars send each other the results of their health checks, so that any registrar can show the
 * health of the whole cluster. A report is opaque here; api/operations/status.c writes and reads
 * it. Any thread may call these functions.
 */
#ifndef REPLICA_SERVICE_CLUSTER_HEALTH_H
#define REPLICA_SERVICE_CLUSTER_HEALTH_H

#include "base/arena.h"
#include "base/bytes.h"

enum {
	CLUSTER_HEALTH_MS = 2000,       /* between reports */
	CLUSTER_HEALTH_MAX = 32 * 1024, /* bytes; a longer report is ignored */
};

struct cluster;
struct peer_message;

/* Whether there is another registrar to report to. NULL is allowed. */
bool cluster_health_is_wanted(struct cluster *cluster);

/* Send our report to all connected registrars. */
void cluster_health_send(struct cluster *cluster, struct blob report);

/* Store a member's report, replacing its previous one. This takes ownership of `report`. */
void cluster_health_receive(struct peer_message *report);

/*
 * Copy a member's last report into the arena. cluster may be NULL.
 * @return the copy, which is empty if the member has missed three reports in a row.
 */
struct blob cluster_health_get(struct cluster *cluster, uint32_t registrar, struct arena *arena);

#endif
