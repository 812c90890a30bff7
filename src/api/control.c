/*
 * The listening side of the control socket: makes the socket, accepts clients
 * and checks which user they run as.
 */
#include "api/internal.h"

#include "base/sys/log.h"
#include "base/sys/duration.h"
#include "base/sys/thread.h"
#include "base/xalloc.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { ACCEPT_RETRY_MS = 100 }; /* after accept has failed */

/* --- the socket */

static enum status
make_directory(const char *path, struct reason *reason)
{
	char dir[CONF_PATH_MAX];
	struct stat info;

	snprintf(dir, sizeof dir, "%s", path);
	char *slash = strrchr(dir, '/');
	if (slash == NULL || slash == dir)
		return OK;
	*slash = '\0';
	/* chmod, because the umask must not keep readers from their socket */
	if ((mkdir(dir, 0755) == 0 && chmod(dir, 0755) == 0) ||
	    (errno == EEXIST && stat(dir, &info) == 0 && S_ISDIR(info.st_mode)))
		return OK;
	reason_set(reason,
	    "cannot make the directory %s of the control socket: %s", dir,
	    strerror(errno));
	return ERR_IO;
}

/* Remove the socket of a process that has ended. */
static enum status
remove_stale(const struct sockaddr_un *address, struct reason *reason)
{
	const char *path = address->sun_path;
	struct stat info;

	if (lstat(path, &info) != 0)
		return OK;
	if (!S_ISSOCK(info.st_mode)) {
		reason_set(reason,
		    "%s exists and is not a socket; move it away, or set "
		    "another path below 'listen:'",
		    path);
		return ERR_EXISTS;
	}
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0) {
		reason_set(reason, "cannot make a socket: %s", strerror(errno));
		return ERR_IO;
	}
	int result = connect(fd, (const struct sockaddr *)address,
	    sizeof *address);
	int error = errno;
	close(fd);
	if (result == 0 || error != ECONNREFUSED) {
		reason_set(reason,
		    "another process listens on the control socket %s; is "
		    "e164d running already?",
		    path);
		return ERR_LOCKED;
	}
	if (unlink(path) == 0)
		return OK;
	reason_set(reason, "cannot remove the old control socket %s: %s", path,
	    strerror(errno));
	return ERR_IO;
}

static enum status
open_listener(int *out, const char *path, mode_t mode, struct reason *reason)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	if (strlen(path) >= sizeof address.sun_path) {
		reason_set(reason,
		    "the path of the control socket is too long: %s", path);
		return ERR_IO;
	}
	memcpy(address.sun_path, path, strlen(path));
	enum status status = make_directory(path, reason);
	if (status == OK)
		status = remove_stale(&address, reason);
	if (status != OK)
		return status;
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0) {
		reason_set(reason, "cannot make a socket: %s", strerror(errno));
		return ERR_IO;
	}
	/* fchmod comes before bind, so that no other user can ever connect */
	if (fchmod(fd, 0600) != 0 ||
	    bind(fd, (struct sockaddr *)&address, sizeof address) != 0 ||
	    chmod(path, mode) != 0 || listen(fd, SESSIONS_MAX) != 0) {
		reason_set(reason, "cannot open the control socket %s: %s",
		    path, strerror(errno));
		close(fd);
		return ERR_IO;
	}
	*out = fd;
	return OK;
}

/* --- accepting */

/* Send an error and close the connection. */
static void
refuse_client(int fd, const char *text)
{
	uint8_t head[FRAME_HEAD];
	size_t len = 0;
	struct json_message *message = message_create();

	message_set_error(message, ERR_REFUSED, text);
	char *json = message_encode(message, &len);
	frame_head(head, FRAME_REPLY, len);
	/* the buffer of a new socket has space for all of it */
	if (send(fd, head, sizeof head, MSG_NOSIGNAL | MSG_MORE) > 0)
		(void)!send(fd, json, len, MSG_NOSIGNAL);
	free(json);
	message_destroy(message);
	close(fd);
}

