/*
 * Declarations that the files of src/http share. "The library" is libmicrohttpd, and "the HTTP
 * thread" is the thread that runs it; each server has one. "The head" of a request is its request
 * line and header fields. A worker is a thread of one of the server's work queues. call.h explains
 * the words call, route, account, slot and version, and what "the call is refused" means.
 */
#ifndef HTTP_INTERNAL_H
#define HTTP_INTERNAL_H

#include "base/sys/fd_exhaustion.h"
#include "crypto/token.h"
#include "http/call.h"
#include "http/idempotency.h"
#include "http/server.h"
#include "model/account.h"
#include "net/unauth.h"
#include "replica/intake/update_report.h"

#include <microhttpd.h>

#include <pthread.h>
#include <sys/queue.h>

enum {
	/* The limit on calls in progress whose callers have a key. The accounts share it. */
	HTTP_CALLS_MAX = 1024,
	/* The size of the hash table http_server.n_answers. Accounts that collide in it share one
	 * limit. */
	HTTP_TURN_BUCKETS = 1021,
	HTTP_SOCKET_CLIENTS_MAX = 32, /* connections to the Unix socket */
	/* The limits on the bytes of large answers that clients have yet to read (unread.c), for
	 * callers with and without a key. */
	HTTP_KEY_UNREAD_MAX = 256 << 20,
	HTTP_PUBLIC_UNREAD_MAX = 64 << 20,
	/* A connection is closed after this time without a byte in either direction. */
	HTTP_IDLE_S = 10,
	/* The idle timeout during a download, and for the operator, who may be using a pager. */
	HTTP_LONG_IDLE_S = 600,
};

/* Whether framing.c has its workarounds for libmicrohttpd before 1.0. */
#define HTTP_HAS_WORKAROUNDS (MHD_VERSION < 0x01000000)

/* The work queues of a server. Reads by unauthenticated clients have their own queue, QUEUE_PUBLIC.
 * Each IPv4 address and each IPv6 /56 is an account, so these clients could otherwise take most of
 * a shared queue. */
enum http_queue { QUEUE_PUBLIC, QUEUE_READ, QUEUE_CHANGE, QUEUE_SETTING, QUEUE_LONG, HTTP_QUEUES };

struct http_server {
	struct http_env env;
	struct relay *relays[2]; /* for HTTP and HTTPS; NULL if not configured */
	struct clients *known;   /* the addresses of callers with keys, and of monitors */
	int listener;            /* the listening Unix socket, or -1 */
	struct fd_exhaustion exhaustion;
	struct MHD_Daemon *daemon;
	pthread_t thread; /* the HTTP thread */
	bool has_thread;
	int wakeup;
	struct publish_reader *reader; /* the HTTP thread reads the zone through this */
	struct unauth_table evictable; /* connections that may be closed for new ones */
	/* The number of open connections that the library has reported. */
	unsigned n_connections;
	/* How many answers each account has had in the current run of the library (turns.c). Calls
	 * whose account has had too many wait in `deferred`. */
	uint8_t n_answers[HTTP_TURN_BUCKETS];
	TAILQ_HEAD(, http_exchange) deferred;
	struct work_queue *queues[HTTP_QUEUES];
	struct work_queue *wait_queue; /* runs wait_job, which is http_check_waiting */
	struct work_item wait_job;
	_Atomic bool is_stopping;
	_Atomic bool is_drained;   /* the HTTP thread may end */
	_Atomic unsigned n_queued; /* accepted connections that wait in `arrivals` */
	_Atomic unsigned n_calls;
	/* The calls that are on another thread, or are suspended while they wait. The server cannot
	 * stop until this is 0. */
	_Atomic unsigned n_away;
	_Atomic unsigned n_lists; /* lists that are being streamed */
	/* For revocation.c: */
	LIST_HEAD(, http_exchange) watched;
	uintptr_t swept_keyring; /* the keyring of the last sweep; never dereferenced */
	uint64_t swept_ms;
	/* The mutex protects all members that follow it. */
	pthread_mutex_t mutex;
	struct network_acl allow_query;
	struct network_acl proxy_trusted;
	char proxy_user_header[sizeof((struct conf *)NULL)->proxy_user_header];
	/* The limits on calls in progress, indexed by enum http_caller. The operator has no
	 * limit. */
	struct account_quotas *quotas[CALLER_OPERATOR];
	/* The limits on large answers that are not yet read, for callers with and without a key. */
	struct account_quotas *key_unread;
	struct account_quotas *public_unread;
	struct refusal_log logged;
	STAILQ_HEAD(, http_arrival) arrivals;
	LIST_HEAD(, http_exchange) waiting; /* calls that wait for a slot */
	LIST_HEAD(, http_exchange) bulk;    /* bulk calls in progress, except the authority's */
	LIST_HEAD(, http_exchange) running; /* see http_running_begin */
};

