/*
 * Creates the Unix socket through which the operator calls the API, and finds out which user a
 * client runs as.
 */
#include "http/internal.h"

#include "serving/no_engine.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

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
	if (mkdir(dir, 0755) == 0 ||
	    (errno == EEXIST && stat(dir, &info) == 0 && S_ISDIR(info.st_mode)))
		return OK;
	reason_set(
	    reason, "cannot make the directory %s of the control socket: %s", dir, strerror(errno));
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
		    "%s exists and is not a socket; move it away, or set another path below "
		    "'listen:'",
		    path);
		return ERR_EXISTS;
	}
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0) {
		reason_set(reason, "cannot make a socket: %s", strerror(errno));
		return ERR_IO;
	}
	int result = connect(fd, (const struct sockaddr *)address, sizeof *address);
	int error = errno;
	close(fd);
	if (result == 0 || error != ECONNREFUSED) {
		reason_set(reason,
		    "another process listens on the control socket %s; is e164d running already?",
		    path);
		return ERR_LOCKED;
	}
	if (unlink(path) == 0)
		return OK;
	reason_set(reason, "cannot remove the old control socket %s: %s", path, strerror(errno));
	return ERR_IO;
}

enum status
control_socket_open(int *out, const char *path, struct reason *reason)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	if (strlen(path) >= sizeof address.sun_path) {
		reason_set(reason, "the path of the control socket is too long: %s", path);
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
	/* Call fchmod before bind, so that there is no moment at which another user can connect. */
	if (fchmod(fd, 0600) != 0 || bind(fd, (struct sockaddr *)&address, sizeof address) != 0 ||
	    chmod(path, 0600) != 0 || listen(fd, HTTP_SOCKET_CLIENTS_MAX) != 0) {
		reason_set(reason, "cannot open the control socket %s: %s", path, strerror(errno));
		close(fd);
		return ERR_IO;
	}
	*out = fd;
	return OK;
}

uid_t
control_socket_uid(int fd)
{
	struct ucred peer;
	socklen_t len = sizeof peer;

	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) == 0 ? peer.uid : (uid_t)-1;
}
