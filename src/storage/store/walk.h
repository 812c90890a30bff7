/* The bulk reads of walk.c, which the windows (window.c) use too. */
#ifndef STORAGE_STORE_WALK_H
#define STORAGE_STORE_WALK_H

#include "storage/store/internal.h"

/* A node that a bulk read has returned. */
struct found {
	struct found *next;
	struct blob owner;
	struct node node;
};

/* A walk over all nodes, one bulk read after the other. */
struct walk {
	struct store *store;
	struct blob subtree;
	struct owner next;  /* where the next bulk read begins */
	uint8_t next_extra; /* 1 to begin after that name, 0 to begin at it */
	void *buffer;
	uint32_t buffer_len;
	struct arena arena;
	struct found *found; /* nodes of the last bulk read */
	bool is_over;
	bool skips_values;     /* the nodes in `found` stay empty */
	store_piece_fn *piece; /* set by store_dump; otherwise NULL */
	struct load *load;     /* set by store_load; otherwise NULL */
};

/* Do one bulk read, and replace walk->found by its nodes. For a dump, do it between two batches of
 * the writer. The caller holds no lock.
 * @param at out: position of the databases, for a dump.
 * @return 0; DB_NOTFOUND after the last row; DB_BUFFER_SMALL; or another Berkeley DB error. */
int walk_read_piece(struct walk *walk, struct store_position *at);

/* Run a walk as store_walk_after does. @param walk has only store, subtree and skips_values set. */
enum status walk_after(
    struct walk *walk, struct blob after, store_walk_fn *each, void *arg, struct reason *reason);

#endif
