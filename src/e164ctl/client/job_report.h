/*
 * Says on standard error how far a job (number_job.h) has got, and how to undo it.
 */
#ifndef E164CTL_CLIENT_JOB_REPORT_H
#define E164CTL_CLIENT_JOB_REPORT_H

#include "e164ctl/client/number_job.h"

/* Whether a fatal error or an interruption forbids further calls. */
bool job_must_stop(const struct job *job);

/* Count lines that have got their result. @param place that of the last of them. */
void job_count_lines(struct job *job, size_t n, uint64_t place, int code);

/* Print the numbers of calls[from] to calls[to - 1], so that they can be pasted into another
 * command. */
void job_print_parts(const char *label, const json_t *calls, size_t from, size_t to);

/* Print the numbers of the call that has just failed, as "unknown" or as "not done". */
void job_print_failed(const struct job *job, json_t *texts);

/* Unless all lines are done, say how many are done, failed, unknown and not tried.
 * @return the exit code. */
int job_report_lines(struct job *job);

/* Say how to undo the command, whose calls are one action. Unless the command has broken off, that
 * is left out after a single call, and if the output is meant for a program or a file. */
void job_print_undo(const struct job *job);

#endif
