/*
 * Bumps the slot number of a state that continues without its cluster, after
 * `recover` or a restore (compare etcd's --bump-revision). Clients may have
 * seen later slots and serials, from the lost cluster or from an abandoned
 * recovery. None of those may be reused.
 *
 * The bump is at least SLOT_BUMP_MIN. It grows with the age of the state, and
 * with how far any serial that the caller knows is ahead of ours. It is then
 * rounded up until the low 28 bits of the new slot equal those of the wall
 * clock, counted in SLOT_BUMP_TICK_MS. So two independent recoveries start 100
 * slots apart for each second between them, whatever their initial states. A
 * wrong clock merely picks another of 2^28 starting points.
 *
 * The bump stays below 2^31, because the serial increases by the same
 * amount (RFC 1982).
 * Offline, one thread.
 */
#ifndef REPLICA_SETUP_SLOT_BUMP_H
#define REPLICA_SETUP_SLOT_BUMP_H

#include "conf/conf.h"
#include "storage/snapshot_send.h"
#include "storage/state_dir.h"

enum { SLOT_BUMP_MIN = 1 << 24, SLOT_BUMP_TICK_MS = 10 };

/* Serials of the secondaries, and of an earlier restore. */
struct known_serials {
	uint32_t serials[CONF_ADDRESSES_MAX + 1];
	size_t n;
};

/* The number of slots to skip after a position. @param now_ms wall clock. */
uint32_t slot_bump_size(
    const struct store_position *at, const struct known_serials *known, uint64_t now_ms);

/*
 * Bump the slot number of a store that has no other writer. Its state is saved
 * as snapshot.fetched, so the next engine starts a new journal after it. The
 * hash is unchanged: the next changeset names the last old one as its
 * predecessor. The snapshot preserves the retained changes, and journal_reset
 * an accepted value. A crash leaves either the old slot or the new one.
 * @param source only `store` is set.
 * @param bump out: how far the caller must increase the serial.
 * @return OK: durable; as snapshot_save.
 */
MUST_CHECK enum status slot_bump_store(struct snapshot_source source, const struct state_dir *dir,
    const struct known_serials *known, uint32_t *bump, struct reason *reason);

#endif
