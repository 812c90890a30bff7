/*
 * Shared by the files of the HTTP core. "The HTTP thread" runs libmicrohttpd;
 * each server has one.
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
	/* Calls in progress that have a key, divided among the accounts. */
	HTTP_CALLS_MAX = 1024,
	HTTP_TURN_BUCKETS = 1021,     /* accounts that collide share turns */
	HTTP_SOCKET_CLIENTS_MAX = 32, /* connections to the Unix socket */
	/* Bytes of large answers that clients have yet to read; see unread.c. */
	HTTP_KEY_UNREAD_MAX = 256 << 20,
	HTTP_PUBLIC_UNREAD_MAX = 64 << 20,
	/* A connection is closed after this time without a byte in either direction. */
	HTTP_IDLE_S = 10,
	/* The idle timeout during a download, and for the operator, who may be using a pager. */
	HTTP_LONG_IDLE_S = 600,
};

/* Whether framing.c has its workarounds for libmicrohttpd before 1.0. */
#define HTTP_HAS_WORKAROUNDS (MHD_VERSION < 0x01000000)

/* The work queues of a server. Unauthenticated clients can have any number of
 * accounts, so their reads stay apart from those of other callers. */
enum http_queue { QUEUE_PUBLIC, QUEUE_READ, QUEUE_CHANGE, QUEUE_LONG, HTTP_QUEUES };

struct http_server {
	struct http_env env;
	struct relay *relays[2]; /* HTTP and HTTPS; NULL: not configured */
	struct clients *known;   /* addresses that have shown credentials */
	int listener;            /* the listening Unix socket, or -1 */
	struct fd_exhaustion exhaustion;
	struct MHD_Daemon *daemon;
	pthread_t thread; /* the HTTP thread */
	bool has_thread;
	int wakeup;
	struct publish_reader *reader; /* the HTTP thread's */
	struct unauth_table evictable; /* see connection.c */
	/* The number of open connections that the library has reported. */
	unsigned n_connections;
	uint8_t n_answers[HTTP_TURN_BUCKETS]; /* in this round; see turns.c */
	TAILQ_HEAD(, http_exchange) deferred;
	struct work_queue *queues[HTTP_QUEUES];
	struct work_queue *wait_queue; /* for wait_job */
	struct work_item wait_job;
	_Atomic bool is_stopping;
	_Atomic bool is_drained;   /* the HTTP thread may end */
	_Atomic unsigned n_queued; /* connections on their way to the library */
	_Atomic unsigned n_calls;
	_Atomic unsigned n_away;  /* calls that have left the HTTP thread */
	_Atomic unsigned n_lists; /* lists that are being streamed */
	/* For revocation.c: */
	LIST_HEAD(, http_exchange) watched;
	uintptr_t swept_keyring; /* the keyring of the last sweep; never dereferenced */
	uint64_t swept_ms;
	/* Under the mutex: */
	pthread_mutex_t mutex;
	struct network_acl allow_query;
	struct network_acl proxy_trusted;
	char proxy_user_header[sizeof((struct conf *)NULL)->proxy_user_header];
	/* Calls in progress, by enum http_caller; the operator has no limit */
	struct account_quotas *quotas[CALLER_OPERATOR];
	/* Large answers, for callers with and without a key */
	struct account_quotas *key_unread;
	struct account_quotas *public_unread;
	struct refusal_log logged;
	STAILQ_HEAD(, http_arrival) arrivals;
	LIST_HEAD(, http_exchange) waiting; /* calls that wait for a slot */
	LIST_HEAD(, http_exchange) bulk;    /* see http_bulk_claim */
};

struct http_connection {
	struct net_address client;
	int fd;
	bool is_evictable; /* the connection is in server->evictable */
	bool is_evicted;
	bool is_tls;
	bool is_known;      /* the client has shown credentials */
	bool is_head_clean; /* see http_inspect_head */
	struct unauth_conn unauth;
};

