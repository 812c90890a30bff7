/*
 * See client.h.
 */
#include "client.h"

#include "world.h"

#include "base/check.h"

enum {
	TIMEOUT_US = 1500 * 1000,  /* before a request is repeated */
	THINKS_US = 500 * 1000,    /* mean pause between two requests */
	OPERATES_US = 4000 * 1000, /* the same for the operator */
	ATTEMPTS_MAX = 8,
	WRONG_CLOCK = 10, /* of 1000 requests are signed with a slow clock */
	WRONG_S = 600,    /* at most */
	VOTERS_MIN = 3,   /* the operator removes no more */
};

static void
wake_after(struct world *world, uint32_t client, uint32_t about_us)
{
	world_plan(world, about_us / 2 + world_random(world, about_us), HAPPENS_CLIENT, client,
	    ++world->clients[client].turn);
}

void
clients_begin(struct world *world)
{
	for (uint32_t i = 0; i < world->plan->n_clients; i++)
		wake_after(world, i, THINKS_US);
}

struct op *
client_op(struct world *world, enum op_kind kind, unsigned carrier, unsigned what, unsigned pin)
{
	struct op *op = arena_alloc(&world->arena, sizeof *op);

	require(world->n_ops + 1 < OPS_MAX);
	*op = (struct op){ .kind = kind,
		.index = ++world->n_ops,
		.carrier = carrier,
		.what = what,
		.pin = pin,
		.signed_s = (EPOCH_MS + world->now_us / 1000) / 1000,
		.floor = world->truth.acknowledged };
	/* the operator and the PROVER have right clocks */
	if (carrier != 0 && what != LAST_NUMBER && happens(world, WRONG_CLOCK))
		op->signed_s -= world_random(world, WRONG_S);
	op_make(op, &world->arena);
	world->ops[op->index] = op;
	return op;
}

void
client_send(struct world *world, uint32_t client, struct op *op)
{
	uint32_t first = world_random(world, world->n_sites);
	/* an open value may have removed one of the healed registrars since */
	uint64_t healed = world->faults.healed & voters_mask(&world->truth.membership);
	char text[128];

	for (uint32_t i = 0; i < world->n_sites; i++) {
		uint32_t id = 1 + (first + i) % world->n_sites;
		if (world->sites[id]->state != SITE_UP || (healed != 0 && (healed >> id & 1) == 0))
			continue;
		trace(world, "r%u  is asked: %s", id, op_text(text, sizeof text, op));
		struct packet *packet = packet_new(world, PACKET_REQUEST, CLIENT, id);
		packet->op = op;
		packet->client = client;
		network_send(world, packet);
		return;
	}
}

static struct op *
next_op(struct world *world)
{
	static const uint8_t kinds[] = {
		OP_ALLOCATE,
		OP_ALLOCATE,
		OP_ALLOCATE,
		OP_ALLOCATE,
		OP_ALLOCATE,
		OP_RELEASE,
		OP_RELEASE,
		OP_RELEASE,
		OP_SET,
		OP_SET,
		OP_SET_PIN,
		OP_SET_PIN,
		OP_PORT,
		OP_PORT,
		OP_PORT,
		OP_ALLOCATE_BLOCK,
		OP_ALLOCATE_BLOCK,
		OP_RELEASE_BLOCK,
		OP_TICK,
	};
	static const uint8_t ports[] = { OP_ALLOCATE, OP_SET_PIN, OP_SET_PIN, OP_PORT, OP_PORT };

	if (world->plan->is_porting)
		return client_op(world, (enum op_kind)ports[world_random(world, sizeof ports)],
		    1 + world_random(world, CARRIERS), world_random(world, 2),
		    1 + world_random(world, PINS));
	enum op_kind kind = (enum op_kind)kinds[world_random(world, sizeof kinds)];
	bool is_block = kind == OP_ALLOCATE_BLOCK || kind == OP_RELEASE_BLOCK;

	/* It comes from any registrar, as from leaders that are deposed. */
	if (kind == OP_TICK)
		return client_op(world, kind, 0, 1, 0);
	return client_op(world, kind, 1 + world_random(world, CARRIERS),
	    world_random(world, is_block ? BLOCKS : LAST_NUMBER), 1 + world_random(world, PINS));
}

