/*
 * The client of the API, on libcurl. It talks to the control socket, or to the URLs of --server. If
 * one registrar fails, it asks the next. A call that changes something carries an Idempotency-Key,
 * so it is safe to repeat. Each call over TCP also carries the highest slot (position in the
 * cluster's log of changes) seen so far. That way a command always reads its own writes, even from
 * another registrar.
 *
 * A change that may have reached a registrar, but has got no verdict, returns EXIT_NO_QUORUM and is
 * entered as unknown (ledger.h). From the first change on, signals are deferred (interrupt.h).
 * After a signal, the call in flight gets a few seconds to finish, and no other call is sent.
 *
 * Functions that return an exit code have printed the error.
 */
#ifndef E164CTL_CLIENT_REST_H
#define E164CTL_CLIENT_REST_H

#include "e164ctl/output/progress.h"
#include "e164ctl/tool.h"

#include <jansson.h>

#include <stdio.h>

enum { REST_PATH_MAX = 512, KEY_FILE_READ_MAX = 8192 }; /* bytes */

/* Receives one line of a streamed answer. The callback only borrows the item.
 * @return false to stop the call and fail the command, after printing the reason. */
typedef bool rest_item_fn(void *arg, json_t *item);

struct rest_call {
	const char *method; /* NULL means GET */
	const char *path;   /* not yet percent-encoded */
	/* An object of strings, integers and booleans. An array repeats its parameter. Consumed. */
	json_t *query;
	json_t *body; /* consumed */
	FILE *upload; /* a regular file, in place of the body */
	const char *upload_type;
	const char *accept; /* the media type to ask for; NULL means JSON */
	/* With 0, a call over TCP that is not streamed gets a default timeout, and any other call
	 * has none. */
	unsigned timeout_ms;
	bool is_quiet;             /* do not print the error */
	struct progress *progress; /* a bar to remove before the error is printed, or NULL */
	const char *action;        /* the token of the header field E164-Action, or NULL */
	const char *prefer;        /* the header field Prefer, or NULL */

	/* Ask the registrar to catch up with its cluster before it answers, or else to refuse.
	 * Later calls then get data that is at least as new. Only some lists support this. */
	bool needs_current;
	bool must_not_repeat; /* running the command again would not just complete the work */
	/* A signal ends the call at once. A callback may set this while the answer is streamed. */
	bool may_hang_up;

	/* To stream a successful answer instead of getting it in `answer`, set one of `out`,
	 * `data`, `text_line` and `line`. Once a part of the answer has been delivered, a failed
	 * call is not repeated. */
	FILE *out;
	bool (*data)(void *arg, struct blob bytes);
	bool (*text_line)(void *arg, const char *line); /* without its newline */
	rest_item_fn *line;                             /* for lines of JSON */
	void (*observe)(void *arg, const json_t *line); /* see rest_progress */
	void *arg;

	/* The result: */
	long status; /* the HTTP status, or 0 if there was no answer */
	/* The JSON answer, or the JSON object that describes a refusal. It may be NULL. The caller
	 * frees it. */
	json_t *answer;
	char error[1200];
	uint64_t slot;  /* the header field E164-Slot */
	bool is_change; /* the call is neither a read nor a dry run */
	bool was_lost;  /* an attempt may have reached a registrar, but has got no verdict */
};

/* Make a call. If the command has --country, it is added to the query.
 * @return the exit code. */
int rest_run(const struct tool *tool, struct rest_call *call);

/* Like rest_run, but leave it to the caller to enter the call into the ledger. */
int rest_send(const struct tool *tool, struct rest_call *call);

/*
 * Make a call whose answer is JSON.
 * @param answer out: the answer, which the caller frees with json_decref, or NULL after an error.
 * Pass NULL to discard the answer.
 * @param query, body are consumed; either may be NULL.
 * @param format a printf format for the path.
 * @return the exit code.
 */
int rest_json(const struct tool *tool, json_t **answer, const char *method, json_t *query,
    json_t *body, const char *format, ...) __attribute__((format(printf, 6, 7)));

/*
 * Like rest_json, but print nothing.
 * @return OK; ERR_NOT_RUNNING, ERR_NO_QUORUM, ERR_REFUSED with reason.
 */
enum status rest_try(const struct tool *tool, json_t **answer, const char *method, json_t *body,
    const char *path, struct reason *reason);

/* Run a command that has no arguments: make a call, and print its answer with
 * `print` or, with --json, as it is. @return the exit code. */
int rest_show(const struct tool *tool, const char *method, const char *path,
    void (*print)(const json_t *answer));

/*
 * Pass the items of a list to `visit`, an array for each page, until a page has no `next`.
 * @param call the call for the first page. Its query is consumed, and may be NULL.
 * @return the exit code.
 */
int rest_visit_pages(const struct tool *tool, struct rest_call call,
    void (*visit)(void *arg, json_t *items), void *arg);

/*
 * Collect the items of a list, page after page, until a page has no `next`.
 * @param query consumed; may be NULL.
 * @param items out: an array, which the caller frees with json_decref even after an error.
 * @return the exit code.
 */
int rest_list(const struct tool *tool, const char *path, json_t *query, json_t **items);

/*
 * Make a call that streams its answer as lines of JSON (the API's schema Progress), and show a
 * progress bar. With --json, print the lines instead.
 * @param call if call->line is set, it gets the errors, warnings and differences, and the first
 * progress line; with --json it gets nothing. If call->observe is set, it gets every line before
 * call->line does, even with --json. Afterwards, call->answer is the line with the result.
 * @return the exit code. If the result's member `ok` is not true, that is EXIT_REFUSED, and no
 * message is printed. If the work breaks off, this says how far it has got, and how to undo it.
 */
int rest_progress(const struct tool *tool, struct rest_call *call);

/* Whether calls have the rights of a key: either --key is given, or they go to the control socket,
 * which needs no key. This is false after rest_use_token. */
bool rest_has_key(const struct tool *tool);

/* Authenticate later calls with this token in place of a key. */
void rest_use_token(const struct tool *tool, const char *token);

/* Make and free the state of the client. It connects at the first call. */
struct rest *rest_create(void);
void rest_destroy(struct rest *rest);

/* Print a value to standard output, as --json does. */
void rest_print(const json_t *value);

/* Get a member of a JSON object. If it is missing or has another type, return "", 0 or false. */
const char *rest_text(const json_t *object, const char *name);
uint64_t rest_number(const json_t *object, const char *name);
bool rest_flag(const json_t *object, const char *name);

/* Convert "yes" or "no" to a boolean. @return NULL for any other text. */
json_t *rest_parse_flag(const char *text);

/* Get the string object[name][index], or "" if there is none. */
const char *rest_text_at(const json_t *object, const char *name, size_t index);

/* Whether the array object[name] has a text. */
bool rest_has_text(const json_t *object, const char *name, const char *text);

/*
 * Rephrase a registrar's error so that it names this command's options instead of the API's
 * parameters. An error about a parameter gets the option in front, as in "--ocn: ...". If the
 * registrar advises a parameter for which the command has an option, "; to ..., use --OPTION" is
 * appended.
 * @param problem the answer of a refused call, a line of a stream, or an item of a list.
 * @param member the member of `problem` that holds the error's text.
 * @return the text, which the caller frees.
 */
char *rest_explain(const struct tool *tool, const json_t *problem, const char *member);

#endif
