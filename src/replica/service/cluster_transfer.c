/*
 * Leadership transfer. The leader steps down and names its successor, which
 * becomes the first candidate in an ordinary election (paxos/election.c). So a
 * transfer can fail, but it cannot affect safety.
 *
 * The registrar that received the command polls the current leader until the
 * successor confirms that it is the leader. Runs on the control client's
 * thread, and on the stream's thread at a remote leader.
 */
#include "replica/service/cluster_internal.h"

#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/xalloc.h"
#include "cluster/wire/pull.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
	/* A leader steps down only after it has led for this long. By then it has heard from all
	 * voters. The delay also keeps repeated transfer requests from stalling the cluster. */
	TENURE_MS = 2000,
	BEHIND_MS = 1000, /* a voter that lags by this much cannot be the successor */
	TRANSFER_MS = 10000,
	STEP_MS = 100, /* between two attempts */
};

/* --- at the leader */

struct step_down_task {
	struct engine_task task; /* first member */
	uint32_t successor;
};

static void
step_down(struct engine_task *task, struct engine *engine)
{
	struct step_down_task *step_down_task = (struct step_down_task *)task;

	if (engine != NULL)
		(void)engine_transfer_leadership(engine, step_down_task->successor);
	free(step_down_task);
}

/* Whether member i is eligible as the successor. If not, `reason` says why. */
static bool
can_lead(const struct engine_cluster *view, unsigned i, struct reason *reason)
{
	const struct registrar *row = &view->members.rows[i];
	const struct engine_peer *peer = &view->peers[i];

	if (row->record.state != REGISTRAR_VOTER)
		reason_set(reason, "%s is not a voter, so it cannot lead", row->name);
	else if (!peer->is_connected || peer->silent_ms >= PAXOS_ELECTION_MS)
		reason_set(
		    reason, "%s does not answer the leader: run 'e164ctl check' there", row->name);
	else if (peer->lag_ms >= BEHIND_MS)
		reason_set(reason, "%s is %" PRIu64 " s behind: try again when it has caught up",
		    row->name, peer->lag_ms / 1000);
	else
		return true;
	return false;
}

/*
 * Choose the most up-to-date eligible voter.
 * @param requested_id the id of the only voter to consider, or 0 to consider all but the leader.
 * @return the voter's id, or 0, with reason, if none is eligible.
 */
static uint32_t
choose_successor(const struct engine_cluster *view, uint32_t requested_id, struct reason *reason)
{
	uint64_t min_lag = UINT64_MAX;
	uint32_t best = 0;

	for (unsigned i = 0; i < view->members.n; i++) {
		const struct engine_peer *peer = &view->peers[i];
		uint32_t id = view->members.rows[i].record.id;
		if (peer->is_leader || (requested_id != 0 && id != requested_id) ||
		    !can_lead(view, i, reason) || peer->lag >= min_lag)
			continue;
		min_lag = peer->lag;
		best = id;
	}
	if (requested_id == 0)
		reason_set(reason,
		    "no other voter is up and has caught up: see 'e164ctl member list' on the "
		    "leader");
	else if (registrar_by_id(&view->members, requested_id) == NULL)
		reason_set(reason, "that registrar has left the cluster");
	return best;
}

/*
 * Begin to step down in favor of registrar `requested_id`, or of the best successor if that is 0.
 * @return OK if this registrar is `requested_id` and is already the leader; ERR_BUSY if the
 * transfer is not complete yet, so the caller should ask again; ERR_REFUSED with reason.
 */
