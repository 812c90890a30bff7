/*
 * The path of a request. The registrar that receives it forwards it to the
 * leader. The leader validates requests one after another, submits them as a
 * batch, and sends the results back. The first registrar answers its client
 * once it has applied the slot. The product does the same in replica/requests.c
 * and replica/batch.c.
 */
#include "model/version.h"
#include "site.h"

#include "injected_bug.h"
#include "model/soa.h"
#include "world.h"

#include "base/check.h"
#include "rules/rules.h"

#include <string.h>

/* --- handlers */

static void
answer(struct world *world, struct site *site, const struct waiting *waiting)
{
	struct packet *packet = packet_new(world, PACKET_ANSWER, site->id, CLIENT);

	packet->op = waiting->op;
	packet->client = (uint32_t)(waiting - site->waiting);
	packet->result = waiting->result;
	if (waiting->result.validated != VALIDATED_DROPPED)
		truth_answered(world, site, waiting->op, &waiting->result);
	network_send(world, packet);
}

/* Queue a request for the next batch. Of several duplicates, the last gets the
 * answer. */
static void
ask(struct site *site, const struct asked *asked)
{
	unsigned at = 0;

	while (at < site->n_asked && site->asked[at].op != asked->op)
		at++;
	if (at == SITE_ASKED_MAX)
		return; /* the client repeats it */
	site->asked[at] = *asked;
	if (at == site->n_asked)
		site->n_asked++;
}

/* Check the PIN, then forward the request to the leader, if one is known. */
static void
pass_on(struct world *world, struct site *site, struct waiting *waiting)
{
	struct asked asked = { .op = waiting->op, .handler = site->id, .tag = ++site->last_tag };
	uint32_t leader = paxos_leader(&site->px);

	waiting->tag = asked.tag;
	waiting->is_back = false;
	if (asked.op->kind == OP_PORT)
		asked.pin_result = op_check_pin(asked.op, &site->zone);
	if (leader == site->id) {
		ask(site, &asked);
		return;
	}
	if (leader == 0)
		return;
	struct packet *packet = packet_new(world, PACKET_REQUEST, site->id, leader);
	packet->op = asked.op;
	packet->pin_result = asked.pin_result;
	packet->tag = asked.tag;
	network_send(world, packet);
}

/* Answer clients whose results are in slots that are applied here. */
static void
settle(struct world *world, struct site *site)
{
	for (unsigned i = 0; i < CLIENTS_MAX; i++) {
		struct waiting *waiting = &site->waiting[i];
		if (waiting->op == NULL || !waiting->is_back ||
		    waiting->result.slot > site->zone.at.slot)
			continue;
		if (waiting->result.validated == VALIDATED_STALE) {
			pass_on(world, site, waiting); /* with a new check */
			continue;
		}
		answer(world, site, waiting);
		waiting->op = NULL;
	}
}

/* Handle RESULT. Only the tag tells which request it is for. The tag of an
 * earlier request, or of one before a restart, must match none. */
static void
on_result(struct site *site, const struct packet *packet)
{
	for (unsigned i = 0; i < CLIENTS_MAX; i++) {
		struct waiting *waiting = &site->waiting[i];
		if (waiting->op == NULL || waiting->tag != packet->tag)
			continue;
		waiting->is_back = true;
		waiting->result = packet->result;
	}
}

void
site_ask(struct world *world, struct site *site, const struct packet *packet)
{
	const struct asked asked = { .op = packet->op,
		.handler = packet->from,
		.tag = packet->tag,
		.pin_result = packet->pin_result };

	if (packet->kind == PACKET_RESULT) {
		on_result(site, packet);
		settle(world, site);
	} else if (packet->from == CLIENT) {
		site->waiting[packet->client].op = packet->op;
		pass_on(world, site, &site->waiting[packet->client]);
	} else if (paxos_leader(&site->px) == site->id) {
		ask(site, &asked);
	} /* else the client repeats its request */
	site_go_on(world, site);
}

/* --- the leader */

