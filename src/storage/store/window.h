/*
 * A window reads whois names (subscriber data) ahead, for a caller that asks for many of them in
 * owner order. It keeps the decrypted nodes of one bulk read in memory, and holds no lock between
 * two calls. Its results are exactly those of store_get, because it applies the pending changes,
 * and discards its nodes as soon as the writer changes any whois or private name. A window belongs
 * to one thread.
 */
#ifndef STORAGE_STORE_WINDOW_H
#define STORAGE_STORE_WINDOW_H

#include "storage/store/store.h"

struct store_window;

/* Create an empty window. This reads nothing, so it is cheap even if few names will be read. */
struct store_window *store_window_create(struct store *store);

/* Free a window, which may be NULL. */
void store_window_destroy(struct store_window *window);

/* Read a name as store_get does. The name may have any scope, and the calls may come in any order,
 * but only ascending whois names are read faster. */
enum status store_window_get(
    struct store_window *window, struct blob owner, struct arena *arena, struct node *out);

/* Return the last slot that the store has been given. No earlier result of store_window_get
 * includes a later one. */
uint64_t store_window_slot(const struct store_window *window);

/* Like store_walk_after, but pass an empty node for every name. The caller reads those that it
 * needs through the window, so that none is decrypted twice. */
enum status store_window_walk(struct store_window *window, struct blob subtree, struct blob after,
    store_walk_fn *each, void *arg, struct reason *reason);

#endif
