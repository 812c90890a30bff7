/*
 * Sends and keeps health reports. They bypass the engine thread, because they
 * matter most when it is stuck.
 */
#include "replica/service/cluster_health.h"

#include "base/sys/clock.h"
#include "replica/service/cluster_internal.h"

#include <stdlib.h>

enum { STALE_MS = 3 * CLUSTER_HEALTH_MS };

bool
cluster_health_is_wanted(struct cluster *cluster)
{
	if (cluster == NULL)
		return false;
	pthread_mutex_lock(&cluster->mutex);
	const bool has_others = cluster->members.n > 1;
	pthread_mutex_unlock(&cluster->mutex);
	return has_others;
}

void
cluster_health_send(struct cluster *cluster, struct blob report)
{
	/* Do not use PEER_DROPPABLE, because a registrar under load must not look silent. */
	cluster_send_to_all(cluster, PEER_HEALTH, report, PEER_IMPORTANT);
}

void
cluster_health_receive(struct peer_message *report)
{
	struct cluster *cluster = report->cluster;

	pthread_mutex_lock(&cluster->mutex);
	const struct registrar *row = registrar_by_id(&cluster->members, report->from);
	if (row != NULL && report->len <= CLUSTER_HEALTH_MAX) {
		struct peer_health *last = &cluster->health[row - cluster->members.rows];
		free(last->report);
		last->report = report;
		last->stale_ms = clock_mono_ms() + STALE_MS;
	} else {
		free(report);
	}
	pthread_mutex_unlock(&cluster->mutex);
}

struct blob
cluster_health_get(struct cluster *cluster, uint32_t registrar, struct arena *arena)
{
	struct blob copy = { NULL, 0 };

	if (cluster == NULL)
		return copy;
	pthread_mutex_lock(&cluster->mutex);
	/* Search all of `health`, because the member's index in the member table may have changed
	 * since its report arrived. */
	for (unsigned i = 0; i < REGISTRARS_MAX && copy.len == 0; i++) {
		const struct peer_message *report = cluster->health[i].report;
		if (report == NULL || report->from != registrar ||
		    cluster->health[i].stale_ms < clock_mono_ms())
			continue;
		copy.data = arena_copy(arena, report->body, report->len);
		copy.len = report->len;
	}
	pthread_mutex_unlock(&cluster->mutex);
	return copy;
}
