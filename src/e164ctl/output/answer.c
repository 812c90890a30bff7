/*
 * Prints the warnings of an API answer, and joins the numbers that it lists into ranges.
 */
#include "e164ctl/output/answer.h"

#include "e164ctl/output/terminal.h"

#include <string.h>

void
answer_print_line(FILE *out, const char *front, const char *text)
{
	const struct terminal terminal = terminal_of(out);

	terminal_plain(&terminal, front);
	fputs(front[0] != '\0' ? " " : "", out);
	terminal_plain(&terminal, text);
	putc('\n', out);
}

void
answer_print_warning(const json_t *warning)
{
	const struct terminal errors = terminal_of(stderr);
	const char *const parts[] = { "warning: ", rest_text(warning, "detail"), " [",
		rest_text(warning, "code"), "]" };

	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
		terminal_plain(&errors, parts[i]);
	putc('\n', stderr);
}

void
answer_print_warnings(const json_t *answer)
{
	const json_t *warnings = json_object_get(answer, "warnings");

	for (size_t i = 0; i < json_array_size(warnings); i++)
		answer_print_warning(json_array_get(warnings, i));
}

bool
answer_next_run(const json_t *answer, size_t *at, struct range *out)
{
	const json_t *pins = json_object_get(answer, "pins");
	const char *text = rest_text_at(answer, "numbers", *at);
	const char *pin = rest_text(pins, text);
	struct subject next;

	if (subject_parse(&next, text, strlen(text)) != OK)
		return false;
	*out = (struct range){ next.tn, next.tn, next.is_block };
	do
		text = rest_text_at(answer, "numbers", ++*at);
	while (subject_parse(&next, text, strlen(text)) == OK &&
	    strcmp(rest_text(pins, text), pin) == 0 && range_extend(out, next));
	return true;
}
