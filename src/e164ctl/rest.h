/*
 * The client of the API, on libcurl. It talks to the control socket, or to the
 * URLs of --server. If one registrar fails, it asks the next. A change carries
 * an Idempotency-Key, so a repeat is safe, and each call carries the highest
 * slot seen so far, so a command never reads behind its own writes.
 *
 * Functions that return an exit code have printed the error.
 */
#ifndef E164CTL_REST_H
#define E164CTL_REST_H

#include "e164ctl/tool.h"

#include <jansson.h>

#include <stdio.h>

enum { REST_PATH_MAX = 512, KEY_FILE_READ_MAX = 8192 }; /* bytes */

/* Receives one line of a streamed answer. The callback only borrows the item.
 * @return false to stop the call and fail the command, after printing the reason. */
typedef bool rest_item_fn(void *arg, json_t *item);

struct rest_call {
	const char *method; /* NULL: GET */
	const char *path;   /* not yet percent-encoded */
	json_t *query;      /* strings, integers and booleans; consumed */
	json_t *body;       /* consumed */
	FILE *upload;       /* a regular file, in place of the body */
	const char *upload_type;
	const char *accept;  /* NULL: JSON */
	unsigned timeout_ms; /* 0: none */
	bool is_quiet;       /* do not print the error */

	/* Where a successful answer goes, if not into `answer`. Once some of
	 * it has arrived, the call is not repeated. */
	FILE *out;
	bool (*data)(void *arg, struct blob bytes);
	bool (*text_line)(void *arg, const char *line); /* without its newline */
	rest_item_fn *line;                             /* for lines of JSON */
	void (*observe)(void *arg, const json_t *line); /* see rest_progress */
	void *arg;

	/* The result: */
	long status; /* of HTTP; 0: no answer */
	/* The JSON answer, or the problem object of a refusal. It may be NULL. The caller frees
	 * it. */
	json_t *answer;
	char error[1200];
	uint64_t slot; /* the header field E164-Slot */
};

/* Make a call, with the country of --country. @return the exit code. */
int rest_run(const struct tool *tool, struct rest_call *call);

/*
 * Make a call whose answer is JSON.
 * @param answer out, for json_decref; NULL after an error. May be NULL.
 * @param query, body consumed; may be NULL. @param format printf's, of the
 * path.
 * @return the exit code.
 */
int rest_json(const struct tool *tool, json_t **answer, const char *method, json_t *query,
    json_t *body, const char *format, ...) __attribute__((format(printf, 6, 7)));

/*
 * Like rest_json, but print nothing.
 * @return OK; ERR_NOT_RUNNING, ERR_NO_QUORUM, ERR_REFUSED with reason.
 */
MUST_CHECK enum status rest_try(const struct tool *tool, json_t **answer, const char *method,
    json_t *body, const char *path, struct reason *reason);

/* Run a command that has no arguments: make a call, and print its answer with
 * `print` or, with --json, as it is. @return the exit code. */
int rest_show(const struct tool *tool, const char *method, const char *path,
    void (*print)(const json_t *answer));

/* Collect the items of a list, page after page, until a page has no `next`.
 * @param query consumed; may be NULL.
 * @param items out: an array, for json_decref, also after an error.
 * @return the exit code. */
int rest_list(const struct tool *tool, const char *path, json_t *query, json_t **items);

/*
 * Make a call whose answer has the schema Progress, with a progress bar. With --json it prints
 * the lines instead.
 * @param call its `line`, if set, gets errors, warnings and differences, and the first progress
 * line. Its `observe`, if set, sees every line first, also with --json. Its `answer` becomes the
 * result line.
 * @return the exit code; EXIT_REFUSED, with no message printed, if the result is not `ok`.
 */
int rest_progress(const struct tool *tool, struct rest_call *call);

/* Whether calls carry a key, or go to the control socket, which needs none. */
bool rest_has_key(const struct tool *tool);

/* Authenticate later calls with this token in place of a key. */
void rest_use_token(const struct tool *tool, const char *token);

/* Make and free the state of the client. It connects at the first call. */
struct rest *rest_create(void);
void rest_destroy(struct rest *rest);

/* Print a value to standard output, as --json does. */
void rest_print(const json_t *value);

/* A member of an object; "", 0 or false if it is missing or has another
 * type. */
const char *rest_text(const json_t *object, const char *name);
uint64_t rest_number(const json_t *object, const char *name);
bool rest_flag(const json_t *object, const char *name);

/* Convert "yes" or "no" to a boolean. @return NULL: it is neither. */
json_t *rest_parse_flag(const char *text);

/* A string in a member that is an array; "" if there is none. */
const char *rest_text_at(const json_t *object, const char *name, size_t index);

/*
 * Phrase a registrar's error in terms of this command. The text begins with the option that the
 * error is about. The registrar's advice follows, if the command has the advised option.
 * @param problem the answer of a refused call, a line of a stream, or an item of a list.
 * @param member the member of `problem` that holds the error's text.
 * @return the text, which the caller frees.
 */
char *rest_explain(const struct tool *tool, const json_t *problem, const char *member);

#endif
