/*
 * What a route works with. A call is one HTTP request with its answer. The core
 * has checked the caller's right, the names of the parameters and the members
 * of the body before the route runs. The route then does exactly one of these:
 *
 *  - it sets the answer (http_reply*, http_refuse, http_fail);
 *  - it begins a stream (http_stream_begin), which ends when it returns;
 *  - it passes the call on (http_change_submit, http_continue, http_wait).
 *
 * A call belongs to one thread at a time; enum http_mode says which. Functions
 * that return false "if the call is refused" have set the answer.
 */
#ifndef HTTP_CALL_H
#define HTTP_CALL_H

#include "base/sys/work_queue.h"
#include "model/action.h"
#include "phone/spelling.h"
#include "replica/intake/update_reader.h"
#include "rules/numbering/number_state.h"
#include "serving/serving.h"

#include <jansson.h>

#include <stdio.h>

enum {
	HTTP_TTL_S = 300,         /* the TTL of the records that a change adds */
	HTTP_PATH_ARGS_MAX = 2,   /* {names} in a path */
	HTTP_BULK_MAX = 64 << 20, /* bytes of a carrier's upload */
};

/* What a caller has proved about itself. A caller may have several of these grants. */
enum http_grant {
	GRANT_NOTHING = 1 << 0,  /* every caller has it */
	GRANT_QUERY = 1 << 1,    /* a key, or an address in allow-query */
	GRANT_LOOPBACK = 1 << 2, /* the client is on loopback, and uses no proxy */
	GRANT_PIN = 1 << 3,      /* a subscriber's PIN; valid only for that number */
	GRANT_KEY = 1 << 4,
	/* Every key but a transfer key has GRANT_READ, and as many of the next three grants as its
	 * `scope` allows. The keys of the authority and of readers also have GRANT_READER.
	 * GRANT_AUTHORITY needs a key of the authority with KEY_SCOPE_ALL. */
	GRANT_READ = 1 << 5,
	GRANT_CHANGE = 1 << 6,
	GRANT_PORT = 1 << 7,
	GRANT_ALL = 1 << 8,
	GRANT_READER = 1 << 9,
	GRANT_AUTHORITY = 1 << 10,
};

/* Who may call a route: the operator, and any caller who has one of the grants in the value. The
 * route itself checks only what depends on its arguments. */
enum http_right {
	HTTP_ANYBODY = GRANT_NOTHING, /* credentials are not examined */
	HTTP_PUBLIC = GRANT_QUERY,
	HTTP_PUBLIC_OR_PIN = GRANT_QUERY | GRANT_PIN,
	HTTP_SIGNED_IN = GRANT_KEY | GRANT_PIN,
	HTTP_KEY = GRANT_KEY,
	HTTP_MAY_READ = GRANT_READ,
	HTTP_MAY_READ_OR_PIN = GRANT_READ | GRANT_PIN,
	HTTP_MAY_CHANGE = GRANT_CHANGE,
	HTTP_MAY_CHANGE_OR_PIN = GRANT_CHANGE | GRANT_PIN,
	HTTP_MAY_PORT = GRANT_PORT,
	HTTP_MAY_PORT_OR_PIN = GRANT_PORT | GRANT_PIN,
	HTTP_MAY_ALL = GRANT_ALL,
	HTTP_MONITOR = GRANT_READER | GRANT_LOOPBACK,
	HTTP_READER = GRANT_READER,
	HTTP_AUTHORITY = GRANT_AUTHORITY,
	HTTP_OPERATOR = 0, /* only on the Unix socket */
};

/* A route with one of these begins with an empty call->change. */
enum { GRANTS_TO_WRITE = GRANT_CHANGE | GRANT_PORT | GRANT_ALL };

/* Where a route runs. Each mode but the first has its own work queue, whose time is shared among
 * the accounts. */
enum http_mode {
	HTTP_INLINE, /* on the server's one thread: only constant work */
	HTTP_READ,   /* the route may read the disk, but must not wait for anybody */
	HTTP_CHANGE, /* like HTTP_READ, but never queued behind a read */
	HTTP_LONG,   /* the route may block, and may stream its answer */
};

/* Which state of the registry a route may read. A registrar that is cut off keeps serving its own
 * copy, and does not always know that it is stale. */
enum http_copy {
	/* The registrar's own copy, even if it is stale. This suits a route that only reads, leaves
	 * the decision to the leader, or must work without a quorum. */
	HTTP_LOCAL,
	/* A copy with every change that was acknowledged before the call. A route needs this if it
	 * uses the data to decide what to change, or that nothing needs changing. */
	HTTP_CURRENT,
};