struct batch {
	struct transaction transactions[VALUE_TRANSACTIONS_MAX];
	struct asked asked[VALUE_TRANSACTIONS_MAX];
	unsigned ops[VALUE_TRANSACTIONS_MAX];
	size_t n;
	uint64_t time_ms;
	uint32_t serial;
	bool is_public;
	bool has_membership;
};

struct reply_cache {
	const struct world *world;
	const struct site *site;
	uint64_t now_ms;
};

static bool
find_cached_reply(
    void *arg, const struct cached_reply *wanted, struct cached_reply *out, uint64_t *slot)
{
	const struct reply_cache *reply_cache = arg;
	const struct op *op = reply_cache->world->ops[op_of_cached_reply(wanted)];

	if (op->cached_reply_slot == 0 || op->cached_reply_slot > reply_cache->site->zone.at.slot ||
	    reply_cache->now_ms / 1000 > op->signed_s + REPLY_CACHE_RETENTION_S)
		return false;
	*out = op->cached_reply;
	*slot = op->cached_reply_slot;
	return true;
}

/* Add or remove one voter, if a quorum of the new membership answers. */
static bool
may_change(const struct site *site, const struct op *op)
{
	struct paxos_membership next = site->zone.at.membership;
	unsigned n = 0;

	for (unsigned i = 0; i < next.n_voters; i++) {
		if (next.voters[i] != op->what)
			next.voters[n++] = next.voters[i];
	}
	next.n_voters = n;
	if (op->kind == OP_VOTER)
		next.voters[next.n_voters++] = op->what; /* ids rise */
	return next.n_voters > 0 && paxos_membership_is_committed(&site->px) &&
	    paxos_may_change(&site->px, &next);
}

static void
send_back(
    struct world *world, struct site *site, const struct asked *asked, const struct result *result)
{
	struct packet *packet = packet_new(world, PACKET_RESULT, site->id, asked->handler);

	packet->tag = asked->tag;
	packet->result = *result;
	network_send(world, packet);
}

/* Send a result that needs no slot. */
static void
put_aside(struct world *world, struct site *site, const struct asked *asked,
    const struct outcome *outcome)
{
	static const enum counted counted[] = {
		[VALIDATED_REPEAT] = COUNT_REPEATS,
		[VALIDATED_DROPPED] = COUNT_BAD_TIME,
		[VALIDATED_STALE] = COUNT_STALE,
	};
	struct result result = {
		.validated = outcome->validated, .rcode = outcome->rcode, .slot = site->zone.at.slot
	};

	if (outcome->validated == VALIDATED_REPEAT)
		result.slot = outcome->slot;
	count(world, counted[outcome->validated]);
	send_back(world, site, asked, &result);
}

void
site_decided(struct world *world, struct site *site, const struct value *value)
{
	struct result result = { .validated = VALIDATED, .slot = value->header.slot };
	unsigned n = site->n_proposed;

	site->n_proposed = 0;
	for (unsigned i = 0; i < n; i++) {
		if (value != site->proposal) {
			ask(site, &site->proposed[i]); /* validated again */
			continue;
		}
		result.rcode = value->transactions[i].cached_reply.rcode;
		send_back(world, site, &site->proposed[i], &result);
	}
	settle(world, site);
}

static void
add_transaction(
    struct batch *batch, struct site *site, struct outcome *outcome, const struct asked *asked)
{
	if (INJECTED(NO_CACHED_REPLY))
		outcome->transaction.cached_reply.id = (struct hash){ { 0 } };
	if (INJECTED(TICK_KEEPS_SERIAL) && asked->op->kind == OP_TICK)
		outcome->is_public = false;
	if (outcome->is_public && !batch->is_public) {
		batch->is_public = true;
		if (!INJECTED(SERIAL_STAYS))
			batch->serial = serial_next(batch->serial);
	}
	batch->has_membership = batch->has_membership || op_is_membership(asked->op);
	batch->asked[batch->n] = *asked;
	batch->ops[batch->n] = asked->op->index;
	batch->transactions[batch->n++] = outcome->transaction;
	fake_view_apply(&site->zone.fake, &outcome->transaction);
}

