/*
 * A cursor over the names of a version, in owner order. It keeps its place in
 * the tree, so a step costs the same however long the names are. One thread at
 * a time for each walk.
 */
#ifndef IMAGE_WALK_H
#define IMAGE_WALK_H

#include "image/heritage.h"
#include "image/image.h"

enum walk_names {
	WALK_STORED, /* names at which records were written */
	WALK_SERVED, /* those, and names with derived records */
};

/* The place of a walk at one prefix of the current name. */
struct walk_level {
	const struct decimal *node; /* has what is below it; NULL: nothing is */
	struct written written;
	struct heritage around;
	struct heritage inner;
	struct blob after; /* labels below it that are passed already */
	bool is_open;      /* the members below are set */
	/* still to be visited: */
	bool has_star;
	unsigned digits; /* bit d: the prefix that is longer by digit d */
	const struct leaf *leaf;
	uint32_t trie;
	struct heritage star; /* the records of '*' */
};

struct image_walk {
	struct owner owner;     /* the current name */
	struct image_node node; /* its records, with WALK_SERVED */
	/* the others belong to walk.c: */
	const struct image_version *version;
	enum walk_names names;
	struct owner start;
	size_t top_len; /* the top is the first bytes of `start` */
	unsigned top_digits;
	struct walk_level levels[TN_DIGITS_MAX + 1];
};

/*
 * Begin a walk over the names strictly below top. The walk must not be moved in
 * memory afterwards.
 * @param version must live as long as the walk.
 * @param after a name that need not exist, or a place made by owner_pass: the
 * walk begins behind it. Empty: it begins with the first name.
 */
void image_walk_begin(struct image_walk *walk,
    const struct image_version *version, enum walk_names names, struct blob top,
    struct blob after);

/* Go to the next name. @return false at the end; do not call it again then. */
bool image_walk_next(struct image_walk *walk);

#endif
