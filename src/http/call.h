/*
 * The interface between the HTTP core (this folder) and the routes, which are the API's handlers. A
 * call is one HTTP request with its answer. Before a route runs, the core has checked the caller's
 * right, the names of the parameters and the members of the body. The route then does exactly one
 * of these:
 *
 *  - it sets the answer (http_reply*, http_refuse, http_fail);
 *  - it begins a stream (http_stream_begin), which ends when it returns;
 *  - it passes the call on (http_submit_then, http_continue, http_wait).
 *
 * A call belongs to one thread at a time; enum http_mode says which. Where a comment says "the call
 * is refused", the function has already set an error as the answer, and the route should return.
 *
 * To change the registry, a route builds a request with the sections of a DNS UPDATE, and submits
 * it to the engine, which replicates it. A slot is a position in the replicated log. An action is
 * the group of requests that one call submits; it has one id, by which it can be undone. A version
 * is a read-only snapshot of the zone in memory. An account is the party, such as a carrier, whose
 * limits a call counts against.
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

#include <semaphore.h>
#include <stdio.h>

enum {
	HTTP_TTL_S = 300,       /* the TTL of the records that a change adds */
	HTTP_PATH_ARGS_MAX = 2, /* placeholders, such as {number}, in a route's path */
	/* The largest file that a carrier may upload, in bytes. A sheet cannot be split, and this
	 * is enough for about 900,000 numbers with their subscribers. */
	HTTP_BULK_MAX = 128 << 20,
};

/* What a caller has proved about itself. A caller may have several of these grants. */
enum http_grant {
	GRANT_NOTHING = 1 << 0,  /* every caller has it */
	GRANT_QUERY = 1 << 1,    /* the caller has a key, or allow-query admits its address */
	GRANT_LOOPBACK = 1 << 2, /* the client is on loopback, and uses no proxy */
	GRANT_PIN = 1 << 3,      /* a subscriber has signed in with the PIN of one number */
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
	HTTP_OPERATOR = 0, /* only the operator, who uses the Unix socket */
};

/* If a route's right includes one of these grants, or the route has HTTP_CURRENT, the core creates
 * an empty call->change before the route runs. */
enum { GRANTS_TO_WRITE = GRANT_CHANGE | GRANT_PORT | GRANT_ALL };

/* On which thread a route runs. Every mode except HTTP_INLINE has its own work queue, whose time is
 * shared among the accounts. */
enum http_mode {
	HTTP_INLINE,  /* on the HTTP thread, so the route may do only constant work */
	HTTP_READ,    /* the route may read the disk, but must not wait for anybody */
	HTTP_CHANGE,  /* like HTTP_READ, but never queued behind a read; see http_submit_then */
	HTTP_SETTING, /* the route changes a setting, such as a key, and may wait in http_submit */
	HTTP_LONG,    /* the route may block, and may stream its answer */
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
	/* As HTTP_CURRENT if a caller who may change something sends "Prefer: current", and
	 * otherwise as HTTP_LOCAL. This suits a list from which clients select what to change. */
	HTTP_ON_REQUEST,
};

enum http_caller {
	CALLER_ANONYMOUS,
	CALLER_KEY,
	CALLER_SUBSCRIBER,
	CALLER_OPERATOR,
};

struct http_call;
typedef void http_route_fn(struct http_call *call);

/* A row of api/routes.def, which explains the members. */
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

/* The prerequisite section or the update section of the request that a call builds. */
struct http_records {
	struct request_rr *rrs;
	size_t n;
	size_t cap;
};

enum http_change_kind {
	CHANGE_ORDINARY, /* what the caller could also send as a DNS UPDATE */
	/* The request is authorized by the link with which a subscriber can cancel a port order,
	 * and not by the caller's credentials. */
	CHANGE_BY_LINK,
	CHANGE_SIGN_OUT,
	CHANGE_BARRIER, /* the empty request of http_barrier (internal.h) */
	CHANGE_IMPORT,  /* rows that the importer has checked; it reports their refusal itself */
	/* The request has the rights of the control socket, and so may change internal records,
	 * such as members or DNSSEC keys. This is only for the authority and the operator. The
	 * request ignores a dry run and an Idempotency-Key, and is not counted in the metrics. It
	 * is an action of its own, unless the route calls http_request_init. */
	CHANGE_INTERNAL,
};

