/* Makes the requests of sweeper.h. The engine thread calls this. */
#include "engine/sweeper.h"

#include "dns/rdata.h"
#include "engine/submission.h"
#include "registry/sweep.h"
#include "sys/clock.h"

#include <stdio.h>

enum { RETRY_MS = 60 * 1000 }; /* after a refusal, which the log shows */

static void
on_done(struct submission *submission)
{
	struct sweeper *sweeper = submission->arg;
	bool is_refused = submission->status == OK &&
	    submission->outcome.rcode != 0;
	uint64_t now_ms = clock_mono_ms();

	/* other requests get at least half of the time */
	sweeper->next_ms = now_ms +
	    (is_refused ? RETRY_MS : 1 + now_ms - submission->since_ms);
	sweeper->is_pausing = submission->status == OK;
	submission_destroy(submission);
}

uint64_t
sweeper_due_ms(const struct sweeper *sweeper)
{
	return sweeper->is_pausing ? sweeper->next_ms : UINT64_MAX;
}

bool
sweeper_wakes(struct sweeper *sweeper)
{
	if (clock_mono_ms() < sweeper_due_ms(sweeper))
		return false;
	sweeper->is_pausing = false;
	return true;
}

enum status
sweeper_next(struct sweeper *sweeper, struct store *store,
    const struct identity *self, struct submission **out)
{
	struct arena arena;
	struct node node;

	*out = NULL;
	if (clock_mono_ms() < sweeper->next_ms)
		return OK;
	arena_init(&arena);
	enum status status = store_get(store, sweep_owner, &arena, &node);
	arena_fini(&arena);
	if (status != OK || node.rrsets.len == 0)
		return status;
	struct submission *submission = submission_create();
	struct request_rr *change = arena_alloc(&submission->arena,
	    sizeof *change);
	*change = (struct request_rr){
		.owner = sweep_owner, .type = TYPE_ANY, .rclass = CLASS_ANY
	};
	submission->request.door = DOOR_CONTROL;
	submission->request.actor.role = ROLE_REGISTRAR;
	snprintf(submission->request.actor.registrar,
	    sizeof submission->request.actor.registrar, "%s", self->registrar);
	submission->request.changes = change;
	submission->request.n_changes = 1;
	submission->done = on_done;
	submission->arg = sweeper;
	sweeper->next_ms = UINT64_MAX; /* until it is done */
	sweeper->is_pausing = false;
	*out = submission;
	return OK;
}
