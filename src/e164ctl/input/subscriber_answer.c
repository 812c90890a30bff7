/* Reads the answer "same" or "new" from the options or the terminal (subscriber_answer.h). */
#include "e164ctl/input/subscriber_answer.h"

#include "e164ctl/client/rest.h"
#include "e164ctl/input/confirmation.h"
#include "e164ctl/input/interrupt.h"
#include "e164ctl/output/answer.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

const char *
subscriber_answer_given(const struct tool *tool)
{
	if (tool_flag(tool, "new-subscriber"))
		return "new";
	return tool_flag(tool, "same-subscriber") ? "same" : NULL;
}

int
subscriber_answer_check(const struct tool *tool)
{
	if (tool_flag(tool, "same-subscriber") && tool_flag(tool, "new-subscriber"))
		return tool_usage(tool, "give either --same-subscriber or --new-subscriber");
	return EXIT_DONE;
}

const char *
subscriber_answer_ask(const struct tool *tool, const json_t *problem)
{
	const json_t *advice = json_object_get(problem, "advice");
	char line[80];

	if (strcmp(rest_text(advice, "parameter"), "subscriber") != 0 ||
	    !confirmation_may_ask(tool))
		return NULL;
	answer_print_line(stdout, "", rest_text(problem, "detail"));
	if (json_array_size(json_object_get(advice, "values")) == 1)
		return confirmation_ask_question("Is it the same subscriber?") ? "same" : NULL;
	/* The whole word is needed, because "n" could mean "new" or "no, stop". */
	for (;;) {
		(void)fputs(
		    "Is it the same subscriber, or a new one who gets none of that? [same/new] ",
		    stdout);
		(void)fflush(stdout);
		if (!interrupt_read_line(line, sizeof line)) {
			(void)putchar('\n');
			return NULL;
		}
		if (strcasecmp(line, "same\n") == 0)
			return "same";
		if (strcasecmp(line, "new\n") == 0)
			return "new";
		if (line[0] == '\n')
			return NULL;
		(void)puts("Type the whole word, or nothing to stop.");
	}
}