/* --- the operator */

static bool
is_caught_up(const struct world *world, uint32_t id)
{
	const struct site *site = world->sites[id];

	return site->state == SITE_UP && site->zone.at.slot + 1 >= world->truth.applied;
}

static struct op *
join_one(struct world *world)
{
	const struct site *from = NULL;

	if (world->n_sites == SITES_MAX)
		return NULL;
	uint32_t id = 1 + world_random(world, world->n_sites);
	if (!world->plan->is_journal_real && world->sites[id]->state == SITE_UP &&
	    !world->sites[id]->is_spoilt)
		from = world->sites[id];
	struct site *site = site_new(world, from);
	trace(world, "r%u  joins", site->id);
	count(world, COUNT_JOINED);
	world_plan(world, 1000, HAPPENS_START, site->id, site->life);
	return client_op(world, OP_INVITE, 0, site->id, 0);
}

/* First remove registrars that lost their state, then let waiting ones join;
 * otherwise sometimes change the membership. */
static struct op *
next_membership(struct world *world)
{
	const struct paxos_membership *members = &world->truth.membership;
	const struct op *last = world->operated;
	unsigned wanted = world->plan->voters_max;

	if (last != NULL && last->kind == OP_INVITE)
		return client_op(world, OP_JOIN, 0, last->what, 0);
	for (unsigned i = 0; i < members->n_voters; i++) {
		uint32_t id = members->voters[i];
		if (world->sites[id]->state == SITE_LOST)
			return client_op(world, OP_REMOVE, 0, id, 0);
	}
	for (unsigned i = 0; i < members->n_learners; i++) {
		uint32_t id = members->learners[i];
		if (world->sites[id]->state == SITE_LOST || members->n_voters >= wanted)
			return client_op(world, OP_REMOVE, 0, id, 0);
		if (is_caught_up(world, id))
			return client_op(world, OP_VOTER, 0, id, 0);
	}
	if (members->n_learners > 0)
		return NULL;
	if (members->n_voters > VOTERS_MIN && world_random(world, 2) == 0)
		return client_op(world, OP_REMOVE, 0,
		    members->voters[world_random(world, members->n_voters)], 0);
	return members->n_voters < wanted ? join_one(world) : NULL;
}

/* --- all clients */

void
client_wake(struct world *world, uint32_t client)
{
	struct client *self = &world->clients[client];

	if (client == PROVER) {
		if (self->op != NULL) {
			client_send(world, client, self->op);
			wake_after(world, client, TIMEOUT_US);
		}
		return;
	}
	if (self->op != NULL && ++self->attempts > ATTEMPTS_MAX) {
		trace(world, "     request %u: given up", self->op->index);
		count(world, COUNT_UNKNOWN);
		self->op = NULL;
	}
	if (client == OPERATOR && world->faults.healed != 0)
		return; /* the voters do not change any more */
	if (self->op == NULL) {
		self->attempts = 0;
		self->op = client == OPERATOR ? next_membership(world) : next_op(world);
		if (client == OPERATOR)
			world->operated = self->op;
	}
	if (self->op != NULL)
		client_send(world, client, self->op);
	wake_after(world, client, TIMEOUT_US);
}

void
client_answered(struct world *world, const struct packet *packet)
{
	struct client *self = &world->clients[packet->client];

	if (packet->op != self->op)
		return; /* for an earlier request, or repeated */
	self->op = NULL;
	wake_after(world, packet->client, packet->client == OPERATOR ? OPERATES_US : THINKS_US);
	if (packet->result.validated == VALIDATED_DROPPED)
		return;
	bool is_done = packet->result.rcode == 0;
	trace(world, "     request %u: %s", packet->op->index, is_done ? "done" : "refused");
	count(world, is_done ? COUNT_DONE : COUNT_REFUSALS);
}
