/*
 * A version of the image as the judge's functions read it (model/view.h): only
 * public names. The reader can be stopped on the way, because there may be
 * millions. One thread at a time.
 */
#ifndef NAMESERVER_IMAGE_VIEW_H
#define NAMESERVER_IMAGE_VIEW_H

#include "model/view.h"
#include "zone/image.h"

#include <stdbool.h>

struct image_view {
	struct view view; /* hand this to the judge; its arg is the struct */
	const struct image_version *version;
	/* Asked every few hundred names whether to give up. From then on the
	 * view shows no more names, so what was found is wrong. */
	bool (*is_over)(void *arg);
	void *arg;
	unsigned n_names;
	bool is_cancelled; /* is_over has said so */
};

void image_view_init(struct image_view *out,
    const struct image_version *version, bool (*is_over)(void *arg), void *arg);

#endif
