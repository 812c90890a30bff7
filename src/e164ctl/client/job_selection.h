/*
 * Sends the numbers that selection_read has found. One that no longer matches is left alone.
 */
#ifndef E164CTL_CLIENT_JOB_SELECTION_H
#define E164CTL_CLIENT_JOB_SELECTION_H

#include "e164ctl/client/number_job.h"

/* Make the calls for the numbers of a selection. @return the exit code. */
int job_send_selection(struct job *job);

#endif
