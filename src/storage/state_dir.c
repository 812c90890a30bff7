/*
 * Creates, opens and locks state directories. Nothing is written to a directory until it is known
 * to be ours. A directory is "unfinished" while init, join or restore is still filling it: its
 * identity file is then named identity.new. Single-threaded.
 */
#include "storage/state_dir.h"

#include "base/sys/disk_space.h"
#include "base/sys/file.h"
#include "crypto/crypto.h"
#include "crypto/key_file.h"
#include "crypto/renewal.h"
#include "crypto/tls.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	STAT_BLOCK_LEN = 512,  /* bytes in the unit of st_blocks */
	NOISE_LEN = 32 * 1024, /* bytes per write when the ballast is filled */
};

static const char unfinished[] = "identity.new";
static const char *const no_names = NULL; /* an empty list */

char *
state_dir_file(char out[STATE_FILE_MAX], const struct state_dir *dir, const char *name)
{
	snprintf(out, STATE_FILE_MAX, "%s/%s", dir->path, name);
	return out;
}

bool
state_dir_is_content(const char *name)
{
	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0 && strcmp(name, "lost+found") != 0;
}

static bool
is_empty(const char *path)
{
	DIR *dir = opendir(path);
	bool has_content = false;

	if (dir == NULL)
		return errno == ENOENT;
	for (const struct dirent *entry; !has_content && (entry = readdir(dir)) != NULL;)
		has_content = state_dir_is_content(entry->d_name);
	closedir(dir);
	return !has_content;
}

/* Find the process that has locked a directory, from /proc/locks (proc(5)).
 * @return its pid, or 0 if it is unknown. */
static long
lock_holder(int fd)
{
	FILE *locks = fopen("/proc/locks", "re");
	struct stat info;
	char line[256];
	long holder = 0;

	if (locks == NULL)
		return 0;
	while (holder == 0 && fstat(fd, &info) == 0 && fgets(line, sizeof line, locks) != NULL) {
		uintmax_t inode;
		long pid;
		if (sscanf(line, "%*s FLOCK %*s %*s %ld %*x:%*x:%ju", &pid, &inode) == 2 &&
		    inode == info.st_ino)
			holder = pid;
	}
	fclose(locks);
	return holder;
}

static enum status
lock_without_writing(struct state_dir *dir, struct reason *reason)
{
	char holder[32] = "another process";

	int fd = open(dir->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0) {
		reason_set(reason, "%s: %s", dir->path, strerror(errno));
		return ERR_IO;
	}
	if (flock(fd, LOCK_EX | LOCK_NB) == 0) {
		dir->lock_fd = fd;
		return OK;
	}
	const long pid = lock_holder(fd);
	if (pid > 0)
		snprintf(holder, sizeof holder, "process %ld", pid);
	reason_set(reason, "%s is in use by %s: each e164d needs a state directory of its own",
	    dir->path, holder);
	close(fd);
	return ERR_LOCKED;
}

static enum status
lock_directory(struct state_dir *dir, struct reason *reason)
{
	if (faccessat(AT_FDCWD, dir->path, W_OK, AT_EACCESS) == 0)
		return lock_without_writing(dir, reason);
	reason_set(reason, "%s: %s%s", dir->path, strerror(errno),
	    errno == EROFS ? ": check the disk; under systemd, allow the directory with "
			     "ReadWritePaths= in 'systemctl edit e164d'" :
			     "");
	return ERR_IO;
}

