/*
 * See site.h. The order of duties is that of paxos/paxos.h.
 */
#include "site.h"

#include "injected_bug.h"
#include "world.h"

#include "base/check.h"
#include "rules/history/verify.h"
#include "cluster/wire/paxos_body.h"

#include <string.h>

enum {
	SYNC_US = 200,
	SLOW_SYNC_US = 1500 * 1000,
	FULL_US = 1000 * 1000, /* until a full disk has space, or twice as long */
	FETCH_AGAIN_US = 60 * 1000,
	FAR_BEHIND = 40,  /* slots; such a registrar may get a snapshot */
	BUSY_ONE_OF = 8,  /* one timeout in 8 is a BUSY instead */
	SAVE_ONE_OF = 16, /* the store is written at one slot in 16 */
};

/* --- 1 writes, 2 sends */

/* Point to the bytes in `values`, and read digest and time from them as a
 * receiver does. */
static void
fix_value(struct world *world, struct blob *blob, const struct hash *hash, struct hash *digest,
    uint64_t *time_ms)
{
	if (blob->len == 0)
		return;
	const struct value *value = value_find(&world->values, hash);
	if (value == NULL || !blob_equal(value->bytes, *blob))
		world_fail(world, "a value that nobody made");
	*blob = value->bytes;
	if (digest == NULL)
		return;
	*digest = digest_hash(&value->header.before);
	*time_ms = value->header.time_ms;
}

static void
queue_writes(struct world *world, struct site *site, const struct paxos_output *output)
{
	if (output->n_writes == 0)
		return;
	require(site->n_steps < SITE_STEPS_MAX);
	struct step *step = &site->steps[site->n_steps++];
	step->n = output->n_writes;
	memcpy(step->writes, output->writes, output->n_writes * sizeof *output->writes);
	for (unsigned i = 0; i < step->n; i++)
		fix_value(world, &step->writes[i].value, &step->writes[i].hash, NULL, NULL);
}

static bool
send(struct world *world, struct site *site, struct packet *packet)
{
	truth_sent(world, site, packet->to, &packet->body.message);
	network_send(world, packet);
	return site_burn(world, site);
}

/* Make the message as it is decoded at the receiver. */
static void
translate(struct world *world, uint32_t from, struct paxos_message *out,
    const struct paxos_message *message)
{
	uint8_t space[CONSENSUS_HEAD + VALUE_MAX];
	struct writer w = writer_make(space, sizeof space);

	consensus_write(&w, message);
	const struct blob body = { space, writer_len(&w) };
	if (w.bad || consensus_read(out, from, body, &sim_hash_ops) != OK)
		world_fail(world, "r%u sends a message that nobody reads", (unsigned)from);
	fix_value(world, &out->value, &out->hash, &out->digest, &out->time_ms);
	if (out->value.len > 0)
		out->previous = value_find(&world->values, &out->hash)->header.previous;
	fix_value(world, &out->accepted.value, &out->accepted.hash, &out->accepted.digest,
	    &out->accepted.time_ms);
}

static bool
queue_sends(struct world *world, struct site *site, const struct paxos_output *output)
{
	for (unsigned i = 0; i < output->n_sends; i++) {
		const struct paxos_send *order = &output->sends[i];
		struct packet *packet = packet_new(world, PACKET_PAXOS, site->id, order->to);
		translate(
		    world, site->id, &packet->body.message, &output->messages[order->message]);
		if (order->after > site->px.persisted) {
			require(site->n_held < SITE_HELD_MAX);
			site->held[site->n_held++] = (struct held){ packet, order->after };
		} else if (!send(world, site, packet)) {
			return false;
		}
	}
	return true;
}

/* All steps that wait share the next sync. */
static void
start_sync(struct world *world, struct site *site)
{
	if (site->n_steps == 0 || site->n_syncing > 0)
		return;
	site->n_syncing = site->n_steps;
	uint32_t about_us = site->is_slow ? SLOW_SYNC_US : SYNC_US;
	if (site->is_fast)
		about_us = 2;
	world_plan(world, about_us / 2 + world_random(world, about_us), HAPPENS_SYNC, site->id,
	    site->life);
}

