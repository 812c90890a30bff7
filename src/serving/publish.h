/*
 * Publishes versions of the image, with their active keys, to the query
 * threads, which read them without locking. The engine thread learns which
 * versions may still be in use, and frees the older ones.
 *
 * This is quiescent-state based reclamation (QSBR): between two batches of
 * queries, each reader announces the slot of the newest version that it has
 * seen.
 *
 *	engine thread   publish_set: current = version of slot s
 *	reader          between two batches: seen = slot of current
 *	                asleep: seen = infinite
 *	engine thread   publish_oldest = lowest slot that is seen or held
 *
 * A reader never uses a version below its seen slot. A thread that needs a
 * version for longer than a batch holds it with publish_acquire_shared. We use
 * C11 atomics instead of liburcu so that ThreadSanitizer can follow them.
 *
 * In a secondary, the thread that follows the primaries acts as the engine thread.
 */
#ifndef SERVING_PUBLISH_H
#define SERVING_PUBLISH_H

#include "model/key.h"
#include "zone/image.h"

#include <stdint.h>

struct publish;

/* Start without a version. Never NULL. */
struct publish *publish_create(void);

/* No reader may be registered and no version held. */
void publish_destroy(struct publish *publish);

/*
 * Publish a version and its active keys. The previous keyring may still be in
 * use while publish_oldest is below the version's slot. Only the engine thread
 * calls this.
 */
void publish_set(
    struct publish *publish, const struct image_version *version, const struct keyring *keyring);

enum shut_cause {
	SHUT_BY_MEMBERSHIP = 1, /* removed or expired (replica/membership_state.h) */
	SHUT_BY_LAG = 2,        /* left behind (replica/lag_guard.h) */
	SHUT_BY_EXPIRY = 4,     /* a secondary has lost its primaries (secondary/secondary.h) */
};

/*
 * Set or clear a cause not to serve. While there is any, readers get no version,
 * so queries are answered with SERVFAIL. publish_acquire_shared and
 * publish_keyring are not affected. Any thread may call it.
 * @return whether this has changed publish_is_open.
 */
bool publish_shut(struct publish *publish, enum shut_cause cause, bool is_set);

/* Whether no such cause is set. Any thread may call it. */
bool publish_is_open(struct publish *publish);

/* Slot of the oldest version that may still be in use. Only the engine thread
 * calls this. */
uint64_t publish_oldest(struct publish *publish);

/* Hold the published version until publish_release_shared. NULL: none is
 * published, or too many are held. Any thread may call it, registered or
 * not. */
const struct image_version *publish_acquire_shared(struct publish *publish);
void publish_release_shared(struct publish *publish, const struct image_version *version);

enum { PUBLISH_READERS_MAX = 260 };

struct publish_reader;

/* Register the calling thread as a reader that is awake. NULL: there are
 * PUBLISH_READERS_MAX already. */
struct publish_reader *publish_register(struct publish *publish);
void publish_unregister(struct publish_reader *reader);

/* Call publish_sleep before the thread waits, so that old versions can be freed
 * meanwhile, and publish_wake after that. */
void publish_sleep(struct publish_reader *reader);
void publish_wake(struct publish_reader *reader);

/* Get the published version, valid until publish_release. NULL: there is none,
 * or publish_shut withholds it. */
const struct image_version *publish_acquire(struct publish_reader *reader);
void publish_release(struct publish_reader *reader);

/* Get the active keys of the acquired version or a newer one. NULL: none are
 * published. Valid from publish_acquire to publish_release. */
const struct keyring *publish_keyring(struct publish_reader *reader);

#endif
