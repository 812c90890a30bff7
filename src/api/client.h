/*
 * The client side of the control socket, for e164ctl. Functions block until
 * they are done. Only one thread may use a client at a time.
 */
#ifndef API_CLIENT_H
#define API_CLIENT_H

#include "api/json_message.h"
#include "api/socket_frame.h"
#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/node.h"

struct client;

/*
 * Connect to the socket at path.
 * @param out to be given to client_close.
 * @return OK; ERR_NOT_RUNNING if no process listens there; ERR_REFUSED if this
 * user may not connect; ERR_IO. With reason.
 */
MUST_CHECK enum status client_connect(struct client **out, const char *path,
    struct reason *reason);

/* Disconnect. NULL is allowed. */
void client_close(struct client *client);

/*
 * Wait until the e164d at the other end has exited.
 * @return OK; ERR_TIMED_OUT, ERR_IO with reason.
 */
MUST_CHECK enum status client_wait_gone(struct client *client, int timeout_ms,
    struct reason *reason);

/*
 * Make a call and wait for its reply.
 * @param reply out: to be given to message_destroy.
 * @return OK; the status in the reply; ERR_CLOSED if the server disconnected;
 * ERR_MALFORMED if its answer is not of the protocol. With reason.
 */
MUST_CHECK enum status client_call(struct client *client,
    const struct json_message *call, struct json_message **reply,
    struct reason *reason);

/* Send a call and do not wait. Errors show in client_next, which also returns
 * what the server sent before it disconnected. */
void client_send_call(struct client *client, const struct json_message *call);

/* Send a request (request_encode). @param tag comes back with the answer.
 * @return OK; ERR_CLOSED with reason. */
MUST_CHECK enum status client_send_request(struct client *client, uint32_t tag,
    struct blob request, struct reason *reason);

/*
 * Wait for the next frame. @param out its payload is valid until the next call.
 * @return OK; ERR_CLOSED, ERR_MALFORMED with reason.
 */
MUST_CHECK enum status client_next(struct client *client, struct frame *out,
    struct reason *reason);

/*
 * Decode a REPLY or END.
 * @param out to be given to message_destroy; NULL unless OK.
 * @return OK; the status in it (ERR_REFUSED if that is unknown here);
 * ERR_MALFORMED. With reason.
 */
MUST_CHECK enum status client_reply(const struct frame *frame,
    struct json_message **out, struct reason *reason);

/*
 * Wait for the result of a request. Results come in any order:
 * out->tag tells which request it is.
 * @return OK; the status of a REPLY that came instead; ERR_CLOSED,
 * ERR_MALFORMED. With reason.
 */
MUST_CHECK enum status client_answer(struct client *client, struct answer *out,
    struct reason *reason);

/* Receives a long reply. Any status but OK ends client_stream. */
struct client_sink {
	void *arg;
	/* Takes the REPLY at the beginning. May be NULL. */
	enum status (*begin)(void *arg, const struct json_message *reply);
	/* Takes the payload of each DATA frame. Not called if node is set. */
	enum status (*data)(void *arg, struct blob payload);
	/* Takes each name of the DATA frames of a call that sends nodes. */
	enum status (*node)(void *arg, struct blob owner,
	    const struct node *node);
	/* Takes the number of names sent so far and in all (0: not known).
	 * May be NULL. */
	void (*progress)(void *arg, uint64_t done, uint64_t all);
};

/*
 * Make a call that has a long reply, and pass the reply to a sink.
 * @return OK; what the sink returned; the status in the END; ERR_CLOSED,
 * ERR_MALFORMED. With reason.
 */
MUST_CHECK enum status client_stream(struct client *client,
    const struct json_message *call, const struct client_sink *sink,
    struct reason *reason);

#endif