struct http_connection {
	struct net_address client;
	int fd;
	bool is_evictable; /* the connection is in server->evictable */
	bool is_evicted;
	bool is_tls;
	bool is_known;      /* the client's address has been added to server->known */
	bool is_head_clean; /* framing.c has found the latest request's head well-formed */
	struct unauth_conn unauth;
};

/* The buffer of a streamed answer. A worker writes to it, and the HTTP thread sends from it. */
struct http_stream {
	uint8_t *bytes; /* NULL if the answer is not streamed */
	size_t start;
	size_t end;
	bool is_starved; /* the buffer ran empty; the connection is suspended until a write */
	bool is_ended;
	bool is_aborted;
};

/* The accounts that a call in progress counts against. */
struct http_charge {
	struct account_quotas *quotas;
	uint64_t accounts[2];
	size_t n;
};

/* A call, with the state that is hidden from its route. */
struct http_exchange {
	struct http_call call;
	struct http_server *server;
	struct MHD_Connection *mhd;
	/* The writer of a stream may outlive the connection. This pointer is not safe to use once
	 * is_gone is set. */
	struct http_connection *connection;
	const struct http_route *route;
	_Atomic unsigned n_references; /* one for the library, one for a worker */
	_Atomic bool is_gone;          /* the library has dropped its reference */

	/* What the head of the request says: */
	const char *host; /* the host that the request names, or NULL */
	json_t *parameters;
	/* The client uses HTTPS, either to this server or to a trusted proxy. */
	bool is_https;
	bool is_http_1_0;
	bool is_head; /* the method is HEAD */
	bool is_chunked;
	bool is_browser;
	bool has_bare_errors; /* send errors with an empty body, as CNAM look-ups need */
	bool wants_end_line;  /* the parameter `end` asks for an end line after a list */
	/* The connection may carry another request, because it is certain where this one ends
	 * (framing.c). */
	bool may_keep_alive;

	/* The caller's credentials, and the limits that the call counts against: */
	struct token token;   /* the caller's token; began_s is 0 if there is none */
	enum key_scope scope; /* the scope of the caller's key */
	struct http_charge charge;
	bool is_protected; /* the connection is protected from eviction (http_connection_protect) */
	_Atomic bool is_bulk; /* the call is in server->bulk */
	LIST_ENTRY(http_exchange) bulk_entry;
	LIST_ENTRY(http_exchange) running_entry;
	struct action running_action;
	_Atomic bool is_undone; /* http_running_stop has canceled the call */

	/* The body of the request (body.c): */
	struct writer text;     /* collects the text of a JSON body */
	uint64_t body_len;      /* bytes of the body received so far */
	uint64_t discarded_len; /* bytes discarded after a refusal */
	uint64_t n_chunks;

	/* How far the call has come: */
	bool is_admitted; /* the checks of the head are over, whatever their result */
	bool has_run;     /* the whole request has arrived, and its route was started or refused */
	bool is_counted;  /* the call has been counted in the metrics of changes */
	bool is_download; /* the idle timeout is extended while the answer is sent */

	/* What the route works with: */
	struct idempotency idempotency;
	struct http_list *list; /* the list of http_list_open, or NULL if none is open */
	const struct image_version *version; /* the version that a worker has acquired, or NULL */

	/* For revocation.c: */
	bool is_watched;
	bool is_answered; /* the answer has been passed to the library */
	_Atomic bool is_revoked;
	/* The newest version of the cluster's secrets at the time when the token was verified. If a
	 * newer one appears, the session has ended. */
	uint32_t secrets_version;
	LIST_ENTRY(http_exchange) watch_entry;

