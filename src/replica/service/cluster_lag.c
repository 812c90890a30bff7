/*
 * Stops answering queries when the cluster has left this registrar behind, and resumes when it has
 * caught up or no longer hears of a leader. replica/lag_guard.h makes that decision. This code
 * bypasses the engine thread, which a bad disk can block. Instead, the thread that receives from
 * other registrars notes the leader's heartbeats, and a periodic job evaluates them.
 */
#include "replica/service/cluster_internal.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "cluster/wire/paxos_body.h"

enum { TICK_MS = 1000 };

void
cluster_lag_on_message(struct cluster *cluster, struct blob body)
{
	uint64_t slot;

	if (!consensus_peek_heartbeat(&slot, body))
		return;
	pthread_mutex_lock(&cluster->lag_mutex);
	lag_guard_on_heartbeat(&cluster->lag_guard, slot);
	pthread_mutex_unlock(&cluster->lag_mutex);
}

void
cluster_lag_on_progress(struct cluster *cluster, struct blob body)
{
	struct reader r = reader_make(body.data, body.len);
	const uint64_t slot = read_u64(&r);

	if (!reader_done(&r))
		return;
	pthread_mutex_lock(&cluster->lag_mutex);
	lag_guard_on_follower(&cluster->lag_guard, slot);
	pthread_mutex_unlock(&cluster->lag_mutex);
}

void
cluster_lag_on_removed(struct cluster *cluster, uint32_t by)
{
	pthread_mutex_lock(&cluster->mutex);
	const bool is_removed =
	    membership_state_on_removed(&cluster->removal, &cluster->members, cluster->id, by);
	pthread_mutex_unlock(&cluster->mutex);
	if (!is_removed)
		return;
	pthread_mutex_lock(&cluster->lag_mutex);
	lag_guard_on_removed(&cluster->lag_guard);
	pthread_mutex_unlock(&cluster->lag_mutex);
}

void
cluster_lag_on_snapshot(struct cluster *cluster, uint64_t n_names)
{
	pthread_mutex_lock(&cluster->lag_mutex);
	lag_guard_on_snapshot(&cluster->lag_guard, n_names);
	pthread_mutex_unlock(&cluster->lag_mutex);
}

static void
send_progress(struct cluster *cluster, const struct engine_status *status)
{
	uint8_t body[sizeof status->slot_applied];

	if (status->leader[0] == '\0' || !engine_status_is_fresh(status, clock_mono_ms()))
		return;
	put_u64(body, status->slot_applied);
	cluster_send_to_all(
	    cluster, PEER_PROGRESS, (struct blob){ body, sizeof body }, PEER_DROPPABLE);
}

static void
tick(void *arg)
{
	struct cluster *cluster = arg;
	struct service *service = cluster->service;
	struct engine_status status;
	struct reason unused;

	engine_thread_status(service->engine_thread, &status);
	send_progress(cluster, &status);
	notifier_set_stale(service->notifier, !engine_status_is_current(&status, clock_mono_ms()));
	pthread_mutex_lock(&cluster->lag_mutex);
	lag_guard_tick(&cluster->lag_guard, &status, clock_mono_ms());
	const bool is_left_behind = lag_guard_is_left_behind(&cluster->lag_guard);
	pthread_mutex_unlock(&cluster->lag_mutex);
	if (publish_shut(service->serving->publish, SHUT_BY_LAG, is_left_behind)) {
		notifier_wake(service->notifier);
		log_event(is_left_behind ? LOG_LEFT_BEHIND : LOG_SERVING_RESUMED, NULL, 0);
	}
	/*
	 * A failed store is rebuilt only at startup, so restart. The start may fail too, but this
	 * registrar answers no queries anyway. Do not schedule another tick, because the new
	 * process would inherit a second restart signal.
	 */
	if (is_left_behind && store_has_failed(engine_store(service->engine), &unused)) {
		cluster_restart();
		return;
	}
	work_queue_schedule(cluster->lag_queue, &cluster->lag_job, TICK_MS);
}

void
cluster_lag_start(struct cluster *cluster)
{
	if (cluster == NULL)
		return;
	cluster->lag_queue = work_queue_create("lag", WORK_NORMAL);
	cluster->lag_job = (struct work_item){ .run = tick, .arg = cluster };
	work_queue_add(cluster->lag_queue, &cluster->lag_job);
}

void
cluster_lag_stop(struct cluster *cluster)
{
	if (cluster != NULL)
		work_queue_destroy(cluster->lag_queue);
}

void
cluster_lag_report(struct cluster *cluster, struct engine_status *status)
{
	if (cluster == NULL)
		return;
	pthread_mutex_lock(&cluster->lag_mutex);
	lag_guard_report(&cluster->lag_guard, status);
	pthread_mutex_unlock(&cluster->lag_mutex);
}
