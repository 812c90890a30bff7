/*
 * Bounds the disk usage of the journal. In order of priority, it archives old
 * segments, writes a snapshot when one is due, shrinks the archive, and deletes
 * changes that are older than the retention period.
 *
 * Writing a snapshot takes time proportional to the whole state. So one is
 * written only when the journal has grown by many times the snapshot's size, or
 * when expired changes cannot be deleted without it.
 */
#include "replica/trim.h"

#include "base/sys/clock.h"
#include "base/sys/memory.h"
#include "replica/internal.h"
#include "storage/snapshot_file.h"
#include "storage/snapshot_send.h"

#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum {
	/* bytes of journal for each byte of the last snapshot */
	SNAPSHOT_AFTER = 16,
	SNAPSHOT_AFTER_FULL = 4, /* when the archive is over its limit */
	ABANDONED_S = 3600,      /* since a fetch last wrote to its file */
	QUARANTINE_MS = 7 * 86400 * 1000, /* see remove_quarantined */
};

/* Read the header and the size of the snapshot. */
static enum status
find_snapshot(struct trim *trim, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	struct snapshot_header header = { .made_s = 0 };
	struct stat info;

	state_dir_file(path, &trim->engine->dir, "snapshot");
	if (stat(path, &info) == 0) {
		enum status status = snapshot_file_read_header(&header, path,
		    reason);
		if (status == OK)
			trim->snapshot_len = (uint64_t)info.st_size;
		else if (status == ERR_CORRUPT) /* a new one will be written */
			header = (struct snapshot_header){ .made_s = 0 };
		else
			return status;
	}
	trim->snapshot_slot = header.at.slot;
	trim->reply_cache_ms = header.n_cached_replies > 0 ? header.at.time_ms :
							     0;
	trim->is_known = true;
	return OK;
}

enum status
trim_write_snapshot(struct trim *trim, snapshot_reply_cache_fn *reply_cache,
    void *arg, struct reason *reason)
{
	struct engine *engine = trim->engine;
	const struct snapshot_source source = {
		.store = engine->replica.store,
		.history = trim->history,
		.reply_cache = reply_cache,
		.arg = arg,
		.slot = 1,
	};
	char path[STATE_FILE_MAX];

	if (!monitor_has_space(&engine->monitor, 2 * trim->snapshot_len)) {
		reason_set(reason, "there is no space for a snapshot");
		return ERR_FULL;
	}
	trim->is_known = false;
	return snapshot_save(&source,
	    state_dir_file(path, &engine->dir, "snapshot"), trim->should_stop,
	    trim->arg, reason);
}

static bool
is_snapshot_due(const struct trim *trim, const struct journal_extent *extent)
{
	if (extent->archived_len > trim->archive_bytes)
		return extent->since_snapshot_len >
		    SNAPSHOT_AFTER_FULL * trim->snapshot_len;
	return extent->since_snapshot_len >
	    trim->journal_bytes + SNAPSHOT_AFTER * trim->snapshot_len;
}

/* @return as trim_step. */
static enum status
limit_size(struct trim *trim, struct reason *reason)
{
	struct journal *journal = trim->engine->consensus.journal;
	struct store *store = trim->engine->replica.store;
	const struct store_position at = store_position(store);
	struct journal_extent extent;

	enum status status = trim->is_known ? OK : find_snapshot(trim, reason);
	if (status != OK)
		return status;
	status = journal_archive(journal, at.slot, trim->journal_bytes, reason);
	if (status != ERR_NOT_FOUND)
		return status;
	journal_extent(journal, trim->snapshot_slot, &extent);
	/* Only a fetched snapshot has the cached replies from before its
	 * slot. */
	if (is_snapshot_due(trim, &extent) &&
	    (trim->reply_cache_ms > at.time_ms ||
		!reply_cache_is_retained(trim->reply_cache_ms, at.time_ms)))
		return trim_write_snapshot(trim, NULL, NULL, reason);
	/* The next start loads the reply cache from the journal. */
	uint64_t needed = reply_cache_first_slot(store, at.time_ms);
	return journal_prune(journal,
	    needed <= trim->snapshot_slot ? needed - 1 : trim->snapshot_slot,
	    trim->archive_bytes, reason);
}

