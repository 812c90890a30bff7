/*
 * Past changesets, as transfers read them: from the cache, else from the
 * journal. The slot of a serial comes from the cache, else from the index of
 * the store. Any thread may use the source.
 */
#ifndef SERVICE_CHANGESET_SOURCE_H
#define SERVICE_CHANGESET_SOURCE_H

#include "service/changeset_cache.h"
#include "xfr/xfr.h"

struct engine;

struct changeset_source {
	struct changeset_cache *cache;
	struct engine *engine;
};

/* Make a source that reads `from`, which must outlive it. */
struct xfr_source changeset_source_for_xfr(struct changeset_source *from);

#endif
