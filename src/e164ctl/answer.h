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

/* Join the consecutive `numbers` of an answer, as far as they share a PIN.
 * @param at in: the index of the first; out: that behind the last.
 * @return false at the end. */
bool answer_next_run(const json_t *answer, size_t *at, struct range *out);

#endif