static void
validate(struct world *world, struct site *site, struct batch *batch, struct asked *asked)
{
	struct reply_cache reply_cache = { world, site, batch->time_ms };
	struct registrar_table *registrars = NULL;
	struct rules_env env = {
		.view = &site->zone.fake.view,
		.apex = op_apex(),
		.now_ms = batch->time_ms,
		.slot = site->zone.at.slot + 1,
		.reply_cache = { &reply_cache, find_cached_reply },
	};
	struct pin_result space;
	struct outcome outcome;

	if (op_is_membership(asked->op) &&
	    (batch->has_membership || world->faults.healed != 0 || !may_change(site, asked->op)))
		return; /* the client repeats it */
	if (op_is_membership(asked->op)) {
		registrars = arena_alloc(&world->scratch, sizeof *registrars);
		zone_registrars(&site->zone, registrars);
		env.registrars = registrars;
	}
	if (INJECTED(OLD_VERDICT) && asked->op->kind == OP_PORT)
		asked->pin_result.verifier = op_check_pin(asked->op, &site->zone).verifier;
	const struct request request = op_request(asked->op, &asked->pin_result, &space);
	require(rules_validate(&world->scratch, &env, &request, &outcome) == OK);
	if (outcome.validated == VALIDATED)
		add_transaction(batch, site, &outcome, asked);
	else
		put_aside(world, site, asked, &outcome);
}

/* Omit the events of the last transaction that has events implied by records. A
 * single voter has nobody to reject that. */
static bool
hide_events(const struct site *site, struct batch *batch)
{
	if (!site->is_hiding || site->zone.at.membership.n_voters == 1)
		return false;
	for (size_t i = batch->n; i > 0; i--) {
		struct transaction *transaction = &batch->transactions[i - 1];
		if (transaction->cached_reply.rcode == 0 && transaction->events.len > 0) {
			transaction->events.len = 0;
			return true;
		}
	}
	return false;
}

static void
propose(struct world *world, struct site *site, struct batch *batch, struct paxos_event *submit)
{
	const struct changeset_header header = {
		.version = VERSION_FIRST,
		.slot = site->zone.at.slot + 1,
		.time_ms = batch->time_ms,
		.serial = batch->serial,
		.previous = site->zone.at.hash,
		.before = site->zone.at.digest,
	};
	const bool lacks_events = hide_events(site, batch);
	struct blob bytes;

	require(changeset_encode(&world->scratch, &bytes, &header, batch->transactions, batch->n) ==
	    OK);
	struct value *value = value_add(&world->values, bytes, batch->ops);
	value->lacks_events = lacks_events;
	site->proposal = value;
	site->n_proposed = (unsigned)batch->n;
	memcpy(site->proposed, batch->asked, sizeof site->proposed);
	*submit = (struct paxos_event){ .kind = PAXOS_SUBMIT,
		.value = value->bytes,
		.hash = value->hash,
		.time_ms = batch->time_ms };
}

bool
site_validate(struct world *world, struct site *site, struct paxos_event *submit)
{
	uint64_t clock_ms =
	    paxos_clock_ms(&site->px, site_mono_ms(world, site), site_wall_ms(world, site));
	struct batch batch = { .serial = site->zone.at.serial, .time_ms = site->zone.at.time_ms };

	if (site->n_asked == 0 || !paxos_ready(&site->px))
		return false;
	if (clock_ms > batch.time_ms)
		batch.time_ms = clock_ms;
	arena_reset(&world->scratch);
	zone_save(&world->before, &site->zone);
	unsigned n = 0;
	while (n < site->n_asked && batch.n < VALUE_TRANSACTIONS_MAX)
		validate(world, site, &batch, &site->asked[n++]);
	site->n_asked -= n;
	memmove(site->asked, site->asked + n, site->n_asked * sizeof *site->asked);
	zone_restore(&site->zone, &world->before);
	if (batch.n == 0)
		return false;
	propose(world, site, &batch, submit);
	return true;
}
