/*
 * Sends the lines of --list. A refused line does not stop the others.
 */
#ifndef E164CTL_CLIENT_JOB_LINES_H
#define E164CTL_CLIENT_JOB_LINES_H

#include "e164ctl/client/number_job.h"

/* Make the calls for lines that each get their own result. @return the exit code. */
int job_send_lines(struct job *job);

#endif
