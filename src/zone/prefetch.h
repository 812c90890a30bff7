/*
 * Prefetches the memory for a batch of look-ups before image_find needs it.
 * This affects only speed.
 */
#ifndef ZONE_PREFETCH_H
#define ZONE_PREFETCH_H

#include "dns/tn.h"
#include "zone/image.h"

#include <stddef.h>

/* One look-up of a batch. */
struct image_prefetch {
	/* The caller sets this to the number to look up, or leaves it empty if the name is not a
	 * number. */
	struct tn number;
	/* The current position of the descent. At the end it is the number's
	 * data, or NULL if the number is not in the image. */
	const void *at;
};

/* Prefetch what n look-ups will read. Any thread that holds the version may
 * call this. */
void image_prefetch(const struct image_version *version, struct image_prefetch *batch, size_t n);

#endif
