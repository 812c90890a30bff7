/*
 * Makes the slot number (the position in the cluster's log) jump ahead when a registrar continues
 * without its cluster, after `recover` or a restore. Compare etcd's --bump-revision. Clients may
 * have seen later slots and serials, from the lost cluster or from an abandoned recovery. None of
 * those may be reused.
 *
 * The size of the jump, called the bump, is at least SLOT_BUMP_MIN. It grows with the age of the
 * state, and with the lead that any of the known_serials has over our serial. The bump is then
 * rounded up until the low 28 bits of the new slot equal those of the wall clock, counted in
 * SLOT_BUMP_TICK_MS. So two independent recoveries start 100 slots apart for each second between
 * them, whatever their initial states. A wrong clock merely picks another of 2^28 starting points.
 *
 * The bump stays below 2^31, because the serial increases by the same amount (RFC 1982). This code
 * runs in e164ctl, on one thread.
 */
#ifndef REPLICA_SETUP_SLOT_BUMP_H
#define REPLICA_SETUP_SLOT_BUMP_H

#include "conf/conf.h"
#include "storage/snapshot_send.h"
#include "storage/state_dir.h"

enum { SLOT_BUMP_MIN = 1 << 24, SLOT_BUMP_TICK_MS = 10 };

/* SOA serials that clients may have seen: those that the secondaries have, and the one that an
 * earlier restore produced. */
struct known_serials {
	uint32_t serials[CONF_SECONDARIES_MAX + 1];
	size_t n;
};

/* Return how many slots to skip after the position `at`. now_ms is the wall-clock time. */
uint32_t slot_bump_size(
    const struct store_position *at, const struct known_serials *known, uint64_t now_ms);

/*
 * Bump the slot number of a store that has no other writer. The store's state is saved under the
 * new slot number as snapshot.fetched, so the next engine starts a new journal after that slot. A
 * crash leaves either the old slot number or the new one.
 *
 * The hash chain is unbroken: the first changeset after the bump names the last one before it as
 * its predecessor. The snapshot preserves the retained changes. If Paxos had accepted a value but
 * not yet decided it, journal_reset preserves that value.
 * @param source the caller sets only source.store.
 * @param bump out: how far the caller must increase the serial.
 * @return OK if the new slot number is durable; the errors of snapshot_save.
 */
enum status slot_bump_store(struct snapshot_source source, const struct state_dir *dir,
    const struct known_serials *known, uint32_t *bump, struct reason *reason);

#endif
