/*
 * Makes, opens and locks state directories. Writes nothing into a directory
 * before it is known to be ours. One thread.
 */
#include "state/state_dir.h"

#include "sec/hash.h"
#include "sec/sec.h"
#include "sys/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { REMOVE_FDS = 16 }; /* descriptors for removing a directory tree */

static const char unfinished[] = "unfinished";
static const char lost[] = "lost";
static const char *const no_names = NULL; /* an empty list */

char *
state_dir_file(char out[STATE_FILE_MAX], const struct state_dir *dir,
    const char *name)
{
	snprintf(out, STATE_FILE_MAX, "%s/%s", dir->path, name);
	return out;
}

/* A lock file does not count: a command makes it before anything else. */
static bool
is_empty(const char *path)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	unsigned n = 0;

	if (dir == NULL)
		return errno == ENOENT;
	while (n < 3 && (entry = readdir(dir)) != NULL)
		n += strcmp(entry->d_name, "lock") != 0;
	closedir(dir);
	return n <= 2; /* . and .. */
}

static enum status
take_lock(struct state_dir *dir, int flags, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	char owner[32] = "";

	state_dir_file(path, dir, "lock");
	int fd = open(path, O_RDWR | O_CLOEXEC | flags, 0600);
	if (fd < 0 && errno == EROFS) {
		reason_set(reason,
		    "%s: %s: check the disk; under systemd, allow the "
		    "directory with ReadWritePaths= in 'systemctl edit e164d'",
		    path, strerror(EROFS));
		return ERR_IO;
	}
	if (fd < 0) {
		reason_set(reason, "%s: %s", path, strerror(errno));
		if (errno == ENOSPC)
			return ERR_FULL;
		return errno == ENOENT ? ERR_DAMAGED : ERR_IO;
	}
	if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
		ssize_t n = pread(fd, owner, sizeof owner - 1, 0);
		owner[n > 0 ? n : 0] = '\0';
		owner[strcspn(owner, "\n")] = '\0';
		reason_set(reason,
		    "%s is in use by process %s: each registrar needs a state "
		    "directory of its own",
		    dir->path, owner[0] != '\0' ? owner : "(unknown)");
		close(fd);
		return ERR_LOCKED;
	}
	int len = snprintf(owner, sizeof owner, "%ld\n", (long)getpid());
	if (ftruncate(fd, 0) != 0 || pwrite(fd, owner, (size_t)len, 0) != len)
		owner[0] = '\0'; /* full disk: only the process id is missing */
	dir->lock_fd = fd;
	return OK;
}

static enum status
set_path(struct state_dir *dir, const char *path, struct reason *reason)
{
	size_t len = strlen(path);

	if (len == 0 || len >= sizeof dir->path) {
		reason_set(reason,
		    "the path of the state directory has %zu bytes, 1 to %zu "
		    "are allowed",
		    len, sizeof dir->path - 1);
		return ERR_TOO_LONG;
	}
	memset(dir, 0, sizeof *dir);
	dir->lock_fd = -1;
	memcpy(dir->path, path, len);
	return OK;
}

static bool
is_kept(const char *name, const char *const *kept)
{
	static const char *const always[] = { ".", "..", "lock", "identity",
		unfinished, NULL };

	for (const char *const *at = always; *at != NULL; at++) {
		if (strcmp(name, *at) == 0)
			return true;
	}
	while (*kept != NULL && strcmp(name, *kept) != 0)
		kept++;
	return *kept != NULL;
}

static int
remove_each(const char *path, const struct stat *info, int kind, struct FTW *at)
{
	(void)info;
	(void)kind;
	(void)at;
	return remove(path);
}

/* Remove the files of an unfinished directory, except identity, lock and those
 * in `kept`. */
static enum status
remove_others(const struct state_dir *dir, const char *const *kept,
    struct reason *reason)
{
	DIR *open_dir = opendir(dir->path);
	const struct dirent *entry;
	char path[STATE_PATH_MAX + NAME_MAX + 1];
	int failed = open_dir == NULL ? -1 : 0;

