/*
 * One client of the control socket. Its thread reads frames, submits requests
 * to the engine, and sends the answers. Everything is bounded: a client that
 * does not read or send for too long is disconnected. Requests that it has
 * submitted are decided all the same.
 */
#include "api/internal.h"

#include "base/check.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "model/error_code.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct pending *
pending_create(void)
{
	struct pending *pending = xcalloc(1, sizeof *pending);

	arena_init(&pending->submission.arena);
	return pending;
}

void
pending_destroy(struct pending *pending)
{
	arena_fini(&pending->submission.arena);
	free(pending);
}

/* --- output */

void
message_set_error(struct json_message *message, enum status status,
    const char *text)
{
	message_set_text(message, "error", text);
	message_set_number(message, "status", (uint64_t) - (int)status);
}

void
session_send(struct session *session, enum frame_kind kind, const void *payload,
    size_t len)
{
	uint8_t head[FRAME_HEAD];

	if (session->is_closed)
		return;
	frame_head(head, kind, len);
	/* a short send means that the client has read nothing for STALL_S */
	session->is_closed = send(session->fd, head, sizeof head,
				 MSG_NOSIGNAL) != sizeof head ||
	    send(session->fd, payload, len, MSG_NOSIGNAL) != (ssize_t)len;
}

void
session_reply(struct session *session, enum frame_kind kind,
    const struct json_message *message)
{
	size_t len = 0;
	char *text = message_encode(message, &len);

	if (len < FRAME_MAX)
		session_send(session, kind, text, len);
	else
		session_refuse(session, ERR_TOO_LONG, "the answer is too long");
	sec_free(text);
}

void
session_refuse(struct session *session, enum status status, const char *text)
{
	struct json_message *message = message_create();

	message_set_error(message, status, text);
	session_reply(session, FRAME_REPLY, message);
	message_destroy(message);
}

void
session_refuse_reader(struct session *session)
{
	session_refuse(session, ERR_REFUSED,
	    "the status socket allows only status, check, metrics, peers, and "
	    "show without whois data: try sudo");
}

/* --- requests */

/* The engine returns a request, on the engine thread: only queue it here. */
static void
on_decided(struct submission *submission)
{
	struct pending *pending = submission->arg;
	struct session *session = pending->session;
	pthread_mutex_t *mutex = &session->control->mutex;

	pthread_mutex_lock(mutex);
	STAILQ_INSERT_TAIL(&session->returned, pending, entry);
	wakeup_signal(session->wakeup);
	pthread_mutex_unlock(mutex);
}

static void
submit(struct session *session, struct pending *pending)
{
	struct control *control = session->control;
	struct request *request = &pending->submission.request;

	/* the uid is what the kernel reports, not what the client claims */
	request->channel = CHANNEL_CONTROL;
	request->time_signed_s = 0;
	request->actor = (struct actor){ .role = ROLE_AUTHORITY,
		.uid = session->uid };
	actor_set_local_user(&request->actor, session->person,
	    control->conf->registrar);
	pending->session = session;
	pending->submission.done = on_decided;
	pending->submission.arg = pending;
	session->n_in_flight++;
	pthread_mutex_lock(&control->mutex);
	control->bytes_in_flight += pending->len;
	pthread_mutex_unlock(&control->mutex);
	engine_thread_submit(control->service->engine_thread,
	    &pending->submission);
}

/* Remove the oldest returned request from the queue. NULL: it is empty. */
static struct pending *
next_returned(struct session *session)
{
	struct control *control = session->control;

	pthread_mutex_lock(&control->mutex);
	struct pending *pending = STAILQ_FIRST(&session->returned);
	if (pending != NULL) {
		STAILQ_REMOVE_HEAD(&session->returned, entry);
		control->bytes_in_flight -= pending->len;
		session->n_in_flight--;
	}
	pthread_mutex_unlock(&control->mutex);
	return pending;
}

static struct pending *
wait_for_returned(struct session *session)
{
	struct pollfd wakeup = { .fd = session->wakeup, .events = POLLIN };
	struct pending *pending;

	while ((pending = next_returned(session)) == NULL) {
		(void)poll(&wakeup, 1, -1);
		wakeup_clear(session->wakeup);
	}
	return pending;
}

