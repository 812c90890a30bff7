/*
 * Counts the warnings of each kind.
 */
#include "e164ctl/warning_limit.h"

#include <stdio.h>
#include <string.h>

bool
warning_limit_allows(struct warning_limit *limit, const char *text)
{
	struct warning_kind *kind = limit->kinds;
	const struct warning_kind *end = limit->kinds + limit->n_kinds;

	for (const char *at; (at = strstr(text, ": ")) != NULL;)
		text = at + 2; /* the kind */
	while (kind < end &&
	    strncmp(kind->text, text, WARNING_TEXT_MAX - 1) != 0)
		kind++;
	if (kind == end) {
		if (limit->n_kinds == WARNING_KINDS_MAX)
			return false;
		limit->n_kinds++;
		snprintf(kind->text, sizeof kind->text, "%s", text);
	}
	if (kind->n == WARNINGS_OF_KIND_MAX)
		return false;
	kind->n++;
	return true;
}