/* --- retention */

static bool
read_header(const struct trim *trim, uint64_t slot,
    struct changeset_header *out)
{
	struct arena arena;
	struct blob value;

	arena_init(&arena);
	const bool is_read = trim->history->changeset(trim->history->arg, slot,
				 &arena, &value) == OK &&
	    changeset_peek(out, value) == OK;
	arena_fini(&arena);
	return is_read;
}

/* Whether the store has a slot, and it was decided more than age_ms ago. */
static bool
is_older(const struct trim *trim, uint64_t slot, uint64_t age_ms)
{
	struct store *store = trim->engine->replica.store;
	const struct store_position at = store_position(store);
	const uint64_t now_ms = trim->engine->clock_ms;
	struct changeset_header header;
	uint64_t first_young = 0;
	uint64_t first_known;

	if (slot == 0 || slot > at.slot || now_ms <= age_ms)
		return false;
	const uint64_t limit_ms = now_ms - age_ms;
	const bool is_all_old = at.time_ms < limit_ms;
	if (!is_all_old &&
	    (!store_slot_at(store, limit_ms, &first_young) ||
		slot >= first_young))
		return false;
	/* After the time moves back, the index redates later slots, possibly
	 * with a wrong clock. So use the slot's own time, unless it is in the
	 * future. */
	if (read_header(trim, slot, &header) && header.time_ms <= now_ms)
		return header.time_ms < limit_ms;
	/* A store built from a snapshot has no times for earlier slots. */
	return is_all_old ||
	    (store_slot_at(store, 0, &first_known) &&
		first_known < first_young);
}

bool
trim_is_expired(const struct trim *trim, uint64_t slot)
{
	return trim->retention_ms > 0 &&
	    is_older(trim, slot, trim->retention_ms);
}

void
trim_remove_zone_cache(struct trim *trim)
{
	trim->engine->is_zone_cache_expired = true;
}

/* Purge deleted data from every file except the journal. */
static enum status
purge(struct trim *trim, struct reason *reason)
{
	struct engine *engine = trim->engine;
	const uint64_t slot = store_position(engine->replica.store).slot;
	char path[STATE_FILE_MAX];
	struct stat info;

	enum status status = trim_write_snapshot(trim, NULL, NULL, reason);
	if (status == OK)
		status = store_secure_erase(engine->replica.store,
		    trim->should_stop, trim->arg, reason);
	if (status != OK)
		return status;
	state_dir_file(path, &engine->dir, "snapshot.fetched.new");
	if (stat(path, &info) == 0 && info.st_mtime + ABANDONED_S < time(NULL))
		(void)unlink(path);
	engine->is_zone_cache_expired = true;
	trim->purged_slot = slot;
	return OK;
}

enum status
trim_end_segment(struct trim *trim, uint32_t segment, struct reason *reason)
{
	if (!monitor_has_space(&trim->engine->monitor, JOURNAL_SEGMENT_LEN)) {
		reason_set(reason, "there is no space for another segment");
		return ERR_FULL;
	}
	trim->engine->segment_to_end = segment;
	trim->is_waiting = true;
	return ERR_NOT_FOUND;
}

/*
 * Do one step towards removing the oldest segment, which has expired. The
 * segment is deleted last, so that after a restart it shows that work remains.
 * @return as trim_step.
 */
static enum status
remove_expired(struct trim *trim, const struct journal_extent *extent,
    struct reason *reason)
{
	struct engine *engine = trim->engine;
	struct journal *journal = engine->consensus.journal;

