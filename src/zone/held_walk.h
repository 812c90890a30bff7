/* Implements view.walk_held (model/view.h) for a version of the image, on any thread. */
#ifndef ZONE_HELD_WALK_H
#define ZONE_HELD_WALK_H

#include "model/view.h"
#include "zone/image.h"

/*
 * Visit a carrier's names, as view.walk_held describes.
 * @param pause is called with `pause_arg` after every few milliseconds of work. It may be NULL.
 */
enum status held_walk_run(struct held_walk *walk, const struct image_version *version,
    enum status (*each)(void *arg, struct blob owner), void *arg, void (*pause)(void *pause_arg),
    void *pause_arg);

#endif
