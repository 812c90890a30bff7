/*
 * Looks for past changesets and serials, first in memory, then on disk.
 */
#include "service/changeset_source.h"

#include "engine/engine.h"
#include "journal/journal.h"

#include <time.h>

enum { PAUSE_MS = 50 };

static bool
slot_of(void *arg, uint32_t serial, uint64_t *slot)
{
	const struct changeset_source *from = arg;

	return changeset_cache_slot_of(from->cache, serial, slot) ||
	    store_slot_of_serial(engine_store(from->engine), serial, slot);
}

static enum status
changeset(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	const struct timespec pause = { .tv_nsec = PAUSE_MS * 1000000 };
	const struct changeset_source *from = arg;
	struct journal_span span;

	/* the cache may still have a changeset that has expired */
	journal_span(engine_journal(from->engine), 0, &span);
	if (slot < span.first_slot)
		return ERR_NOT_FOUND;
	if (changeset_cache_read(from->cache, slot, arena, value))
		return OK;
	enum status status = journal_read(engine_journal(from->engine), slot,
	    arena, value);
	if (status == ERR_BUSY) /* no descriptor is free: the caller will ask
	                         * again, and must not spin */
		nanosleep(&pause, NULL);
	return status;
}

struct xfr_source
changeset_source_for_xfr(struct changeset_source *from)
{
	return (struct xfr_source){
		.arg = from, .slot_of = slot_of, .changeset = changeset
	};
}
