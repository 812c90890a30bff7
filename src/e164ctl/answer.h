/*
 * Reads and prints what the answers of many commands share: warnings, ranges
 * and lists of numbers.
 */
#ifndef E164CTL_ANSWER_H
#define E164CTL_ANSWER_H

#include "e164ctl/rest.h"
#include "model/range.h"

/* Print two texts from the registrar as a line, without control characters. */
void answer_print_line(FILE *out, const char *front, const char *text);

/* Print the `warnings` of an answer to stderr. */
void answer_print_warnings(const json_t *answer);

/* A rest_item_fn that prints the errors and warnings of a stream to stderr. */
bool answer_print_notice(void *unused, json_t *line);

/*
 * Get the next run of consecutive `numbers` in an answer as a range. A run also ends where the
 * PIN changes.
 * @param at in: the index of the run's first number; out: the index after its last.
 * @return false if no numbers are left.
 */
bool answer_next_run(const json_t *answer, size_t *at, struct range *out);

#endif