enum http_caller {
	CALLER_ANONYMOUS,
	CALLER_KEY,
	CALLER_SUBSCRIBER,
	CALLER_OPERATOR,
};

struct http_call;
typedef void http_route_fn(struct http_call *call);

/* A row of api/routes.def. */
struct http_route {
	const char *method;
	const char *path;
	enum http_right right;
	enum http_mode mode;
	enum http_copy copy;
	const char *parameters;
	const char *body;
	http_route_fn *run;
};

/* One section of the request that a call builds. */
struct http_records {
	struct request_rr *rrs;
	size_t n;
	size_t cap;
};

struct http_change {
	struct submission submission;
	struct update_reading reading;
	struct http_records sections[2]; /* by enum request_section */
	bool is_by_link;                 /* a cancel link authorizes it, not the caller */
	bool is_sign_out;
	/* The result, once the request is decided or refused: */
	struct update_answer answer;
	/* Private: */
	size_t len; /* bytes of names and data */
	bool is_too_large;
	bool is_barrier;   /* see http_barrier */
	bool is_submitted; /* the engine has returned the request; not yet counted */
	http_route_fn *then;
	json_t *result;
};

struct http_call {
	struct serving *serving;
	struct service *service; /* as in struct http_env */
	struct arena arena;      /* freed with the call */
	enum http_caller caller;
	/* The operator has ROLE_AUTHORITY; callers without a key ROLE_NONE. */
	struct actor actor;
	uint64_t account; /* charged for the call (model/account.h) */
	bool only_reads;
	bool is_session;      /* a token or single sign-on stands in for the secret */
	unsigned grants;      /* of enum http_grant */
	struct tn subscriber; /* the number of CALLER_SUBSCRIBER */
	/* The client's address. Behind a trusted proxy, this is the address of the proxy's
	 * client. */
	struct net_address client;
	const char *proxy_user; /* whom a trusted proxy has signed in, or NULL */
	/* The call came over the Unix socket, or from loopback without a proxy. */
	bool is_local;
	bool is_private; /* nobody can read the call in transit */

	const char *args[HTTP_PATH_ARGS_MAX]; /* what the {names} stand for */
	struct subject subject;               /* the parsed {number} of the path */
	struct dial_plan dial_plan;           /* see http_dial_plan */
	bool is_dry_run;
	json_t *body;                   /* an object, if the route takes JSON */
	FILE *upload;                   /* rewound; set if the route takes a file */
	struct http_change *change;     /* see GRANTS_TO_WRITE; may be NULL */
	uint64_t slot;                  /* for E164-Slot; 0: not known */
	json_t *warnings;               /* see http_warn; may be NULL */
	bool is_wait_over;              /* http_wait has timed out */
	void *state;                    /* the route's own data, in the arena */
	struct http_exchange *exchange; /* private */
};

/* --- the request (call.c) */

/* The value of a header field, or NULL. Do not call this after http_stream_begin. */
const char *http_header(const struct http_call *call, const char *name);

/* The value of a query parameter, or NULL. A leading space is turned back into '+', because clients
 * rarely escape the plus sign of a number. */
const char *http_parameter(const struct http_call *call, const char *name);

/*
 * Read an optional query parameter. `flag` reads true or false, and `integer` a number from min to
 * max. `since` and `until` read a time or date of RFC 3339, as milliseconds since 1970. `word`
 * gives the index of the value in a space-separated list. `prefix` reads the prefix of a number.
 * @param out unchanged if the parameter is absent.
 * @return false: the call is refused.
 */
bool http_parameter_flag(struct http_call *call, const char *name, bool *out);
bool http_parameter_integer(
    struct http_call *call, const char *name, uint64_t *out, uint64_t min, uint64_t max);
bool http_parameter_since(struct http_call *call, uint64_t *out);
bool http_parameter_until(struct http_call *call, uint64_t *out);
bool http_parameter_word(
    struct http_call *call, const char *name, unsigned *out, const char *words);
bool http_parameter_prefix(struct http_call *call, const char *name, struct tn *out);

/* Read `limit`: 1 to 1000, 100 by default. @return false: it is refused. */
bool http_parameter_limit(struct http_call *call, size_t *out);

