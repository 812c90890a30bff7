/*
 * Decides when to backfill the journal (replica/backfill.h), and from whom. A
 * periodic job compares the journal with the peers' answers, so code that drops
 * old slots need not notify it. The job asks the connected peers one at a time,
 * and never asks a peer again for a slot that it lacks.
 *
 * The stream's thread receives the changesets. It inherits the job's low
 * priority and never waits for the engine thread.
 */
#include "replica/service/cluster_internal.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "base/sys/duration.h"
#include "cluster/wire/pull.h"
#include "replica/backfill.h"

#include <stdio.h>

enum {
	IDLE_MS = 2000,  /* between two runs of the job */
	BUSY_MS = 200,   /* the same, while slots are missing */
	RETRY_MS = 500,  /* after a failure; doubled each time, */
	DOUBLED_MAX = 7, /* at most this many times */
	LAG_MAX = 100,   /* slots; above this, catching up comes first */
	/* Pause after this many bytes, to leave bandwidth for consensus. */
	BURST_LEN = 256 * 1024,
	PAUSE_MS = 10,
};

/*
 * Find the newest slot that is missing, and a peer to ask. Under the mutex.
 * @param peer out: row of the members; REGISTRARS_MAX: none is connected.
 * @return 0: none is missing, or no connected peer has it.
 */
static uint64_t
find_missing(struct cluster *cluster, unsigned *peer)
{
	const struct backfill_state *state = &cluster->backfill;
	struct engine *engine = cluster->service->engine;
	bool has_peers = false;
	bool has_answer = false;
	struct journal_extent extent;

	journal_extent(engine_journal(engine), 0, &extent);
	const uint64_t slot = extent.first_slot - 1;
	*peer = REGISTRARS_MAX;
	if (slot <= extent.pruned_slot || slot <= state->limit_slot)
		return 0;
	for (unsigned k = 0; k < cluster->members.n; k++) {
		const unsigned i = (state->peer + 1 + k) % cluster->members.n;
		const struct registrar *row = &cluster->members.rows[i];
		const uint32_t id = row->record.id;
		if (id == engine_identity(engine)->id ||
		    row->record.state == REGISTRAR_INVITED)
			continue;
		has_peers = true;
		if (state->lacks[i].registrar == id &&
		    state->lacks[i].slot == slot) {
			has_answer = true;
		} else if (peers_software(cluster->peers, id).version[0] !=
		    '\0') {
			*peer = i;
			return slot;
		}
	}
	return has_peers && !has_answer ? slot : 0;
}

bool
cluster_is_backfilling(struct cluster *cluster)
{
	unsigned peer;

	if (cluster == NULL)
		return false;
	pthread_mutex_lock(&cluster->mutex);
	const bool is_missing = find_missing(cluster, &peer) != 0;
	pthread_mutex_unlock(&cluster->mutex);
	return is_missing;
}

/* Record the result of a fetch. */
static void
end_fetch(struct cluster *cluster, enum status status,
    const struct reason *reason)
{
	struct backfill_state *state = &cluster->backfill;
	const bool is_lacking = status == ERR_NOT_FOUND ||
	    status == ERR_DIVERGED;
	const bool has_failed = status != OK && status != ERR_NOT_FOUND;
	struct journal_extent extent;

	journal_extent(engine_journal(cluster->service->engine), 0, &extent);
	const struct log_field fields[] = { log_text("peer", state->name),
		log_number("slot", extent.first_slot),
		log_text("reason",
		    reason->text[0] != '\0' ? reason->text :
					      status_text(status)) };
	/* One failure is normal: a peer restarts, or this registrar stops. */
	if (has_failed && (state->n_failures > 0 || is_lacking))
		log_event(LOG_BACKFILL_FAILED, LOG_FIELDS(fields));
	else if (!has_failed && extent.first_slot <= state->wanted_slot)
		log_event(LOG_BACKFILLED, LOG_FIELDS(fields));
	pthread_mutex_lock(&cluster->mutex);
	if (!has_failed && state->fetch.is_at_limit)
		state->limit_slot = extent.first_slot - 1;
	if (is_lacking) {
		state->lacks[state->peer].registrar = state->registrar;
		state->lacks[state->peer].slot = state->fetch.slot;
	}
	if (!has_failed)
		state->n_failures = 0;
	else if (state->n_failures < DOUBLED_MAX)
		state->n_failures++;
	state->due_ms = !has_failed ?
	    0 :
	    clock_mono_ms() + ((uint64_t)RETRY_MS << state->n_failures);
	pthread_mutex_unlock(&cluster->mutex);
}

static enum status
receive_all(struct backfill *fetch, struct stream *stream,
    struct reason *reason)
{
	enum status status = OK;
	size_t len = 0;