	while (failed == 0 && (entry = readdir(open_dir)) != NULL) {
		if (is_kept(entry->d_name, kept))
			continue;
		snprintf(path, sizeof path, "%s/%s", dir->path, entry->d_name);
		failed = nftw(path, remove_each, REMOVE_FDS,
		    FTW_DEPTH | FTW_PHYS);
	}
	if (failed != 0)
		reason_set(reason,
		    "what an unfinished command left in %s cannot be removed: "
		    "%s",
		    dir->path, strerror(errno));
	if (open_dir != NULL)
		closedir(open_dir);
	return failed == 0 ? OK : ERR_IO;
}

static bool
is_unfinished(const struct state_dir *dir)
{
	char path[STATE_FILE_MAX];

	return access(state_dir_file(path, dir, unfinished), F_OK) == 0;
}

static enum status
make_directory(const char *path, struct reason *reason)
{
	if (mkdir(path, 0700) == 0 || errno == EEXIST)
		return OK;
	const int error = errno;
	reason_set(reason, "cannot make %s: %s", path,
	    error == ENOENT ? "the directory above it does not exist, "
			      "make it first" :
			      strerror(error));
	return error == ENOSPC ? ERR_FULL : ERR_IO;
}

static enum status
mark_unfinished(const struct state_dir *dir, struct reason *reason)
{
	char path[STATE_FILE_MAX];

	state_dir_file(path, dir, unfinished);
	int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || chmod(dir->path, 0700) != 0) {
		reason_set(reason, "%s: %s", dir->path, strerror(errno));
		if (fd >= 0)
			close(fd);
		return errno == ENOSPC ? ERR_FULL : ERR_IO;
	}
	close(fd);
	return file_sync_directory(&file_ops_system, dir->path, reason);
}

enum status
state_dir_set_identity(struct state_dir *dir, const struct identity *identity,
    struct reason *reason)
{
	char text[IDENTITY_CAP];
	char path[STATE_FILE_MAX];

	size_t len = identity_write(text, identity);
	enum status status = file_replace(&file_ops_system,
	    state_dir_file(path, dir, "identity"), text, len, 0600, reason);
	if (status == OK)
		dir->identity = *identity;
	return status;
}

/* Whether the directory was made for this identity. */
static bool
has_identity(const struct state_dir *dir, const struct identity *identity)
{
	char file[STATE_FILE_MAX];
	char wanted[IDENTITY_CAP];
	char text[IDENTITY_CAP];
	struct reason unused;
	size_t len = 0;

	return file_load(state_dir_file(file, dir, "identity"), text,
		   sizeof text, &len, &unused) == OK &&
	    len == identity_write(wanted, identity) &&
	    memcmp(text, wanted, len) == 0;
}

enum status
state_dir_resume(struct state_dir *out, const char *path,
    const struct identity *identity, const char *const *kept,
    struct reason *reason)
{
	enum status status = set_path(out, path, reason);
	if (status != OK)
		return status;
	if (!is_unfinished(out) || !has_identity(out, identity)) {
		reason_set(reason, "%s holds no unfinished join to go on with",
		    path);
		return ERR_NOT_FOUND;
	}
	out->identity = *identity;
	status = take_lock(out, O_CREAT, reason);
	if (status != OK)
		return status;
	if (is_unfinished(out) && has_identity(out, identity)) {
		status = remove_others(out, kept, reason);
	} else {
		reason_set(reason,
		    "another command has just made a state in %s: look at its "
		    "result first",
		    path);
		status = ERR_EXISTS;
	}
	if (status != OK)
		state_dir_close(out);
	return status;
}

/* Refuse a directory that is neither missing, nor empty, nor unfinished. */
static enum status
check_unused(const struct state_dir *dir, const struct identity *identity,
    struct reason *reason)
{
	char file[STATE_FILE_MAX];

