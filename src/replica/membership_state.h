/*
 * Tracks whether this registrar still belongs to its cluster, and whether its
 * zone is fresh enough to be served. A registrar that was removed while it was
 * down receives no more slots, so it must learn of the removal from its peers.
 * Runs on the engine thread.
 */
#ifndef REPLICA_MEMBERSHIP_STATE_H
#define REPLICA_MEMBERSHIP_STATE_H

#include "replica/consensus.h"
#include "replica/engine.h"
#include "storage/peer_records.h"
#include "storage/state_machine.h"

#include <stdbool.h>
#include <stdint.h>

struct membership_state {
	struct peer_records records;          /* also in a file, for the next start */
	uint32_t removed_by[PAXOS_PEERS_MAX]; /* the peers that say we were removed */
	unsigned n_removed_by;
	uint64_t wall_ms;      /* wall clock minus monotonic, at the last update */
	uint64_t missing_slot; /* the leader's slot that we lacked at the last update, or 0 */
	/* We have caught up. Since then every update has found a leader, and no slot has stayed
	 * missing from one update to the next. */
	bool is_keeping_up;
	enum engine_membership_state now;
};

/* Load what the last process saved. @return as peer_records_load. */
enum status membership_state_load(
    struct membership_state *membership_state, const struct state_dir *dir, struct reason *reason);

/* Save `records` for the next start, with the peers' current votes, addresses and keys. */
void membership_state_save(struct membership_state *membership_state,
    const struct consensus *consensus, const struct registrar_table *members,
    const struct state_dir *dir);

/* Whether this registrar was removed. This is permanent: ids are never
 * reused. */
bool membership_state_is_removed(const struct membership_state *membership_state,
    const struct registrar_table *members, uint32_t registrar);

/*
 * Record that registrar `by` says this one was removed. A single registrar could be wrong, so a
 * majority of the other voters known here has to say it. But if this registrar is ENGINE_EXPIRED,
 * it has been out of touch for so long that most of those voters may have left the cluster, so one
 * is enough.
 * @return whether this registrar now counts as removed.
 */
bool membership_state_on_removed(struct membership_state *membership_state,
    const struct registrar_table *members, uint32_t registrar, uint32_t by);

/*
 * Recompute the state, and report a change to config->on_membership_state. The
 * zone expires if this registrar has not caught up with a leader within the
 * SOA's EXPIRE; heartbeats are not enough. Call this before the first query,
 * and then about once a second.
 */
void membership_state_update(struct membership_state *membership_state,
    const struct state_machine *machine, const struct consensus *consensus, uint32_t registrar,
    const struct engine_config *config);

#endif