static bool
release_held(struct world *world, struct site *site, uint64_t write_seq)
{
	unsigned kept = 0;
	bool is_alive = true;

	for (unsigned i = 0; i < site->n_held && is_alive; i++) {
		struct held held = site->held[i];
		site->held[i].packet = NULL; /* it may crash here */
		if (held.after > write_seq) {
			site->held[kept++] = held;
			continue;
		}
		is_alive = send(world, site, held.packet);
	}
	if (is_alive)
		site->n_held = kept;
	return is_alive;
}

void
site_synced(struct world *world, struct site *site)
{
	unsigned n = site->n_syncing;
	uint64_t write_seq = 0;

	if (site->is_full) {
		/* It is silent until there is space, then writes the same. */
		count(world, COUNT_FULL_DISKS);
		site->is_full = false;
		site->paused_us = world->now_us + FULL_US + world_random(world, FULL_US);
		world_plan(world, 1, HAPPENS_SYNC, site->id, site->life);
		return;
	}
	if (site->is_failing) {
		count(world, COUNT_FAILED_SYNCS);
		site_crash(world, site);
		return;
	}
	for (unsigned i = 0; i < n; i++) {
		struct step *step = &site->steps[i];
		disk_append(&site->disk, step->writes, step->n);
		truth_written(world, site, step);
		write_seq = step->writes[step->n - 1].write_seq;
	}
	site->n_steps -= n;
	memmove(site->steps, site->steps + n, site->n_steps * sizeof *site->steps);
	site->n_syncing = 0;
	if (!site_burn(world, site) || !release_held(world, site, write_seq))
		return;
	struct paxos_event event = { .kind = PAXOS_PERSISTED, .write_seq = write_seq };
	(void)site_feed(world, site, &event);
}

/* --- 3 apply */

/* The store must never be ahead of the journal. */
static void
save_now_and_then(struct world *world, struct site *site)
{
	const struct journal_state *disk = &site->disk.now;
	uint64_t slot = site->zone.at.slot;
	bool is_there = slot <= disk->applied_slot ||
	    (slot == disk->applied_slot + 1 && disk->is_accepted &&
		memcmp(&disk->accepted_hash, &site->zone.at.hash, HASH_LEN) == 0);

	if (!is_there || site->is_spoilt || world_random(world, SAVE_ONE_OF) != 0)
		return;
	zone_save(&site->store, &site->zone);
	site->n_peer_records = paxos_peer_records(&site->px, site->peer_records);
}

static bool
apply(struct world *world, struct site *site, const struct paxos_chosen *chosen,
    struct paxos_event *event)
{
	const struct value *value = value_find(&world->values, &chosen->hash);
	uint64_t membership_slot = site->zone.at.membership.slot;

	if (value == NULL || !blob_equal(value->bytes, chosen->value))
		world_fail(world, "r%u: slot %llu is chosen with a value that nobody made",
		    site->id, (unsigned long long)chosen->slot);
	enum status status = zone_apply(&site->zone, value);
	if (status == ERR_DIVERGED && site->is_spoilt) {
		count(world, COUNT_DIVERGED);
		site_lose(world, site, "its state is not what was chosen");
		return false;
	}
	if (status != OK)
		world_fail(world, "r%u: the value chosen for slot %llu does not follow: %s",
		    site->id, (unsigned long long)chosen->slot, status_text(status));
	if (!truth_applied(world, site, value) && site->is_spoiling) {
		count(world, COUNT_SPOILT_STATES);
		site->is_spoiling = false;
		site->is_spoilt = true;
		site->zone.at.digest.lane[0] ^= 1;
	}
	site_decided(world, site, value);
	save_now_and_then(world, site);
	*event = (struct paxos_event){ .kind = PAXOS_APPLIED, .state = zone_compared(&site->zone) };
	if (site->zone.at.membership.slot != membership_slot)
		event->membership = &site->zone.at.membership;
	return site_burn(world, site);
}

/* --- 4 fetch what others have */

static void
fetch(struct world *world, struct site *site, const struct paxos_output *output)
{
	uint64_t slot = site->zone.at.slot;
	const struct paxos *px = &site->px;
	uint32_t from = output->pull_from;

	if (output->pull_slot <= slot || world->now_us < site->fetch_us || site->cannot_fetch)
		return;
	site->fetch_us = world->now_us + FETCH_AGAIN_US;
	/* from any that has it: the one named may be down or cut off */
	for (unsigned i = 0, n = 1; i < px->n_peers; i++) {
		if (px->peers[i].applied_slot > slot && world_random(world, n++) == 0)
			from = px->peers[i].registrar;
	}
	struct packet *packet = packet_new(world, PACKET_FETCH, site->id, from);
	packet->slot = slot + 1;
	network_send(world, packet);
}

