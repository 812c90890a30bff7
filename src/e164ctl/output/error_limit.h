/*
 * Limits the errors that an import prints to a few examples of each mistake, and summarizes the
 * rest. The registrar gives errors that come from the same mistake the same number, in their JSON
 * member "group".
 */
#ifndef E164CTL_OUTPUT_ERROR_LIMIT_H
#define E164CTL_OUTPUT_ERROR_LIMIT_H

#include "base/reason.h"
#include "csv/row.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum {
	/* Errors with a group number of this or more are all printed. */
	ERROR_GROUPS_MAX = 64,
	ERROR_EXAMPLES_MAX = 3, /* how many errors of each group are printed */
	ERROR_LINES_MAX = 20,   /* how many line numbers a summary lists */
};

struct error_tally {
	struct position first; /* where the group's first error is in the file */
	unsigned n_printed;
	uint64_t n_hidden;
	/* The line numbers of the first errors that were not printed. */
	uint64_t lines[ERROR_LINES_MAX];
	unsigned n_lines;
};

/* Initialize this to all zeros. */
struct error_limit {
	struct error_tally tallies[ERROR_GROUPS_MAX];
};

/* Count an error, and decide whether to print it.
 * @param error a JSON object of the API's schema ProblemLine. */
bool error_limit_allows(struct error_limit *limit, const json_t *error);

/* Describe the errors of a group that were not printed. The caller prints the message at the
 * position tally->first.
 * @return false if the group has no such errors. */
bool error_limit_summarize(struct reason *out, const struct error_tally *tally);

#endif