static enum status
hand_over(struct service *service, uint32_t requested_id, struct reason *reason)
{
	struct engine_status now;

	engine_thread_status(service->engine_thread, &now);
	if (strcmp(now.leader, now.registrar) != 0)
		return ERR_BUSY;
	if (requested_id == engine_identity(service->engine)->id)
		return OK;
	if (now.voters > 1 && clock_mono_ms() < now.elected_ms + TENURE_MS)
		return ERR_BUSY;
	struct engine_cluster *view = xcalloc(1, sizeof *view);
	engine_thread_cluster(service->engine_thread, view);
	uint32_t successor = choose_successor(view, requested_id, reason);
	free(view);
	if (successor == 0)
		return ERR_REFUSED;
	struct step_down_task *task = xmalloc(sizeof *task);
	*task = (struct step_down_task){ { .run = step_down }, successor };
	engine_thread_post(service->engine_thread, &task->task);
	return ERR_BUSY;
}

enum status
cluster_serve_transfer(struct cluster *cluster, struct stream *stream, struct blob request)
{
	struct reader r = reader_make(request.data, request.len);
	struct reason reason = { "" };
	uint32_t requested_id = read_u32(&r);

	enum status status =
	    reader_done(&r) ? hand_over(cluster->service, requested_id, &reason) : ERR_MALFORMED;
	return cluster_send_end(stream, status, 0, status == ERR_REFUSED ? reason.text : "");
}

/* --- at the registrar that received the command */

struct transfer_rpc {
	sem_t is_done;
	struct pull_end answer;
};

static void
receive_answer(void *arg, enum status status, struct stream *stream, const struct reason *reason)
{
	struct transfer_rpc *rpc = arg;
	enum peer_frame type;
	struct blob body;

	(void)reason;
	if (status != OK || stream_receive(stream, &type, &body) != OK || type != PEER_END ||
	    pull_end_read(&rpc->answer, body) != OK)
		rpc->answer.status = ERR_BUSY;
	sem_post(&rpc->is_done);
}

/* Run hand_over on the leader. @return as hand_over. */
static enum status
ask_leader(struct service *service, uint32_t leader, uint32_t requested_id, struct reason *reason)
{
	struct transfer_rpc rpc = { .answer.status = ERR_BUSY };
	uint8_t body[sizeof requested_id];
	struct writer w = writer_make(body, sizeof body);

	if (leader == engine_identity(service->engine)->id)
		return hand_over(service, requested_id, reason);
	write_u32(&w, requested_id);
	sem_init(&rpc.is_done, 0, 0);
	if (peers_start_rpc(service->cluster->peers, leader, PEER_TRANSFER,
		(struct blob){ body, sizeof body }, receive_answer, &rpc) != OK)
		sem_post(&rpc.is_done);
	cluster_wait(&rpc.is_done);
	*reason = rpc.answer.reason;
	return rpc.answer.status;
}

enum status
cluster_transfer(struct service *service, const struct registrar_table *members,
    uint32_t requested_id, char leader[REGISTRAR_NAME_MAX + 1], struct reason *reason)
{
	const uint64_t end_ms = clock_mono_ms() + TRANSFER_MS;
	struct engine_status now;
	uint32_t first_leader = 0; /* the leader when the command began */

	do {
		engine_thread_status(service->engine_thread, &now);
		const struct registrar *row = registrar_find(members, now.leader);
		if (row != NULL) {
			uint32_t id = row->record.id;
			first_leader = first_leader == 0 ? id : first_leader;
			/* If no successor was named, any new leader counts as the successor. */
			enum status status = ask_leader(service, id,
			    requested_id == 0 && id != first_leader ? id : requested_id, reason);
			snprintf(leader, sizeof now.leader, "%s", now.leader);
			if (status != ERR_BUSY)
				return status;
		}
		duration_sleep(STEP_MS);
	} while (clock_mono_ms() < end_ms);
	if (!now.has_quorum) {
		reason_set(reason, "this registrar knows no leader: run 'e164ctl check'");
		return ERR_NO_QUORUM;
	}
	reason_set(reason,
	    "the transfer has failed, and %s is the leader: run 'e164ctl check' there and on the "
	    "successor",
	    now.leader);
	return ERR_TIMED_OUT;
}