/* Send a snapshot instead of changesets. */
static void
send_snapshot(struct world *world, struct site *site, uint32_t to)
{
	struct saved_zone *snapshot = arena_alloc(&world->arena, sizeof *snapshot);
	struct packet *answer = packet_new(world, PACKET_SNAPSHOT, site->id, to);

	*snapshot = (struct saved_zone){ .at = site->zone.at,
		.names = arena_copy(&world->arena, site->zone.fake.names,
		    site->zone.fake.n * sizeof *snapshot->names),
		.n = site->zone.fake.n,
		.n_asterisks = site->zone.fake.n_asterisks };
	answer->body.snapshot = snapshot;
	network_send(world, answer);
}

static void
give_fetched(struct world *world, struct site *site, const struct packet *packet)
{
	uint64_t slot = packet->slot;
	uint64_t at = site->zone.at.slot;

	if (slot <= at && !site->is_spoilt &&
	    (slot < site->first_slot || (at - slot > FAR_BEHIND && world_random(world, 2) == 0))) {
		send_snapshot(world, site, packet->from);
		return;
	}
	struct packet *answer = packet_new(world, PACKET_VALUES, site->id, packet->from);

	answer->body.fetched.n = 0;
	for (; slot >= site->first_slot && slot <= site->zone.at.slot &&
	    answer->body.fetched.n < FETCHED_MAX;
	    slot++)
		answer->body.fetched.values[answer->body.fetched.n++] = truth_value(world, slot);
	network_send(world, answer);
}

static void
on_fetched(struct world *world, struct site *site, const struct packet *packet)
{
	site->fetch_us = 0;
	for (unsigned i = 0; i < packet->body.fetched.n; i++) {
		const struct value *value = packet->body.fetched.values[i];
		const struct zone *zone = &site->zone;
		if (value->header.slot != zone->at.slot + 1)
			continue;
		if (site->n_steps >= SITE_STEPS_MAX / 2)
			return; /* the disk is slow: fetch the rest later */
		struct paxos_event event = { .kind = PAXOS_LEARNT,
			.value = value->bytes,
			.hash = value->hash,
			.slot = value->header.slot };
		count(world, COUNT_LEARNT);
		if (!site_feed(world, site, &event))
			return;
	}
}

/* --- paxos_step */

static bool
is_faulty(struct world *world, struct site *site, const struct paxos_output *output)
{
	switch (output->fault) {
	case PAXOS_INTACT:
		break;
	case PAXOS_STATE_LOST:
		count(world, COUNT_STATE_LOST);
		if (site->is_rolled_back)
			count(world, COUNT_SILENT_NOTICED);
		else if (!site->is_corrupt)
			world_fail(
			    world, "r%u is told that it lost its state, and has not", site->id);
		site_lose(world, site, "a peer remembers more");
		return true;
	case PAXOS_DIVERGED:
		if (!site->is_spoilt && !site->is_hiding)
			world_fail(world, "r%u is told that its state is another, and it is not",
			    site->id);
		count(world, COUNT_DIVERGED);
		site_lose(world, site, "others have another state");
		return true;
	}
	/* outside of the fault model: count it, and stop it before it votes */
	if (site->is_rolled_back && site->px.may_vote) {
		site_lose(world, site, "rolled back, and nobody noticed");
		return true;
	}
	return false;
}

/* One call of paxos_step, with all duties but applying. */
static bool
step_once(
    struct world *world, struct site *site, struct paxos_event *event, struct paxos_output *output)
{
	event->now_ms = site_mono_ms(world, site);
	event->wall_ms = site_wall_ms(world, site);
	event->entropy = world_random(world, UINT32_MAX);
	enum status status = paxos_step(&site->px, event, output);
	/* a leader whose clock has jumped accepts no value, and nobody accepts
	 * one that only a liar could propose */
	if (status != OK && (event->kind != PAXOS_SUBMIT || status != ERR_NOT_LEADER) &&
	    (event->kind != PAXOS_RECEIVE || status != ERR_BAD_VALUE ||
		event->message->from != liar_id(world)))
		world_fail(world, "r%u refuses event %d: %s", site->id, (int)event->kind,
		    status_text(status));
	if (is_faulty(world, site, output))
		return false;
	truth_stepped(world, site);
	site->deadline_ms = output->deadline_ms;
	queue_writes(world, site, output);
	return site_burn(world, site) && queue_sends(world, site, output);
}

