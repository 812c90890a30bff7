/*
 * Shared by all commands of e164ctl: arguments, errors, and the connection to
 * the registrar. Data goes to standard output, everything else to stderr.
 * e164ctl has one thread.
 */
#ifndef E164CTL_TOOL_H
#define E164CTL_TOOL_H

#include "api/client.h"
#include "base/reason.h"
#include "base/status.h"
#include "base/sys/rfc3339.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/scope.h"
#include "net/conf/conf.h"

#include <stdbool.h>
#include <stdint.h>

struct hash;
struct net_address;

enum exit_code {
	EXIT_DONE = 0,
	EXIT_REFUSED = 1, /* refused or failed */
	EXIT_USAGE = 2,
	EXIT_NOT_RUNNING = 3,
	EXIT_NO_QUORUM = 4,
	/* only from run_check; check_exit_code changes them */
	EXIT_WARNING = 101,
	EXIT_CRITICAL = 102,
};

struct tool_option {
	char name[24];     /* without the dashes */
	const char *value; /* "" for a flag */
};

/* A run of a command. */
struct tool {
	const struct conf *conf; /* NULL if the command needs none */
	const char *config;      /* path of the settings, or NULL */
	const struct net_address
	    *server;            /* registrar to ask by DNS; NULL: none */
	const char *key;        /* path of the TSIG key file for `server` */
	const struct hash *tls; /* the server's key; NULL: without TLS */
	const char *verb;       /* from commands.def */
	const char *arguments;  /* from commands.def */
	int argc;               /* arguments after the verb, argv[0] the verb */
	char **argv;
	char **args; /* what is no option; NULL follows the last */
	size_t n_args;
	struct tool_option *options;
	size_t n_options;
	struct rest *rest; /* e164ctl/rest.h */
};

/* The functions of commands.def. */
#define COMMAND(verb, function, way, arguments, summary, details, examples)    \
	int function(const struct tool *tool);
#include "e164ctl/commands.def"
#undef COMMAND

/* --- options.c */

/* Read the words other than the verb into args and options, which the caller
 * frees. @return false after printing an error. */
bool tool_parse(struct tool *tool, int argc, char **argv);

/* Whether a word is an option that every command takes. Its value follows. */
bool tool_is_common_option(const char *word);

/* Add an option. @param len of name. @param value must outlive the tool. */
void tool_set_option(struct tool *tool, const char *name, size_t len,
    const char *value);

/* Whether an option is given; its value, or NULL; one of its repeated values.
 * @param name without the dashes. */
bool tool_flag(const struct tool *tool, const char *name);
const char *tool_value(const struct tool *tool, const char *name);
const char *tool_value_at(const struct tool *tool, const char *name,
    size_t index);

/* Check the number of arguments. @param what for the error: "a number".
 * @return false after printing an error. */
bool tool_expect(const struct tool *tool, size_t min, size_t max,
    const char *what);

/* Read an option's integer. @param out unchanged if the option is not given.
 * @return false after printing an error. */
bool tool_integer(const struct tool *tool, const char *name, uint64_t *out,
    uint64_t min, uint64_t max);

/* Whether a duration means "so long ago" or "so long from now". */
enum tool_tense { TOOL_PAST, TOOL_FUTURE };

/* Read an option's time: RFC 3339, a date, or a duration such as 1h.
 * @param out for the API; "" if the option is not given.
 * @return false after printing an error. */
bool tool_time(const struct tool *tool, const char *name, enum tool_tense tense,
    char out[RFC3339_TEXT]);

/* --- tool.c */

/* Print "e164ctl: VERB: ..." with printf's arguments, and how to get help.
 * @return EXIT_USAGE. */
