/*
 * Presents a version of the in-memory zone (zone/image.h) as a view
 * (model/view.h), so that the rules can read it. It has only public names. Any
 * thread may use it.
 */
#ifndef NAMESERVER_IMAGE_VIEW_H
#define NAMESERVER_IMAGE_VIEW_H

#include "model/view.h"
#include "zone/image.h"

struct image_view {
	struct view view; /* pass this to the rules; its arg is the struct */
	const struct image_version *version;
};

/* Make the view. It never fails. @param out must not be moved afterwards. */
void image_view_init(struct image_view *out, const struct image_version *version);

#endif
