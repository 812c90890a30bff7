/* Asks for the confirmation of a plan, and prints commands that the user can paste. */
#include "e164ctl/input/confirmation.h"

#include "base/shell.h"
#include "base/xalloc.h"
#include "e164ctl/input/interrupt.h"
#include "e164ctl/output/answer.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <termios.h>
#include <unistd.h>

bool
confirmation_may_ask(const struct tool *tool)
{
	return !tool_flag(tool, "dry-run") && !tool_flag(tool, "json") && isatty(STDIN_FILENO) &&
	    isatty(STDOUT_FILENO);
}

bool
confirmation_ask_question(const char *question)
{
	char answer[16];

	clearerr(stdin); /* the user may have ended a typed list with Ctrl-D */
	printf("%s [y/N] ", question);
	fflush(stdout);
	if (!interrupt_read_line(answer, sizeof answer)) {
		putchar('\n');
		fflush(stdout);
		return false;
	}
	return strcasecmp(answer, "y\n") == 0 || strcasecmp(answer, "yes\n") == 0;
}

bool
confirmation_ask(bool is_again)
{
	if (is_again) /* Discard anything typed so far, because it refers to the old plan. */
		(void)tcflush(STDIN_FILENO, TCIFLUSH);
	return confirmation_ask_question("Apply this plan?");
}

static void
print_word(const char *word)
{
	const size_t cap = SHELL_WORD_MAX(strlen(word)) + 1;
	char *text = xcalloc(cap, 1);
	struct writer w = writer_make(text, cap - 1);

	shell_write_word(&w, word);
	fputs(text, stderr);
	free(text);
}

static void
print_option(const char *name, const char *value)
{
	fprintf(stderr, " --%s ", name);
	print_word(value);
}

void
confirmation_print_command(const struct tool *tool, const char *purpose)
{
	static const char *const options[] = { "config", "state", "server", "key", "cacert",
		"pin-sha256" };

	fprintf(stderr, "%s: e164ctl", purpose);
	for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
		if (tool_flag(tool, options[i]))
			print_option(options[i], tool_value(tool, options[i]));
	}
}

void
confirmation_print_undo(const struct tool *tool, const char *action)
{
	confirmation_print_command(tool, "to undo it");
	answer_print_line(stderr, " undo", action);
}

/* Print some of the options that the user gave: those that every command takes if are_common is
 * true, and otherwise the rest. --dry-run and --confirm are always left out. */
static void
repeat_options(const struct tool *tool, bool are_common)
{
	for (size_t i = 0; i < tool->n_options; i++) {
		const struct tool_option *option = &tool->options[i];
		char word[sizeof "--" + sizeof option->name];

		snprintf(word, sizeof word, "--%s", option->name);
		if (tool_is_common_option(word) != are_common || strcmp(word, "--dry-run") == 0 ||
		    strcmp(word, "--confirm") == 0)
			continue;
		if (tool_option_has_value(tool, option->name))
			print_option(option->name, option->value);
		else
			fprintf(stderr, " %s", word);
	}
}

void
confirmation_print(const struct tool *tool, const char *plan_id, bool is_pipe)
{
	fprintf(stderr, "If the plan is right, %s:\n  ",
	    is_pipe ? "give the same input to" : "apply it with");
	print_word(tool->program);
	repeat_options(tool, true);
	fprintf(stderr, " %s", tool->verb);
	for (size_t i = 0; i < tool->n_args; i++) {
		const char *word = tool->args[i];
		/* Only a path can look like an option, and "./" keeps it from being read as one. */
		fputs(word[0] == '-' && word[1] != '\0' ? " ./" : " ", stderr);
		print_word(word);
	}
	repeat_options(tool, false);
	print_option("confirm", plan_id);
	putc('\n', stderr);
}