int tool_usage(const struct tool *tool, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Print the reason, or the status in words if the reason is empty or NULL.
 * @return the exit code for the status. */
int tool_fail(enum status status, const struct reason *reason);

/* Describe a refusal: the registry's words, or those of its cause, and the
 * cause's id for `e164ctl explain`, if the answer has a cause. */
void tool_refusal(struct reason *out, const struct answer *answer);

/* Turn any exit code of `check` into one that monitoring systems understand:
 * 0 good, 1 warning, 2 critical, 3 unknown. Prints the line for 3. */
int check_exit_code(int code);

/* Whether this user has to use the status socket, and so can only read. */
bool tool_only_reads(const struct tool *tool);

/* Connect to the registrar of the settings, and tell it who has run sudo.
 * @return as client_connect, client_call. */
MUST_CHECK enum status tool_connect(const struct tool *tool,
    struct client **out, struct reason *reason);

/* Connect, make one call, close. @return as client_call. */
MUST_CHECK enum status tool_call(const struct tool *tool,
    const struct json_message *call, struct json_message **reply,
    struct reason *reason);

/* The same for a call that has only a verb. @return as client_call. */
MUST_CHECK enum status tool_ask(const struct tool *tool, const char *verb,
    struct json_message **reply, struct reason *reason);

/* Run a command whose only option is --json: ask for a verb, and print the
 * reply as JSON or with `print`. @return the exit code. */
int tool_report(const struct tool *tool, const char *verb,
    void (*print)(const struct json_message *reply));

/* Connect, make a call that ends with END, close. @return as client_stream. */
MUST_CHECK enum status tool_stream(const struct tool *tool,
    const struct json_message *call, const struct client_sink *sink,
    struct reason *reason);

/* Read the apex of the zone from a reply. @return false: there is none. */
bool tool_read_apex(struct dname *out, const struct json_message *reply);

struct request_rr;

/*
 * Connect, send changes with the authority's rights, wait for the answer,
 * close.
 * @param prereq a condition, or NULL. @param rrs the n changes.
 * @return OK: see answer; as tool_connect, client_answer, with reason.
 */
MUST_CHECK enum status tool_change(const struct tool *tool,
    const struct request_rr *prereq, const struct request_rr *rrs, size_t n,
    struct answer *answer, struct reason *reason);

/* The zone of the registrar and its serial. @return as tool_call. */
MUST_CHECK enum status tool_zone(const struct tool *tool, struct dname *apex,
    uint32_t *serial, struct reason *reason);

struct option;

/*
 * Get the next option, as getopt_long, but only long ones and only those that
 * commands.def lists for the command. @return -1 at the end: tool_rest has the
 * arguments; '?' after printing an error.
 */
int tool_option(const struct tool *tool, const struct option *options);

/* Check that there are no more arguments. @return false after printing an
 * error. */
bool tool_is_over(const struct tool *tool);

/*
 * Read the command line of a command that takes at most one flag.
 *
 * @param flag its name; NULL: none.
 * @param has_flag out: set if the flag is given; not used if flag is NULL.
 * @return false after printing an error.
 */
bool tool_is_plain(const struct tool *tool, const char *flag, bool *has_flag);

/*
 * The same for a command with one argument.
 *
 * @param what the argument, for the error: "one number".
 * @return the argument; NULL after printing an error.
 */
char *tool_argument(const struct tool *tool, const char *flag, bool *has_flag,
    const char *what);

/* The arguments that are not options. @param n out: their number. */
char **tool_rest(const struct tool *tool, int *n);

/* Read the prefix of a pool; a '*' at its end is ignored. @return false after
 * printing an error. */
bool tool_prefix(const struct tool *tool, const char *text, struct tn *out);

/* Read an OCN. @return false after printing an error. */
bool tool_ocn(const struct tool *tool, const char *text, char out[OCN_TEXT]);

/*
 * Read the value of --since: a slot, or a time in UTC.
 * @param time_ms out: since 1970; 0: it is a slot.
 * @return false if the text is neither.
 */
bool tool_since(const char *text, uint64_t *slot, uint64_t *time_ms);

/* Read a decimal number. @return false if it is malformed, below least or above
 * most. */
bool tool_number(uint64_t *out, const char *text, uint64_t min, uint64_t max);

/* The same for the value of an option. @return false after printing an
 * error. */
bool tool_option_number(const struct tool *tool, const char *option,
    uint64_t *out, uint64_t min, uint64_t max);

/* Read --country: the digits of a country code. @param out has no digits yet.
 * @return false after printing an error. */
bool tool_country(const struct tool *tool, const char *text, struct tn *out);

#endif
