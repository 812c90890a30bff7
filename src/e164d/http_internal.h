/*
 * Shared by the files of the HTTP API. A call is one HTTP request with its
 * answer. Everything runs on the thread of libmicrohttpd, unless its comment
 * says otherwise.
 */
#ifndef E164D_HTTP_INTERNAL_H
#define E164D_HTTP_INTERNAL_H

#include "model/subject.h"
#include "base/sys/log_limit.h"
#include "e164d/http_server.h"
#include "e164d/update_reader.h"
#include "net/unauth.h"

#include <jansson.h>
#include <microhttpd.h>

#include <pthread.h>

enum {
	/* Calls with a key that are in progress, divided among the OCNs. More
	 * PINs could not be checked in time. */
	HTTP_CALLS_MAX = 256,
	HTTP_BODY_MAX = 16 * 1024, /* bytes */
	HTTP_RECORDS_MAX = 128,    /* in each section of a request */
	HTTP_TTL_S = 300,          /* of the records that a change adds */
};

/* The members of the schema Values. */
#define HTTP_VALUES "properties subscriber pin locks current_pin"

struct http_server {
	struct service *service;
	struct pin_worker *pins;
	struct relay *relay;
	struct MHD_Daemon *daemon;
	struct publish_reader *reader;
	struct unauth_table evictable; /* see http_connection.c */
	struct ocn_quotas *quotas;     /* of calls with a key */
	struct log_limit logged;
	_Atomic bool is_stopping;
	_Atomic unsigned n_queued; /* connections on their way to the library */
	_Atomic unsigned n_calls;
	_Atomic unsigned n_suspended; /* calls that wait for the engine */
	pthread_mutex_t mutex;
	struct network_acl allow_query; /* under the mutex */
};

struct http_connection {
	struct net_address client;
	int fd;
	bool is_evictable; /* it is in the server's table */
	bool is_evicted;
	struct unauth_conn unauth;
};

/* One section of the request that a call builds. */
struct http_records {
	struct request_rr rrs[HTTP_RECORDS_MAX];
	size_t n;
};

struct http_change {
	struct submission submission;
	struct update_reading reading;
	struct http_records sections[2]; /* by enum request_section */
	bool is_too_large;
	unsigned status; /* of the answer, if the change is accepted */
	json_t *result;  /* its body; NULL: it has none */
};

struct http_call {
	struct http_server *server;
	struct MHD_Connection *mhd;
	struct http_connection *connection;
	const struct http_route *route;
	struct arena arena;
	struct actor actor; /* ROLE_NONE: the caller has no key */
	bool only_reads;
	bool has_quota;
	bool is_dry_run;
	struct subject subject; /* the number or block that the call is about */
	struct writer text;     /* of the body */
	json_t *body;
	struct http_change *change; /* for the routes of writers */
	bool is_counted;   /* its result is in the counters of UPDATE */
	bool is_submitted; /* the result is not yet processed */
	uint64_t slot;     /* for E164-Slot; 0: not known */
	unsigned status;
	struct MHD_Response *response; /* NULL: there is no answer yet */
};

/* --- http_connection.c */

/* The library's callback for a connection that has opened or closed.
 * @param arg the server. */
void http_connection_notify(void *arg, struct MHD_Connection *mhd, void **state,
    enum MHD_ConnectionNotificationCode code);

/* Count a call with a key against its OCN's quota, and protect its connection
 * from eviction. @return false: the quota is used up. */
bool http_connection_hold(struct http_call *call);

/* Undo http_connection_hold, if it succeeded. */
void http_connection_release(struct http_call *call);

/* --- http_dispatch.c */

/* The library's callback for the head of a request, each piece of its body, and
 * its end. @param arg the server. */
enum MHD_Result http_dispatch(void *arg, struct MHD_Connection *mhd,
    const char *path, const char *method, const char *version, const char *data,
    size_t *len, void **state);

/* The library's callback for a call that is answered or aborted. */
void http_dispatch_end(void *arg, struct MHD_Connection *mhd, void **state,
    enum MHD_RequestTerminationCode code);

