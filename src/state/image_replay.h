/*
 * Brings an image from its file up to the slot of the store, with the slots
 * that the journal has between the two. Used only while the engine opens.
 */
#ifndef STATE_IMAGE_REPLAY_H
#define STATE_IMAGE_REPLAY_H

#include "base/reason.h"
#include "base/status.h"
#include "journal/journal.h"
#include "store/store.h"

#include <stdint.h>

struct replica;

/* The work of a replay is counted in bytes of changesets. Each changed name
 * counts as so many more, because a group takes only a few bytes for it. */
enum { REPLAY_NAME_BYTES = 64 };

/*
 * Change the replica's image until it shows replica->at. Changes no file.
 * @param from the position that the image shows; its slot is below the store's.
 * @param len out: the work that it was, in bytes.
 * @return OK; otherwise the caller must discard the image. ERR_NOT_FOUND: the
 * journal does not reach back so far; ERR_DIVERGED: the image is of another
 * history; as journal_preview, image_apply, store_get; with reason.
 */
MUST_CHECK enum status image_replay(struct replica *replica,
    const struct journal_config *journal, const struct store_position *from,
    uint64_t *len, struct reason *reason);

#endif
