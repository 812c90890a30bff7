/*
 * Shared by all commands of e164ctl: options, arguments and errors. Data goes
 * to standard output, everything else to stderr. e164ctl has one thread.
 */
#ifndef E164CTL_TOOL_H
#define E164CTL_TOOL_H

#include "base/reason.h"
#include "base/rfc3339.h"
#include "base/status.h"
#include "conf/conf.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/scope.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define CONF_DEFAULT_PATH "/etc/e164d/e164d.yaml" /* as in the systemd units */

/* As the first argument of e164d, this makes it run a command for e164ctl. */
#define TOOL_SERVER_OPTION "--for-e164ctl"

enum exit_code {
	EXIT_DONE = 0,
	EXIT_REFUSED = 1, /* refused or failed */
	EXIT_USAGE = 2,
	EXIT_NOT_RUNNING = 3,
	/* There is no quorum, or for another reason a change may have been made (ledger.h). */
	EXIT_NO_QUORUM = 4,
	/* Only run_check returns these. check_exit_code turns them into monitoring codes. */
	EXIT_WARNING = 101,
	EXIT_CRITICAL = 102,
};

struct tool_option {
	char name[24];     /* without the dashes */
	const char *value; /* "" for a flag */
};

/* A run of a command. */
struct tool {
	const struct conf *conf; /* NULL with --server, or if none is needed */
	/* True if a configuration file or --set has determined conf->http. Otherwise that address
	 * is only the built-in default, where nothing or a different registrar may be listening. */
	bool knows_http;
	/* The configuration has errors, which have been printed. Only conf->control is usable. */
	bool has_conf_errors;
	const char *program;   /* argv[0] */
	const char *verb;      /* the command's name, such as "key add" */
	const char *arguments; /* the synopsis, from commands.def */
	char **args;           /* the words that are not options, followed by NULL */
	size_t n_args;
	struct tool_option *options;
	size_t n_options;
	size_t cap_options;
	struct rest *rest;     /* the API client (e164ctl/client/rest.h) */
	struct ledger *ledger; /* what its calls have changed (e164ctl/client/ledger.h) */
};

/* Declare the function of each command in commands.def. */
#define COMMAND(verb, function, stability, group, way, arguments, summary, details, examples)      \
	int function(const struct tool *tool);
#include "e164ctl/commands.def"
#undef COMMAND

/* --- options.c */

/* Parse the command line, without the command's name, into tool->args and tool->options. The caller
 * frees both.
 * @return false after printing an error. */
bool tool_parse(struct tool *tool, int argc, char **argv);

/* Whether a word is one of the options that every command takes, such as --config. All of those
 * take a value. */
bool tool_is_common_option(const char *word);

/* Whether an option of this command takes a value. @param name without the dashes. */
bool tool_option_has_value(const struct tool *tool, const char *name);

/* Find the option of this command that corresponds to a parameter of the API, such as --dry-run for
 * "dry_run".
 * @return false if there is none. */
bool tool_option_for(const struct tool *tool, struct tool_option *out, const char *parameter);

/* Replace each - and _ in the NAME of "NAME" or "NAME=VALUE" with the separator. */
void tool_respell(char *word, char separator);

/* Add an option. @param len the length of `name`. @param value must outlive the tool. */
void tool_set_option(struct tool *tool, const char *name, size_t len, const char *value);

/* tool_flag tells whether an option is given. tool_value returns its value, and tool_value_at
 * one value of a repeated option; both return NULL if there is none.
 * @param name without the dashes. */
bool tool_flag(const struct tool *tool, const char *name);
const char *tool_value(const struct tool *tool, const char *name);
const char *tool_value_at(const struct tool *tool, const char *name, size_t index);

/* Check the number of arguments.
 * @param what describes the expected arguments in the error message, as in "a number".
 * @return false after printing an error. */
bool tool_expect(const struct tool *tool, size_t min, size_t max, const char *what);

/* Read an option's integer. @param out unchanged if the option is not given.
 * @return false after printing an error. */
bool tool_integer(
    const struct tool *tool, const char *name, uint64_t *out, uint64_t min, uint64_t max);

/* Find the configuration that --config, --state and --set name, and set tool->knows_http.
 * @param may_be_remote whether the error message may suggest --server.
 * @return false after printing an error. */
bool tool_find_conf(struct tool *tool, struct conf_source *out, bool may_be_remote);

/* What a time option is for. That decides what a date without a time of day means, and whether a
 * duration such as 1h counts back or forward from now. Dates are in the local time zone, except
 * with TOOL_REPORT. */
enum tool_tense {
	TOOL_SINCE,  /* the start of the date; a duration before now */
	TOOL_UNTIL,  /* the end of the date; a duration before now */
	TOOL_EXPIRY, /* the end of the date; a duration after now */
	TOOL_DUE,    /* a date is refused; a duration after now */
	TOOL_REPORT, /* the start of the date in UTC; a duration before now */
};

/* Read an option's time: RFC 3339, a date, or a duration such as 1h.
 * @param out the time in the format of RFC 3339, or "" if the option is not given.
 * @return false after printing an error. */
bool tool_time(
    const struct tool *tool, const char *name, enum tool_tense tense, char out[RFC3339_TEXT]);

/* --- defaults.c */

/*
 * Supply --server, --key, --cacert and --pin-sha256 where the command line lacks them. The values
 * come from the environment variables E164_SERVER and E164_KEY, or else from
 * ~/.config/e164ctl/config.yaml. That file's other settings apply only if the server is the one
 * that the file names.
 * @return false after printing an error.
 */
bool tool_add_defaults(struct tool *tool);

/* --- tool.c */

/* Check that tool->conf is not that of a secondary. @return false after printing an error. */
bool tool_expect_registrar(const struct tool *tool);

/* Connect to the control socket. @return a descriptor that the caller closes, or -1. */
int tool_connect(const struct tool *tool);

/* Run a command. @return its exit code, or EXIT_REFUSED if its output could not be written. */
int tool_run(const struct tool *tool, int (*command)(const struct tool *tool));

/* Print "e164ctl: VERB: ..." with printf's arguments, and how to get help.
 * @return EXIT_USAGE. */
int tool_usage(const struct tool *tool, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Print the reason, or the status in words if the reason is empty or NULL.
 * @return the exit code for the status. */
int tool_fail(enum status status, const struct reason *reason);

/* Turn any exit code of `check` into one that monitoring systems understand: 0 good, 1 warning, 2
 * critical, 3 unknown. For 3, also print the status line "E164D UNKNOWN", unless `check` has done
 * so. */
int check_exit_code(int code);

/* Read an OCN, the code that identifies a carrier. @return false after printing an error. */
bool tool_ocn(const struct tool *tool, const char *text, char out[OCN_TEXT]);

/* Read a decimal number. @return false if it is malformed, below min or above max. */
bool tool_number(uint64_t *out, const char *text, uint64_t min, uint64_t max);

#endif
