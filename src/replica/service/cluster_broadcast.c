/*
 * Sends a frame to all members, without holding a lock while sending.
 */
#include "replica/service/cluster_internal.h"

void
cluster_send_to_all(
    struct cluster *cluster, enum peer_frame type, struct blob body, enum peer_class priority)
{
	uint32_t ids[REGISTRARS_MAX + REMOVED_MAX];
	unsigned n;

	pthread_mutex_lock(&cluster->mutex);
	for (n = 0; n < cluster->members.n; n++)
		ids[n] = cluster->members.rows[n].record.id;
	/*
	 * PEER_PROGRESS, which reports how far we have applied the log, also goes to recently
	 * removed registrars. If the engine of such a registrar is stuck, it does not learn of its
	 * removal until it reconnects, and these frames show it that it is falling behind.
	 */
	for (unsigned i = 0; type == PEER_PROGRESS && i < cluster->n_removed; i++)
		ids[n++] = cluster->removed[i].registrar.record.id;
	pthread_mutex_unlock(&cluster->mutex);
	for (unsigned i = 0; i < n; i++)
		(void)!peers_send(cluster->peers, ids[i], type, body, priority);
}
