/*
 * File helpers. A failed sync is reported and not retried: the caller decides
 * which data can no longer be trusted.
 */
#include "base/sys/file.h"

#include "base/sys/parallel_sync.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { REMOVE_FDS = 16 }; /* descriptors for removing a directory tree */

enum { PATH_CAP = 4096 }; /* bytes with NUL */

static int
system_open(const char *path, int flags, mode_t mode)
{
	return open(path, flags | O_CLOEXEC, mode);
}

const struct file_ops file_ops_system = {
	.open = system_open,
	.pread = pread,
	.pwrite = pwrite,
	.fdatasync = fdatasync,
	.sync_both = parallel_sync_files,
	.fsync = fsync,
	.ftruncate = ftruncate,
	.rename = rename,
	.unlink = unlink,
	.close = close,
};

bool
file_open_standard(void)
{
	for (int fd = 0; fd <= STDERR_FILENO; fd++) {
		/* open returns the lowest unused descriptor, which is fd */
		if (fcntl(fd, F_GETFD) < 0 && open("/dev/null", O_RDWR) != fd)
			return false;
	}
	return true;
}

enum status
file_error(struct reason *reason, const char *doing, const char *path)
{
	int error = errno;

	reason_set(reason, "cannot %s %s: %s", doing, path, strerror(error));
	switch (error) {
	case ENOSPC:
	case EDQUOT:
		return ERR_FULL;
	case EMFILE:
	case ENFILE:
	case ENOMEM:
		return ERR_BUSY;
	}
	return ERR_IO;
}

enum status
file_open_error(struct reason *reason, const char *path)
{
	bool is_missing = errno == ENOENT;
	enum status status = file_error(reason, "open", path);

	return is_missing ? ERR_NOT_FOUND : status;
}

enum status
file_read_error(struct reason *reason, const char *path)
{
	bool is_bad_sector = errno == EIO;
	enum status status = file_error(reason, "read", path);

	return is_bad_sector ? ERR_CORRUPT : status;
}

bool
file_is_missing(const char *path)
{
	return access(path, F_OK) != 0 && errno == ENOENT;
}

enum status
file_read_at(const struct file_ops *ops, int fd, const char *path, void *data, size_t len,
    uint64_t offset, size_t *got, struct reason *reason)
{
	uint8_t *to = data;
	size_t done = 0;

	while (done < len) {
		ssize_t n = ops->pread(fd, to + done, len - done, (off_t)(offset + done));
		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return file_read_error(reason, path);
		if (n == 0)
			break;
		done += (size_t)n;
	}
	*got = done;
	return OK;
}

enum status
file_write_at(const struct file_ops *ops, int fd, const char *path, const void *data, size_t len,
    uint64_t offset, struct reason *reason)
{
	const uint8_t *from = data;
	size_t done = 0;

	while (done < len) {
		ssize_t n = ops->pwrite(fd, from + done, len - done, (off_t)(offset + done));
		if (n < 0 && errno == EINTR)
			continue;
		if (n == 0)
			errno = EIO;
		if (n <= 0)
			return file_error(reason, "write", path);
		done += (size_t)n;
	}
	return OK;
}

/* The parent directory of a path. */
static enum status
directory_of(char out[PATH_CAP], const char *path, struct reason *reason)
{
	const char *slash = strrchr(path, '/');
	int n = 0;

	if (slash == NULL)
		n = snprintf(out, PATH_CAP, ".");
	else if (slash == path)
		n = snprintf(out, PATH_CAP, "/");
	else
		n = snprintf(out, PATH_CAP, "%.*s", (int)(slash - path), path);
	if (n < 0 || n >= PATH_CAP) {
		errno = ENAMETOOLONG;
		return file_error(reason, "use", path);
	}
	return OK;
}

enum status
file_sync(const struct file_ops *ops, int fd, const char *path, struct reason *reason)
{
	return ops->fdatasync(fd) == 0 ? OK : file_error(reason, "sync", path);
}

enum status
file_install(const struct file_ops *ops, int fd, const char *temporary, const char *path,
    struct reason *reason)
{
	char directory[PATH_CAP];

	enum status status = directory_of(directory, path, reason);
	if (status == OK)
		status = file_sync(ops, fd, temporary, reason);
	if (ops->close(fd) != 0 && status == OK)
		status = file_error(reason, "close", temporary);
	if (status == OK && ops->rename(temporary, path) != 0)
		status = file_error(reason, "rename to", path);
	if (status == OK)
		return file_sync_directory(ops, directory, reason);
	(void)ops->unlink(temporary);
	return status;
}

