/*
 * Counts the warnings of each code.
 */
#include "e164ctl/output/warning_limit.h"

#include "base/reason.h"
#include "model/warning_code.h"

#include <inttypes.h>
#include <string.h>

/* Find or add the tally of a code. @return NULL if the table is full. */
static struct warning_tally *
tally_of(struct warning_limit *limit, const char *code)
{
	struct warning_tally *tally = limit->tallies;

	for (; tally < limit->tallies + limit->n_tallies; tally++) {
		if (strncmp(tally->code, code, sizeof tally->code - 1) == 0)
			return tally;
	}
	if (limit->n_tallies == WARNING_TALLIES_MAX)
		return NULL;
	limit->n_tallies++;
	snprintf(tally->code, sizeof tally->code, "%s", code);
	return tally;
}

bool
warning_limit_allows(struct warning_limit *limit, const char *code, uint64_t count)
{
	struct warning_tally *tally = tally_of(limit, code);
	/* Print all warnings of these codes, because each gives a command for the user to run. */
	const bool is_exempt = strcmp(code, warning_code_id(WARNING_CODE_WILDCARD_COPY)) == 0 ||
	    strcmp(code, warning_code_id(WARNING_CODE_NOT_GIVEN_BACK)) == 0;

	if (tally == NULL || (tally->n_lines == WARNINGS_OF_CODE_MAX && !is_exempt))
		return false;
	tally->n_lines++;
	tally->printed += count > 0 ? count : 1;
	return true;
}

void
warning_limit_add_total(struct warning_limit *limit, const char *code, uint64_t count)
{
	struct warning_tally *tally = tally_of(limit, code);

	if (tally != NULL)
		tally->total += count;
}

void
warning_limit_summarize(const struct warning_limit *limit, FILE *out)
{
	struct reason line; /* replaces control characters */

	for (unsigned i = 0; i < limit->n_tallies; i++) {
		const struct warning_tally *tally = &limit->tallies[i];
		if (tally->total <= tally->printed)
			continue;
		reason_set(&line, "%s: %" PRIu64 " in all; see 'e164ctl explain %s'", tally->code,
		    tally->total, tally->code);
		fprintf(out, "note: %s\n", line.text);
	}
}
