/*
 * Helpers for answering another registrar's stream: wait for the engine thread,
 * and send the last frame. Runs on the thread of the stream.
 */
#include "service/group_internal.h"

#include "peer/pull.h"

void
group_wait(sem_t *is_done)
{
	while (sem_wait(is_done) != 0)
		continue; /* a signal */
	sem_destroy(is_done);
}

enum status
group_send_end(struct stream *stream, enum status status, uint64_t chosen_slot,
    const char *reason)
{
	struct pull_end end = { .status = status, .chosen_slot = chosen_slot };
	uint8_t body[PULL_END_MAX];
	struct writer w = writer_make(body, sizeof body);

	reason_set(&end.reason, "%s", reason);
	pull_end_write(&w, &end);
	return stream_send(stream, PEER_END,
	    (struct blob){ body, writer_len(&w) });
}