	/* What runs next, and where (resume.c): */
	http_route_fn *next;
	http_route_fn *running;
	enum http_mode mode;
	bool is_away;
	/* If this is set, it passes the call to another party before the next step. In HTTP_CHANGE,
	 * that party is the engine, and calls http_requeue. Any other calls http_resume. */
	void (*hand_over)(struct http_exchange *exchange);
	struct work_item job;
	uint64_t probe_ms; /* when http_client_has_left may poll again */
	uint64_t wait_slot;
	uint64_t wait_until_ms; /* the monotonic deadline of http_wait, or 0 if none is set */
	LIST_ENTRY(http_exchange) wait_entry;
	bool has_turn; /* turns.c has allowed the answer to be sent */
	TAILQ_ENTRY(http_exchange) deferred_entry;

	unsigned status;
	struct MHD_Response *response; /* NULL if there is no answer yet */
	size_t answer_len;             /* bytes of the answer's body on the heap */
	struct account_quotas *unread; /* the quotas charged with answer_len, or NULL */
	pthread_mutex_t mutex;         /* protects the members below */
	pthread_cond_t changed;
	struct http_stream stream;
};

/* --- connection.c, on the HTTP thread */

/* The library's callback for a connection that has opened or closed.
 * @param arg the server. */
void http_connection_notify(
    void *arg, struct MHD_Connection *mhd, void **state, enum MHD_ConnectionNotificationCode code);

/* Count a call with a key against its account's quota, and protect its connection from being
 * evicted (closed to make room for a new one).
 * @return false if the quota is used up, or the connection has already been evicted. */
bool http_connection_protect(struct http_exchange *exchange);

/* Count a call that is about to be suspended against its account's quota, unless it is counted
 * already.
 * @return false if the account has too many calls in progress. */
bool http_connection_may_wait(struct http_exchange *exchange);

/* Stop counting a call against its account's quota, when its work has ended. Any thread may call
 * this. */
void http_connection_refund(struct http_exchange *exchange);

/* The first function extends the idle timeout if a caller with a key is about to download a large
 * answer. The second sets it back once the whole answer is sent. */
void http_connection_begin_answer(struct http_exchange *exchange);
void http_connection_end_answer(struct http_exchange *exchange);

/* Make the connection evictable again, when the call has ended. */
void http_connection_release(struct http_exchange *exchange);

/* Stop charging a call to its account, and let its connection be evicted. The
 * call must have its answer. */
void http_connection_disown(struct http_exchange *exchange);

/* --- framing.c, on the HTTP thread */

#if HTTP_HAS_WORKAROUNDS
/* The library's callback for a request line. It sets the connection's is_head_clean.
 * @return always NULL. */
void *http_inspect_head(void *arg, const char *uri, struct MHD_Connection *mhd);
#endif

/* Check that every parser would agree where the request ends.
 * @param method, version as the library passes them.
 * @return false if the call is refused. */
bool http_check_framing(struct http_call *call, const char *method, const char *version);

/* --- body.c, on the HTTP thread */

/* Make space for the body that the head announces, or refuse the call. */
void http_body_begin(struct http_call *call);

/* Whether to read the body of a refused call before answering it. */
bool http_body_should_discard(const struct http_call *call);

/* Receive a piece of the body. This may refuse the call; the rest of the body is then discarded.
 * @return false if too much has been discarded, or the body has far too many chunks. The caller
 * must then close the connection. */
bool http_body_add(struct http_call *call, const char *data, size_t len);

/* Parse a JSON body into call->body, or rewind call->upload. Unlike the functions above, this one
 * runs on the route's thread.
 * @return false if the call is refused. */
bool http_body_end(struct http_call *call);

/* --- fields.c, on the HTTP thread */

/* Refuse a change with a precondition that its route does not evaluate.
 * @return false if the call is refused. */
bool http_check_conditions(struct http_call *call);

/* Apply Accept, If-Match and If-None-Match to the answer of a GET. This may turn the answer into
 * 406, 412 or 304. */
void http_select_answer(struct http_call *call);

/* --- client.c, on the HTTP thread */

