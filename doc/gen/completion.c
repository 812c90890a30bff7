/*
 * Shell completion for bash and zsh, from the usage lines of
 * e164ctl/commands.def: "--format csv|zone" is an option with two values,
 * "FILE" is a file, and vocabulary.c knows the other placeholders.
 */
#include "doc/gen/gen.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

/* Print text within single quotes of the shell. */
static void
print_quoted(const char *text)
{
	for (; *text != '\0'; text++) {
		if (*text == '\'')
			fputs("'\\''", stdout);
		else
			putchar(*text);
	}
}

static bool
is_path(const char *text)
{
	return strcmp(text, "FILE") == 0 || strcmp(text, "DIR") == 0;
}

/* A flag, an option with its value, or an argument. What it lacks is "". */
struct parameter {
	char option[ARGUMENT_WORD_MAX];
	char value[ARGUMENT_WORD_MAX];
};

/* Read the next parameter of a usage line. @return false at the end. */
static bool
parameter_next(const char **at, struct parameter *out)
{
	*out = (struct parameter){ 0 };
	*at += strspn(*at, " [].");
	if (**at != '-')
		return argument_next(at, out->value) != NULL;
	(void)argument_next(at, out->option);
	if (**at == ' ' && isalnum((unsigned char)(*at)[1]))
		(void)argument_next(at, out->value);
	return true;
}

/* Print what a value can be. The scripts offer file names for "FILE". */
static void
print_choices(const char *verb, const char *value)
{
	if (is_path(value))
		fputs(" FILE", stdout);
	else
		vocabulary_print(verb, value);
}

static void
print_argument_choices(const struct command_row *row)
{
	struct parameter parameter;

	for (const char *at = row->arguments; parameter_next(&at, &parameter);) {
		if (parameter.option[0] == '\0')
			print_choices(row->verb, parameter.value);
	}
}

/* ---------------------------------------------------------------- bash */

static bool
same_first_word(const char *a, const char *b)
{
	const size_t len = strcspn(a, " ");

	return strcspn(b, " ") == len && strncmp(a, b, len) == 0;
}

/* Whether no earlier command begins with the same word. */
static bool
has_new_first_word(const struct command_row *row)
{
	const struct command_row *first = command_rows;

	while (!same_first_word(first->verb, row->verb))
		first++;
	return first == row;
}

/* Print "'key COMMAND') echo ' add list revoke' ;;". */
static void
print_bash_second_words(const char *verb)
{
	const int len = (int)strcspn(verb, " ");

	printf("	'%.*s COMMAND') echo '", len, verb);
	for (size_t i = 0; i < command_rows_len; i++) {
		if (same_first_word(command_rows[i].verb, verb))
			fputs(command_rows[i].verb + len, stdout);
	}
	puts("' ;;");
}

static void
print_bash_row(const struct command_row *row)
{
	struct parameter parameter;

	printf("	'%s') echo '--help", row->verb);
	for (const char *at = row->arguments; parameter_next(&at, &parameter);)
		printf(" %s", parameter.option);
	printf("' ;;\n	'%s ARGUMENT') echo '", row->verb);
	print_argument_choices(row);
	puts("' ;;");
	for (const char *at = row->arguments; parameter_next(&at, &parameter);) {
		if (parameter.option[0] == '\0' || parameter.value[0] == '\0')
			continue;
		printf("	'%s %s') echo '", row->verb, parameter.option);
		print_choices(row->verb, parameter.value);
		puts("' ;;");
	}
}

void
print_bash(void)
{
	fputs("	COMMAND) echo '", stdout);
	for (size_t i = 0; i < command_rows_len; i++) {
		const char *verb = command_rows[i].verb;
		if (has_new_first_word(&command_rows[i]))
			printf(" %.*s", (int)strcspn(verb, " "), verb);
	}
	puts("' ;;");
	for (size_t i = 0; i < command_rows_len; i++) {
		if (has_new_first_word(&command_rows[i]))
			print_bash_second_words(command_rows[i].verb);
		print_bash_row(&command_rows[i]);
	}
}

/* ----------------------------------------------------------------- zsh */

static void
print_zsh_row(const struct command_row *row)
{
	struct parameter parameter;

	printf("	'%s') _arguments", row->verb);
	for (const char *at = row->arguments; parameter_next(&at, &parameter);) {
		if (parameter.option[0] == '\0')
			continue;
		printf(" '*%s", parameter.option);
		if (parameter.value[0] != '\0') {
			printf(":%s: _e164ctl_offer", parameter.value);
			print_choices(row->verb, parameter.value);
		}
		putchar('\'');
	}
	fputs(" '*:argument: _e164ctl_offer", stdout);
	print_argument_choices(row);
	puts("' '(- *)--help[explain the command]' ;;");
}

void
print_zsh_verbs(void)
{
	for (size_t i = 0; i < command_rows_len; i++) {
		fputs("		'", stdout);
		print_quoted(command_rows[i].verb);
		putchar(':');
		print_quoted(command_rows[i].summary);
		puts("'");
	}
}

void
print_zsh_cases(void)
{
	for (size_t i = 0; i < command_rows_len; i++)
		print_zsh_row(&command_rows[i]);
}
