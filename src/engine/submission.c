/* The memory of a registrar's own submissions. */
#include "engine/submission.h"

#include "base/xalloc.h"
#include "sec/sec.h"

#include <stdio.h>
#include <stdlib.h>

struct submission *
submission_create(void)
{
	struct submission *submission = xcalloc(1, sizeof *submission);

	arena_init(&submission->arena);
	sec_random(&submission->request.id, sizeof submission->request.id);
	submission->done = submission_destroy;
	return submission;
}

struct submission *
submission_create_own(const char *registrar)
{
	struct submission *submission = submission_create();
	struct actor *actor = &submission->request.actor;

	submission->request.door = DOOR_CONTROL;
	actor->role = ROLE_REGISTRAR;
	snprintf(actor->registrar, sizeof actor->registrar, "%s", registrar);
	return submission;
}

void
submission_destroy(struct submission *submission)
{
	arena_fini(&submission->arena);
	free(submission);
}
