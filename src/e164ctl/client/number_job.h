/*
 * Makes the API calls of a command that changes telephone numbers. All numbers on the command line
 * go into one call, so either all of them change or none does. If there are too many for one call,
 * they are sent in several parts, and the first part that fails ends the command. With --list FILE,
 * each line of the file is treated like a command line of its own, and a refused line does not stop
 * the others.
 */
#ifndef E164CTL_CLIENT_NUMBER_JOB_H
#define E164CTL_CLIENT_NUMBER_JOB_H

#include "e164ctl/client/rest.h"
#include "e164ctl/input/number_list.h"

/* One run of a command. */
struct job {
	const struct tool *tool;
	/* With "DELETE", the numbers go into the path, and otherwise into the body. */
	const char *method;
	const char *path;
	const char *done;       /* the word that reports success, such as "assigned" */
	const char *block_done; /* the word for a block, or NULL to use `done` */
	/* The function that prints a successful answer, or NULL to use job_print_numbers. */
	void (*print)(const struct job *job, const json_t *answer);
	/* The parsed numbers, blocks and ranges (number_list.h). job_finish fills this in. */
	json_t *numbers;
	char **words; /* the arguments after the numbers, such as NAME=VALUE */
	json_t *query;
	/* The body of the request. Each call adds its numbers to a copy of it. */
	json_t *body;
	/* The command is `port` or `port-code`. PREFIX* then stands for the numbers with that
	 * prefix, and not for one block. */
	bool is_port;
	bool is_dry_run;
	bool prints_secrets; /* the answers have new PINs or port codes */
	/* The calls place port orders, and the user has not yet accepted one that lacks a route. */
	bool asks_for_route;
	bool is_split; /* the call is one of several parts */
	/* The last call failed for a reason that has nothing to do with its numbers, such as a bad
	 * key or a server that is down, or the user has declined it. No further call is made. */
	bool has_fatal_error;
};

/* Print a line for each run of consecutive numbers in an answer, such as
 * "+12015550130..+12015550139 are assigned". If the answer has PINs, print the PIN in place of the
 * word job->done. */
void job_print_numbers(const struct job *job, const json_t *answer);

/* Make the calls unless `code` says that the command has failed, and free the
 * job. @return the exit code. */
int job_finish(struct job *job, int code);

#endif