enum status
file_replace(const struct file_ops *ops, const char *path, const void *data, size_t len,
    struct reason *reason)
{
	char temporary[PATH_CAP];

	int n = snprintf(temporary, sizeof temporary, "%s.new", path);
	if (n < 0 || n >= PATH_CAP) {
		errno = ENAMETOOLONG;
		return file_error(reason, "use", path);
	}
	/* An interrupted attempt may have left the temporary file behind. */
	if (ops->unlink(temporary) != 0 && errno != ENOENT)
		return file_error(reason, "remove", temporary);
	int fd = ops->open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, 0600);
	if (fd < 0)
		return file_error(reason, "create", temporary);
	enum status status = file_write_at(ops, fd, temporary, data, len, 0, reason);
	if (status == OK)
		return file_install(ops, fd, temporary, path, reason);
	(void)ops->close(fd);
	(void)ops->unlink(temporary);
	return status;
}

enum status
file_load(const char *path, void *data, size_t cap, size_t *len, struct reason *reason)
{
	uint8_t beyond = 0;
	size_t got = 0;
	size_t more = 0;
	int fd = system_open(path, O_RDONLY, 0);

	if (fd < 0)
		return file_open_error(reason, path);
	enum status status = file_read_at(&file_ops_system, fd, path, data, cap, 0, &got, reason);
	if (status == OK)
		status = file_read_at(&file_ops_system, fd, path, &beyond, 1, cap, &more, reason);
	close(fd);
	if (status != OK)
		return status;
	if (more > 0) {
		reason_set(reason, "%s is longer than %zu bytes", path, cap);
		return ERR_TOO_LONG;
	}
	*len = got;
	return OK;
}

enum status
file_sync_directory(const struct file_ops *ops, const char *path, struct reason *reason)
{
	int fd = ops->open(path, O_RDONLY | O_DIRECTORY, 0);

	if (fd < 0)
		return file_error(reason, "open", path);
	enum status status = OK;
	if (ops->fsync(fd) != 0)
		status = file_error(reason, "sync", path);
	if (ops->close(fd) != 0 && status == OK)
		status = file_error(reason, "close", path);
	return status;
}

/* A user's name, or "uid 1000" if it has none. */
static void
name_user(struct reason *out, uid_t uid)
{
	const struct passwd *user = getpwuid(uid);

	if (user != NULL)
		reason_set(out, "%.60s", user->pw_name);
	else
		reason_set(out, "uid %u", (unsigned)uid);
}

enum status
file_check_owner(const char *path, struct reason *reason)
{
	struct stat info;
	struct reason owner;
	struct reason current_user;

	if (stat(path, &info) != 0)
		return OK;
	if ((info.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
		reason_set(reason,
		    "other users can write to %s: remove that access with 'chmod go-w', and check "
		    "that nothing was changed",
		    path);
		return ERR_REFUSED;
	}
	if (info.st_uid == geteuid())
		return OK;
	name_user(&owner, info.st_uid);
	name_user(&current_user, geteuid());
	reason_set(reason,
	    "%s belongs to user %s, but this program runs as %s: start it as %s, for example with "
	    "'sudo -u %s'",
	    path, owner.text, current_user.text, owner.text, owner.text);
	return ERR_REFUSED;
}

static int
remove_each(const char *path, const struct stat *info, int kind, struct FTW *at)
{
	(void)info;
	(void)kind;
	(void)at;
	return remove(path);
}

int
file_remove_tree(const char *path)
{
	return nftw(path, remove_each, REMOVE_FDS, FTW_DEPTH | FTW_PHYS);
}

const char *
file_find_program(char out[PATH_MAX], const char *name)
{
	static const char *const places[] = { ".", "../bin", "../sbin" };
	char self[PATH_MAX];
	char path[2 * PATH_MAX];
	struct stat info;

	if (realpath("/proc/self/exe", self) == NULL)
		return name;
	*strrchr(self, '/') = '\0';
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
		snprintf(path, sizeof path, "%s/%s/%s", self, places[i], name);
		if (realpath(path, out) != NULL && stat(out, &info) == 0 && S_ISREG(info.st_mode))
			return out;
	}
	return name;
}
