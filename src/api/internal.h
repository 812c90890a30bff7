/*
 * Shared by the files of the control socket. Each client has a session with a
 * thread of its own, which reads a frame, carries it out and answers. The
 * engine returns decided requests on the engine thread, through
 * session->returned.
 */
#ifndef API_INTERNAL_H
#define API_INTERNAL_H

#include "api/control.h"
#include "api/json_message.h"
#include "api/socket_frame.h"
#include "base/sys/fd_exhaustion.h"

#include <pthread.h>
#include <stdbool.h>
#include <sys/queue.h>
#include <sys/types.h>

enum {
	SESSIONS_MAX = 32,            /* clients at a time */
	REQUESTS_MAX = 16,            /* undecided requests of one client */
	REQUEST_BYTES_ALL = 64 << 20, /* undecided requests of all clients */
	IDLE_S = 600,                 /* without a frame from the client */
	READER_IDLE_S =
	    10,          /* the same on the status socket, also for STALL_S */
	STALL_S = 60,    /* for a client to read something, or to end a frame */
	DRAIN_MS = 2000, /* for the last answers when e164d stops */
};

struct session;

struct control {
	const struct conf *conf;
	struct service *service;
	/* Carries out a call, on the client's thread. */
	void (*call)(struct session *session,
	    const struct json_message *message);
	int listener;
	char path[CONF_PATH_MAX];
	bool only_reads; /* it is the status socket */
	struct fd_exhaustion exhaustion;
	/* under the mutex: */
	pthread_mutex_t mutex;
	pthread_cond_t session_ended;
	LIST_HEAD(, session) sessions;
	unsigned n_sessions;
	size_t bytes_in_flight;
	_Atomic bool is_stopping;
};

/* A request that the engine has not returned yet. */
struct pending {
	struct submission submission;
	struct session *session;
	STAILQ_ENTRY(pending) entry;
	uint32_t tag;
	size_t len; /* bytes of the request */
};

struct session {
	struct control *control;
	LIST_ENTRY(session) entry;
	int fd;
	int wakeup; /* signalled when a request returns or e164d stops */
	uid_t uid;  /* of the client, as the kernel reports it */
	char
	    person[REGISTRAR_NAME_MAX + 1]; /* as the client says; "": nobody */
	unsigned n_in_flight;
	bool is_closed; /* the client is gone, or broke the protocol */
	STAILQ_HEAD(, pending) returned; /* under the mutex of control */
};

/* --- session.c */

/* Serve a client, which may use the socket, on a thread of its own. */
void session_start(struct control *control, int fd, uid_t uid);

/* Send a frame. Does nothing once the client is gone; the same holds for the
 * functions below that reply. */
void session_send(struct session *session, enum frame_kind kind,
    const void *payload, size_t len);

/* Send a message as REPLY or END. */
void session_reply(struct session *session, enum frame_kind kind,
    const struct json_message *message);

/* Send a REPLY with an error. */
void session_refuse(struct session *session, enum status status,
    const char *text);

/* Refuse what the status socket does not allow. */
void session_refuse_reader(struct session *session);

/*
 * Submit the request of a call and wait until it is decided. No other request
 * of the client may be in flight.
 * @param pending from pending_create; stays the caller's.
 * @param out gets "slot", or "error" and "status".
 * @return true if the change was made.
 */
bool session_decide(struct session *session, struct pending *pending,
    struct json_message *out);

/* Make an empty request. Never NULL. */
struct pending *pending_create(void);
void pending_destroy(struct pending *pending);

/* Set the members "error" and "status". */
void message_set_error(struct json_message *message, enum status status,
    const char *text);

/* --- calls.c */

/* Carry out a call. */
void session_call(struct session *session, const struct json_message *message);

#endif
