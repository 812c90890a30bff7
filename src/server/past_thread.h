/*
 * Follows the journal and puts the events of each slot into the past
 * (store/past.h). If the journal begins later, as on a registrar that has just
 * joined, it first fetches the events before from another registrar.
 */
#ifndef SERVER_PAST_THREAD_H
#define SERVER_PAST_THREAD_H

#include "base/status.h"
#include "journal/journal.h"
#include "state/key_use.h"
#include "store/past.h"
#include "xfr/xfr.h"

#include <stdint.h>

struct group;
struct past_thread;

struct past_thread_env {
	struct key_use *key_use; /* gets the keys of all requests */
	struct past *past;
	const struct xfr_source *source; /* of changesets */
	struct group *group;             /* NULL: there are no others */
	uint64_t applied_slot;
	struct journal *journal;
};

/* Start the thread. @param env copied.
 * @return OK; ERR_BUSY: no thread can be made. */
MUST_CHECK enum status past_thread_start(struct past_thread **out,
    const struct past_thread_env *env);

/* Stop the thread. NULL is allowed. */
void past_thread_stop(struct past_thread *thread);

/* A slot was applied. Called on the engine thread. NULL is allowed. */
void past_thread_note(struct past_thread *thread, uint64_t slot);

#endif
