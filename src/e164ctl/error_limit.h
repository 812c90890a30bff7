/*
 * Limits the errors that an import prints to a few examples of each mistake, and summarizes the
 * rest. The registrar says which errors are the same mistake, by the member "group" of their lines.
 */
#ifndef E164CTL_ERROR_LIMIT_H
#define E164CTL_ERROR_LIMIT_H

#include "base/reason.h"
#include "csv/row.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum {
	ERROR_GROUPS_MAX = 64,  /* the errors of later groups are all printed */
	ERROR_EXAMPLES_MAX = 3, /* errors of a group that are printed */
	ERROR_LINES_MAX = 20,   /* line numbers in a summary */
};

struct error_tally {
	struct position first; /* of the first error */
	unsigned n_printed;
	uint64_t n_hidden;
	uint64_t lines[ERROR_LINES_MAX]; /* of the first hidden errors */
	unsigned n_lines;
};

/* All zero at first. */
struct error_limit {
	struct error_tally tallies[ERROR_GROUPS_MAX];
};

/* Count an error, and decide whether to print it. @param error of the schema ProblemLine. */
bool error_limit_allows(struct error_limit *limit, const json_t *error);

/* Describe the errors of a group that were not printed. The caller prints the message at the
 * position tally->first.
 * @return false if the group has no such errors. */
bool error_limit_summarize(struct reason *out, const struct error_tally *tally);

#endif