/* Set client, proxy_user, is_local and is_private of a call from the network.
 * @return false if the call is refused. */
bool http_identify_client(struct http_call *call);

/* --- dispatch.c, on the HTTP thread */

/* The library's callback for the head of a request, each piece of its body, and
 * its end. @param arg the server. */
enum MHD_Result http_dispatch(void *arg, struct MHD_Connection *mhd, const char *path,
    const char *method, const char *version, const char *data, size_t *len, void **state);

/* The library's callback for a call that is answered or aborted. */
void http_dispatch_end(
    void *arg, struct MHD_Connection *mhd, void **state, enum MHD_RequestTerminationCode code);

/* --- auth.c, on the HTTP thread */

/* Identify the caller, and check the route's right.
 * @return false if the call is refused. */
bool http_authorize(struct http_call *call);

/* If the caller may use the route only because of a subscriber's PIN, check that the path's
 * {number} is that subscriber's own number. Call this once {number} is parsed.
 * @return false if the call is refused. */
bool http_authorize_number(struct http_call *call);

/* --- credentials.c, on the HTTP thread */

#define BASIC_ADVICE "send NAME:SECRET from your key file by HTTP Basic (curl -u)"

/* Identify the caller by the credentials of the request, if it has any.
 * @return false if the call is refused. */
bool http_authenticate(struct http_call *call);

/* Check the name and secret of a key, and identify the caller as that key.
 * @param secret in base64.
 * @return false if the call is refused. */
bool http_authenticate_key(struct http_call *call, const char *name, const char *secret);

/* Find out whether the subscriber's session was ended by a sign-out. On a
 * worker. @return as service_get. */
enum status http_subscriber_signed_out(bool *out, struct http_call *call);

/* Check that a subscriber's session is still valid: the PIN has not changed since the sign-in, and
 * the subscriber has not signed out. This reads the store, so it runs on a worker. It is called
 * before each route, and again after a route has read data.
 * @return false if the call is refused. The refusal replaces any earlier answer. */
bool http_subscriber_check(struct http_call *call);

/* Whether the caller's key and session, if any, are still valid. A subscriber's
 * PIN is left to http_subscriber_check. */
bool http_is_caller_valid(const struct http_call *call, const struct keyring *keyring);

/* --- revocation.c, on the HTTP thread */

/* Start watching a call for the revocation of its credentials. http_revocation_forget stops that,
 * and does nothing if the call is not watched. */
void http_revocation_watch(struct http_exchange *exchange);
void http_revocation_forget(struct http_exchange *exchange);

/*
 * Check a call's credentials again. The check is skipped if the call is not watched or has a
 * stream. It is also skipped if the route has run and is not a GET, because it may have changed
 * something.
 * @return false if the credentials are no longer valid. A 401 has then replaced any prepared
 * answer.
 */
bool http_revocation_check(struct http_exchange *exchange);

/* Refuse a call whose credentials are no longer valid. Call this on the thread that has the
 * call. */
void http_refuse_revoked(struct http_call *call);

/* End the calls whose credentials are no longer valid. This does nothing if the keys are unchanged
 * and the last sweep was very recent. */
void http_revocation_sweep(struct http_server *server);

/* Return a timeout for poll(2): timeout_ms, or less if the next sweep is due earlier. */
int http_revocation_timeout(const struct http_server *server, int timeout_ms);

/* --- session_cookie.c */

/* The token in the request's cookie; empty if there is none. */
struct blob http_cookie(const struct http_call *call);

/* Add the session cookie to the answer. If life_s is 0, the browser deletes the cookie. */
void http_set_cookie(struct http_call *call, const char *token, uint64_t life_s);

/* --- sign_in.c */

/* The routes of /v1/login. */
void http_sign_in(struct http_call *call);
void http_who_am_i(struct http_call *call);
void http_sign_out(struct http_call *call);

/* --- call.c */

/* Begin a call, with one reference. Never NULL. */
struct http_exchange *http_exchange_create(struct http_server *server, struct MHD_Connection *mhd);

/* End the call's http_bulk_claim, if it has one. */
void http_bulk_release(struct http_exchange *exchange);

/* Wipe and free the request and the route's working memory, including the arena.
 * The route must have returned. This may be repeated. */