struct http_change {
	enum http_change_kind kind;
	struct submission submission;
	/* The request is part of bulk work, so it is retried until an outage of the cluster is
	 * over. It must have no PINs, and be harmless if carried out twice. Only in HTTP_LONG. */
	bool is_bulk;
	/* This is optional, and is called before each retry. It returns false to give up. */
	bool (*on_outage)(const struct http_change *change, unsigned n_retries);
	/* The result, once the request is decided or refused: */
	struct update_answer answer;
	uint64_t decided_ms; /* on the monotonic clock */
	struct http_call *call;
	/* The remaining members are private to the HTTP core. */
	struct http_records sections[2]; /* indexed by enum request_section */
	size_t len;                      /* total bytes of the records' owner names and rdata */
	bool is_too_large;
	struct update_reading reading;
	const struct update_refusal *refusal; /* why the request was not sent, or NULL */
	http_route_fn *then;                  /* NULL if the worker waits for `decided` */
	sem_t decided;
};

struct http_call {
	struct serving *serving;
	struct service *service; /* access to the engine and the store; NULL on a secondary */
	struct arena arena;      /* freed with the call */
	enum http_caller caller;
	/* Who the caller is. The operator has ROLE_AUTHORITY, and other callers without a key have
	 * ROLE_NONE. */
	struct actor actor;
	uint64_t account; /* the account that is charged for the call (model/account.h) */
	bool only_reads;
	/* The caller was identified by a sign-in token or by a trusted proxy's single sign-on, and
	 * not by a key's secret. */
	bool is_session;
	unsigned grants;      /* a mask of enum http_grant */
	struct tn subscriber; /* the caller's telephone number, if it is CALLER_SUBSCRIBER */
	/* The client's address. Behind a trusted proxy, this is the address of the proxy's
	 * client. */
	struct net_address client;
	const char *proxy_user; /* the user whom a trusted proxy has signed in, or NULL */
	/* The call came over the Unix socket, or from loopback without a proxy. */
	bool is_local;
	/* `client` is only the address of a reverse proxy. Either the proxy is not trusted, or it
	 * has not named its client. */
	bool is_client_hidden;
	bool is_private; /* nobody can read the call in transit */

	const char *args[HTTP_PATH_ARGS_MAX]; /* the values of the path's placeholders, in order */
	struct subject subject;               /* the parsed {number} of the path */
	struct dial_plan dial_plan;           /* see http_dial_plan */
	bool is_dry_run;
	/* The request's body: `body` is a JSON object if the route takes JSON, and `upload` is a
	 * file, positioned at its start, if the route takes a file. */
	json_t *body;
	FILE *upload;
	struct http_change *change; /* the request being built (http_change_create), or NULL */
	/* The slot that the answer reflects, or 0 if it is not known. It is sent in the header
	 * field E164-Slot. */
	uint64_t slot;
	json_t *warnings;               /* the array that http_warn fills, or NULL */
	bool is_wait_over;              /* http_wait has timed out */
	void *state;                    /* the route's own data, in the arena */
	struct http_exchange *exchange; /* private to the HTTP core */
};

/* --- the request (call.c) */

/* The value of a header field, or NULL. Do not call this after http_stream_begin. */
const char *http_header(const struct http_call *call, const char *name);

/* The value of a query parameter, or NULL. A leading space is turned back into '+', because clients
 * rarely escape the plus sign of a number. */
const char *http_parameter(const struct http_call *call, const char *name);

/* The i-th value of the query parameter `where`, the only one that may be repeated, or NULL. */
const char *http_parameter_at(const struct http_call *call, const char *name, size_t i);

/*
 * Read an optional query parameter. The functions differ in what they accept. _flag takes true or
 * false, and _integer a number from min to max. _since and _until take a time or date of RFC 3339,
 * and give milliseconds since 1970. _word takes one of the space-separated `words`, and gives its
 * index. _prefix takes the first digits of a telephone number.
 * @param out unchanged if the parameter is absent.
 * @return false if the call is refused.
 */
bool http_parameter_flag(struct http_call *call, const char *name, bool *out);
bool http_parameter_integer(
    struct http_call *call, const char *name, uint64_t *out, uint64_t min, uint64_t max);
