/*
 * Makes the calls of a command that changes numbers. The numbers on the command
 * line make one call, so all change or none. If there are more than a call
 * takes, they are sent in parts, up to the first that fails. With --list each
 * line is treated in that way, and a refusal does not stop the other lines.
 */
#ifndef E164CTL_NUMBER_JOB_H
#define E164CTL_NUMBER_JOB_H

#include "e164ctl/number_list.h"
#include "e164ctl/rest.h"

/* One run of a command. */
struct job {
	const struct tool *tool;
	const char *method; /* DELETE has its numbers in the path */
	const char *path;
	const char *done;       /* the word that reports success, such as "assigned" */
	const char *block_done; /* the same for a block, if it differs */
	/* Prints an answer. NULL: job_print_numbers. */
	void (*print)(const struct job *job, const json_t *answer);
	json_t *numbers; /* The items of number_list.h. job_finish fills this in. */
	char **words;    /* the arguments behind the numbers */
	json_t *query;
	json_t *body; /* without the numbers */
	/* The command is `port` or `port-code`. PREFIX* then stands for the numbers with that
	 * prefix, and not for one block. */
	bool is_port;
	bool is_dry_run;
	bool is_split;    /* the call is one of several parts */
	bool is_hopeless; /* further calls would fail as the last one did */
};

/* Print a line for each run of consecutive numbers, with `done` or their
 * PIN. */
void job_print_numbers(const struct job *job, const json_t *answer);

/* Make the calls unless `code` says that the command has failed, and free the
 * job. @return the exit code. */
int job_finish(struct job *job, int code);

#endif