void http_exchange_trim(struct http_exchange *exchange);

/* Free the call's answer, if it has one, and stop counting it against the quota of unread answers.
 * Another answer can then be set. */
void http_answer_drop(struct http_exchange *exchange);

/* Drop a reference. The last one frees the call, and returns its quota. */
void http_exchange_release(struct http_exchange *exchange);

/* Whether the client has closed its connection. It may take a second to notice that. Only the
 * thread that has the call may ask. */
bool http_client_has_left(struct http_exchange *exchange);

/* Whether the call only reads, and its client has left. Other calls, such as a lock or a sign-out,
 * must be carried out even if nobody waits for the answer. */
bool http_is_unwanted(struct http_exchange *exchange);

/* Wipe and free a change. NULL is allowed. */
void http_change_destroy(struct http_change *change);

/* Set the answer, with the header fields that all answers have.
 * @param type the media type, or NULL if there is no body.
 * @param response is consumed. */
void http_respond(
    struct http_call *call, unsigned status, const char *type, struct MHD_Response *response);

/* --- bulk.c */

/* Check the length of an upload. @return false if the call is refused. */
bool http_upload_check(struct http_call *call, uint64_t len);

/* Append as many bytes to the stream as fit into its buffer. If the buffer is full, first wait
 * briefly for space.
 * @param bytes is advanced past the bytes that were taken.
 * @return false if the client has disconnected or the stream has been aborted. */
bool http_stream_offer(struct http_exchange *exchange, struct blob *bytes);

/* End the stream, after its route has returned. */
void http_stream_end(struct http_exchange *exchange);

/* Wake the writer of a stream, because the call is canceled. */
void http_stream_cancel(struct http_exchange *exchange);

/* --- resume.c */

/* On the HTTP thread, run the call's next functions (http_continue), or pass the call to the thread
 * that must run them.
 * @return false if the call was passed on. Its connection is then suspended, and the library calls
 * http_dispatch again when it is resumed. */
bool http_advance(struct http_exchange *exchange);

/* Refuse with 503, because the registrar is stopping. */
void http_refuse_stopping(struct http_call *call);

/* Return a call to the HTTP thread after exchange->hand_over has passed it on. Any thread may call
 * this, but must not use the call afterwards, because it may have been freed. */
void http_resume(struct http_exchange *exchange);

/* Like http_resume, but return the call to a worker of the queue that it has left. */
void http_requeue(struct http_exchange *exchange);

/* Resume a suspended connection. Any thread may call this, but only while the call is still counted
 * in server->n_away, which keeps the server from stopping. */
void http_connection_resume(struct http_server *server, struct MHD_Connection *mhd);

/* The job that resumes waiting calls. @param arg the server. */
void http_check_waiting(void *arg);

/* --- turns.c, on the HTTP thread */

/* Ask whether the answer may be sent in this run of the library.
 * @return false if the account has had too many answers in this run. The connection is then
 * suspended until a later run, in which the library calls http_dispatch again. */
bool http_turn_await(struct http_exchange *exchange);

/* Resume the calls whose turn it is, before each run of the library. */
void http_turn_begin_round(struct http_server *server);

/* --- unread.c, on the HTTP thread */

/* If the answer is large, count it against its account's quota until http_answer_drop. If the quota
 * is used up, replace the answer with 429. Calling this again is harmless. */
void http_unread_charge(struct http_exchange *exchange);

/* --- submit.c */

/* Count a change that was refused before it became a request. On the HTTP thread. */
void http_count_refusal(struct http_exchange *exchange);

/* Bring this registrar up to date before a route with HTTP_CURRENT runs, by passing an empty
 * request through the replicated log. Once the registrar has applied that request, it has every
 * earlier change. The request takes a slot, but is not counted in the metrics, and leaves the
 * call's Idempotency-Key unused.
 * @return false if the call is refused. */
bool http_barrier(struct http_call *call);

/* --- control_socket.c */

/* The user at the other end of a Unix socket; (uid_t)-1 if it is not known. */
uid_t control_socket_uid(int fd);

/* Set call->dial_plan (numbers.c). @return false if the call is refused. */
bool http_read_country(struct http_call *call);

#endif
