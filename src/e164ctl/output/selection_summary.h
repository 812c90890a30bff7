/*
 * Shortens the output of a command that changes a selection, which may have thousands of scattered
 * numbers. It gathers the changed numbers, and those that were refused for the same reason.
 */
#ifndef E164CTL_OUTPUT_SELECTION_SUMMARY_H
#define E164CTL_OUTPUT_SELECTION_SUMMARY_H

#include "base/reason.h"
#include "model/range.h"

#include <jansson.h>

enum {
	SUMMARY_RUNS_MAX = 10,    /* how many ranges are printed for one result */
	SUMMARY_REFUSALS_MAX = 8, /* Refusals for further reasons are not folded. */
};

/* Counts numbers, and keeps the first runs of consecutive ones. */
struct run_tally {
	struct range runs[SUMMARY_RUNS_MAX];
	size_t n_runs;
	size_t n_numbers;
	bool has_more; /* some numbers are in no run */
};

struct folded_refusal {
	struct reason why;
	char first[SUBJECT_TEXT]; /* the number whose refusal was printed */
	struct run_tally others;
};

/* Initialize this to all zeros. It owns no memory. */
struct selection_summary {
	struct run_tally changed;
	struct folded_refusal refusals[SUMMARY_REFUSALS_MAX];
	size_t n_refusals;
};

/* Count the numbers of an accepted call's answer. */
void selection_summary_add(struct selection_summary *summary, const json_t *answer);

/* Note the refusal of one number.
 * @return whether it repeats an earlier refusal, and so must not be printed. */
bool selection_summary_fold(struct selection_summary *summary, const json_t *problem);

/* Print the changed numbers as ranges, or only their count if the ranges are many. Then print to
 * stderr which refusals were folded.
 * @param done the word that reports success, such as "changed". */
void selection_summary_print(
    const struct selection_summary *summary, const char *done, bool is_dry_run);

#endif