/*
 * Check that a value is an object with only known members.
 * @param field the object's JSON pointer.
 * @param known names, separated by spaces; "x-" stands for all values of a number (csv/values.h).
 * @return false: the call is refused.
 */
bool http_check_members(
    struct http_call *call, json_t *object, const char *field, const char *known);

/*
 * Spell out a list of members: replace "x-" with all values that model/attribute.def
 * lets clients set. Any thread may call it.
 * @param known as for http_check_members. @return `known` itself, or a copy in the arena.
 */
const char *http_expand_members(struct arena *arena, const char *known);

/* Advice that is appended whenever a path or a method is refused. */
#define HTTP_COMMON_CALLS                                                                          \
	"common calls: GET or PATCH /v1/numbers/NUMBER; GET /v1/numbers, /v1/available, "          \
	"/v1/events, "                                                                             \
	"/v1/carriers, /v1/pools, /v1/keys, /v1/login, /v1/status, /healthz; POST /v1/numbers, "   \
	"/v1/numbers/release, /v1/ports, /v1/imports, /v1/undo; /v1/openapi.json lists all"

/* Whether a list of words, which are separated by spaces, has this one. */
bool http_list_has(const char *list, const char *word);

/* List the read-only members of the call's body (api/routes.def), or "". */
const char *http_read_only_members(const struct http_call *call);

/* Read the body with json_unpack.
 * @param format of one flat object, with commas between members of the types s, I, b and o.
 * @return false: the call is refused. */
bool http_unpack(struct http_call *call, const char *format, ...);

/* Get the published version and set call->slot. Call http_version_release before the route returns
 * or waits, even if the result is NULL. Do not acquire a second version before that.
 * @return NULL if there is no current zone: use http_refuse_no_zone. */
const struct image_version *http_version_acquire(struct http_call *call);
void http_version_release(struct http_call *call);

/* Whether allow-query is unset, so that anybody may read public data
 * (auth.c). */
bool http_is_registry_open(const struct http_call *call);

/* Refuse a subscriber who names anything but the subscriber's own number (auth.c). Call this before
 * reading any data of the range.
 * @return false: the call is refused. */
bool http_authorize_range(struct http_call *call, struct range range);

/* --- numbers (numbers.c) */

/* The registry's country: the stored one, or else that of its zone; empty if it has neither. */
struct country registry_country(const struct image_version *version, const struct dname *apex);

/* Get registry_country for the current zone.
 * @return false, with *out empty, if there is no current zone. */
bool http_registry_country(struct http_call *call, struct country *out);

/* Get the call's dial plan, with the country of ?country= or else the registry's.
 * @return NULL: the call is refused. */
const struct dial_plan *http_dial_plan(struct http_call *call);

/* Count the registry's carriers, up to 2. @param sole out: the OCN of the only one, or "". */
unsigned http_count_carriers(struct http_call *call, char sole[OCN_TEXT]);

/* The carrier for a call that names none: the caller's own, or else the registry's only one.
 * @return in the call's arena; "" if there is neither. */
const char *http_default_carrier(struct http_call *call);

/*
 * Parse a number, block or range as a client spells it. http_read_subject, below, accepts only one
 * number or block and stores it in call->subject; http_read_prefix parses a prefix. In HTTP_INLINE,
 * only http_read_prefix may be called while a version is acquired.
 * @param field as in http_refuse.
 * @return false: the call is refused.
 */
bool http_read_range(
    struct http_call *call, const char *text, const char *field, struct range *out);

/* If a text looks like an abbreviated range, add the full range to a JSON object as the member
 * `suggestion` (spelling_suggest_range). */
void http_suggest_range(json_t *object, struct blob text, const struct dial_plan *plan);
bool http_read_subject(struct http_call *call, const char *text, const char *field);
bool http_read_prefix(struct http_call *call, const char *text, const char *field, struct tn *out);

/* Get the lengths of numbers from the innermost pool around a prefix that sets them. If no pool
 * does, max is 0. */
struct digits_range http_pool_digits(struct http_call *call, struct tn prefix);

/* Find the state of a number or block now, in the call's arena. No version may
 * be acquired. @return false: the call is refused. */
bool http_find_state(struct http_call *call, struct subject subject, struct number_state *out);

/* If *range is a block whose numbers all have the same length, replace it with the range of those
 * numbers. The block stays as it is if the caller may not query the registry.
 * @return as http_find_state. */
bool http_block_to_range(struct http_call *call, struct range *range);

/* Make a JSON string of a number or block, grouped for reading. */
json_t *http_formatted(struct subject subject);