	if (trim->purged_slot < extent->oldest_end ||
	    trim->snapshot_slot < extent->oldest_end)
		return purge(trim, reason);
	trim->is_waiting = engine->is_zone_cache_expired;
	if (trim->is_waiting)
		return ERR_NOT_FOUND;
	enum status status = journal_prune(journal, extent->oldest_end, 0,
	    reason);
	if (status != ERR_NOT_FOUND)
		return status;
	/* The newest segments stay live, and the newest archived one is never
	 * removed. In an idle cluster, empty segments must replace them. */
	if (extent->needs_new_segment)
		return trim_end_segment(trim, extent->segment, reason);
	return journal_archive(journal,
	    store_position(engine->replica.store).slot, 0, reason);
}

/*
 * Remove a corrupt journal that a repair has quarantined, once it holds no
 * change that must be retained. If no peer had those changes, it stays long
 * enough for the operator to copy it.
 */
static void
remove_quarantined(const struct trim *trim, const struct journal_extent *extent)
{
	const uint64_t now_ms = trim->engine->clock_ms;
	const uint64_t age_ms = trim->retention_ms / 4 < QUARANTINE_MS ?
	    trim->retention_ms / 4 :
	    QUARANTINE_MS;
	uint64_t before_ms = now_ms > age_ms ? now_ms - age_ms : 0;

	if (extent->first_slot == 1 || extent->pruned_slot != 0 ||
	    is_older(trim, extent->first_slot, trim->retention_ms))
		before_ms = UINT64_MAX;
	journal_remove_corrupt(trim->engine->consensus.journal, before_ms);
}

/* @return as trim_step. */
static enum status
limit_age(struct trim *trim, struct reason *reason)
{
	struct journal_extent extent;

	journal_extent(trim->engine->consensus.journal, trim->snapshot_slot,
	    &extent);
	remove_quarantined(trim, &extent);
	if (is_older(trim, extent.oldest_end, trim->retention_ms))
		return remove_expired(trim, &extent, reason);
	if (is_older(trim, extent.segment_first, trim->retention_ms / 4))
		return trim_end_segment(trim, extent.segment, reason);
	return ERR_NOT_FOUND;
}

enum status
trim_step(struct trim *trim, struct reason *reason)
{
	trim->is_waiting = false;
	enum status status = limit_size(trim, reason);
	if (status == ERR_NOT_FOUND && trim->retention_ms > 0)
		status = limit_age(trim, reason);
	return status;
}

/* One fast clock, ours or the leader's, must not expire changes early. So use
 * the earlier of the two, and stop the clock while there is no leader. */
static void
note_clock(struct engine *engine)
{
	const struct consensus *consensus = &engine->consensus;
	const uint32_t leader = consensus_leader(consensus);

	if (!engine->monitor.clock.is_trusted) {
		engine->clock_ms = 0;
		return;
	}
	if (leader == 0 ||
	    (leader != consensus->px.registrar && !consensus->has_leader_clock))
		return;
	const uint64_t cluster_ms = consensus_clock_ms(consensus);
	const uint64_t own_ms = clock_wall_ms();
	engine->clock_ms = cluster_ms < own_ms ? cluster_ms : own_ms;
}

bool
trim_on_tick(struct engine *engine)
{
	struct consensus *consensus = &engine->consensus;
	struct reason reason = { "" };

	if (!consensus_can_write(consensus))
		return false;
	note_clock(engine);
	if (journal_end_segment(consensus->journal, engine->segment_to_end,
		&reason) == ERR_IO)
		consensus_stop(consensus, ERR_IO, &reason);
	if (!engine->is_zone_cache_expired)
		return false;
	zone_cache_remove(&engine->zone_cache);
	engine->is_zone_cache_expired = false;
	return true;
}

void
trim_when_quiet(struct engine *engine)
{
	const struct replica *replica = &engine->replica;

	if (engine->ticked_slot != replica->at.slot ||
	    store_pending_len(replica->store) != 0 || replica->next.is_open ||
	    engine->trimmed_slot == replica->at.slot)
		return;
	memory_trim();
	engine->trimmed_slot = replica->at.slot;
}
