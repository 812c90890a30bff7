/*
 * Limits the warnings that an import prints to a few of each code, and summarizes the rest. Warning
 * codes are strings here and not an enum, because a newer registrar may send codes that this
 * program does not know.
 */
#ifndef E164CTL_OUTPUT_WARNING_LIMIT_H
#define E164CTL_OUTPUT_WARNING_LIMIT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

enum {
	WARNING_TALLIES_MAX = 64,
	WARNINGS_OF_CODE_MAX = 3,
	WARNING_ID_MAX = 32, /* bytes of a code, with its NUL */
};

struct warning_tally {
	char code[WARNING_ID_MAX];
	unsigned n_lines; /* how many warnings were printed */
	uint64_t printed; /* how many telephone numbers those warnings concern */
	uint64_t total;
};

/* Initialize this to all zeros. */
struct warning_limit {
	struct warning_tally tallies[WARNING_TALLIES_MAX];
	unsigned n_tallies;
};

/*
 * Whether to print another warning. If so, it is counted as printed.
 * @param count how many telephone numbers the warning concerns; 0 counts as 1.
 */
bool warning_limit_allows(struct warning_limit *limit, const char *code, uint64_t count);

/* Add to the total of a code, which includes the printed warnings. */
void warning_limit_add_total(struct warning_limit *limit, const char *code, uint64_t count);

/* Print the total of each code whose warnings were not all printed. */
void warning_limit_summarize(const struct warning_limit *limit, FILE *out);

#endif
