/*
 * Loads the memory of a batch of look-ups before image_find needs it. This
 * changes nothing but the speed.
 */
#ifndef IMAGE_PREFETCH_H
#define IMAGE_PREFETCH_H

#include "e164/tn.h"
#include "image/image.h"

#include <stddef.h>
#include <stdint.h>

enum { IMAGE_PREFETCH_MAX = 64 }; /* numbers of a batch */

/* A batch. One thread owns it. With n = 0 it is empty. */
struct image_prefetch {
	const uint8_t *base;
	size_t n;
	size_t next; /* the number whose first load comes next */
	/* The caller sets these. An empty number stands for another name. */
	struct tn numbers[IMAGE_PREFETCH_MAX];
	/* The address that the last step loaded for each number. NULL: no load
	 * follows, as the image lacks the number or has it in the root. */
	const void *at[IMAGE_PREFETCH_MAX];
};

/*
 * Begin a batch. Any thread that holds the version may call this.
 * @param n how many of prefetch->numbers the caller has set, in the order in
 * which it will look them up.
 */
void image_prefetch_begin(struct image_prefetch *prefetch,
    const struct image_version *version, size_t n);

/* Call this before each look-up. Before the caller releases the version, it
 * sets prefetch->n to 0. */
void image_prefetch_step(struct image_prefetch *prefetch);

#endif
