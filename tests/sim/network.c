/*
 * See network.h.
 */
#include "world.h"

#include <string.h>

enum { PART_US = 100 * 1000 }; /* faster messages arrive in one piece */

struct packet *
packet_new(struct world *world, enum packet_kind kind, uint32_t from, uint32_t to)
{
	struct packet *packet = world->network.free;

	if (packet == NULL)
		packet = arena_alloc(&world->arena, sizeof *packet);
	else
		world->network.free = packet->next;
	packet->next = NULL;
	packet->kind = kind;
	packet->from = from;
	packet->to = to;
	packet->slot = 0;
	packet->op = NULL;
	packet->client = 0;
	packet->pin_result = (struct sim_pin_result){ 0 };
	packet->tag = 0;
	packet->result = (struct result){ .validated = VALIDATED };
	return packet;
}

void
packet_free(struct world *world, struct packet *packet)
{
	packet->next = world->network.free;
	world->network.free = packet;
}

static bool
is_cut(const struct world *world, uint32_t from, uint32_t to)
{
	return from != CLIENT && to != CLIENT && (world->network.cut[from] >> to & 1) != 0;
}

/* Most packets take about delay_us, some take seconds, minutes or hours. */
static uint64_t
delay(struct world *world)
{
	const struct network *network = &world->network;

	if (happens(world, network->late)) {
		count(world, COUNT_LATE);
		return (uint64_t)(1 + world_random(world, 1000)) *
		    (UINT64_C(1000) << world_random(world, 13));
	}
	return network->delay_us / 2 + world_random(world, network->delay_us + 1);
}

/* A long message that is slow arrives in parts. */
static void
plan_packet(struct world *world, struct packet *packet)
{
	const struct paxos_message *message = &packet->body.message;
	uint64_t after_us = delay(world);
	bool is_long =
	    packet->kind == PACKET_PAXOS && (message->value.len > 0 || message->accepted.is_set);

	if (is_long && after_us >= PART_US)
		world_plan(world, after_us / 2, HAPPENS_PART, packet->to, packet->from);
	world_plan_packet(world, after_us, packet);
}

void
network_send(struct world *world, struct packet *packet)
{
	const struct network *network = &world->network;

	if (is_cut(world, packet->from, packet->to)) {
		count(world, COUNT_CUT);
		packet_free(world, packet);
		return;
	}
	if (happens(world, network->lost)) {
		count(world, COUNT_LOST);
		packet_free(world, packet);
		return;
	}
	if (happens(world, network->repeated)) {
		struct packet *copy = packet_new(world, packet->kind, packet->from, packet->to);
		count(world, COUNT_REPEATED);
		*copy = *packet;
		plan_packet(world, copy);
	}
	plan_packet(world, packet);
}

void
network_arrive_part(struct world *world, uint32_t from, uint32_t to)
{
	struct paxos_event event = { .kind = PAXOS_PARTIAL, .from = from };
	struct site *site = world->sites[to];

	if (is_cut(world, from, to) || site->state != SITE_UP)
		return;
	count(world, COUNT_PARTS);
	(void)site_feed(world, site, &event);
}

void
network_arrive(struct world *world, struct packet *packet)
{
	if (is_cut(world, packet->from, packet->to)) {
		count(world, COUNT_CUT);
		packet_free(world, packet);
		return;
	}
	if (packet->to == CLIENT)
		client_answered(world, packet);
	else
		site_receive(world, world->sites[packet->to], packet);
	packet_free(world, packet);
}

void
network_cut(struct world *world, uint64_t from, uint64_t to)
{
	for (uint32_t id = 1; id <= SITES_MAX; id++) {
		if ((from >> id & 1) != 0)
			world->network.cut[id] |= to & ~(UINT64_C(1) << id);
	}
}

void
network_heal(struct world *world)
{
	struct network *network = &world->network;

	memset(network->cut, 0, sizeof network->cut);
	network->lost = 0;
	network->repeated = 0;
	network->late = 0;
	network->delay_us = 500;
}
