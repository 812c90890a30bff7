/*
 * Quiescent-state based reclamation with one slot number for each reader (McKenney, "Is Parallel
 * Programming Hard", 9.5; liburcu's QSBR does the same with grace periods). A version is an
 * immutable state of the zone, and its slot is a number that grows from each version to the next
 * (serving/publish.h).
 *
 * Why this is safe: a reader that wakes stores its seen slot and then loads `current`. The writer
 * stores `current` and then loads the seen slots. All of these are sequentially consistent. So
 * either the writer sees the reader, or the reader sees the newest version.
 */
#include "serving/publish.h"

#include "base/check.h"

#include <pthread.h>
#include <stdalign.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>

enum {
	HOLDS_MAX = 320, /* versions held at the same time */
	CACHE_LINE = 64, /* bytes */
};

static const uint64_t ASLEEP = UINT64_MAX;

struct hold {
	const struct image_version *version; /* NULL if this entry is free */
	unsigned refs;
};

struct publish_reader {
	/* The reader uses no version whose slot is below this. It is ASLEEP while the reader uses
	 * no version at all. */
	alignas(CACHE_LINE) _Atomic uint64_t seen;
	/* This is NULL if the entry is free. The mutex guards it. */
	struct publish *publish;
};

struct publish {
	_Atomic(const struct image_version *) current;
	/* The keyring is stored before `current`, so it is never older than that version. */
	_Atomic(const struct keyring *) keyring;
	atomic_uint shut_causes;
	/* Guards `holds` and the registration of readers. It also keeps publish_set from replacing
	 * a version while publish_acquire_shared is acquiring it. */
	pthread_mutex_t mutex;
	struct hold holds[HOLDS_MAX];
	struct publish_reader readers[PUBLISH_READERS_MAX];
};

struct publish *
publish_create(void)
{
	struct publish *publish = aligned_alloc(CACHE_LINE, sizeof *publish);

	if (publish == NULL)
		check_fail("memory", "publish", __FILE__, __LINE__);
	atomic_init(&publish->current, NULL);
	atomic_init(&publish->keyring, NULL);
	atomic_init(&publish->shut_causes, 0);
	pthread_mutex_init(&publish->mutex, NULL);
	for (size_t i = 0; i < HOLDS_MAX; i++)
		publish->holds[i] = (struct hold){ NULL, 0 };
	for (size_t i = 0; i < PUBLISH_READERS_MAX; i++) {
		atomic_init(&publish->readers[i].seen, ASLEEP);
		publish->readers[i].publish = NULL;
	}
	return publish;
}

void
publish_destroy(struct publish *publish)
{
	pthread_mutex_destroy(&publish->mutex);
	free(publish);
}

void
publish_set(
    struct publish *publish, const struct image_version *version, const struct keyring *keyring)
{
	pthread_mutex_lock(&publish->mutex);
	atomic_store(&publish->keyring, keyring);
	atomic_store(&publish->current, version);
	pthread_mutex_unlock(&publish->mutex);
}

bool
publish_shut(struct publish *publish, enum shut_cause cause, bool is_set)
{
	if (is_set)
		return atomic_fetch_or(&publish->shut_causes, cause) == 0;
	return atomic_fetch_and(&publish->shut_causes, ~(unsigned)cause) == cause;
}

bool
publish_is_open(struct publish *publish)
{
	return atomic_load(&publish->shut_causes) == 0;
}

uint64_t
publish_oldest(struct publish *publish)
{
	const struct image_version *current = atomic_load(&publish->current);
	uint64_t oldest = current != NULL ? image_slot(current) : 0;

	for (size_t i = 0; i < PUBLISH_READERS_MAX; i++) {
		uint64_t seen = atomic_load(&publish->readers[i].seen);
		if (seen < oldest)
			oldest = seen;
	}
	pthread_mutex_lock(&publish->mutex);
	for (size_t i = 0; i < HOLDS_MAX; i++) {
		const struct image_version *version = publish->holds[i].version;
		if (version != NULL && image_slot(version) < oldest)
			oldest = image_slot(version);
	}
	pthread_mutex_unlock(&publish->mutex);
	return oldest;
}

/* Return the entry of `holds` for a version. If it has none, return a free entry, or NULL if all
 * are taken. That is the first free one, so that later searches for the version end early. */
static struct hold *
find_hold(struct publish *publish, const struct image_version *version)
{
	struct hold *free_hold = NULL;

	for (size_t i = 0; i < HOLDS_MAX; i++) {
		struct hold *hold = &publish->holds[i];
		if (hold->version == version)
			return hold;
		if (hold->version == NULL && free_hold == NULL)
			free_hold = hold;
	}
	return free_hold;
}

const struct image_version *
publish_acquire_shared(struct publish *publish)
{
	pthread_mutex_lock(&publish->mutex);
	const struct image_version *version = atomic_load(&publish->current);
	struct hold *hold = NULL;
	if (version != NULL)
		hold = find_hold(publish, version);
	if (hold != NULL) {
		hold->version = version;
		hold->refs++;
	}
	pthread_mutex_unlock(&publish->mutex);
	return hold != NULL ? version : NULL;
}

void
publish_release_shared(struct publish *publish, const struct image_version *version)
{
	pthread_mutex_lock(&publish->mutex);
	struct hold *hold = find_hold(publish, version);
	ensure(hold != NULL && hold->version == version);
	if (--hold->refs == 0)
		hold->version = NULL;
	pthread_mutex_unlock(&publish->mutex);
}

struct publish_reader *
publish_register(struct publish *publish)
{
	struct publish_reader *reader = NULL;

	pthread_mutex_lock(&publish->mutex);
	for (size_t i = 0; i < PUBLISH_READERS_MAX && reader == NULL; i++) {
		if (publish->readers[i].publish == NULL)
			reader = &publish->readers[i];
	}
	if (reader != NULL)
		reader->publish = publish;
	pthread_mutex_unlock(&publish->mutex);
	if (reader != NULL)
		publish_wake(reader);
	return reader;
}

void
publish_unregister(struct publish_reader *reader)
{
	struct publish *publish = reader->publish;

	publish_sleep(reader);
	pthread_mutex_lock(&publish->mutex);
	reader->publish = NULL;
	pthread_mutex_unlock(&publish->mutex);
}

void
publish_sleep(struct publish_reader *reader)
{
	atomic_store_explicit(&reader->seen, ASLEEP, memory_order_release);
}

/* Announce slot 0 before `current` is loaded. That keeps all versions alive until publish_release
 * has announced the real slot. */
void
publish_wake(struct publish_reader *reader)
{
	atomic_store(&reader->seen, 0);
	publish_release(reader);
}

const struct image_version *
publish_acquire(struct publish_reader *reader)
{
	if (atomic_load_explicit(&reader->publish->shut_causes, memory_order_relaxed) != 0)
		return NULL;
	return atomic_load(&reader->publish->current);
}

void
publish_release(struct publish_reader *reader)
{
	const struct image_version *version = atomic_load(&reader->publish->current);
	uint64_t slot = version != NULL ? image_slot(version) : 0;

	atomic_store_explicit(&reader->seen, slot, memory_order_release);
}

/* The keyring cannot be freed while the reader uses it. A keyring that the version with slot s has
 * replaced is freed only after all readers have announced s. A reader announces s after loading
 * that version from `current`, and the new keyring was stored before the version. So from then on
 * the reader cannot get the old keyring. */
const struct keyring *
publish_keyring(struct publish_reader *reader)
{
	return atomic_load(&reader->publish->keyring);
}
