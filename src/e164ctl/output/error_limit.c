/*
 * Counts an import's errors by group. The errors of one group come from the same mistake.
 */
#include "e164ctl/output/error_limit.h"

#include "e164ctl/client/rest.h"

#include <inttypes.h>

bool
error_limit_allows(struct error_limit *limit, const json_t *error)
{
	const uint64_t group = rest_number(error, "group");
	const uint64_t line = rest_number(error, "line");

	if (json_object_get(error, "group") == NULL || group >= ERROR_GROUPS_MAX)
		return true;
	struct error_tally *tally = &limit->tallies[group];
	if (json_object_get(error, "omitted") != NULL) {
		tally->n_hidden += rest_number(error, "omitted");
		return false;
	}
	if (tally->n_printed == 0)
		tally->first = (struct position){ line, (uint32_t)rest_number(error, "column") };
	if (tally->n_printed < ERROR_EXAMPLES_MAX) {
		tally->n_printed++;
		return true;
	}
	tally->n_hidden++;
	if (tally->n_lines < ERROR_LINES_MAX)
		tally->lines[tally->n_lines++] = line;
	return false;
}

bool
error_limit_summarize(struct reason *out, const struct error_tally *tally)
{
	const char *plural = tally->n_hidden == 1 ? "" : "s";
	const bool has_more = tally->n_lines > 0 && tally->n_hidden > tally->n_lines;
	struct reason lines = { "" };

	for (unsigned i = 0; i < tally->n_lines; i++) {
		const struct reason before = lines;
		if (i == 0)
			reason_set(&lines, ": see line%s %" PRIu64, plural, tally->lines[i]);
		else
			reason_set(&lines, "%s, %" PRIu64, before.text, tally->lines[i]);
	}
	reason_set(out, "%" PRIu64 " more error%s like this one%s%s", tally->n_hidden, plural,
	    lines.text, has_more ? ", ... (--json lists more)" : "");
	return tally->n_hidden > 0;
}