/* --- http_call.c */

/* The value of a header field. NULL: there is none. */
const char *http_header(const struct http_call *call, const char *name);

/* Get the published version, until http_version_release.
 * @return NULL if DNS queries get SERVFAIL. Release it all the same. */
const struct image_version *http_version_acquire(struct http_call *call);
void http_version_release(struct http_call *call);

/* Set the answer. @param body is consumed; NULL: there is none. */
void http_reply(struct http_call *call, unsigned status, json_t *body);

/*
 * Set the answer to a problem (RFC 9457).
 * @param field a JSON pointer into the request, or NULL.
 * @return false, for the caller to pass on.
 */
bool http_refuse(struct http_call *call, unsigned status,
    enum error_code error_code, const char *field, const char *format, ...)
    __attribute__((format(printf, 5, 6)));

/* Log that a call with a key is refused, as for an UPDATE. */
void http_log_refusal(struct http_call *call, enum error_code error_code,
    const char *text);

/*
 * Check that a value is an object, and that its members are known.
 * @param field its JSON pointer. @param known names, separated by spaces; "x-"
 * stands for all names that begin with it.
 * @return false: the call is refused.
 */
bool http_check_members(struct http_call *call, json_t *object,
    const char *field, const char *known);

/* Parse a number or block into call->subject. @param field as in http_refuse.
 * @return false: the call is refused. */
bool http_read_subject(struct http_call *call, const char *text,
    const char *field);

/* --- http_auth.c */

/* Set the actor from the credentials, if the call has any.
 * @return false: the call is refused. */
bool http_authenticate(struct http_call *call);

/* Apply allow-query. @return false: the call is refused. */
bool http_check_allow_query(struct http_call *call);

/* --- http_submit.c */

/* Give a call an empty change. */
void http_change_create(struct http_call *call);

/* Wipe and free what a change holds. NULL is allowed. */
void http_change_destroy(struct http_change *change);

/* Add a copy of a record to a section of the call's request. */
void http_change_add(struct http_call *call, enum request_section section,
    struct request_rr rr);

/* Add a TXT record likewise. @param text at most 255 bytes. */
void http_change_add_txt(struct http_call *call, enum request_section section,
    struct owner owner, uint16_t rclass, uint32_t ttl, const char *text);

/* Add the prerequisite "_dryrun" or "_force". */
void http_change_add_flag(struct http_call *call, const char *label);

/* Submit the request and suspend the call, or refuse it.
 * @param status, result the answer if it is accepted; result is consumed. */
void http_change_submit(struct http_call *call, unsigned status,
    json_t *result);

/* Set the answer of a call that has been resumed. */
void http_change_finish(struct http_call *call);

/* --- http_values.c */

/* Get a string that fits into a TXT record. @param field its JSON pointer.
 * @return NULL: the call is refused. */
const char *http_read_string(struct http_call *call, const json_t *value,
    const char *field);

/* Add the records for an object of the schema Values.
 * @param field its JSON pointer. @return false: the call is refused. */
bool http_add_values(struct http_call *call, json_t *values, const char *field);

/* --- http_lookup.c */

/* The routes that read. They set the answer. */
void http_get_health(struct http_call *call);
void http_get_number(struct http_call *call);

/* Describe a carrier by the schema CarrierName. @return a new object. */
json_t *http_describe_carrier(struct http_call *call,
    const struct image_version *version, struct blob ocn);

/* Describe the holder of call->subject likewise. NULL: it has none. */
json_t *http_describe_holder(struct http_call *call,
    const struct image_version *version);

/* Whether call->subject has NAPTR records for services other than SIP. */
bool http_has_other_services(struct http_call *call);

/* --- http_changes.c */

/* The routes that write. They submit the call's change, or refuse the call. */
void http_update_number(struct http_call *call);
void http_allocate(struct http_call *call);
void http_release(struct http_call *call);
void http_reinstate(struct http_call *call);
void http_create_code(struct http_call *call);
void http_cancel_code(struct http_call *call);
void http_port(struct http_call *call);

#endif