bool http_parameter_since(struct http_call *call, uint64_t *out);
bool http_parameter_until(struct http_call *call, uint64_t *out);
bool http_parameter_word(
    struct http_call *call, const char *name, unsigned *out, const char *words);
bool http_parameter_prefix(struct http_call *call, const char *name, struct tn *out);

/* Read the query parameter `limit`, which is from 1 to 1000, and 100 by default.
 * @return false if the call is refused. */
bool http_parameter_limit(struct http_call *call, size_t *out);

/*
 * Check that a value is an object with only known members.
 * @param field the object's JSON pointer.
 * @param known the allowed names, separated by spaces. The entry "x-" allows the name of any value
 * that a client may set on a number (csv/values.h).
 * @return false if the call is refused.
 */
bool http_check_members(
    struct http_call *call, json_t *object, const char *field, const char *known);

/*
 * Expand a list of allowed members: replace the entry "x-" with the names of all values that
 * model/attribute.def lets clients set. Any thread may call this.
 * @param known as for http_check_members.
 * @return `known` itself if it has no "x-", or else a copy in the arena.
 */
const char *http_expand_members(struct arena *arena, const char *known);

/* Advice that is appended whenever a path or a method is refused. */
#define HTTP_COMMON_CALLS                                                                          \
	"common calls: GET or PATCH /v1/numbers/NUMBER; GET /v1/numbers, /v1/available, "          \
	"/v1/events, "                                                                             \
	"/v1/carriers, /v1/pools, /v1/keys, /v1/login, /v1/status, /healthz; POST /v1/numbers, "   \
	"/v1/numbers/release, /v1/ports, /v1/imports, /v1/undo; /v1/openapi.json lists all"

/* Whether a space-separated list contains a word. */
bool http_list_has(const char *list, const char *word);

/* Return the members that the route's body may have but that are read-only (api/routes.def),
 * separated by spaces, or "" if there are none. */
const char *http_read_only_members(const struct http_call *call);

/* Read the body with json_unpack.
 * @param format describes one flat object, such as "{ss,s?I}". The members must be separated by
 * commas, and have the types s, I, b or o.
 * @return false if the call is refused. */
bool http_unpack(struct http_call *call, const char *format, ...);

/* Get the current version of the zone, and set call->slot to its slot. Call http_version_release
 * before the route returns or waits, even if the result is NULL. Do not acquire a second version
 * before that.
 * @return NULL if there is no current zone; answer with http_refuse_no_zone then. */
const struct image_version *http_version_acquire(struct http_call *call);
void http_version_release(struct http_call *call);

/* Whether this server lets the public look up numbers without a key (auth.c). */
bool http_is_registry_open(const struct http_call *call);

/* Refuse a subscriber who names anything but the subscriber's own number (auth.c). Call this before
 * reading any data of the range.
 * @return false if the call is refused. */
bool http_authorize_range(struct http_call *call, struct range range);

/* --- numbers (numbers.c) */

/* Return the country that is stored for the registry, or else the country that the digits in the
 * zone's apex imply. The result is empty if there is neither. */
struct country registry_country(const struct image_version *version, const struct dname *apex);

/* Get registry_country for the current zone.
 * @return false, with *out empty, if there is no current zone. */
bool http_registry_country(struct http_call *call, struct country *out);

/* Get the call's dial plan, which says how to read national numbers. It has the country of the
 * parameter `country`, or else the registry's country.
 * @return NULL if the call is refused. */
const struct dial_plan *http_dial_plan(struct http_call *call);

/* Count the registry's carriers, but stop at 2.
 * @param sole out: the carrier's OCN if there is exactly one carrier, or else "". */
unsigned http_count_carriers(struct http_call *call, char sole[OCN_TEXT]);

/* Choose the carrier for a call that names none. That is the caller's own carrier or, if the caller
 * is the authority or a reader, the registry's only carrier.
 * @return an OCN that lives as long as the call, or "" if there is no such carrier. */
const char *http_default_carrier(struct http_call *call);

/*
 * Parse a number, block or range as a client spells it. http_read_subject, below, accepts only one
 * number or block and stores it in call->subject; http_read_prefix parses a prefix. In HTTP_INLINE,
 * release any version before you call http_read_range or http_read_subject.
 * @param field as in http_refuse.
 * @return false if the call is refused.
 */
