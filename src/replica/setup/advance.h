/*
 * Advances the slot number of a state that goes on without its cluster, after
 * `recover` or a restore. Clients may have seen later slots and serials: from
 * the lost cluster, or from an earlier recovery that was given up. None of them
 * may get a second meaning.
 *
 * The distance is at least ADVANCE_MIN. It grows with the age of the state, and
 * with the lead of any serial that the caller knows. It is then rounded up
 * until the low 28 bits of the new slot equal those of the wall clock, counted
 * in ADVANCE_TICK_MS. So two recoveries that know nothing of each other begin
 * 100 slots apart for each second between them, whichever states they start
 * from. A wrong clock only picks another of 2^28 starting points.
 *
 * The distance stays below 2^31: the serial rises by as much (RFC 1982), and
 * followers of events send only 32 bits of a slot. Offline, one thread.
 */
#ifndef REPLICA_SETUP_ADVANCE_H
#define REPLICA_SETUP_ADVANCE_H

#include "net/conf/conf.h"
#include "storage/snapshot_send.h"
#include "storage/state_dir.h"

enum { ADVANCE_MIN = 1 << 24, ADVANCE_TICK_MS = 10 };

/* Serials of the secondaries, and of an earlier restore. */
struct known_serials {
	uint32_t serials[CONF_ADDRESSES_MAX + 1];
	size_t n;
};

/* The number of slots to skip after a position. @param now_ms wall clock. */
uint32_t advance_distance(const struct store_position *at,
    const struct known_serials *known, uint64_t now_ms);

/*
 * Advance a store that nobody else writes to. Its state becomes the file
 * snapshot.fetched, so the next engine begins a new journal after it. The hash
 * stays: the next changeset names the last old one as its predecessor, and
 * journal_reset keeps the retained changes and an accepted value. A crash
 * leaves the old slot or the new one.
 * @param source only store, receipts and arg are set.
 * @param distance out: by which the caller has to raise the serial.
 * @return OK: durable; as snapshot_save.
 */
MUST_CHECK enum status advance_store(struct snapshot_source source,
    const struct state_dir *dir, const struct known_serials *known,
    uint32_t *distance, struct reason *reason);

#endif
