/*
 * Loads the memory of a batch of look-ups before image_find needs it. This
 * changes nothing but the speed.
 */
#ifndef ZONE_PREFETCH_H
#define ZONE_PREFETCH_H

#include "dns/tn.h"
#include "zone/image.h"

#include <stddef.h>

/* One look-up of a batch. */
struct image_prefetch {
	struct tn number; /* set by the caller; empty for any other name */
	/* How far the descent has come. In the end it is the number's data, or
	 * NULL if the image lacks the number. */
	const void *at;
};

/* Load what n look-ups will read. Any thread that holds the version may call
 * this. */
void image_prefetch(const struct image_version *version,
    struct image_prefetch *batch, size_t n);

#endif
