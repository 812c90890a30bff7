/*
 * Presents a version of the in-memory zone (zone/image.h) as a view (model/view.h), so that the
 * rules can read it. The view has only public names, and so no PINs or whois data. Any thread may
 * use it.
 */
#ifndef NAMESERVER_IMAGE_VIEW_H
#define NAMESERVER_IMAGE_VIEW_H

#include "model/view.h"
#include "zone/image.h"

struct image_view {
	/* Pass this member to the rules. Its `arg` points to the enclosing struct image_view. */
	struct view view;
	const struct image_version *version;
};

/* Make a view, whose callbacks never return an error. *out must not be moved in memory
 * afterwards. */
void image_view_init(struct image_view *out, const struct image_version *version);

#endif
