/*
 * Submissions that the registrar makes itself, without a client that waits.
 * Any thread may call these functions.
 */
#ifndef ENGINE_SUBMISSION_H
#define ENGINE_SUBMISSION_H

#include "engine/access.h"

/* Make an empty submission with a random id. Its `done` is submission_destroy.
 * @return never NULL. */
struct submission *submission_create(void);

/* Free a submission and its arena. */
void submission_destroy(struct submission *submission);

#endif
