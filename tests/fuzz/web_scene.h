/*
 * An e164-web in this process, in front of a registrar that sends every message
 * back as its answer.
 */
#ifndef FUZZ_WEB_SCENE_H
#define FUZZ_WEB_SCENE_H

#include "base/bytes.h"

/* Connect, send `first` and then `data` in pieces, read the answers and close.
 * Aborts if the server still holds anything of this client afterwards. */
void web_scene_visit(struct blob first, struct blob data);

#endif
