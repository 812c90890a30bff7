/*
 * The story of a run, a line for each thing that happens.
 */
#include "world.h"

#include <stdarg.h>

static const char *const kinds[] = {
	[PAXOS_HELLO] = "HELLO",
	[PAXOS_REMEMBER] = "REMEMBER",
	[PAXOS_PREVOTE] = "PREVOTE",
	[PAXOS_PREVOTE_GRANTED] = "GRANTED",
	[PAXOS_PREPARE] = "PREPARE",
	[PAXOS_PROMISE] = "PROMISE",
	[PAXOS_ACCEPT] = "ACCEPT",
	[PAXOS_ACCEPTED] = "ACCEPTED",
	[PAXOS_REFUSED] = "REFUSED",
	[PAXOS_DIFFERS] = "DIFFERS",
	[PAXOS_BEHIND] = "BEHIND",
	[PAXOS_CHOSEN] = "CHOSEN",
	[PAXOS_HEARTBEAT] = "HEARTBEAT",
	[PAXOS_HEARD] = "HEARD",
	[PAXOS_STEPPED_DOWN] = "STEPPED_DOWN",
};

void
world_print(const struct world *world, const char *format, ...)
{
	va_list arguments;

	printf("%4llu.%06llu  ", (unsigned long long)world->now_us / 1000000,
	    (unsigned long long)world->now_us % 1000000);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	putchar('\n');
}

/* Print the fields that are set. */
void
trace_message(const struct world *world, uint32_t who, const char *way, uint32_t other,
    const struct paxos_message *message)
{
	char text[200];
	size_t at = 0;

	if (!is_traced(world))
		return;
	text[0] = '\0';
	if (message->ballot.round != 0)
		at += (size_t)snprintf(text, sizeof text, "  ballot %llu.%u",
		    (unsigned long long)message->ballot.round, (unsigned)message->ballot.registrar);
	if (message->slot != 0)
		at += (size_t)snprintf(
		    text + at, sizeof text - at, "  slot %llu", (unsigned long long)message->slot);
	if (message->accepted.is_set)
		snprintf(text + at, sizeof text - at, "  accepted slot %llu in %llu.%u",
		    (unsigned long long)message->accepted.slot,
		    (unsigned long long)message->accepted.ballot.round,
		    (unsigned)message->accepted.ballot.registrar);
	world_print(world, "r%u %s r%u  %s%s  (has %llu)", (unsigned)who, way, (unsigned)other,
	    kinds[message->kind], text, (unsigned long long)message->applied_slot);
}

static void
trace_site(const struct world *world, const struct site *site)
{
	static const char *const states[] = {
		[SITE_DOWN] = "down", [SITE_UP] = "up", [SITE_LOST] = "lost"
	};
	static const char *const roles[] = { [PAXOS_FOLLOWER] = "follows",
		[PAXOS_CANDIDATE] = "holds a pre-vote",
		[PAXOS_PREPARING] = "prepares",
		[PAXOS_LEADER] = "is the leader" };
	const struct paxos *px = &site->px;

	world_print(world,
	    "r%u  is %s, %s, has slot %llu, promised %llu.%u, %s; clock %llu ms, due at %lld",
	    (unsigned)site->id, states[site->state], roles[px->role],
	    (unsigned long long)px->state.slot, (unsigned long long)px->promised.round,
	    (unsigned)px->promised.registrar, px->may_vote ? "may vote" : "may not vote",
	    (unsigned long long)site_mono_ms(world, site), (long long)site->deadline_ms);
}

void
trace_sites(const struct world *world)
{
	const struct paxos_membership *members = &world->truth.membership;

	for (uint32_t id = 1; id <= world->n_sites; id++)
		trace_site(world, world->sites[id]);
	for (unsigned i = 0; i < members->n_voters; i++)
		world_print(world, "r%u  votes", (unsigned)members->voters[i]);
}
