/*
 * A view over a sorted array, which stands in for image and store in tests of
 * the rules. It applies transactions as the engine does, and checks what they
 * claim about the previous state.
 */
#ifndef UNIT_RULES_FAKE_VIEW_H
#define UNIT_RULES_FAKE_VIEW_H

#include "base/arena.h"
#include "zone/image.h"
#include "model/changeset.h"
#include "model/view.h"

#include <stddef.h>

struct fake_name {
	struct blob owner;
	struct node node;
};

struct fake_view {
	struct view view;        /* pass this to the rules; its arg is the struct */
	struct arena arena;      /* all memory, until fini */
	struct fake_name *names; /* owner order, all scopes */
	size_t n;
	size_t cap;
	/* the public names once more, from the first fake_view_served on */
	struct image *image;
	size_t n_gets;      /* calls so far */
	size_t n_walked;    /* names that next_below and walk_private gave */
	size_t n_asterisks; /* names that end in *, about */
	size_t held_budget; /* unless 0, the most that walk_held may spend */
	enum status fail;   /* what get answers, if not OK */
};

/* Empty, serial 1. */
void fake_view_init(struct fake_view *fake);

/* Call this after changing `names` directly. The image is rebuilt on demand. */
void fake_view_drop_image(struct fake_view *fake);

/* Give all memory back. */
void fake_view_fini(struct fake_view *fake);

/* The records at owner; rrsets.len is 0 if there are none. */
struct node fake_view_get(const struct fake_view *fake, struct blob owner);

/* The same with what the name inherits, as a real image finds it. */
struct node fake_view_served(struct fake_view *fake, struct blob owner, struct arena *arena);

/* Store a copy of a node; rrsets.len 0 removes it. */
void fake_view_put(struct fake_view *fake, struct blob owner, const struct node *node);

/* Apply a transaction. One that does not fit the state fails the test. */
void fake_view_apply(struct fake_view *fake, const struct transaction *transaction);

#endif
