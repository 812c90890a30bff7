/*
 * Arena allocator: many allocations that are freed together. The pure
 * (I/O-free) modules allocate from an arena that their caller provides. An
 * arena is not thread-safe.
 *
 *	arena -> chunk -> chunk -> NULL        newest first; allocations are
 *	         [used |free]                  bumped from the newest chunk
 */
#ifndef BASE_ARENA_H
#define BASE_ARENA_H

#include "base/bytes.h"

#include <stddef.h>

struct arena_chunk;

struct arena {
	struct arena_chunk *newest;
	size_t total;           /* bytes handed out since init or reset */
	struct arena *children; /* newest first; see arena_create_child */
	struct arena *sibling;  /* the next older child of the same parent */
};

/* The state of an arena, to which arena_rewind returns. */
struct arena_mark {
	struct arena arena;
	size_t used; /* bytes of the newest chunk */
};

/* Initialize an empty arena. Allocates nothing yet. */
void arena_init(struct arena *arena);

/*
 * Allocate len zeroed bytes, aligned for any type. They live until reset or
 * fini.
 * @param len may be 0; the pointer must not be dereferenced then.
 * @return never NULL: the process aborts when out of memory. Every acknowledged
 * change is on disk, so a restart is safe.
 */
void *arena_alloc(struct arena *arena, size_t len) __attribute__((returns_nonnull));

/* Copy len bytes into the arena. */
void *arena_copy(struct arena *arena, const void *data, size_t len)
    __attribute__((returns_nonnull));

/* Copy the bytes of a blob into the arena. */
struct blob arena_copy_blob(struct arena *arena, struct blob blob);

/* Make room for at least `n` items in a growing array that lives in the arena. The arguments are
 * those of xgrow (base/xalloc.h). An outgrown array stays allocated until the arena is reset. */
void *arena_grow(struct arena *arena, void *items, size_t *cap, size_t n, size_t item_len);

/*
 * Make an empty arena for scratch data. The caller may reset or free the child at any time.
 * Otherwise the child is freed with the parent's allocations, so it cannot leak if a failed
 * assertion abandons the caller (check_try in base/check.h).
 * @return the child, which is itself allocated in the parent.
 */
struct arena *arena_create_child(struct arena *parent) __attribute__((returns_nonnull));

/* Note the current state. The mark is valid until a reset, or a rewind to an earlier mark. */
struct arena_mark arena_mark(const struct arena *arena);

/* Release all allocations since the mark. */
void arena_rewind(struct arena *arena, const struct arena_mark *mark);

/* Release all allocations, but keep one small chunk for the next ones. */
void arena_reset(struct arena *arena);

/* Free all memory. */
void arena_fini(struct arena *arena);

#endif