static enum status
set_path(struct state_dir *dir, const char *path, struct reason *reason)
{
	size_t len = strlen(path);

	if (len == 0 || len >= sizeof dir->path) {
		reason_set(reason,
		    "the path of the state directory has %zu bytes, but must have 1 to %zu", len,
		    sizeof dir->path - 1);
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
	if (!state_dir_is_content(name) || strcmp(name, unfinished) == 0)
		return true;
	while (*kept != NULL && strcmp(name, *kept) != 0)
		kept++;
	return *kept != NULL;
}

/* Remove the files of an unfinished directory, except its identity and those
 * in `kept`. */
static enum status
remove_others(const struct state_dir *dir, const char *const *kept, struct reason *reason)
{
	DIR *open_dir = opendir(dir->path);
	const struct dirent *entry;
	char path[STATE_PATH_MAX + NAME_MAX + 1];
	int failed = open_dir == NULL ? -1 : 0;

	while (failed == 0 && (entry = readdir(open_dir)) != NULL) {
		if (is_kept(entry->d_name, kept))
			continue;
		snprintf(path, sizeof path, "%s/%s", dir->path, entry->d_name);
		failed = file_remove_tree(path);
	}
	if (failed != 0)
		reason_set(reason, "what an unfinished command left in %s cannot be removed: %s",
		    dir->path, strerror(errno));
	if (open_dir != NULL)
		closedir(open_dir);
	return failed == 0 ? OK : ERR_IO;
}

bool
state_dir_is_finished(const char *state)
{
	char path[STATE_FILE_MAX];

	snprintf(path, sizeof path, "%s/identity", state);
	return !file_is_missing(path);
}

void
state_dir_wait_unlocked(const char *path)
{
	const int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return;
	(void)flock(fd, LOCK_EX);
	close(fd);
}

/* Whether the directory has identity.new but no `identity`. If it has both, identity.new is only
 * left over from an attempt to replace `identity`. */
static bool
is_unfinished(const char *state)
{
	char path[STATE_FILE_MAX];

	snprintf(path, sizeof path, "%s/%s", state, unfinished);
	return access(path, F_OK) == 0 && !state_dir_is_finished(state);
}

static enum status
make_directory(const char *path, struct reason *reason)
{
	if (mkdir(path, 0700) == 0 || errno == EEXIST)
		return OK;
	const int error = errno;
	reason_set(reason, "cannot make %s: %s", path,
	    error == ENOENT ? "the directory above it does not exist, make it first" :
			      strerror(error));
	return error == ENOSPC ? ERR_FULL : ERR_IO;
}

/* Durably write the identity as identity.new, and set the directory's mode to 0700. The chmod may
 * fail with EPERM, which is ignored, because the directory may be a mounted volume that belongs to
 * root (state_owner.h). */
static enum status
mark_unfinished(const struct state_dir *dir, struct reason *reason)
{
	char text[IDENTITY_CAP];
	char path[STATE_FILE_MAX];
	const size_t len = identity_write(text, &dir->identity);

	state_dir_file(path, dir, unfinished);
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	errno = fd >= 0 ? ENOSPC : errno; /* a short write does not set errno */
	enum status status = fd >= 0 && write(fd, text, len) == (ssize_t)len &&
		fdatasync(fd) == 0 && (chmod(dir->path, 0700) == 0 || errno == EPERM) ?
	    OK :
	    file_error(reason, "write", path);
	if (fd >= 0)
		close(fd);
	return status == OK ? file_sync_directory(&file_ops_system, dir->path, reason) : status;
}

enum status
state_dir_set_identity(
    struct state_dir *dir, const struct identity *identity, struct reason *reason)
{
	char text[IDENTITY_CAP];
	char path[STATE_FILE_MAX];

	size_t len = identity_write(text, identity);
	enum status status = file_replace(
	    &file_ops_system, state_dir_file(path, dir, "identity"), text, len, reason);
	if (status == OK)
		dir->identity = *identity;
	return status;
}

/* Whether the file `name` in the directory contains exactly this identity. */
static bool
has_identity(const struct state_dir *dir, const char *name, const struct identity *identity)
{
	char file[STATE_FILE_MAX];
	char expected[IDENTITY_CAP];
	char text[IDENTITY_CAP];
	struct reason unused;
	size_t len = 0;

	return file_load(state_dir_file(file, dir, name), text, sizeof text, &len, &unused) == OK &&
	    len == identity_write(expected, identity) && memcmp(text, expected, len) == 0;
}

enum status
state_dir_resume(struct state_dir *out, const char *path, const struct identity *identity,
    const char *const *kept, struct reason *reason)
{
	enum status status = set_path(out, path, reason);
	if (status != OK)
		return status;
	if (!is_unfinished(path) || !has_identity(out, unfinished, identity)) {
		reason_set(reason, "%s holds no unfinished join to resume", path);
		return ERR_NOT_FOUND;
	}
	out->identity = *identity;
	status = lock_directory(out, reason);
	if (status != OK)
		return status;
	if (is_unfinished(path) && has_identity(out, unfinished, identity)) {
		status = remove_others(out, kept, reason);
	} else {
		reason_set(reason,
		    "another command has just created a state in %s: look at its result first",
		    path);
		status = ERR_EXISTS;
	}
	if (status != OK)
		state_dir_close(out);
	return status;
}

/* Fail if the directory belongs to a secondary, because a registrar must not use it. */
static enum status
check_not_secondary(const struct state_dir *dir, struct reason *reason)
{
	char file[STATE_FILE_MAX];

	if (state_dir_is_finished(dir->path) ||
	    access(state_dir_file(file, dir, STATE_SECONDARY_FILE), F_OK) != 0)
		return OK;
	reason_set(reason,
	    "%s is the state of a secondary: set 'primary' to run it as one, or choose "
	    "another directory for a registrar",
	    dir->path);
	return ERR_NOT_OURS;
}

/* Refuse a directory that is neither missing, nor empty, nor unfinished. */
static enum status
check_unused(const struct state_dir *dir, const struct identity *identity, struct reason *reason)
{
	char file[STATE_FILE_MAX];

	if (is_unfinished(dir->path) || is_empty(dir->path))
		return OK;
	if (has_identity(dir, "identity", identity)) {
		reason_set(reason, "%s has joined already, its state is in %s: start e164d",
		    identity->registrar, dir->path);
		return ERR_EXISTS;
	}
	if (access(state_dir_file(file, dir, "identity"), F_OK) == 0) {
		reason_set(reason,
		    "%s holds a registrar's state already; choose another directory, or empty "
		    "this one if the state is not needed",
		    dir->path);
		return ERR_EXISTS;
	}
	reason_set(reason,
	    "%s is not empty and holds no registrar's state; choose an empty or new directory",
	    dir->path);
	return ERR_NOT_OURS;
}

enum status
state_dir_create(
    struct state_dir *out, const char *path, const struct identity *identity, struct reason *reason)
{
	enum status status = set_path(out, path, reason);

	if (status == OK)
		status = check_not_secondary(out, reason);
	if (status == OK)
		status = check_unused(out, identity, reason);
	if (status == OK)
		status = make_directory(path, reason);
	if (status == OK)
		status = lock_directory(out, reason);
	if (status != OK)
		return status;
	/* Check again under the lock: another command may have won the race. */
	status = check_unused(out, identity, reason);
	/* Remove the files of an earlier attempt before writing the new identity. Otherwise, if
	 * this join is interrupted and resumed, it would mistake them for its own. */
	if (status == OK)
		status = remove_others(out, &no_names, reason);
	out->identity = *identity;
	if (status == OK)
		status = mark_unfinished(out, reason);
	if (status != OK)
		state_dir_close(out);
	return status;
}

enum status
state_dir_finish(const struct state_dir *dir, struct reason *reason)
{
	char from[STATE_FILE_MAX];
	char path[STATE_FILE_MAX];

	if (rename(state_dir_file(from, dir, unfinished), state_dir_file(path, dir, "identity")) !=
	    0) {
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

	if (remove_others(dir, &no_names, &unused) == OK)
		unlink(state_dir_file(path, dir, unfinished));
	state_dir_close(dir);
}

enum status
state_dir_open(
    struct state_dir *out, const char *path, const char *registrar, struct reason *reason)
{
	char text[IDENTITY_CAP];
	char file[STATE_FILE_MAX];
	size_t len = 0;

	enum status status = set_path(out, path, reason);
	if (status == OK)
		status = check_not_secondary(out, reason);
	if (status != OK)
		return status;
	if (is_unfinished(path)) {
		reason_set(reason,
		    "the 'e164ctl init', 'join' or 'backup restore' that made %s did not finish: "
		    "run the same command again",
		    path);
		return ERR_CORRUPT;
	}
	state_dir_file(file, out, "identity");
	status = file_load_or_advise(file, text, sizeof text - 1, &len, VITAL_FILE_ADVICE, reason);
	if (status == ERR_NOT_FOUND && is_empty(path)) {
		reason_set(reason,
		    "%s holds no registrar's state: run 'e164ctl init' for a new registry, "
		    "'e164ctl join' with an invitation to an existing cluster, or 'e164ctl backup "
		    "restore' if all its registrars are lost",
		    path);
		return ERR_NOT_FOUND;
	}
	if ((status == ERR_NOT_FOUND || status == ERR_TOO_LONG) && state_dir_is_gone(out)) {
		reason_set(
		    reason, "%s is not a state directory: it has no e164d identity file", path);
		return ERR_NOT_OURS;
	}
	if (status != OK)
		return status == ERR_NOT_FOUND ? ERR_CORRUPT : status;
	status = identity_read(&out->identity, text, len, file, reason);
	if (status != OK)
		return status;
	if (strcmp(out->identity.registrar, registrar) != 0) {
		reason_set(reason, "%s is the state of registrar '%s', not of '%s'", path,
		    out->identity.registrar, registrar);
		return ERR_NOT_OURS;
	}
	return lock_directory(out, reason);
}

enum status
state_dir_open_secondary(struct state_dir *out, const char *path, struct reason *reason)
{
	char file[STATE_FILE_MAX];
	enum status status = set_path(out, path, reason);

	if (status == OK && (state_dir_is_finished(path) || is_unfinished(path))) {
		reason_set(reason,
		    "%s is the state of a registrar: remove all 'primary' settings, or choose "
		    "another directory for a secondary",
		    path);
		return ERR_NOT_OURS;
	}
	if (status == OK)
		status = make_directory(path, reason);
	if (status != OK)
		return status;
	/* A saved copy can be served from a disk that has become read-only. */
	if (access(state_dir_file(file, out, STATE_SECONDARY_FILE), R_OK) == 0)
		return lock_without_writing(out, reason);
	return lock_directory(out, reason);
}

void
state_dir_mark_lost(struct state_dir *dir, const char *why)
{
	struct identity *identity = &dir->identity;
	struct reason unused;

	snprintf(identity->lost_vote_reason, sizeof identity->lost_vote_reason, "%.*s",
	    (int)strcspn(why, "\n"), why);
	(void)!state_dir_set_identity(dir, identity, &unused);
}

static enum status
load_own_key(struct hash *out, const struct state_dir *dir, struct reason *reason)
{
	char text[TLS_FILE_MAX];
	char path[STATE_FILE_MAX];

	enum status status = private_file_load(
	    text, sizeof text, state_dir_file(path, dir, "tls.pem"), VITAL_FILE_ADVICE, reason);
	if (status == OK && !tls_file_secret(out, text)) {
		reason_set(reason, "%s is corrupt; " VITAL_FILE_ADVICE, path);
		status = ERR_CORRUPT;
	}
	sec_wipe(text, sizeof text);
	return status;
}

/* Hash the private key, with a prefix for domain separation. */
static void
hash_own_key(struct hash *out, const struct hash *own, const uint8_t prefix[PEER_CLUSTER_LEN])
{
	uint8_t input[PEER_CLUSTER_LEN + HASH_LEN];

	memcpy(input, prefix, PEER_CLUSTER_LEN);
	memcpy(input + PEER_CLUSTER_LEN, own->bytes, HASH_LEN);
	hash_ops_sodium.blake2b(out, input, sizeof input);
	sec_wipe(input, sizeof input);
}

enum status
state_dir_secret(struct hash *out, const struct state_dir *dir, struct reason *reason)
{
	enum status status = load_own_key(out, dir, reason);
	if (status == OK)
		hash_own_key(out, out, dir->identity.cluster);
	return status;
}

void
state_dir_derive_wrapping_key(struct wrapping_key *out, const struct hash *own)
{
	static const uint8_t prefix[PEER_CLUSTER_LEN] = "e164d wrapping";
	struct hash seed;

	hash_own_key(&seed, own, prefix);
	wrapping_key_derive(out, &seed);
	sec_wipe(&seed, sizeof seed);
}

enum status
state_dir_wrapping_key(struct wrapping_key *out, const struct state_dir *dir, struct reason *reason)
{
	struct hash own;

	enum status status = load_own_key(&own, dir, reason);
	if (status == OK)
		state_dir_derive_wrapping_key(out, &own);
	sec_wipe(&own, sizeof own);
	return status;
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
	return disk_space_at(dir->path).free_bytes;
}

/* Whether a file of `len` bytes takes that much space on the disk. OpenZFS counts written blocks
 * only some seconds later, so a file also passes if it ends with data from fill_ballast. */
static bool
is_ballast_solid(const char *path, uint64_t len)
{
	struct stat info;
	uint8_t last = 0;

	if (stat(path, &info) != 0 || (uint64_t)info.st_size != len)
		return false;
	if ((uint64_t)info.st_blocks * STAT_BLOCK_LEN >= len)
		return true;
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	bool is_filled = pread(fd, &last, 1, (off_t)(len - 1)) == 1 && last != 0;
	close(fd);
	return is_filled;
}

/* Write random bytes, which the file system can neither compress nor deduplicate. The last byte
 * is never 0, so that it cannot be mistaken for a hole. */
static bool
fill_ballast(int fd, const char *path, uint64_t len)
{
	uint8_t noise[NOISE_LEN];

	for (uint64_t at = 0; at < len; at += sizeof noise) {
		const size_t n = len - at < sizeof noise ? (size_t)(len - at) : sizeof noise;
		sec_random(noise, n);
		noise[n - 1] |= 1;
		if (file_write_at(&file_ops_system, fd, path, noise, n, at, NULL) != OK)
			return false;
	}
	return true;
}

bool
state_dir_make_ballast(const struct state_dir *dir, uint64_t len)
{
	char path[STATE_FILE_MAX];

	state_dir_file(path, dir, "ballast");
	if (len == 0 || len > INT64_MAX)
		return false;
	if (is_ballast_solid(path, len))
		return true;
	const uint64_t free_bytes = state_dir_free(dir);
	if (free_bytes == DISK_SPACE_UNKNOWN || free_bytes / 2 < len)
		return false;
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;
	/* On OpenZFS, posix_fallocate succeeds but only makes a sparse file. */
	bool is_done = posix_fallocate(fd, 0, (off_t)len) == 0 &&
	    (is_ballast_solid(path, len) || fill_ballast(fd, path, len));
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
	if (state_dir_free(dir) < len && stat(path, &info) == 0 && (uint64_t)info.st_size > len / 2)
		(void)!truncate(path, (off_t)(len / 2));
}

void
state_dir_drop_ballast(const struct state_dir *dir)
{
	char path[STATE_FILE_MAX];

	unlink(state_dir_file(path, dir, "ballast"));
}
