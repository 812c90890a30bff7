/*
 * A walk over the numbers and blocks of a version, in owner order: all of them,
 * or those of one carrier. It does not enter nodes
 * below which the carrier has nothing (struct decimal, holders), so a small
 * carrier's walk is short in a large zone. One thread at a time for each walk.
 */
#ifndef IMAGE_NUMBERS_H
#define IMAGE_NUMBERS_H

#include "image/image.h"

enum {
	NUMBERS_LEVELS = TN_DIGITS_MAX / 3 + 1,
	/* a bit for each position in a node (numbers.c) */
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

/* The position of a walk. Its members belong to numbers.c. */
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