	if (is_unfinished(dir) || is_empty(dir->path))
		return OK;
	if (has_identity(dir, identity)) {
		reason_set(reason,
		    "%s has joined already, its state is in %s: start e164d",
		    identity->registrar, dir->path);
		return ERR_EXISTS;
	}
	if (access(state_dir_file(file, dir, "identity"), F_OK) == 0) {
		reason_set(reason,
		    "%s holds a registrar's state already; choose another "
		    "directory, or remove this one if the state is not needed",
		    dir->path);
		return ERR_EXISTS;
	}
	reason_set(reason,
	    "%s is not empty and holds no registrar's state; choose an empty "
	    "or new directory",
	    dir->path);
	return ERR_FOREIGN;
}

enum status
state_dir_create(struct state_dir *out, const char *path,
    const struct identity *identity, struct reason *reason)
{
	enum status status = set_path(out, path, reason);
	/* Look first: a foreign directory must not get a lock file. */
	if (status == OK)
		status = check_unused(out, identity, reason);
	if (status == OK)
		status = make_directory(path, reason);
	if (status == OK)
		status = take_lock(out, O_CREAT, reason);
	if (status != OK)
		return status;
	/* Look again: another command may have made a state meanwhile. */
	status = check_unused(out, identity, reason);
	if (status == OK)
		status = mark_unfinished(out, reason);
	if (status == OK)
		status = remove_others(out, &no_names, reason);
	if (status == OK)
		status = state_dir_set_identity(out, identity, reason);
	if (status != OK)
		state_dir_close(out);
	return status;
}

enum status
state_dir_finish(const struct state_dir *dir, struct reason *reason)
{
	char path[STATE_FILE_MAX];

	if (unlink(state_dir_file(path, dir, unfinished)) != 0) {
		reason_set(reason, "%s: %s", path, strerror(errno));
		return ERR_IO;
	}
	return file_sync_directory(&file_ops_system, dir->path, reason);
}

void
state_dir_discard(struct state_dir *dir)
{
	char path[STATE_FILE_MAX];
	struct reason unused;

	(void)!remove_others(dir, &no_names, &unused);
	unlink(state_dir_file(path, dir, "identity"));
	unlink(state_dir_file(path, dir, "lock"));
	unlink(state_dir_file(path, dir, unfinished));
	state_dir_close(dir);
}

enum status
state_dir_open(struct state_dir *out, const char *path, const char *registrar,
    struct reason *reason)
{
	char text[IDENTITY_CAP];
	char file[STATE_FILE_MAX];
	size_t len = 0;

	enum status status = set_path(out, path, reason);
	if (status != OK)
		return status;
	if (is_unfinished(out)) {
		reason_set(reason,
		    "the 'e164ctl init', 'join' or 'backup restore' that made "
		    "%s did not finish: run the same command again",
		    path);
		return ERR_DAMAGED;
	}
	state_dir_file(file, out, "identity");
	status = file_load(file, text, sizeof text - 1, &len, reason);
	if (status == ERR_NOT_FOUND && is_empty(path)) {
		reason_set(reason,
		    "%s holds no registrar's state: run 'e164ctl init' for a "
		    "new "
		    "group, or 'e164ctl join' with an invitation to an "
		    "existing "
		    "one",
		    path);
		return ERR_NOT_FOUND;
	}
	if (status == ERR_NOT_FOUND || status == ERR_TOO_LONG) {
		reason_set(reason,
		    "%s is not a state directory: it has no identity file of "
		    "e164d",
		    path);
		return ERR_FOREIGN;
	}
	if (status != OK)
		return status;
	status = identity_read(&out->identity, text, len, file, reason);
	if (status != OK)
		return status;
	if (strcmp(out->identity.registrar, registrar) != 0) {
		reason_set(reason,
		    "%s is the state of registrar '%s', the settings say '%s'",
		    path, out->identity.registrar, registrar);
		return ERR_FOREIGN;
	}
	/* Make a missing lock file again: the store has a lock of its own. */
	return take_lock(out, O_CREAT, reason);
}