/* The bytes between the thread that writes a stream and the HTTP thread. */
struct http_stream {
	uint8_t *bytes; /* NULL: the answer is no stream */
	size_t start;
	size_t end;
	bool is_starved; /* the connection is suspended until there is more */
	bool is_ended;
	bool is_aborted;
};

/* The accounts that a call in progress counts against. */
struct http_charge {
	struct account_quotas *quotas;
	uint64_t accounts[2];
	size_t n;
};

/* The core's part of a call. */
struct http_exchange {
	struct http_call call;
	struct http_server *server;
	struct MHD_Connection *mhd;
	struct http_connection *connection; /* a stream may outlive the connection */
	const struct http_route *route;
	_Atomic unsigned n_references; /* one for the library, one for a worker */
	_Atomic bool is_gone;          /* the library has dropped its reference */
	/* The client uses HTTPS, either to this server or to a trusted proxy. */
	bool is_https;
	bool is_admitted;    /* the head has been checked */
	bool has_run;        /* the route has begun */
	bool may_keep_alive; /* it is certain where the request ends */
	bool is_held;        /* see http_connection_hold */
	struct http_charge charge;
	bool is_counted;      /* its result is in the counters of UPDATE */
	struct token token;   /* the caller's token; began_s is 0 if there is none */
	enum key_scope scope; /* of the caller's key */
	json_t *parameters;
	struct idempotency idempotency;
	struct writer text;     /* of a JSON body */
	uint64_t body_len;      /* bytes so far */
	uint64_t discarded_len; /* bytes discarded after a refusal */
	uint64_t n_chunks;
	bool is_chunked;
	bool is_browser;
	const char *host; /* the host that the request names, or NULL */
	bool is_http_1_0;
	bool has_bare_errors;   /* a refusal has an empty body */
	bool wants_end_line;    /* end=true: append an end line to a list */
	bool is_download;       /* see http_connection_begin_answer */
	bool is_head;           /* the method is HEAD */
	struct http_list *list; /* while one is open */
	_Atomic bool is_bulk;   /* the call is in server->bulk */
	LIST_ENTRY(http_exchange) bulk_entry;
	const struct image_version *version; /* held by a worker */

	/* For revocation.c: */
	bool is_watched;
	bool is_answered; /* the library has the answer */
	_Atomic bool is_revoked;
	uint32_t secrets_version; /* newest version when the token was verified */
	LIST_ENTRY(http_exchange) watch_entry;

	/* What runs next, and where (resume.c): */
	http_route_fn *next;
	http_route_fn *running;
	enum http_mode mode;
	bool is_away;
	/* Passes the call to somebody who will call http_resume. */
	void (*hand_over)(struct http_exchange *exchange);
	struct work_item job;
	uint64_t probe_ms; /* when http_client_has_left may poll again */
	uint64_t wait_slot;
	uint64_t wait_until_ms; /* monotonic; 0: it has never waited */
	LIST_ENTRY(http_exchange) wait_entry;
	bool has_turn; /* its answer may go out */
	TAILQ_ENTRY(http_exchange) deferred_entry;

	unsigned status;
	struct MHD_Response *response; /* NULL: there is no answer yet */
	size_t answer_len;             /* bytes of the answer's body on the heap */
	struct account_quotas *unread; /* the quotas charged with answer_len, or NULL */
	pthread_mutex_t mutex;         /* for the members below */
	pthread_cond_t changed;
	struct http_stream stream;
	bool is_decided; /* the engine has returned the request */
};

/* --- connection.c, on the HTTP thread */

/* The library's callback for a connection that has opened or closed.
 * @param arg the server. */
void http_connection_notify(
    void *arg, struct MHD_Connection *mhd, void **state, enum MHD_ConnectionNotificationCode code);

/* Count a call with a key against its account's quota, and protect its
 * connection from eviction. @return false: the quota is used up. */
bool http_connection_hold(struct http_exchange *exchange);

/* Count a call that is about to be suspended.
 * @return false: its account has too many. */
bool http_connection_may_wait(struct http_exchange *exchange);

/* Return the call's part of the quota, when its work has ended. Any thread. */
void http_connection_refund(struct http_exchange *exchange);

