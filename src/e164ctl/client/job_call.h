/*
 * One call of a job (number_job.h). Functions that return an int return an exit code.
 */
#ifndef E164CTL_CLIENT_JOB_CALL_H
#define E164CTL_CLIENT_JOB_CALL_H

#include "e164ctl/client/number_job.h"

/* Whether the command has a list or several parts. Its calls then share an action. */
bool job_may_take_several_calls(const struct job *job);

/* Prepare a call for some numbers.
 * @param port_code the port code on the numbers' line in the file of --list, or "". */
struct rest_call job_make_call(const struct job *job, json_t *numbers, const char *port_code);

/* Make a call, and print nothing but a question. This sets job->has_fatal_error. */
int job_send_call(struct job *job, struct rest_call *call);

/* Print the error of a call, if it has one. */
void job_print_error(const struct rest_call *call);

/* Print the answer to a call, or a line's share of it. @param answer may be NULL. */
void job_print_answer(struct job *job, const json_t *answer, int code);

/* Remember accepted numbers if a repeat would void their new secret, or if this is a dry run and
 * the real run would refuse a repeat. That of `set` would not. */
void job_note_spent(struct job *job, const char *text, uint64_t place);

/* Make one call for some numbers, and print its answer. @param port_code as for job_make_call. */
int job_call_for(struct job *job, json_t *numbers, const char *port_code);

/* Show the progress after a call for these numbers, blocks and ranges. */
void job_count_sent(struct job *job, const json_t *texts);

#endif