static void
answer_fill(struct answer *out, const struct pending *pending)
{
	const struct submission *s = &pending->submission;

	memset(out, 0, sizeof *out);
	out->tag = pending->tag;
	out->status = s->status;
	if (s->status != OK) {
		reason_set(&out->reason, "%s",
		    s->outcome.reason.text[0] != '\0' ? s->outcome.reason.text :
							status_text(s->status));
		return;
	}
	out->rcode = s->outcome.rcode;
	out->error_code = (uint16_t)s->outcome.error_code;
	out->at = (uint32_t)s->outcome.at;
	out->slot = s->slot;
	out->n_changed = (uint32_t)s->n_changed;
	out->reason = s->outcome.reason;
	out->n_warnings = (uint32_t)s->outcome.n_warnings;
	size_t kept = s->outcome.n_warnings;
	if (kept > OUTCOME_WARNINGS_MAX)
		kept = OUTCOME_WARNINGS_MAX;
	out->n_kept = (uint8_t)kept;
	memcpy(out->warnings, s->outcome.warnings,
	    kept * sizeof out->warnings[0]);
}

static void
send_answer(struct session *session, const struct answer *answer)
{
	uint8_t out[ANSWER_MAX];
	struct writer w = writer_make(out, sizeof out);

	answer_write(&w, answer);
	session_send(session, FRAME_OUTCOME, out, writer_len(&w));
}

/* Answer a request that the engine has returned, and free it. */
static void
answer_returned(struct session *session, struct pending *pending)
{
	struct answer answer;

	answer_fill(&answer, pending);
	send_answer(session, &answer);
	pending_destroy(pending);
}

static void
answer_all_in_flight(struct session *session)
{
	while (session->n_in_flight > 0)
		answer_returned(session, wait_for_returned(session));
}

bool
session_decide(struct session *session, struct pending *pending,
    struct json_message *out)
{
	struct answer answer;
	struct reason text;

	require(session->n_in_flight == 0);
	submit(session, pending);
	ensure(wait_for_returned(session) == pending);
	answer_fill(&answer, pending);
	if (answer.status != OK) {
		message_set_error(out, answer.status, answer.reason.text);
		return false;
	}
	if (answer.rcode == 0) {
		message_set_number(out, "slot", answer.slot);
		return true;
	}
	const enum error_code error_code = (enum error_code)answer.error_code;
	reason_set(&text, "%s [%s]",
	    answer.reason.text[0] != '\0' ? answer.reason.text :
					    error_code_text(error_code),
	    error_code_id(error_code));
	message_set_error(out, ERR_REFUSED, text.text);
	return false;
}

static enum status
on_request(struct session *session, struct blob payload)
{
	struct reader r = reader_make(payload.data, payload.len);
	struct pending *pending = pending_create();
	struct arena *arena = &pending->submission.arena;
	struct answer answer = { .status = OK };

	pending->tag = read_u32(&r);
	if (r.bad) {
		pending_destroy(pending);
		return ERR_MALFORMED;
	}
	pending->len = reader_left(&r);
	struct blob bytes = { arena_copy(arena, r.pos, pending->len),
		pending->len };
	answer.tag = pending->tag;
	answer.status = request_decode(arena, &pending->submission.request,
	    bytes, &answer.reason);
	if (answer.status == OK) {
		submit(session, pending);
		return OK;
	}
	if (answer.reason.text[0] == '\0')
		reason_set(&answer.reason, "%s", status_text(answer.status));
	send_answer(session, &answer);
	pending_destroy(pending);
	return OK;
}

/* --- input */

static bool
may_read_request(struct session *session)
{
	struct control *control = session->control;

	pthread_mutex_lock(&control->mutex);
	bool has_space = control->bytes_in_flight < REQUEST_BYTES_ALL;
	pthread_mutex_unlock(&control->mutex);
	return session->n_in_flight == 0 ||
	    (session->n_in_flight < REQUESTS_MAX && has_space);
}

/* Answer returned requests until the client sends something.
 * @return false if the client is gone or idle, or if e164d stops. */
