/*
 * A registrar that lies: one in each run, chosen by the seed. It goes on
 * working as all others do, and says other things besides. They may delay
 * changes, and nothing else: the checker knows no exception for them.
 *
 * Three lies are left out, because no majority protocol can withstand them
 * (doc/reference/attacks.md): a vote that it has not cast or denies, a proposal without
 * promises, and a false word of what was chosen.
 */
#include "model/version.h"
#include "world.h"

#include "base/check.h"

enum { TEN_YEARS_S = 315569520 };

/* A number near one that matters, or far from all. */
static uint64_t
near(struct random *luck, uint64_t base)
{
	switch (random_below(luck, 8)) {
	case 0:
		return UINT64_MAX / 2 - 1;
	case 1:
		return base + PAXOS_ROUNDS_AHEAD + 1;
	default:
		return base + random_below(luck, 4);
	}
}

/* An empty value for the next slot, ten years ahead. */
static const struct value *
future_value(struct world *world, const struct site *site)
{
	const struct changeset_header header = {
		.version = VERSION_FIRST,
		.slot = site->zone.at.slot + 1,
		.time_ms = site_wall_ms(world, site) + (uint64_t)1000 * TEN_YEARS_S,
		.serial = site->zone.at.serial,
		.previous = site->zone.at.hash,
		.before = site->zone.at.digest,
	};
	struct blob bytes;

	require(changeset_encode(&world->arena, &bytes, &header, NULL, 0) == OK);
	return value_add(&world->values, bytes, &(unsigned){ 0 });
}

/* The liar has promised the candidate's ballot, and has accepted nothing. It
 * says that it has. */
static void
report_future(
    struct world *world, const struct site *liar, const struct site *to, struct paxos_message *m)
{
	const struct paxos *px = &to->px;

	if (px->role != PAXOS_PREPARING || liar->px.accepted.is_set ||
	    liar->px.state.slot != px->state.slot || liar->px.persisted < liar->px.last_seq ||
	    ballot_compare(liar->px.promised, px->ballot) != 0)
		return;
	const struct value *value = future_value(world, liar);
	m->kind = PAXOS_PROMISE;
	m->ballot = px->ballot;
	m->slot = px->state.slot;
	m->accepted = (struct accepted){ .is_set = true,
		.slot = m->slot + 1,
		.ballot = { px->ballot.round - 1, liar->id },
		.hash = value->hash,
		.digest = digest_hash(&value->header.before),
		.time_ms = value->header.time_ms,
		.value = value->bytes };
}

static void
lie(struct world *world, struct random *luck, const struct site *liar, const struct site *to)
{
	static const enum paxos_message_kind kinds[] = { PAXOS_REMEMBER, PAXOS_PREVOTE,
		PAXOS_PREVOTE_GRANTED, PAXOS_PREPARE, PAXOS_REFUSED, PAXOS_DIFFERS, PAXOS_BEHIND,
		PAXOS_HEARTBEAT, PAXOS_HEARTBEAT, PAXOS_HEARD, PAXOS_STEPPED_DOWN, PAXOS_HELLO };
	const struct paxos *px = &to->px;
	struct packet *packet = packet_new(world, PACKET_PAXOS, liar->id, to->id);
	struct paxos_message *m = &packet->body.message;
	uint64_t round = near(luck, px->promised.round);

	*m = (struct paxos_message){
		.kind = kinds[random_below(luck, sizeof kinds / sizeof kinds[0])],
		.from = liar->id,
		.run = liar->px.run,
		.applied_slot = liar->px.state.slot,
		.applied_hash = liar->px.state.hash,
		.wall_ms = site_wall_ms(world, liar),
		.ballot = { round, liar->id },
		.slot = near(luck, px->state.slot),
		.nonce = random_below(luck, 2) == 0 ? px->run.nonce : px->prevote_nonce,
		.remembered = { .incarnation = near(luck, px->run.incarnation),
		    .nonce = round,
		    .other = random_below(luck, 2) },
	};
	if (m->kind == PAXOS_PREVOTE) /* a leader that "decides nothing" */
		m->ballot = px->leader_ballot;
	if (m->kind == PAXOS_DIFFERS || m->kind == PAXOS_BEHIND || m->kind == PAXOS_HEARD)
		m->ballot = px->ballot;
	if (random_below(luck, 8) == 0) /* slots that it cannot deliver */
		m->applied_slot = near(luck, px->state.slot);
	report_future(world, liar, to, m);
	count(world, COUNT_LIES);
	network_send(world, packet);
}

uint32_t
liar_id(const struct world *world)
{
	return 1 + (uint32_t)(world->plan->seed % world->plan->n_voters);
}

void
liar_speak(struct world *world, struct random *luck)
{
	uint32_t id = liar_id(world);
	const struct site *liar = world->sites[id];

	if (liar->state != SITE_UP)
		return;
	for (uint32_t to = 1; to <= world->n_sites; to++) {
		const struct site *site = world->sites[to];
		if (to != id && site->state == SITE_UP && random_below(luck, 3) != 0)
			lie(world, luck, liar, site);
	}
}
