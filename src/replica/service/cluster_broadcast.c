/*
 * Sends a frame to all members, without holding a lock while it does.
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
	/* Send our progress to recently removed registrars too, because one whose engine is stuck
	 * learns of its removal only when it connects again. */
	for (unsigned i = 0; type == PEER_PROGRESS && i < cluster->n_removed; i++)
		ids[n++] = cluster->removed[i].registrar.record.id;
	pthread_mutex_unlock(&cluster->mutex);
	for (unsigned i = 0; i < n; i++)
		(void)!peers_send(cluster->peers, ids[i], type, body, priority);
}
