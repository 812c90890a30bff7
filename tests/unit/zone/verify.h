/*
 * A complete check of an image. It knows the private side of src/zone.
 */
#ifndef UNIT_ZONE_VERIFY_H
#define UNIT_ZONE_VERIFY_H

#include "zone/image.h"

#include "base/reason.h"

/*
 * Check a version for corruption: bitmaps, counts, references, and how many
 * names use each template.
 * @return OK; ERR_CORRUPT with the reason.
 */
enum status image_verify(
    const struct image *image, const struct image_version *version, struct reason *reason);

#endif