/* Extend the idle timeout while a caller with a key reads a large answer, and
 * restore it once all of that is sent. */
void http_connection_begin_answer(struct http_exchange *exchange);
void http_connection_end_answer(struct http_exchange *exchange);

/* Make the connection evictable again, when the call has ended. */
void http_connection_release(struct http_exchange *exchange);

/* Stop charging a call to its account, and let its connection be evicted. The
 * call must have its answer. */
void http_connection_disown(struct http_exchange *exchange);

/* --- framing.c, on the HTTP thread */

#if HTTP_HAS_WORKAROUNDS
/* The library's callback for a request line. @return NULL. */
void *http_inspect_head(void *arg, const char *uri, struct MHD_Connection *mhd);
#endif

/* Check that every parser would agree where the request ends.
 * @param method, version as the library passes them.
 * @return false: the call is refused. */
bool http_check_framing(struct http_call *call, const char *method, const char *version);

/* --- body.c, on the HTTP thread */

/* Make space for the body that the head announces, or refuse the call. */
void http_body_begin(struct http_call *call);

/* Whether to read the body of a refused call before answering it. */
bool http_body_should_discard(const struct http_call *call);

/* Take a piece of the body. This may refuse the call.
 * @return false: too much was discarded, so close the connection. */
bool http_body_add(struct http_call *call, const char *data, size_t len);

/* Set call->body, or rewind call->upload, on the route's thread.
 * @return false: the call is refused. */
bool http_body_end(struct http_call *call);

/* --- fields.c, on the HTTP thread */

/* Refuse a change with a precondition that its route does not evaluate.
 * @return false: the call is refused. */
bool http_check_conditions(struct http_call *call);

/* Turn the answer of a GET into 304, 406 or 412, if the request says so. */
void http_select_answer(struct http_call *call);

/* --- client.c, on the HTTP thread */

/* Set client, proxy_user, is_local and is_private of a call from the network.
 * @return false: the call is refused. */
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
 * @return false: the call is refused. */
bool http_authorize(struct http_call *call);

/* If only a PIN has admitted the call, check that it is the PIN of the path's {number}. Call this
 * once {number} is parsed.
 * @return false: the call is refused. */
bool http_authorize_number(struct http_call *call);

/* --- credentials.c, on the HTTP thread */

#define BASIC_ADVICE "send NAME:SECRET from your key file by HTTP Basic (curl -u)"

/* Identify the caller by the credentials of the request, if it has any.
 * @return false: the call is refused. */
bool http_authenticate(struct http_call *call);

/* Make a key the caller. @param secret in base64.
 * @return false: the call is refused. */
bool http_authenticate_key(struct http_call *call, const char *name, const char *secret);

/* Find out whether the subscriber's session was ended by a sign-out. On a
 * worker. @return as service_get. */
MUST_CHECK enum status http_subscriber_signed_out(bool *out, struct http_call *call);

/* Check that the subscriber's PIN is still that of the sign-in. That reads the
 * store, so it runs on a worker: before each route, and again after a read.
 * @return false: the call is refused, in place of any earlier
 * answer. */
bool http_subscriber_check(struct http_call *call);

/* Whether the caller's key and session, if any, are still valid. A subscriber's
 * PIN is left to http_subscriber_check. */
bool http_is_caller_valid(const struct http_call *call, const struct keyring *keyring);

/* --- revocation.c, on the HTTP thread */

/* Start watching a call for the revocation of its credentials. http_revocation_forget stops that,
 * and does nothing if the call is not watched. */
void http_revocation_watch(struct http_exchange *exchange);
void http_revocation_forget(struct http_exchange *exchange);

/* Check a call's credentials again. The check is skipped if the call is not watched, if it has a
 * stream, or if it is not a GET and has already run, and so may have changed something.
 * @return false if the credentials have ended. A 401 has then replaced any prepared answer. */
bool http_revocation_check(struct http_exchange *exchange);

/* Refuse a call whose credentials have ended. On the call's own thread. */
void http_refuse_revoked(struct http_call *call);

