/*
 * Publishes the zone to the query threads ("readers"), which read it without locking. The zone in
 * memory, called the image, is a sequence of immutable versions. Each version is numbered by its
 * slot, the position in the cluster's log of the last change that it contains. A keyring with the
 * active TSIG keys is published along with it. The engine thread, which makes the versions, learns
 * which ones may still be in use, and frees the older ones.
 *
 * This is quiescent-state based reclamation (QSBR): between two batches of queries, each reader
 * announces the slot of the newest version that it has seen.
 *
 *	engine thread   publish_set: current = version of slot s
 *	reader          between two batches: seen = slot of current
 *	                asleep: seen = infinite
 *	engine thread   publish_oldest = lowest slot that is seen or held
 *
 * A reader never uses a version below its seen slot. A thread that needs a version for longer than
 * a batch holds it with publish_acquire_shared. We use C11 atomics instead of liburcu so that
 * ThreadSanitizer can follow them.
 *
 * In a secondary, the thread that follows the primaries acts as the engine thread, and slots only
 * count the secondary's own zone transfers.
 */
#ifndef SERVING_PUBLISH_H
#define SERVING_PUBLISH_H

#include "model/key.h"
#include "zone/image.h"

#include <stdint.h>

struct publish;

/* Create a publisher that has no version yet. This never returns NULL. */
struct publish *publish_create(void);

/* Free a publisher. All readers must have unregistered, and all held versions must have been
 * released. */
void publish_destroy(struct publish *publish);

/*
 * Publish a version and its active keys. The previous keyring may still be in
 * use while publish_oldest is below the version's slot. Only the engine thread
 * calls this.
 */
void publish_set(
    struct publish *publish, const struct image_version *version, const struct keyring *keyring);

enum shut_cause {
	/* The registrar was removed from its cluster, or its zone has expired
	 * (replica/membership_state.h). */
	SHUT_BY_MEMBERSHIP = 1,
	/* The cluster has gone on without this registrar for too long (replica/lag_guard.h). */
	SHUT_BY_LAG = 2,
	/* A secondary's copy has expired for lack of contact with a primary
	 * (secondary/secondary.h). */
	SHUT_BY_EXPIRY = 4,
};

/*
 * Set or clear one reason to stop serving the zone. While any reason is set, publish_acquire
 * returns NULL, so queries are answered with SERVFAIL. publish_acquire_shared and publish_keyring
 * are not affected. Any thread may call it.
 * @return whether the call has changed the result of publish_is_open.
 */
bool publish_shut(struct publish *publish, enum shut_cause cause, bool is_set);

/* Whether the zone is being served, which means that no shut_cause is set. Any thread may call
 * this. */
bool publish_is_open(struct publish *publish);

/* Slot of the oldest version that may still be in use. Only the engine thread
 * calls this. */
uint64_t publish_oldest(struct publish *publish);

/* Get the published version, and keep it from being freed until publish_release_shared. Any thread
 * may call this, even one that is not a registered reader.
 * @return NULL if no version is published, or if too many are held already. */
const struct image_version *publish_acquire_shared(struct publish *publish);
void publish_release_shared(struct publish *publish, const struct image_version *version);

enum { PUBLISH_READERS_MAX = 260 };

struct publish_reader;

/* Register the calling thread as a reader. It starts out awake, as after publish_wake.
 * @return NULL if there are PUBLISH_READERS_MAX readers already. */
struct publish_reader *publish_register(struct publish *publish);
void publish_unregister(struct publish_reader *reader);

/* Call publish_sleep before the thread waits, so that old versions can be freed
 * meanwhile, and publish_wake after that. */
void publish_sleep(struct publish_reader *reader);
void publish_wake(struct publish_reader *reader);

/* Get the published version, which stays valid until publish_release.
 * @return NULL if none is published, or if publish_shut withholds it. */
const struct image_version *publish_acquire(struct publish_reader *reader);
void publish_release(struct publish_reader *reader);

/* Get the keyring that belongs to the acquired version, or a newer keyring. It is valid from
 * publish_acquire to publish_release.
 * @return NULL if none is published. */
const struct keyring *publish_keyring(struct publish_reader *reader);

#endif