static void
on_client(struct control *control, int fd)
{
	struct ucred peer = { .uid = (uid_t)-1 };
	socklen_t len = sizeof peer;

	pthread_mutex_lock(&control->mutex);
	unsigned n_sessions = control->n_sessions;
	pthread_mutex_unlock(&control->mutex);
	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) != 0 ||
	    (!control->only_reads && peer.uid != 0 && peer.uid != geteuid())) {
		const struct log_field fields[] = { log_number("uid", peer.uid),
			log_number("own_uid", geteuid()) };
		log_event(LOG_CONTROL_REFUSED, LOG_FIELDS(fields));
		refuse_client(fd,
		    "only root and the user of e164d may use the control "
		    "socket");
	} else if (n_sessions >= SESSIONS_MAX) {
		const struct log_field fields[] = { log_number("clients",
		    n_sessions) };
		log_event(control->only_reads ? LOG_STATUS_FULL :
						LOG_CONTROL_FULL,
		    LOG_FIELDS(fields));
		refuse_client(fd,
		    "the socket has too many clients; try again later");
	} else {
		session_start(control, fd, peer.uid);
	}
}

int
control_listener(const struct control *control)
{
	return control != NULL ? control->listener : -1;
}

void
control_accept(struct control *control)
{
	int fd = accept4(control->listener, NULL, NULL, SOCK_CLOEXEC);

	if (fd >= 0) {
		fd_exhaustion_succeeded(&control->exhaustion);
		on_client(control, fd);
	} else if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
		/* no file descriptor is free */
		fd_exhaustion_failed(&control->exhaustion, errno);
		duration_sleep(ACCEPT_RETRY_MS);
	}
}

/* --- start and stop */

static enum status
start(struct control **out, const struct conf *conf, struct service *service,
    bool only_reads, struct reason *reason)
{
	struct control *control = xcalloc(1, sizeof *control);

	control->conf = conf;
	control->service = service;
	control->call = session_call;
	control->only_reads = only_reads;
	control->exhaustion.listener = "the control socket";
	snprintf(control->path, sizeof control->path, "%s",
	    only_reads ? conf->status : conf->control);
	if (!only_reads)
		control->path[strlen(control->path) - 1] = '~';
	enum status status = open_listener(&control->listener, control->path,
	    only_reads ? 0660 : 0600, reason);
	if (status != OK) {
		free(control);
		return status;
	}
	pthread_mutex_init(&control->mutex, NULL);
	duration_cond_init(&control->session_ended);
	*out = control;
	return OK;
}

enum status
control_start(struct control **out, const struct conf *conf,
    struct service *service, struct reason *reason)
{
	return start(out, conf, service, false, reason);
}

enum status
control_start_status(struct control **out, const struct conf *conf,
    struct service *service, struct reason *reason)
{
	return start(out, conf, service, true, reason);
}

void
control_stop(struct control *control)
{
	const struct timespec until = duration_deadline(DRAIN_MS);
	struct session *session;
	int rc = 0;

	control->is_stopping = true;
	(void)shutdown(control->listener, SHUT_RDWR);
	pthread_mutex_lock(&control->mutex);
	LIST_FOREACH(session, &control->sessions, entry)
		wakeup_signal(session->wakeup);
	while (control->n_sessions > 0 && rc == 0)
		rc = pthread_cond_timedwait(&control->session_ended,
		    &control->mutex, &until);
	/* clients that have not read their last answer are cut off */
	LIST_FOREACH(session, &control->sessions, entry)
		(void)shutdown(session->fd, SHUT_RDWR);
	while (control->n_sessions > 0)
		pthread_cond_wait(&control->session_ended, &control->mutex);
	pthread_mutex_unlock(&control->mutex);
	close(control->listener);
	(void)unlink(control->path);
	pthread_cond_destroy(&control->session_ended);
	pthread_mutex_destroy(&control->mutex);
	free(control);
}