bool http_read_range(
    struct http_call *call, const char *text, const char *field, struct range *out);

/* Like http_read_range, but refuse a number that may be an abbreviated range, such as
 * 089 444400-29. Most calls accept it, because Germans write an extension that way. */
bool http_read_range_strictly(
    struct http_call *call, const char *text, const char *field, struct range *out);

/* If a text looks like an abbreviated range, add the full range to a JSON object as the member
 * `suggestion` (spelling_suggest_range). */
void http_suggest_range(json_t *object, struct blob text, const struct dial_plan *plan);
bool http_read_subject(struct http_call *call, const char *text, const char *field);
bool http_read_prefix(struct http_call *call, const char *text, const char *field, struct tn *out);

/* Find out how many digits the numbers with a prefix may have. The answer comes from the innermost
 * pool that contains the prefix and sets a length. If there is no such pool, `max` is 0. */
struct digits_range http_pool_digits(struct http_call *call, struct tn prefix);

/* Find the current state of a number or block. The result is allocated in the call's arena. Release
 * any version before you call this.
 * @return false if the call is refused. */
bool http_find_state(struct http_call *call, struct subject subject, struct number_state *out);

/* If *range is a block whose numbers all have the same length, replace it with the range of those
 * numbers. The block stays as it is if the caller may not query the registry.
 * @return as http_find_state. */
bool http_block_to_range(struct http_call *call, struct range *range);

/* Make a JSON string of a number or block, with its digits grouped as in "+44 20 7946 0123". */
json_t *http_formatted(struct subject subject);

/* Make a JSON object that lists the subjects twice: plainly in the array `numbers`, and with
 * grouped digits in the array `formatted`. */
json_t *http_describe_numbers(const struct subject *subjects, size_t n);

/* --- the answer (call.c) */

/* Make a JSON string of any bytes. If they are not valid UTF-8, each byte outside ASCII becomes
 * '?'. The result is never NULL. */
json_t *http_string(const void *bytes, size_t len);

/* Make a JSON string of a time, in RFC 3339. Never NULL. */
json_t *http_time(uint64_t time_ms);

/* Make a JSON string of a domain name, without the final dot. Never NULL. */
json_t *http_dname(const struct dname *name);

/* Set the answer.
 * @param body is consumed. Pass NULL for an answer without a body. */
void http_reply(struct http_call *call, unsigned status, json_t *body);

/* Set the answer to a copy of some bytes. @param type their media type. */
void http_reply_bytes(struct http_call *call, unsigned status, const char *type, struct blob body);

/* Answer 200 with bytes that live as long as the program. */
void http_reply_constant(struct http_call *call, const char *type, struct blob body);

/* Add a header field to the answer, or replace it. Set the answer first. */
void http_reply_header(struct http_call *call, const char *name, const char *value);

/*
 * Set the answer to an error, in the form of a "problem" object (RFC 9457).
 * @param field a JSON pointer into the request, or NULL.
 * @return false, for the caller to pass on.
 */
bool http_refuse(struct http_call *call, unsigned status, enum error_code error_code,
    const char *field, const char *format, ...) __attribute__((format(printf, 5, 6)));

/* Like http_refuse with status 400, for the value of a query parameter. The problem names the
 * parameter, so the text need not. */
