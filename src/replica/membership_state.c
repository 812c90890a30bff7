/*
 * Detects removal from the cluster and expiry of the zone (RFC 1035 3.3.13).
 * Runs on the engine thread.
 */
#include "replica/membership_state.h"

#include "base/sys/clock.h"
#include "dns/rdata.h"
#include "model/soa.h"

/* The zone expires after at most a week, even if the SOA allows more. */
static const uint64_t EXPIRE_MAX_MS = (uint64_t)7 * 86400 * 1000;

enum status
membership_state_load(
    struct membership_state *membership_state, const struct state_dir *dir, struct reason *reason)
{
	struct peer_records *records = &membership_state->records;
	uint64_t now_ms = clock_wall_ms();

	enum status status = peer_records_load(records, dir, reason);
	if (records->quorum_ms > now_ms) /* the clock was wrong, then or now */
		records->quorum_ms = now_ms;
	membership_state->wall_ms = now_ms - clock_mono_ms();
	return status;
}

void
membership_state_save(struct membership_state *membership_state, const struct consensus *consensus,
    const struct registrar_table *members, const struct state_dir *dir)
{
	struct peer_records *records = &membership_state->records;

	if (consensus->px.registrar != 0) /* Paxos was started */
		records->n = paxos_peer_records(&consensus->px, records->rows);
	records->n_contacts = 0;
	for (unsigned i = 0; i < members->n; i++) {
		const struct registrar_record *row = &members->rows[i].record;
		if (row->id != dir->identity.id && endpoint_is_set(&row->peer))
			records->contacts[records->n_contacts++] =
			    (struct peer_contact){ row->id, row->key, row->peer };
	}
	peer_records_save(records, dir);
}

bool
membership_state_is_removed(const struct membership_state *membership_state,
    const struct registrar_table *members, uint32_t registrar)
{
	return membership_state->records.is_removed || registrar_by_id(members, registrar) == NULL;
}

static bool
has_said_removed(const struct membership_state *membership_state, uint32_t registrar)
{
	for (unsigned i = 0; i < membership_state->n_removed_by; i++) {
		if (membership_state->removed_by[i] == registrar)
			return true;
	}
	return false;
}

bool
membership_state_on_removed(struct membership_state *membership_state,
    const struct registrar_table *members, uint32_t registrar, uint32_t by)
{
	unsigned n_others = 0;
	unsigned n_confirming = 0;

	/* If removed_by is full, start over. The peers will report our removal again. */
	if (membership_state->n_removed_by == PAXOS_PEERS_MAX)
		membership_state->n_removed_by = 0;
	if (!has_said_removed(membership_state, by))
		membership_state->removed_by[membership_state->n_removed_by++] = by;
	for (unsigned i = 0; i < members->n; i++) {
		const struct registrar_record *other = &members->rows[i].record;
		if (other->state != REGISTRAR_VOTER || other->id == registrar)
			continue;
		n_others++;
		n_confirming += has_said_removed(membership_state, other->id);
	}
	unsigned n_required = membership_state->now == ENGINE_EXPIRED ? 1 : n_others / 2 + 1;
	membership_state->records.is_removed |= n_confirming >= n_required;
	return membership_state->records.is_removed;
}

/* How long the zone may be served without contact with a quorum: the SOA's
 * EXPIRE. */
static uint64_t
expire_ms(const struct state_machine *machine)
{
	struct arena arena;
	struct node apex;
	struct blob soa;
	uint64_t ms = 0;

	arena_init(&arena);
	image_get(image_current(machine->image), (struct blob){ .data = NULL }, &arena, &apex);
	if (rrset_only(apex.rrsets, TYPE_SOA, &soa) == OK)
		ms = (uint64_t)soa_expire(soa) * 1000;
	arena_fini(&arena);
	return ms < EXPIRE_MAX_MS ? ms : EXPIRE_MAX_MS;
}

/* Whether this registrar has all of the leader's slots. Under load a new slot is always on its way,
 * so it is enough to have applied those that were known at the previous call. */
static bool
has_caught_up(struct membership_state *membership_state, const struct consensus *consensus,
    uint64_t applied_slot)
{
	bool has_leader = consensus_leader(consensus) != 0;
	uint64_t previously_missing = membership_state->missing_slot;

	membership_state->missing_slot = has_leader ? consensus->newest_slot : 0;
	bool is_caught_up = (has_leader && consensus->newest_slot <= applied_slot) ||
	    (previously_missing != 0 && previously_missing <= applied_slot);

	if (!has_leader || previously_missing > applied_slot)
		membership_state->is_keeping_up = false;
	else if (is_caught_up)
		membership_state->is_keeping_up = true;
	return is_caught_up;
}

static enum engine_membership_state
find_membership_state(struct membership_state *membership_state,
    const struct state_machine *machine, const struct consensus *consensus, uint32_t registrar)
{
	struct peer_records *records = &membership_state->records;
	uint64_t now_ms = clock_wall_ms();
	uint64_t wall_ms = now_ms - clock_mono_ms();

	/* If the wall clock was set, shift the time of the last quorum with
	 * it. */
	if (records->quorum_ms != 0)
		records->quorum_ms += wall_ms - membership_state->wall_ms;
	membership_state->wall_ms = wall_ms;
	if (membership_state_is_removed(membership_state, &machine->members, registrar))
		return ENGINE_REMOVED;
	/* A registrar without others is a quorum, even if it cannot write. */
	if (has_caught_up(membership_state, consensus, machine->at.slot) ||
	    machine->members.n == 1) {
		records->quorum_ms = now_ms;
		return ENGINE_CURRENT;
	}
	/* If no time was saved, the last slot is the last sign of a quorum. */
	if (records->quorum_ms == 0)
		records->quorum_ms = machine->at.time_ms < now_ms ? machine->at.time_ms : now_ms;
	/* An expired zone stays expired until we have caught up, even if a slot that we apply on
	 * the way raises EXPIRE. */
	if (membership_state->now == ENGINE_EXPIRED ||
	    now_ms > records->quorum_ms + expire_ms(machine))
		return ENGINE_EXPIRED;
	return ENGINE_CURRENT;
}

void
membership_state_update(struct membership_state *membership_state,
    const struct state_machine *machine, const struct consensus *consensus, uint32_t registrar,
    const struct engine_config *config)
{
	enum engine_membership_state before = membership_state->now;

	membership_state->now =
	    find_membership_state(membership_state, machine, consensus, registrar);
	if (membership_state->now != before && config->on_membership_state != NULL)
		config->on_membership_state(config->arg, membership_state->now);
}
