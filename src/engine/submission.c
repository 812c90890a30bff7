/* The memory of a registrar's own submissions. */
#include "engine/submission.h"

#include "base/xalloc.h"
#include "sec/sec.h"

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

void
submission_destroy(struct submission *submission)
{
	arena_fini(&submission->arena);
	free(submission);
}