bool http_refuse_parameter(struct http_call *call, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Make a problem object for http_refuse_with. The formatted text becomes its member `detail`. It
 * also gets the member `field`, unless that argument is NULL. */
json_t *http_problem(const char *field, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Add the member `advice` to a problem, or to a line of a stream.
 * @param problem may be NULL.
 * @return `problem`. */
json_t *http_advise(json_t *problem, enum advice advice);

/* Like http_refuse, but take a JSON object that has `detail` and any other members of the problem.
 * The object is consumed. */
bool http_refuse_with(
    struct http_call *call, unsigned status, enum error_code error_code, json_t *problem);

/* Refuse the call with the HTTP status and error code that correspond to an internal status.
 * @param reason the text to show. If it is empty or NULL, a standard text is used.
 * @return false. */
bool http_fail(struct http_call *call, enum status status, const struct reason *reason);

/* Refuse with 503, because this server has no current zone (DNS queries get SERVFAIL then).
 * @return false. */
bool http_refuse_no_zone(struct http_call *call);

/* Return the HTTP status for an error code with which the registry has refused a request. */
unsigned http_status_of(enum error_code error_code);

/* Log the refusal of a call in the same way as that of a DNS UPDATE. The operator's calls are not
 * logged. */
void http_log_refusal(struct http_call *call, enum error_code error_code, const char *text);

/* Whether e164d is a secondary, which knows no keys and changes nothing. */
bool http_is_secondary(const struct http_call *call);

/* Whether e164d is stopping. */
bool http_is_stopping(const struct http_call *call);

/* Whether a route should abandon long work. That is so if e164d is stopping, if the caller's key or
 * session is no longer valid, or if the client of a read or stream has disconnected. */
bool http_is_canceled(const struct http_call *call);

/* Like http_is_canceled, for a POST that changes nothing and so is useless without its client. */
bool http_is_abandoned(const struct http_call *call);

/* --- running imports (running.c) */

/* Announce that the call's action is in progress, until http_running_end. The route must call that
 * before it returns. */
void http_running_begin(struct http_call *call);
void http_running_end(struct http_call *call);

/* If an action of the caller is in progress at this registrar, cancel it (http_is_canceled), and
 * wait until it has ended. The authority stops anybody's. Only in HTTP_LONG. */
void http_running_stop(struct http_call *call, const struct action *action);

/* Whether http_running_stop has canceled this call. */
bool http_running_is_undone(const struct http_call *call);

/* --- long answers (bulk.c) */

/* Register the call as a bulk call, which reads or writes an unbounded amount of data. An account
 * may have only one bulk call in progress, and a second one is refused. The authority has no such
 * limit.
 * @return false if the call is refused. */
bool http_bulk_claim(struct http_call *call);

/* Open an unnamed temporary file in the state directory; the caller closes it. This function first
 * calls http_bulk_claim.
 * @return NULL if the call is refused. */
FILE *http_temporary_open(struct http_call *call);

/* Answer 200 now, and send the body as it is written. Only in HTTP_LONG. */
void http_stream_begin(struct http_call *call, const char *type);

/* Send part of a stream: bytes, or a JSON value as one line. `line` is consumed. Both functions
 * block while the client reads slowly.
 * @return false if the client has disconnected or the stream has been aborted. */
bool http_stream_write(struct http_call *call, const void *bytes, size_t len);
bool http_stream_json(struct http_call *call, json_t *line);

/* End the stream so that the client sees that it is incomplete. */
void http_stream_abort(struct http_call *call);

/* --- whole lists (list.c) */

/*
 * Answer with a whole list, as opposed to one page of it: open a file to which the route writes the
 * rows. This function first calls http_bulk_claim. The route must accept the parameter `end`, with
 * which a client asks for an end line that shows the list to be complete.
 *
 * In HTTP_LONG, any write or http_list_poll may begin a stream and wait for the client. So the
 * route must hold no lock then, though it may hold a version. In HTTP_READ, the whole list stays in
 * memory, so use that mode only for tables that only the authority fills.
 * @param type the media type, as a string literal.
 * @return NULL if the call is refused.
 */
FILE *http_list_open(struct http_call *call, const char *type);

/* Flush the call's list, if it has one, and check whether to go on. Call this often, even while no
 * rows are found.
 * @return OK; after any other status, stop and close the list. */
enum status http_list_poll(struct http_call *call);

/* Close the file of http_list_open, and complete the answer. If `status` or an earlier
 * http_list_poll reports an error, the stream is aborted or, if none has begun, the call is refused
 * as by http_fail. */
void http_list_close(struct http_call *call, enum status status, const struct reason *reason);

/* Set the two counts in the end line of a CSV list, "#end skipped=N defaults=M".
 * @param n_records the records that were left out, because an import of the list would not
 * reproduce them.
 * @param n_defaults the rows that get their route or routing number from a carrier's default or
 * routing table entry that is not in the list. */
void http_list_set_skipped(struct http_call *call, uint64_t n_records, uint64_t n_defaults);

/* Add " suspended=N" to the end line of a CSV list. Clients of 1.2 reject such a line, so call this
 * only if the client has asked for the count. */
void http_list_set_suspended(struct http_call *call, uint64_t n_rows);

/* --- passing a call on (resume.c) */

/* Arrange for `next` to run in the given mode, after the current function has returned. */
void http_continue(struct http_call *call, enum http_mode mode, http_route_fn *next);

/*
 * Run the current function again, in the same mode, once this registrar serves the changes up to
 * `slot`. A waiting call occupies no thread.
 * @param timeout_ms counts from the call's first wait. When it expires, or e164d stops, the
 * function runs with call->is_wait_over set.
 */
void http_wait(struct http_call *call, uint64_t slot, unsigned timeout_ms);

/* --- changes (submit.c) */

/* Start a new, empty request in call->change, and discard any earlier one. In a dry run, the
 * request gets the prerequisite "_dryrun".
 * @return its submission, for a route that fills in the request without http_change_add. */
struct submission *http_change_create(struct http_call *call, enum http_change_kind kind);

/* Add a copy of a record to a section of the call's request. */
void http_change_add(struct http_call *call, enum request_section section, struct request_rr rr);

/* Add a TXT record with one string to a section of the call's request.
 * @param text at most 255 bytes. */
void http_change_add_txt(struct http_call *call, enum request_section section, struct owner owner,
    uint16_t rclass, uint32_t ttl, const char *text);

/* Add a change that deletes an RRset. With TYPE_ANY, it deletes all RRsets of the name. */
void http_change_delete(struct http_call *call, struct blob owner, uint16_t type);

/* Add the prerequisite "_dryrun" or "_force". */
void http_change_add_flag(struct http_call *call, const char *label);

/* Submit call->change, and wait until call->change->answer has the result. The call's answer is not
 * set. Only in HTTP_SETTING and HTTP_LONG; release any version first.
 * @return whether the request was accepted. */
bool http_submit(struct http_call *call);

/*
 * Like http_submit, but for HTTP_CHANGE. The route returns, and `then` runs once there is a result.
 * It may submit another change. This is for the routes that clients call many times at once, or
 * without a key. A sleeping worker for each call would make them slower
 * (doc/internals/decisions.md).
 */
void http_submit_then(struct http_call *call, http_route_fn *then);

/* The two halves of http_submit, for a route that has several changes of its own in flight. The
 * route must not touch a change between the two. */
void http_submit_begin(struct http_call *call, struct http_change *change);
bool http_submit_end(struct http_call *call, struct http_change *change);

/* Refuse the call with the reason why its request was not accepted. @return false. */
bool http_change_refuse(struct http_call *call);

/* Answer a call whose request has been decided. If call->change->answer is a refusal, send that.
 * Otherwise send `status` and `result`. In both cases `result` is consumed. */
void http_change_reply(struct http_call *call, unsigned status, json_t *result);

/* Add a warning to the answer that http_change_reply will send. If validating the request has
 * produced warnings with the same code, this one replaces them. */
void http_warn(struct http_call *call, const struct warning *warning);

/* Mark a request as part of the call's action: set its channel, actor, id and time. */
void http_request_init(struct http_call *call, struct request *request);

/*
 * Call this before the first request if the call will submit several. A client that repeats the
 * call with the same Idempotency-Key gets the same action id. The route then runs again, so it must
 * skip what is already done. Only in HTTP_LONG.
 * @return false if the call is refused.
 */
bool http_action_begin(struct http_call *call);

/*
 * --- repeats (idempotency.c)
 *
 * If a call has an Idempotency-Key, the engine may find that its request repeats an earlier one.
 * The request's answer, and the slot and id in its submission, are then those of the original. From
 * that moment, the functions below also return what they returned for the original call. So call
 * them for the answer only after the request has been decided.
 */

/* Generate the bytes of a secret that the registrar chooses for this call, such as a port code.
 * @param label distinguishes the secrets of one call. The same label gives the same bytes.
 * @param len at most 64. */
void http_derive(struct http_call *call, const char *label, void *out, size_t len);

/* Get the action id of the call's requests. http_action_id gives it as a JSON string, or NULL in a
 * dry run. */
struct action http_action(struct http_call *call);
json_t *http_action_id(struct http_call *call);

#endif
