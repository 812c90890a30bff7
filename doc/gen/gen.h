/*
 * Makes parts of the manual pages and of shell completion from the tables of
 * settings, commands, counters, events and error codes. It runs during the
 * build: a line "@name@" of a template is replaced by the part with that name.
 */
#ifndef GEN_GEN_H
#define GEN_GEN_H

#include <stddef.h>

struct command_row {
	const char *verb;      /* "show", "key add" */
	const char *arguments; /* as in a usage line */
	const char *summary;
	const char *details;
	const char *examples; /* one a line */
};

extern const struct command_row command_rows[];
extern const size_t command_rows_len;

enum { ARGUMENT_WORD_MAX = 64 };

/*
 * Get the next word of a usage line.
 *
 * @param at in, out: where to read.
 * @return the word, in `out`; "[" and "]" are words of their own; NULL at the
 * end.
 */
const char *argument_next(const char **at, char out[ARGUMENT_WORD_MAX]);

/*
 * Print what a word of a command's usage line can stand for, with a space before
 * each: " csv zone" for "csv|zone", " route= lrn= ..." for "NAME=VALUE", and
 * nothing for "TEXT".
 */
void vocabulary_print(const char *verb, const char *word);

/*
 * Print text as mdoc(7). Each sentence begins a line, indented lines are an
 * example, and an empty line begins a paragraph.
 */
void mdoc_text(const char *text);

/* Print text as literal lines within .Bd -literal. */
void mdoc_literal(const char *text);

/* Print characters so that they can be read and copied unchanged. */
void mdoc_characters(const char *text, size_t len);

/* The parts, one for each name in main.c. */
void print_options(void);
void print_commands(void);
void print_examples(void);
void print_counters(void);
void print_checks(void);
void print_metrics(void);
void print_events(void);
void print_number_events(void);
void print_error_codes(void);
void print_bash(void);
void print_zsh_verbs(void);
void print_zsh_cases(void);

/* What the manuals say for each value of a table's stability column. */
#define NOTE_STABLE ""
#define NOTE_UNSTABLE "Unstable: a minor release may change it.\n"
#define NOTE_EXPERIMENTAL "Experimental: a minor release may change or remove it.\n"

#endif