void
state_dir_mark_lost(const struct state_dir *dir, const char *why)
{
	char path[STATE_FILE_MAX];
	struct reason unused;

	(void)!file_replace(&file_ops_system, state_dir_file(path, dir, lost),
	    why, strlen(why), 0600, &unused);
}

enum status
state_dir_check_lost(const struct state_dir *dir, struct reason *reason)
{
	char path[STATE_FILE_MAX];
	char why[sizeof reason->text];
	size_t len = 0;

	enum status status = file_load(state_dir_file(path, dir, lost), why,
	    sizeof why, &len, reason);
	if (status == ERR_NOT_FOUND)
		return OK;
	if (status == OK) {
		reason_set(reason, "%.*s", (int)len, why);
		status = ERR_STATE_LOST;
	}
	return status;
}

enum status
state_dir_secret(struct hash *out, const struct state_dir *dir,
    struct reason *reason)
{
	uint8_t text[PEER_GROUP_LEN + 16 * 1024]; /* group and key */
	char path[STATE_FILE_MAX];
	size_t len = 0;

	memcpy(text, dir->identity.group, PEER_GROUP_LEN);
	enum status status = file_load(state_dir_file(path, dir, "tls.pem"),
	    text + PEER_GROUP_LEN, sizeof text - PEER_GROUP_LEN, &len, reason);
	if (status == OK)
		hash_ops_sodium.blake2b(out, text, PEER_GROUP_LEN + len);
	sec_wipe(text, sizeof text);
	return status;
}

enum status
state_dir_unmark_lost(const struct state_dir *dir, struct reason *reason)
{
	char path[STATE_FILE_MAX];

	if (unlink(state_dir_file(path, dir, lost)) != 0 && errno != ENOENT) {
		reason_set(reason, "cannot remove %s: %s", path,
		    strerror(errno));
		return ERR_IO;
	}
	return file_sync_directory(&file_ops_system, dir->path, reason);
}

void
state_dir_close(struct state_dir *dir)
{
	if (dir->lock_fd >= 0)
		close(dir->lock_fd);
	dir->lock_fd = -1;
}

bool
state_dir_is_gone(const struct state_dir *dir)
{
	char path[STATE_FILE_MAX];

	return file_is_missing(state_dir_file(path, dir, "journal"));
}

uint64_t
state_dir_free(const struct state_dir *dir)
{
	struct statvfs info;

	if (statvfs(dir->path, &info) != 0)
		return UINT64_MAX;
	return (uint64_t)info.f_bavail * (uint64_t)info.f_frsize;
}

bool
state_dir_make_ballast(const struct state_dir *dir, uint64_t len)
{
	char path[STATE_FILE_MAX];
	struct stat info;

	state_dir_file(path, dir, "ballast");
	if (len == 0 || len > INT64_MAX)
		return false;
	bool is_there = stat(path, &info) == 0;
	if (is_there && (uint64_t)info.st_size == len)
		return true;
	if (state_dir_free(dir) / 2 < len)
		return false;
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;
	bool is_done = posix_fallocate(fd, 0, (off_t)len) == 0;
	close(fd);
	if (!is_done)
		unlink(path);
	return is_done;
}

void
state_dir_halve_ballast(const struct state_dir *dir, uint64_t len)
{
	char path[STATE_FILE_MAX];
	struct stat info;

	state_dir_file(path, dir, "ballast");
	if (state_dir_free(dir) < len && stat(path, &info) == 0 &&
	    (uint64_t)info.st_size > len / 2)
		(void)!truncate(path, (off_t)(len / 2));
}

void
state_dir_drop_ballast(const struct state_dir *dir)
{
	char path[STATE_FILE_MAX];

	unlink(state_dir_file(path, dir, "ballast"));
}
