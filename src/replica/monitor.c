/*
 * Checks disk, memory, clocks and leadership, and logs each problem when it
 * starts. Runs on the engine thread.
 */
#include "replica/monitor.h"

#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "rules/access/quota_rule.h"
#include "rules/numbering/holder.h"
#include "rules/rules.h"

#include <stdlib.h>

enum {
	HYSTERESIS_DIVISOR = 8,   /* a shortage ends only with an eighth to spare */
	STORE_WRITES = 2,         /* the store writes each byte twice: log and pages */
	IMAGE_SPARE_DIVISOR = 10, /* a tenth of the zone's memory should be free */
	LEADERLESS_CHECKS = 5,    /* seconds without a leader until that is logged */
	AGAIN_MS = 60000,         /* log interval while writes fail */
};

/* --- space */

bool
monitor_is_low(bool was_low, uint64_t free_bytes, uint64_t needed_bytes)
{
	uint64_t spare = was_low ? needed_bytes / HYSTERESIS_DIVISOR : 0;

	return free_bytes < needed_bytes || free_bytes - needed_bytes < spare;
}

/*
 * The disk space reserved for work that is already committed to: the next
 * journal segment, the changes queued for the store, and the pages in Berkeley
 * DB's cache that have no file space yet.
 */
static uint64_t
needed_bytes(const struct monitor *monitor)
{
	uint64_t low = monitor->low_disk_bytes;
	uint64_t more = journal_bytes_needed(monitor->consensus->journal) +
	    STORE_WRITES * (uint64_t)store_pending_len(monitor->machine->store) +
	    monitor->cache_bytes;

	return more < UINT64_MAX - low ? low + more : UINT64_MAX;
}

uint64_t
monitor_space(const struct monitor *monitor)
{
	uint64_t free_bytes = state_dir_free(monitor->dir);
	uint64_t needed = needed_bytes(monitor);

	return free_bytes > needed ? free_bytes - needed : 0;
}

bool
monitor_has_space(const struct monitor *monitor, uint64_t more)
{
	return monitor_space(monitor) >= more;
}

/* Whether it is time to log again that nothing can be written. */
static bool
is_log_due(struct monitor *monitor)
{
	uint64_t now_ms = clock_mono_ms();

	if (monitor->logged_ms != 0 && now_ms < monitor->logged_ms + AGAIN_MS)
		return false;
	monitor->logged_ms = now_ms;
	return true;
}

bool
monitor_check_disk(struct monitor *monitor)
{
	bool was_low = monitor->is_disk_low;

	if (monitor->low_disk_bytes == 0)
		return true;
	uint64_t free_bytes = state_dir_free(monitor->dir);
	monitor->is_disk_low = monitor_is_low(was_low, free_bytes, needed_bytes(monitor));
	const struct log_field fields[] = {
		log_text("directory", monitor->dir->path),
		log_number("free", free_bytes),
	};
	if (monitor->is_disk_low && is_log_due(monitor))
		log_event(LOG_DISK_LOW, LOG_FIELDS(fields));
	else if (was_low && !monitor->is_disk_low)
		log_event(LOG_DISK_SPACE_OK, LOG_FIELDS(fields));
	return !monitor->is_disk_low;
}

/* --- edge detection */

/* Store the current value of a condition. @return whether it has just become true. */
static bool
becomes_true(bool *condition, bool is_true)
{
	bool was_true = *condition;

	*condition = is_true;
	return is_true && !was_true;
}

/* --- leaders */

void
monitor_on_leader(struct monitor *monitor, uint32_t leader)
{
	const struct registrar_table *members = &monitor->machine->members;
	const struct registrar *row = registrar_by_id(members, leader);

	if (leader == monitor->leader || row == NULL || members->n == 1)
		return;
	monitor->leader = leader;
	monitor->n_leaders++;
	const struct log_field fields[] = { log_text("leader", row->name) };
	log_event(LOG_LEADER, LOG_FIELDS(fields));
}

/* Return the carrier's quota-percent=, or 0 if it has none. */
static unsigned
read_quota(const struct image *image, const char *ocn)
{
	unsigned percent = 0;
	struct arena arena;
	struct node node;
	struct blob value;

	if (ocn[0] == '\0')
		return 0;
	const struct owner owner = ocn_owner(blob_of_text(ocn));
	arena_init(&arena);
	image_get(image_current(image), owner_blob(&owner), &arena, &node);
	if (attribute_in(node.rrsets, ATTRIBUTE_QUOTA, &value))
		(void)quota_read(&percent, value);
	arena_fini(&arena);
	return percent;
}

