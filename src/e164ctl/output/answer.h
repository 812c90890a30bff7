/*
 * Helpers for the parts that many answers of the registrar's API have in common: warnings, and
 * lists of telephone numbers.
 */
#ifndef E164CTL_OUTPUT_ANSWER_H
#define E164CTL_OUTPUT_ANSWER_H

#include "e164ctl/client/rest.h"
#include "model/range.h"

/* Print `front`, a space and `text` as one line. Both may come from the registrar, so control
 * characters are replaced. If `front` is empty, the space is left out. */
void answer_print_line(FILE *out, const char *front, const char *text);

/* Print one warning to stderr. */
void answer_print_warning(const json_t *warning);

/* Print the `warnings` of an answer to stderr. */
void answer_print_warnings(const json_t *answer);

/*
 * Get the next run of consecutive numbers from an answer's array `numbers`, as a range. If the
 * answer also has PINs, a run only has numbers with the same PIN.
 * @param at in: the index of the run's first number; out: the index after its last.
 * @return false if no numbers are left.
 */
bool answer_next_run(const json_t *answer, size_t *at, struct range *out);

#endif