/* End the calls whose credentials have ended, if it is time to look. */
void http_revocation_sweep(struct http_server *server);

/* Shorten a timeout of poll(2) for the next sweep. */
int http_revocation_timeout(const struct http_server *server, int timeout_ms);

/* --- session_cookie.c */

/* The token in the request's cookie; empty if there is none. */
struct blob http_cookie(const struct http_call *call);

/* Add the cookie to the answer. @param life_s 0 removes it. */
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

/* Free and refund the answer, if there is one. Another can then be set. */
void http_answer_drop(struct http_exchange *exchange);

/* Drop a reference. The last one frees the call, and returns its quota. */
void http_exchange_release(struct http_exchange *exchange);

/* Whether the client has closed its connection. It may take a second to notice.
 * For the thread that has the call. */
bool http_client_has_left(struct http_exchange *exchange);

/* Whether the call only reads, and its client has left. Other calls, such as a lock or a sign-out,
 * must be carried out even if nobody waits for the answer. */
bool http_is_unwanted(struct http_exchange *exchange);

/* Wipe and free a change. NULL is allowed. */
void http_change_destroy(struct http_change *change);

/* Set the answer, with the header fields that all answers have.
 * @param type NULL: there is no body. @param response is consumed. */
void http_respond(
    struct http_call *call, unsigned status, const char *type, struct MHD_Response *response);

/* --- bulk.c */

/* Check the length of an upload. @return false: the call is refused. */
bool http_upload_check(struct http_call *call, uint64_t len);

/* Send as many bytes as fit, after a short wait if none do.
 * @param bytes out: the rest. @return as http_stream_write. */
bool http_stream_offer(struct http_exchange *exchange, struct blob *bytes);

/* End the stream, after its route has returned. */
void http_stream_end(struct http_exchange *exchange);

/* Wake the writer of a stream, because the call is canceled. */
void http_stream_cancel(struct http_exchange *exchange);

/* --- resume.c */

/* Run what comes next, on the HTTP thread. @return false: the connection is
 * suspended, and the library will call again when it is resumed. */
bool http_advance(struct http_exchange *exchange);

/* Refuse with 503, because the registrar stops. */
void http_refuse_stopping(struct http_call *call);

/* Give a call that was handed over back to the HTTP thread. Any thread. The
 * call may be gone afterwards. */
void http_resume(struct http_exchange *exchange);

/* Resume a suspended connection. Any thread, while n_away counts the call. */
void http_connection_resume(struct http_server *server, struct MHD_Connection *mhd);

/* The job that resumes waiting calls. @param arg the server. */
void http_check_waiting(void *arg);

/* --- turns.c, on the HTTP thread */

/* Ask whether an answer may go out. @return false: the connection is suspended
 * until a later round, in which the library calls again. */
bool http_turn_await(struct http_exchange *exchange);

/* Resume the calls whose turn it is, before each run of the library. */
void http_turn_begin_round(struct http_server *server);

/* --- unread.c, on the HTTP thread */

/* Charge a large answer to its account until http_answer_drop, or replace it
 * with 429. This may be repeated. */
void http_unread_charge(struct http_exchange *exchange);

/* --- submit.c */

/* Count and log the result of a request that the engine has returned, if there
 * is one. On the HTTP thread. */
void http_change_collect(struct http_call *call);

/* Count a change that was refused before it became a request. On the HTTP thread. */
void http_count_refusal(struct http_exchange *exchange);

/* The step before a route with HTTP_CURRENT: pass an empty request through the log. Once this
 * registrar has applied that, it has every earlier change, and the route runs. The request takes a
 * slot, but is not counted, and leaves the call's Idempotency-Key unused. */
void http_barrier(struct http_call *call);

/* --- control_socket.c */

/* The user at the other end of a Unix socket; (uid_t)-1 if it is not known. */
uid_t control_socket_uid(int fd);

/* Set call->dial_plan (numbers.c). @return false: the call is refused. */
bool http_read_country(struct http_call *call);

#endif
