/*
 * Reads the events out of the past (store/past.h) as PAST frames (peer/pull.h),
 * for another registrar or for a backup. Any thread may call it.
 */
#ifndef STATE_PAST_FRAMES_H
#define STATE_PAST_FRAMES_H

#include "state/copy.h"
#include "store/past.h"

enum { PAST_ROW_HEAD_LEN = 8 + 2 + 4 }; /* slot, place, length */

/*
 * Give the events of some slots to `put`, in one frame or more.
 * @param span the first slot of the past, and the last slot to send.
 * @return OK; as past_after; what `put` returned.
 */
MUST_CHECK enum status past_frames_send(struct past *past, uint64_t after_slot,
    const struct past_span *span, copy_put_fn *put, void *arg,
    struct reason *reason);

/*
 * Read the rows of a frame, behind its first slot.
 * @param parts out, in arena; they point into the frame.
 * @return how many; r->bad is set if one is malformed.
 */
size_t past_frame_read(struct past_part **parts, struct arena *arena,
    struct reader *r);

#endif
