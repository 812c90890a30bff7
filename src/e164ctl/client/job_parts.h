/*
 * Sends the numbers of a command line, or of one line of --list. If they are too many for one call,
 * they are divided into "parts", and the first part that fails ends them.
 */
#ifndef E164CTL_CLIENT_JOB_PARTS_H
#define E164CTL_CLIENT_JOB_PARTS_H

#include "e164ctl/client/number_job.h"

struct parts {
	json_t *calls; /* an array that has an array of numbers for each call */
	uint64_t room; /* how many more numbers fit into the last call */
	uint64_t n_numbers;
	char *port_code; /* from the line of --list, or "" */
};

/* Add the next line of the job's spool to the parts. @return false after printing an error. */
bool parts_read_line(struct parts *parts, struct job *job);

/* Free the members. */
void parts_free(struct parts *parts);

/*
 * Call this if the command makes several port orders. If it names a claimant (the customer who asks
 * for the port), it must also name the losing carrier with --from. The orders could otherwise go to
 * different carriers, and all of those would see the customer's account details.
 * @return false after printing an error.
 */
bool job_check_claimant(const struct job *job);

/* Make a call for each part. @return the exit code. */
int job_send_parts(struct job *job, const struct parts *parts);

/* Make the calls for all numbers of a command line. @return the exit code. */
int job_send_together(struct job *job);

#endif