	while (status == OK && fetch->slot > 0 && !fetch->is_at_limit) {
		enum peer_frame type;
		struct blob body;
		status = stream_receive(stream, &type, &body);
		if (status != OK)
			return status;
		if (type != PEER_CHANGESET)
			return type == PEER_END ? pull_end_error(body, reason) :
						  ERR_MALFORMED;
		status = backfill_add(fetch, body, reason);
		for (len += body.len; len >= BURST_LEN; len -= BURST_LEN)
			duration_sleep(PAUSE_MS);
	}
	return status;
}

/* Runs on the thread of the stream. */
static void
on_stream(void *arg, enum status status, struct stream *stream,
    const struct reason *failure)
{
	struct cluster *cluster = arg;
	struct backfill *fetch = &cluster->backfill.fetch;
	struct reason reason = { "" };

	if (status == OK)
		status = receive_all(fetch, stream, &reason);
	else
		reason = *failure;
	const enum status saved = backfill_end(fetch, &reason);
	end_fetch(cluster, saved != OK ? saved : status, &reason);
}

/* Get the hash of the slot before the journal's first one. */
static enum status
find_hash(struct service *service, uint64_t slot,
    const struct engine_status *now, struct hash *out)
{
	struct changeset_header header = { .previous = now->hash };
	enum status status = OK;
	struct arena arena;
	struct blob value;

	arena_init(&arena);
	if (slot != now->slot_applied) {
		status = service->source.changeset(service->source.arg,
		    slot + 1, &arena, &value);
		if (status == OK)
			status = changeset_peek(&header, value);
	}
	arena_fini(&arena);
	*out = header.previous;
	return status;
}

static void
begin_fetch(struct cluster *cluster, const struct engine_status *now)
{
	const struct conf *conf = cluster->service->conf;
	struct backfill_state *state = &cluster->backfill;
	const struct pull pull = { .kind = PULL_BACKWARDS,
		.value = state->wanted_slot };
	struct reason reason = { "" };
	struct engine_measurements measurements = { .disk_space = 0 };
	uint8_t body[PULL_MAX];
	struct writer w = writer_make(body, sizeof body);

	engine_measurements(cluster->service->engine, &measurements);
	pull_write(&w, &pull);
	state->fetch = (struct backfill){
		.journal = engine_journal(cluster->service->engine),
		.space_bytes = measurements.disk_space,
		.archive_bytes = conf->archive_bytes,
		.retention_ms = conf->retention_ms,
		.expired_ms = state->expired_ms,
		.slot = pull.value
	};
	enum status status = find_hash(cluster->service, pull.value, now,
	    &state->fetch.hash);
	if (status == OK)
		status = peers_start_rpc(cluster->peers, state->registrar,
		    PEER_PULL, (struct blob){ body, writer_len(&w) }, on_stream,
		    cluster);
	else
		reason_set(&reason, "this registrar cannot read that slot");
	if (status != OK)
		end_fetch(cluster, ERR_BUSY, &reason);
}

static void
run_job(void *arg)
{
	struct cluster *cluster = arg;
	struct backfill_state *state = &cluster->backfill;
	const uint64_t retention_ms = cluster->service->conf->retention_ms;
	const uint64_t wall_ms = clock_wall_ms();
	const uint64_t expired_ms = wall_ms > retention_ms ?
	    wall_ms - retention_ms :
	    0;
	struct engine_status now;
	unsigned peer;

	engine_thread_status(cluster->service->engine_thread, &now);
	pthread_mutex_lock(&cluster->mutex);
	/* the clock was ahead when it reached the limit */
	if (expired_ms < state->expired_ms)
		state->limit_slot = 0;
	const uint64_t slot = find_missing(cluster, &peer);
	const bool is_due = peer < REGISTRARS_MAX &&
	    clock_mono_ms() >= state->due_ms &&
	    !cluster->is_fetching_snapshot &&
	    now.slot_chosen <= now.slot_applied + LAG_MAX;
	if (is_due) {
		const struct registrar *row = &cluster->members.rows[peer];
		snprintf(state->name, sizeof state->name, "%s", row->name);
		state->registrar = row->record.id;
		state->peer = peer;
		state->wanted_slot = slot;
		state->expired_ms = expired_ms;
		state->due_ms = UINT64_MAX;
	}
	pthread_mutex_unlock(&cluster->mutex);
	if (is_due)
		begin_fetch(cluster, &now);
	work_queue_schedule(state->queue, &state->job,
	    slot != 0 ? BUSY_MS : IDLE_MS);
}

void
cluster_start_backfill(struct cluster *cluster)
{
	if (cluster == NULL)
		return;
	struct backfill_state *state = &cluster->backfill;
	state->queue = work_queue_create("backfill", WORK_BACKGROUND);
	state->job = (struct work_item){ .run = run_job, .arg = cluster };
	work_queue_add(state->queue, &state->job);
}
