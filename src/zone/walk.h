/*
 * A cursor over the names of a version, in owner order. It keeps its place in
 * the tree, so a step costs the same however long the names are. One thread at
 * a time for each walk.
 */
#ifndef ZONE_WALK_H
#define ZONE_WALK_H

#include "zone/image.h"
#include "zone/inheritance.h"

enum walk_names {
	WALK_STORED, /* names at which records were written */
	WALK_SERVED, /* those, and names with derived records */
};

/* The place of a walk at one prefix of the current name. */
struct walk_level {
	const struct decimal *node; /* has what is below it; NULL: nothing is */
	struct written written;
	struct inheritance around;
	struct inheritance inner;
	struct blob after; /* labels below it that are passed already */
	bool is_open;      /* the members below are set */
	/* still to be visited: */
	bool has_asterisk;
	unsigned digits; /* bit d: the prefix that is longer by digit d */
	const struct leaf *leaf;
	uint32_t trie;
	struct inheritance asterisk; /* the records of '*' */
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

/*
 * A walk over the numbers and blocks of a version, in owner order: all of them,
 * or those of one carrier. It does not enter nodes
 * below which the carrier has nothing (struct decimal, holders), so a small
 * carrier's walk is short in a large zone. One thread at a time for each walk.
 */

enum {
	NUMBERS_LEVELS = TN_DIGITS_MAX / 3 + 1,
	/* a bit for each position in a node (walk.c) */
	NUMBERS_WORDS = 2 * 11 * 11 * 11 / 64 + 1,
	NUMBERS_STEP = 20000, /* names that a walk reads between two pauses */
};

/* A choice of numbers and blocks. */
struct selection {
	char holder[OCN_TEXT]; /* the OCN in their ocn=; "": any, or none */
	struct tn prefix;      /* they begin with it; may be empty */
};

/* A number or block that a walk has found. Valid as long as its version. */
struct image_number {
	struct tn tn;
	bool is_block;
	const char *holder; /* OCN_LEN characters, no NUL; NULL: no ocn= */
};

/* The position of a walk. Its members belong to walk.c. */
struct numbers_walk {
	const uint8_t *base;
	struct selection selection;
	uint64_t bits;   /* of the holder; 0: any holder */
	unsigned n_read; /* names since the last pause */
	unsigned n_levels;
	struct numbers_level {
		uint32_t node;
		struct tn tn;  /* for which the node stands */
		unsigned word; /* the words before it are 0 */
		uint64_t to_visit[NUMBERS_WORDS];
	} levels[NUMBERS_LEVELS];
};

enum numbers_result {
	NUMBERS_FOUND,
	NUMBERS_PAUSE, /* nothing yet: the caller may do other work first */
	NUMBERS_END,
};

/* Begin a walk. @param version must live as long as the walk. */
void numbers_begin(struct numbers_walk *walk,
    const struct image_version *version, const struct selection *selection);

/* Find the next number or block. @param out set with NUMBERS_FOUND. */
enum numbers_result numbers_next(struct numbers_walk *walk,
    struct image_number *out);

/* The owner name of a number or block. */
struct owner numbers_owner(struct tn tn, bool is_block);

#endif
