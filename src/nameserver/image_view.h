/*
 * Presents a version of the in-memory zone (zone/image.h) as a view
 * (model/view.h), so that the rules can read it. It has only public names. A
 * scan can be cancelled, because there may be millions of them. One thread at a
 * time.
 */
#ifndef NAMESERVER_IMAGE_VIEW_H
#define NAMESERVER_IMAGE_VIEW_H

#include "model/view.h"
#include "zone/image.h"

#include <stdbool.h>

struct image_view {
	struct view view; /* pass this to the rules; its arg is the struct */
	const struct image_version *version;
	/* Polled every few hundred names. Once it returns true the view yields
	 * no more names, so the result must be discarded. */
	bool (*should_stop)(void *arg);
	void *arg;
	unsigned n_names;
	bool is_cancelled; /* should_stop has returned true */
};

void image_view_init(struct image_view *out,
    const struct image_version *version, bool (*should_stop)(void *arg),
    void *arg);

#endif
