/*
 * Log compaction and retention. Old journal segments move to the archive, and
 * the oldest archived segments are removed once a snapshot covers them. So the
 * store can always be rebuilt, and the reply cache reloaded. Runs on a worker,
 * alongside the engine thread.
 *
 * Changes also expire, because they hold personal data of former subscribers. A
 * segment is closed when its first slot is a quarter of `retention` old, and
 * removed when its last slot is `retention` old. Before that, the data that its
 * slots deleted is purged from the snapshot, the store and the zone cache.
 */
#ifndef REPLICA_TRIM_H
#define REPLICA_TRIM_H

#include "base/reason.h"
#include "base/status.h"
#include "nameserver/xfr/xfr.h"
#include "storage/snapshot_send.h"

#include <stdbool.h>
#include <stdint.h>

struct engine;

struct trim {
	struct engine *engine;
	const struct xfr_source *history; /* changesets of applied slots */
	uint64_t journal_bytes; /* of segments that are not archived */
	uint64_t archive_bytes; /* archive size limit */
	uint64_t retention_ms;  /* age at which changes expire; 0: never */
	bool (*should_stop)(void *arg); /* polled during long steps */
	void *arg;
	/* the current snapshot: */
	bool is_known;
	uint64_t snapshot_slot;  /* 0: there is none */
	uint64_t snapshot_len;   /* bytes on the disk */
	uint64_t reply_cache_ms; /* of its slot; 0: no cached replies */
	/* what this process has done: */
	uint64_t purged_slot; /* data deleted up to here is purged */
	bool is_waiting;      /* for the engine's next tick: call again soon */
};

/*
 * Do one thing that is due: archive a segment, make a snapshot, purge old data,
 * or remove a segment.
 * @return OK: call again; ERR_NOT_FOUND: nothing is due; ERR_IO, ERR_FULL,
 * ERR_CORRUPT with reason: nothing was lost, try again later; ERR_CLOSED:
 * should_stop returned true.
 */
MUST_CHECK enum status trim_step(struct trim *trim, struct reason *reason);

/* The next four run on the same thread as trim_step. */

/* Write a new snapshot.
 * @param reply_cache, arg as in struct snapshot_source.
 * @return as snapshot_save. */
MUST_CHECK enum status trim_write_snapshot(struct trim *trim,
    snapshot_reply_cache_fn *reply_cache, void *arg, struct reason *reason);

/* Ask the engine to end a segment at its next tick, if it is the current one.
 * @return ERR_NOT_FOUND: it was asked; ERR_FULL with reason. */
MUST_CHECK enum status trim_end_segment(struct trim *trim, uint32_t segment,
    struct reason *reason);

/* Ask the engine to remove the zone cache at its next tick. */
void trim_remove_zone_cache(struct trim *trim);

/* Whether a slot is known to be older than the retention period. */
bool trim_is_expired(const struct trim *trim, uint64_t slot);

/*
 * Carry out the requests of trim_step. The engine thread calls this.
 * @return true: the zone cache was removed. Free the old versions before the
 * next one is written.
 */
bool trim_on_tick(struct engine *engine);

/* After a burst of changes, return unused heap memory to the kernel. The engine
 * thread calls this at each tick. */
void trim_when_quiet(struct engine *engine);

#endif
