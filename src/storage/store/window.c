/*
 * Reads whois names ahead. A bulk read decrypts every node that it passes, so it pays only if the
 * caller asks for a good share of them before the writer makes it stale. After one that did not
 * pay, the window reads names singly for a while.
 */
#include "storage/store/window.h"

#include "base/xalloc.h"
#include "model/scope.h"
#include "storage/store/walk.h"

#include <stdlib.h>

enum {
	WINDOW_LEN = 64 * 1024, /* bytes of a bulk read, which hold a few hundred subscribers */
	USES_MIN = 32,          /* a bulk read pays if it answers this many calls */
	SINGLES_FIRST = 32,     /* names that a new window reads singly */
	SINGLES_AFTER = 1024,   /* names that are read singly after a bulk read that did not pay */
};

struct store_window {
	/* If is_filled, the window answers for the names from `from` to walk.next, or to the end of
	 * the whois names if walk.is_over. */
	struct walk walk;
	bool is_filled;
	struct owner from;
	uint64_t n_private_writes; /* the store's count before the bulk read */
	/* The last node of walk.found that comes before the name last asked for, or NULL. */
	const struct found *passed;
	size_t n_uses;    /* calls that the bulk read has answered */
	size_t n_singles; /* names to read singly before the next bulk read */
};

struct store_window *
store_window_create(struct store *store)
{
	struct store_window *window = xcalloc(1, sizeof *window);

	window->walk = (struct walk){ .store = store, .subtree = whois_subtree };
	window->n_singles = SINGLES_FIRST;
	arena_init(&window->walk.arena);
	return window;
}

void
store_window_destroy(struct store_window *window)
{
	if (window == NULL)
		return;
	arena_fini(&window->walk.arena);
	free(window->walk.buffer);
	free(window);
}

/* Read ahead from `owner` on. After an error the window stays empty, and store_get reports the
 * error if it concerns a name that is asked for. */
static void
fill(struct store_window *window, struct blob owner)
{
	struct walk *walk = &window->walk;
	struct store_position unused;

	if (walk->buffer == NULL) {
		walk->buffer = xmalloc(WINDOW_LEN);
		walk->buffer_len = WINDOW_LEN;
	}
	/* If the writer gets in before the read, the window only seems older than it is. */
	pthread_mutex_lock(&walk->store->lock);
	window->n_private_writes = walk->store->n_private_writes;
	pthread_mutex_unlock(&walk->store->lock);
	owner_set(&window->from, owner);
	walk->next = window->from;
	walk->next_extra = 0;
	walk->is_over = false;
	const int error = walk_read_piece(walk, &unused);
	walk->is_over |= error == DB_NOTFOUND;
	window->is_filled = error == 0 || error == DB_NOTFOUND;
	window->passed = NULL;
	window->n_uses = 0;
	if (!window->is_filled)
		window->n_singles = SINGLES_AFTER;
}

/* Find what the database had for a name at the bulk read.
 * @param out points into the window.
 * @return false if the name lies outside the window. */
static bool
find_stored(struct store_window *window, struct blob owner, struct node *out)
{
	if (window->passed != NULL && owner_compare(owner, window->passed->owner) <= 0)
		window->passed = NULL;
	if (window->passed == NULL && owner_compare(owner, owner_blob(&window->from)) < 0)
		return false;
	const struct found *at = window->passed == NULL ? window->walk.found : window->passed->next;
	*out = (struct node){ 0 };
	for (; at != NULL; at = at->next) {
		const int order = owner_compare(at->owner, owner);
		if (order == 0)
			*out = at->node;
		if (order >= 0)
			return true;
		window->passed = at;
	}
	return window->walk.is_over;
}

/* Read a name with its pending changes. @return false if the window cannot answer. */
static bool
answer(struct store_window *window, struct blob owner, struct arena *arena, struct node *out)
{
	struct store *store = window->walk.store;

	if (!window->is_filled || !find_stored(window, owner, out))
		return false;
	/* The writer counts a private write before it sets the name's is_put. While the count is
	 * the same, the batches therefore agree with the window, even without the lock `pages`. */
	pthread_mutex_lock(&store->lock);
	const bool is_answered = window->n_private_writes == store->n_private_writes &&
	    !store->has_failed && pending_add(store, owner, arena, out) == OK;
	pthread_mutex_unlock(&store->lock);
	window->n_uses += is_answered;
	return is_answered;
}

enum status
store_window_get(
    struct store_window *window, struct blob owner, struct arena *arena, struct node *out)
{
	if (owner_scope(owner) != SCOPE_WHOIS)
		return store_get(window->walk.store, owner, arena, out);
	if (answer(window, owner, arena, out))
		return OK;
	if (window->is_filled && window->n_uses < USES_MIN)
		window->n_singles = SINGLES_AFTER;
	window->is_filled = false;
	if (window->n_singles > 0)
		window->n_singles--;
	else
		fill(window, owner);
	if (answer(window, owner, arena, out))
		return OK;
	return store_get(window->walk.store, owner, arena, out);
}

uint64_t
store_window_slot(const struct store_window *window)
{
	struct store *store = window->walk.store;

	pthread_mutex_lock(&store->lock);
	const uint64_t slot = store->submitted.slot;
	pthread_mutex_unlock(&store->lock);
	return slot;
}

enum status
store_window_walk(struct store_window *window, struct blob subtree, struct blob after,
    store_walk_fn *each, void *arg, struct reason *reason)
{
	struct walk walk = {
		.store = window->walk.store, .subtree = subtree, .skips_values = true
	};

	return walk_after(&walk, after, each, arg, reason);
}