/* Make an object with the arrays `numbers` and `formatted`. */
json_t *http_describe_numbers(const struct subject *subjects, size_t n);

/* --- the answer (call.c) */

/* Make a JSON string of bytes that need not be UTF-8. Never NULL. */
json_t *http_string(const void *bytes, size_t len);

/* Make a JSON string of a time, in RFC 3339. Never NULL. */
json_t *http_time(uint64_t time_ms);

/* Make a JSON string of a domain name, without the final dot. Never NULL. */
json_t *http_dname(const struct dname *name);

/* Set the answer. @param body is consumed; NULL: there is none. */
void http_reply(struct http_call *call, unsigned status, json_t *body);

/* Set the answer to a copy of some bytes. @param type their media type. */
void http_reply_bytes(struct http_call *call, unsigned status, const char *type, struct blob body);

/* Answer 200 with bytes that live as long as the program. */
void http_reply_constant(struct http_call *call, const char *type, struct blob body);

/* Add a header field to the answer, or replace it. The answer must be set. */
void http_reply_header(struct http_call *call, const char *name, const char *value);

/*
 * Set the answer to a problem (RFC 9457).
 * @param field a JSON pointer into the request, or NULL.
 * @return false, for the caller to pass on.
 */
bool http_refuse(struct http_call *call, unsigned status, enum error_code error_code,
    const char *field, const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Like http_refuse with status 400, for the value of a query parameter. The problem names the
 * parameter, so the text need not. */
bool http_refuse_parameter(struct http_call *call, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Make an object with `detail` and, unless it is NULL, `field`, for http_refuse_with. */
json_t *http_problem(const char *field, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Add the member `advice` to a problem, or to a line of a stream.
 * @param problem may be NULL.
 * @return `problem`. */
json_t *http_advise(json_t *problem, enum advice advice);

/* The same as http_refuse, from an object with `detail` and other members; it is consumed. */
bool http_refuse_with(
    struct http_call *call, unsigned status, enum error_code error_code, json_t *problem);

/* Refuse with the problem that fits a status. @param reason may be empty or
 * NULL. @return false. */
bool http_fail(struct http_call *call, enum status status, const struct reason *reason);

/* Refuse with 503, because this server has no current zone (DNS queries get SERVFAIL then).
 * @return false. */
bool http_refuse_no_zone(struct http_call *call);

/* The HTTP status of a refusal by the rules. */
unsigned http_status_of(enum error_code error_code);

/* Log that a call with a key is refused, as for an UPDATE. */
void http_log_refusal(struct http_call *call, enum error_code error_code, const char *text);

/* Whether e164d is a secondary, which knows no keys and changes nothing. */
bool http_is_secondary(const struct http_call *call);

/* Whether e164d is stopping. */
bool http_is_stopping(const struct http_call *call);

/* Whether long work should end: e164d stops, the caller's key or session has
 * ended, or the client of a read or stream has gone. */
bool http_is_canceled(const struct http_call *call);

/* --- long answers (bulk.c) */

/* Claim the account's right to a bulk call, one that reads or writes an unbounded amount of data.
 * Only the authority may have several in progress at once.
 * @return false: the call is refused. */
bool http_bulk_claim(struct http_call *call);

/* Open an unnamed file in the state directory; the caller closes it. This
 * includes http_bulk_claim. @return NULL: the call is refused. */
FILE *http_temporary_open(struct http_call *call);

/* Answer 200 now, and send the body as it is written. Only in HTTP_LONG. */
void http_stream_begin(struct http_call *call, const char *type);

/* Send bytes, or a line of JSON, which is consumed. They block while the client
 * reads slowly. @return false: the client has gone or is cut off. */
bool http_stream_write(struct http_call *call, const void *bytes, size_t len);
bool http_stream_json(struct http_call *call, json_t *line);

/* End the stream so that the client sees that it is incomplete. */
void http_stream_abort(struct http_call *call);

/* --- whole lists (list.c) */

/*
 * Open a file whose content becomes the answer. This includes http_bulk_claim. In HTTP_LONG, each
 * write and poll may begin a stream and wait for the client, so the route must hold no lock then.
 * The route may hold a version. In HTTP_READ, the whole list stays in memory, so use that mode only
 * for tables that only the authority fills. The route must have the parameter `end`, which asks for
 * an end line.
 * @param type a literal.
 * @return NULL: the call is refused.
 */
FILE *http_list_open(struct http_call *call, const char *type);

/* Flush the call's list, if it has one, and check whether to go on. Call this often, even while no
 * rows are found.
 * @return OK; after any other status, stop and close the list. */
enum status http_list_poll(struct http_call *call);

/* Close the file, and complete the answer. Unless the status and all polls were
 * OK, this cuts off the stream or refuses as http_fail does. */
void http_list_close(struct http_call *call, enum status status, const struct reason *reason);

/* Set how many records the open list leaves out, and how many of its rows rely on defaults or
 * entries that it lacks, for its end line. */
void http_list_set_skipped(struct http_call *call, uint64_t n_records, uint64_t n_defaults);

/* --- passing a call on (resume.c) */

/* Continue in a function, in any mode, after the route has returned. */
void http_continue(struct http_call *call, enum http_mode mode, http_route_fn *next);

/*
 * Run the current function again, in the same mode, once this registrar has published `slot`. A
 * waiting call occupies no thread.
 * @param timeout_ms counts from the call's first wait. When it expires, or e164d stops, the
 * function runs with call->is_wait_over set.
 */
void http_wait(struct http_call *call, uint64_t slot, unsigned timeout_ms);

/* --- changes (submit.c) */

/* Give a call an empty change, in place of an earlier one. In a dry run it has
 * the prerequisite "_dryrun". */
void http_change_create(struct http_call *call);

/* Add a copy of a record to a section of the call's request. */
void http_change_add(struct http_call *call, enum request_section section, struct request_rr rr);

/* Add a TXT record with one string to a section of the call's request.
 * @param text at most 255 bytes. */
void http_change_add_txt(struct http_call *call, enum request_section section, struct owner owner,
    uint16_t rclass, uint32_t ttl, const char *text);

/* Add the prerequisite "_dryrun" or "_force". */
void http_change_add_flag(struct http_call *call, const char *label);

/* Submit the request as the caller's, and answer when it is decided. Any mode.
 * @param result the answer if it is accepted; it is consumed. */
void http_change_submit(struct http_call *call, json_t *result);

/* Submit the request, and continue in `then`, in the same mode, with
 * call->change->answer. `then` may submit another change. */
void http_change_submit_then(struct http_call *call, http_route_fn *then);

/* Submit the request and wait for call->change->answer. Only in HTTP_LONG.
 * @return whether it was accepted. The call's answer is not set. */
bool http_change_decide(struct http_call *call);

/* Answer with the refusal in call->change->answer, or else with status and
 * result, which is consumed. */
void http_change_reply(struct http_call *call, unsigned status, json_t *result);

/* Add a warning of the route's own to the answer of http_change_reply. It
 * replaces those of the rules that have its code. */
void http_warn(struct http_call *call, const struct warning *warning);

/* Make a request the caller's: set its channel, actor, id, action and time. For
 * routes that submit to the engine themselves, after http_action_begin. */
void http_request_init(struct http_call *call, struct request *request);

/* Count the result of such a request in the metrics. */
void http_count_result(struct http_call *call, const struct submission *submission);

/*
 * Submit a request for the registry's own records, and wait. It has the rights
 * of the control socket, so only routes of the authority or the operator may
 * call this. Only in HTTP_LONG.
 * @param submission from submission_create; stays the caller's.
 * @return false: the call is refused.
 */
bool http_decide(struct http_call *call, struct submission *submission);

/* Like http_decide, but never set the answer, so a route that streams can use it.
 * @return whether the request was accepted. */
bool http_await(struct http_call *call, struct submission *submission);

/*
 * Begin an action of several requests; call this before the first. A repeat
 * with the same Idempotency-Key gets the same action id and does the work
 * again, so the route must skip what is already done. Only in HTTP_LONG.
 * @return false: the call is refused.
 */
bool http_action_begin(struct http_call *call);

/*
 * --- repeats (idempotency.c)
 *
 * If a call has an Idempotency-Key, a request may turn out to be a repeat. Its
 * answer, and the slot and id in its submission, are then the original's. So
 * are the results of these functions, but only from then on: build the answer
 * after the decision.
 */

/* Get the bytes of a secret that the registrar chooses for this call.
 * @param label tells the secrets of one call apart. @param len at most 64. */
void http_derive(struct http_call *call, const char *label, void *out, size_t len);

/* Get the action id of the call's requests. http_action_id gives it as a JSON string, or NULL in a
 * dry run. */
struct action http_action(struct http_call *call);
json_t *http_action_id(struct http_call *call);

#endif