/* Whether the product's check refuses a value. No other values than those with
 * omitted events may fail it. */
static bool
is_refused(struct world *world, struct site *site, const struct hash *hash)
{
	const struct value *value = value_find(&world->values, hash);
	const struct verify_env env = { .view = &site->zone.fake.view };

	if (INJECTED(EVENTS_BELIEVED) || value->header.slot != site->zone.at.slot + 1 ||
	    !digest_equal(&value->header.before, &site->zone.at.digest))
		return false;
	arena_reset(&world->scratch);
	const char *fault =
	    verify_transactions(&world->scratch, &env, value->transactions, value->n_transactions);
	if (fault == NULL)
		return false;
	if (!value->lacks_events)
		world_fail(world, "r%u refuses a good value: %s", site->id, fault);
	count(world, COUNT_HIDDEN);
	return true;
}

/* Check the values of a message as replica/proposal.c does.
 * @param copy space for a changed message. @return false: ignore it. */
static bool
check_values(
    struct world *world, struct site *site, struct paxos_event *event, struct paxos_message *copy)
{
	const struct paxos_message *m = event->message;

	if (event->kind != PAXOS_RECEIVE)
		return true;
	if (m->kind == PAXOS_ACCEPT && is_refused(world, site, &m->hash)) {
		*copy = *m;
		copy->digest.bytes[0] ^= 1;
		event->message = copy;
	}
	return !m->accepted.is_set || !is_refused(world, site, &m->accepted.hash);
}

/* Feed one event, and all that follow from it. */
static bool
carry_out(struct world *world, struct site *site, const struct paxos_event *event)
{
	struct paxos_output output;
	bool is_again;

	do {
		struct paxos_event next = *event;
		struct paxos_message copy;
		if (!check_values(world, site, &next, &copy))
			return true;
		if (!step_once(world, site, &next, &output))
			return false;
		is_again = output.is_again;
		while (output.n_chosen > 0) {
			if (!apply(world, site, &output.chosen[0], &next) ||
			    !step_once(world, site, &next, &output))
				return false;
		}
		fetch(world, site, &output);
	} while (is_again);
	return true;
}

bool
site_go_on(struct world *world, struct site *site)
{
	struct paxos_event submit;

	while (site_validate(world, site, &submit)) {
		if (!carry_out(world, site, &submit))
			return false;
	}
	start_sync(world, site);
	site_plan_timeout(world, site);
	return true;
}

bool
site_feed(struct world *world, struct site *site, const struct paxos_event *event)
{
	return carry_out(world, site, event) && site_go_on(world, site);
}

void
site_time_out(struct world *world, struct site *site)
{
	/* sometimes it is busy validating */
	struct paxos_event event = {
		.kind = world_random(world, BUSY_ONE_OF) == 0 ? PAXOS_BUSY : PAXOS_TIMEOUT
	};

	if (world->now_us != site->timeout_us)
		return; /* an earlier one was planned meanwhile */
	site->timeout_us = UINT64_MAX;
	if (site_mono_ms(world, site) < site->deadline_ms) {
		site_plan_timeout(world, site);
		return;
	}
	(void)site_feed(world, site, &event);
}

void
site_receive(struct world *world, struct site *site, struct packet *packet)
{
	struct paxos_event event = { .kind = PAXOS_RECEIVE, .message = &packet->body.message };

	if (site == NULL || site->state != SITE_UP)
		return;
	switch (packet->kind) {
	case PACKET_PAXOS:
		truth_received(world, site, &packet->body.message);
		(void)site_feed(world, site, &event);
		return;
	case PACKET_REQUEST:
	case PACKET_RESULT:
		site_ask(world, site, packet);
		return;
	case PACKET_FETCH:
		give_fetched(world, site, packet);
		return;
	case PACKET_VALUES:
		on_fetched(world, site, packet);
		return;
	case PACKET_SNAPSHOT:
		site_install_snapshot(world, site, packet->body.snapshot);
		return;
	case PACKET_ANSWER:
		return;
	}
}