static bool
wait_for_frame(struct session *session)
{
	int idle_s = session->control->only_reads ? READER_IDLE_S : IDLE_S;
	struct pending *pending;

	for (;;) {
		while ((pending = next_returned(session)) != NULL)
			answer_returned(session, pending);
		struct pollfd fds[] = { { session->wakeup, POLLIN, 0 },
			{ may_read_request(session) ? session->fd : -1, POLLIN,
			    0 } };
		int n = poll(fds, 2,
		    session->n_in_flight > 0 ? -1 : idle_s * 1000);
		if (n == 0 || session->is_closed ||
		    session->control->is_stopping)
			return false;
		if (fds[1].revents != 0)
			return true;
		wakeup_clear(session->wakeup);
	}
}

static bool
read_all(const struct session *session, uint8_t *to, size_t len)
{
	/* recv would wait for more data even if len is 0 */
	return len == 0 ||
	    recv(session->fd, to, len, MSG_WAITALL) == (ssize_t)len;
}

/*
 * Read a frame.
 * @param bytes out: holds the payload, to be given to free; NULL if the client
 * is gone.
 * @return OK; ERR_MALFORMED.
 */
static enum status
read_frame(const struct session *session, struct frame *out, uint8_t **bytes)
{
	uint8_t head[FRAME_HEAD];
	size_t used = 0;

	*bytes = NULL;
	if (!read_all(session, head, sizeof head))
		return OK;
	enum status status = frame_parse(out,
	    (struct blob){ head, sizeof head }, FRAME_REQUEST_MAX, &used);
	if (status != OK)
		return status;
	struct reader r = reader_make(head, sizeof head);
	size_t len = 4 + (size_t)read_u32(&r);
	uint8_t *data = xmalloc(len);
	memcpy(data, head, sizeof head);
	if (!read_all(session, data + sizeof head, len - sizeof head)) {
		sec_free(data);
		return OK;
	}
	*bytes = data;
	return frame_parse(out, (struct blob){ data, len }, FRAME_REQUEST_MAX,
	    &used);
}

static enum status
on_frame(struct session *session, const struct frame *frame)
{
	struct json_message *message = NULL;
	struct reason reason;

	if (frame->kind != FRAME_CALL && session->control->only_reads) {
		session_refuse_reader(session);
		return OK;
	}
	if (frame->kind == FRAME_REQUEST)
		return on_request(session, frame->payload);
	if (frame->kind != FRAME_CALL ||
	    message_decode(&message, frame->payload, &reason) != OK)
		return ERR_MALFORMED;
	answer_all_in_flight(session);
	session->control->call(session, message);
	message_destroy(message);
	return OK;
}

static void *
session_main(void *arg)
{
	struct session *session = arg;
	struct control *control = session->control;

	while (wait_for_frame(session)) {
		struct frame frame;
		uint8_t *bytes;
		enum status status = read_frame(session, &frame, &bytes);
		if (status == OK && bytes == NULL)
			break;
		if (status == OK)
			status = on_frame(session, &frame);
		sec_free(bytes);
		if (status != OK) {
			session_refuse(session, ERR_MALFORMED,
			    "this is not the protocol of the control socket");
			break;
		}
	}
	answer_all_in_flight(session);
	pthread_mutex_lock(&control->mutex);
	LIST_REMOVE(session, entry);
	control->n_sessions--;
	close(session->fd);
	close(session->wakeup);
	pthread_cond_signal(&control->session_ended);
	pthread_mutex_unlock(&control->mutex);
	free(session);
	return NULL;
}

void
session_start(struct control *control, int fd, uid_t uid)
{
	const struct timeval stall = {
		.tv_sec = control->only_reads ? READER_IDLE_S : STALL_S
	};
	struct session *session = xcalloc(1, sizeof *session);
	pthread_t thread;

	*session = (struct session){ .control = control,
		.fd = fd,
		.uid = uid,
		.wakeup = wakeup_open() };
	STAILQ_INIT(&session->returned);
	pthread_mutex_lock(&control->mutex);
	LIST_INSERT_HEAD(&control->sessions, session, entry);
	control->n_sessions++;
	pthread_mutex_unlock(&control->mutex);
	if (session->wakeup < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &stall, sizeof stall) ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &stall, sizeof stall) ||
	    thread_spawn(&thread, "session", session_main, session) != 0) {
		session->is_closed = true; /* session_main only cleans up */
		(void)session_main(session);
		return;
	}
	(void)pthread_detach(thread);
}