/* Find the largest carrier, and log once when it reaches its quota of memory or of disk space. */
static void
check_largest(struct monitor *monitor, const struct image_usage *usage)
{
	struct image_carrier *largest = &monitor->largest;
	const uint64_t space = monitor_space(monitor);
	const struct carrier_usage room = {
		.image_free = usage->max - usage->used, .image_max = usage->max, .disk_free = space
	};

	*largest = image_largest_carrier(monitor->machine->image);
	const unsigned percent = read_quota(monitor->machine->image, largest->ocn);
	if (becomes_true(&monitor->is_largest_full,
		largest->bytes > quota_max(QUOTA_OF_MEMORY, &room, percent))) {
		const struct log_field fields[] = {
			log_text("ocn", largest->ocn),
			log_number("memory", largest->bytes >> 20),
		};
		log_event(LOG_QUOTA_EXCEEDED, LOG_FIELDS(fields));
	}
	const uint64_t used = largest->bytes + largest->private_bytes;
	/* Once no space is left, the log event disk-low reports that instead. */
	if (space > 0 &&
	    becomes_true(
		&monitor->is_disk_tight, used > quota_max(QUOTA_OF_DISK, &room, percent))) {
		const struct log_field fields[] = {
			log_text("directory", monitor->dir->path),
			log_number("free", space >> 20),
			log_text("ocn", largest->ocn),
			log_number("used", used >> 20),
		};
		log_event(LOG_DISK_TIGHT, LOG_FIELDS(fields));
	}
}

/* Compare our clock, and the time of the last slot, with the cluster's time. */
static void
check_clocks(struct monitor *monitor)
{
	const uint64_t cluster_ms = consensus_clock_ms(monitor->consensus);
	const uint64_t slot_ms = monitor->machine->at.time_ms;
	const int64_t skew_ms = (int64_t)(cluster_ms - clock_wall_ms());

	monitor->skew_ms = skew_ms;
	monitor->ahead_ms = slot_ms > cluster_ms ? slot_ms - cluster_ms : 0;
	/* While a slot is dated in the future, requests that are signed now
	 * look too old. */
	if (becomes_true(&monitor->is_ahead, monitor->ahead_ms > FUDGE_MAX_S * 1000)) {
		const struct log_field fields[] = {
			log_number("seconds", monitor->ahead_ms / 1000),
		};
		log_event(LOG_SLOT_AHEAD, LOG_FIELDS(fields));
	}
	if (becomes_true(
		&monitor->is_skewed, skew_ms > PAXOS_SKEW_MS || skew_ms < -PAXOS_SKEW_MS)) {
		const struct log_field fields[] = {
			log_number("seconds", (uint64_t)llabs(skew_ms) / 1000),
			log_text("way", skew_ms > 0 ? "behind" : "ahead of"),
		};
		log_event(LOG_CLOCK_SKEW, LOG_FIELDS(fields));
	}
}

void
monitor_check(struct monitor *monitor, bool is_member)
{
	const struct consensus *consensus = monitor->consensus;
	const struct image_usage usage = image_usage(monitor->machine->image);

	clock_guard_update(
	    monitor->clock_guard, consensus_others_agree(consensus), monitor->machine->at.time_ms);
	monitor->clock = clock_guard_state(monitor->clock_guard);
	check_clocks(monitor);
	/* Passing lag_note a lower slot than before discards the later slots as abandoned
	 * proposals. Only a leader can tell us that they were abandoned, so without one, do not
	 * lower the slot. */
	uint64_t slot = consensus_last_slot(consensus);
	if (consensus_leader(consensus) != 0 ||
	    lag_age_ms(&monitor->lag, slot, clock_mono_ms()) == 0)
		lag_note(&monitor->lag, slot, clock_mono_ms());
	if (becomes_true(&monitor->is_slow, paxos_is_slow(&consensus->px))) {
		const struct log_field fields[] = {
			log_text("directory", monitor->dir->path),
			log_number("ms", PAXOS_SLOW_MS),
		};
		log_event(LOG_DISK_SLOW, LOG_FIELDS(fields));
	}
	if (becomes_true(&monitor->is_image_low,
		monitor_is_low(monitor->is_image_low, usage.max - usage.used,
		    usage.max / IMAGE_SPARE_DIVISOR))) {
		const struct log_field fields[] = {
			log_number("used", usage.used >> 20),
			log_number("max", usage.max >> 20),
		};
		log_event(LOG_ZONE_NEARLY_FULL, LOG_FIELDS(fields));
	}
	check_largest(monitor, &usage);
	if (consensus->write_status != OK && is_log_due(monitor))
		log_reason(LOG_WRITE_FAILED, consensus->write_reason.text);
	else if (consensus->lost_vote_reason.text[0] != '\0' && is_member && is_log_due(monitor))
		log_reason(LOG_STATE_LOST, consensus->lost_vote_reason.text);
	if (consensus_leader(consensus) != 0 || !consensus_can_write(consensus)) {
		monitor->n_leaderless = 0;
	} else if (is_member && ++monitor->n_leaderless == LEADERLESS_CHECKS) {
		monitor->leader = 0;
		log_event(LOG_NO_LEADER, NULL, 0);
	}
}
