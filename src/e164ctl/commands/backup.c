/* The commands `backup`, `backup verify` and `backup rekey`. */
#include "e164ctl/client/backup_dir.h"

#include "base/encoding.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/sys/file.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "e164ctl/client/rest.h"
#include "model/backup_key.h"
#include "storage/backup_verify.h"
#include "storage/store/zstd_file.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* This many valid backups are kept, however old they are. */
enum { RETAINED = 3 };

/* A backup's file name has the time in seconds. If the name is taken, try again after this long. */
enum { NAME_WAIT_MS = 100 };

static enum status
become_owner(const struct backup_dir *dir, const char *state, struct reason *reason)
{
	struct stat state_info;
	struct stat info;

	if (geteuid() != 0 || fstat(dir->lock_fd, &info) != 0 || stat(state, &state_info) != 0 ||
	    info.st_uid == 0 || info.st_uid != state_info.st_uid)
		return OK;
	if (setgroups(0, NULL) != 0 || setgid(state_info.st_gid) != 0 || setuid(info.st_uid) != 0)
		return file_error(reason, "become the owner of", dir->path);
	return OK;
}

static enum status
lock_directory(struct backup_dir *dir, const char *state, struct reason *reason)
{
	dir->lock_fd = open(dir->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir->lock_fd < 0)
		return file_error(reason, "open", dir->path);
	if (flock(dir->lock_fd, LOCK_EX | LOCK_NB) != 0) {
		reason_set(reason, "another backup uses %.300s: wait for it to finish", dir->path);
		return ERR_LOCKED;
	}
	return become_owner(dir, state, reason);
}

/* Make a name such as 2027-02-18T031500Z-slot4711.backup that no file has. */
static const char *
new_path(struct backup_dir *dir, uint64_t slot)
{
	char time[TIME_TEXT];
	char name[TIME_TEXT + 40];

	for (;; duration_sleep(NAME_WAIT_MS)) {
		time_format(time, clock_wall_ms());
		snprintf(name, sizeof name, "%.13s%.2s%.3s-slot%" PRIu64 ".backup", time, time + 14,
		    time + 17, slot);
		const char *path = backup_dir_path(dir, name);
		if (access(path, F_OK) != 0)
			return path;
	}
}

/* The state of a download from POST /v1/backup into a file. The body is a sequence of pieces
 * (storage/backup_file.h), each of which begins with a length of 4 bytes. */
struct download {
	struct zstd_file_writer *file; /* NULL once the file is complete */
	uint8_t *rest;                 /* bytes of a piece that is still incomplete */
	size_t len;
	enum status status;
	struct reason *reason;
	uint64_t n_received; /* bytes */
	struct progress progress;
};

/* Return the length of the first piece in `bytes`. Return 0 if more bytes are needed to tell, or
 * if the registrar has sent an error in place of a piece. */
static size_t
piece_len(const uint8_t *bytes, size_t len)
{
	struct reader r = reader_make(bytes, len);
	const uint32_t block_len = read_u32(&r);

	if (r.bad || block_len == UINT32_MAX)
		return 0;
	return 4 + (block_len > 0 ? (size_t)block_len : SNAPSHOT_HEADER_LEN);
}

static bool
on_data(void *arg, struct blob bytes)
{
	struct download *download = arg;
	size_t at = 0;
	size_t len;

	download->rest = xrealloc(download->rest, download->len + bytes.len + 1);
	memcpy(download->rest + download->len, bytes.data, bytes.len);
	download->len += bytes.len;
	download->n_received += bytes.len;
	progress_show(&download->progress, download->n_received >> 20, 0, 0);
	while (download->status == OK &&
	    (len = piece_len(download->rest + at, download->len - at)) > 0 &&
	    len <= download->len - at) {
		download->status = backup_file_put(
		    &download->file, (struct blob){ download->rest + at, len }, download->reason);
		at += len;
	}
	download->len -= at;
	memmove(download->rest, download->rest + at, download->len);
	return download->status == OK;
}

/* Check that the backups in the directory belong to this registry, and fetch the registrar's time
 * and retention period. */
static enum status
ask_registrar(struct backup_dir *dir, const struct tool *tool, struct reason *reason)
{
	json_t *status = NULL;
	json_t *clock = NULL;

	enum status result = rest_try(tool, &status, "GET", NULL, "/v1/status", reason);
	if (result == OK)
		result = backup_dir_check(
		    dir, strtoull(rest_text(status, "registry"), NULL, 16), reason);
	if (result == OK)
		result = rest_try(tool, &clock, "GET", NULL, "/v1/clock", reason);
	dir->clock_ms = rest_number(clock, "time_ms");
	dir->retention_s = rest_number(status, "retention_s");
	json_decref(status);
	json_decref(clock);
	return result;
}

static enum status
fetch(struct backup_dir *dir, const struct tool *tool, const char *path, struct reason *reason)
{
	struct download download = { .reason = reason };
	struct rest_call call = { .method = "POST",
		.path = "/v1/backup",
		.accept = "application/octet-stream",
		.is_quiet = true,
		.data = on_data,
		.arg = &download };

	enum status status = ask_registrar(dir, tool, reason);
	if (status == OK)
		status = backup_file_create(&download.file, path, reason);
	if (status != OK)
		return status;
	call.query = json_pack("{sI}", "made_s", (json_int_t)(clock_wall_ms() / 1000));
	progress_start_bar(&download.progress, "MiB");
	(void)rest_run(tool, &call);
	progress_clear(&download.progress);
	if (download.file != NULL)
		zstd_file_discard(download.file);
	if (download.file != NULL && download.status == OK) {
		download.status = ERR_IO;
		if (download.len > 4 && piece_len(download.rest, 4) == 0)
			reason_set(
			    reason, "%.*s", (int)download.len - 4, (const char *)download.rest + 4);
		else
			reason_set(reason, "the backup is incomplete: %.400s", call.error);
	}
	json_decref(call.answer);
	free(download.rest);
	return download.status;
}

/*
 * Fetch a backup from the running registrar, verify its checksum, and add it to the list. The
 * directory stays locked until backup_dir_close. If the process runs as root, and the directory
 * belongs to the owner of the state directory, the process becomes that user, so that the nightly
 * backup can read the file.
 * @param out the new entry of the list.
 * @return OK once the backup is safely on disk; ERR_LOCKED if another backup is using the
 * directory; or an error of backup_dir_check, rest_try or backup_file_put. All errors set reason.
 */
static enum status
add_backup(struct backup_dir *dir, const struct tool *tool, const struct backup **out,
    struct reason *reason)
{
	/* The download always has this name, so it replaces any file that a killed run has left. */
	const char *unverified = backup_dir_path(dir, "e164d-unverified");
	struct backup backup = { .path = unverified };

	enum status status = lock_directory(dir, tool->conf->state, reason);
	if (status != OK)
		return status;
	status = fetch(dir, tool, unverified, reason);
	if (status == OK)
		status = backup_file_read(unverified, NULL, NULL, reason);
	if (status == OK)
		status = backup_read_header(&backup, reason);
	if (status == OK) {
		backup.path = new_path(dir, backup.header.at.slot);
		if (rename(unverified, backup.path) != 0)
			status = file_error(reason, "rename", unverified);
	}
	if (status != OK) {
		(void)unlink(unverified);
		return status;
	}
	*out = backup_dir_insert(dir, backup);
	return file_sync_directory(&file_ops_system, dir->path, reason);
}

static void
print_backup(const struct backup *backup)
{
	const struct snapshot_header *header = &backup->header;
	char zone[NAME_TEXT_MAX];
	char time[TIME_TEXT];

	printf("%s: good: %s at %s, %" PRIu64 " names, slot %" PRIu64 ", registry %016" PRIx64
	       ", key %016" PRIx64 "\n",
	    backup->path, dname_format(zone, sizeof zone, &header->zone),
	    time_format(time, 1000 * header->made_s), header->at.n_nodes, header->at.slot,
	    header->registry, header->key_id);
	backup_warn(backup);
}

/* A link such as latest.backup is a second name, not a second backup. */
static bool
is_link(const char *path)
{
	struct stat info;

	return lstat(path, &info) == 0 && S_ISLNK(info.st_mode);
}

/*
 * Remove expired backups. The RETAINED newest ones that pass verification are always kept, and so
 * is the one just made.
 *
 * A backup expires after the registrar's retention period. Its age is measured from the earliest of
 * these times: the registrar's clock, and the creation times of the backups that are always kept.
 * That way, a clock that jumps ahead removes nothing early. If the period is not known, nothing
 * expires.
 */
static enum status
remove_expired(const struct backup_dir *dir, const struct backup *made, struct reason *reason)
{
	uint64_t now_s = made->header.made_s;
	unsigned n_kept = 0;

	if (dir->clock_ms / 1000 < now_s)
		now_s = dir->clock_ms / 1000;
	for (const struct backup *backup = dir->backups; backup != NULL; backup = backup->next) {
		const uint64_t made_s = backup->header.made_s;
		struct reason why = { "" };
		if (is_link(backup->path))
			continue;
		if (backup == made) {
			n_kept++;
		} else if (n_kept < RETAINED || backup->status != OK) {
			if (backup->status == OK &&
			    backup_file_read(backup->path, NULL, NULL, &why) == OK) {
				n_kept++;
				now_s = made_s < now_s ? made_s : now_s;
			} else
				fprintf(stderr,
				    "warning: %s cannot be restored: see 'e164ctl backup verify'\n",
				    backup->path);
		} else if (dir->retention_s > 0 && made_s + dir->retention_s < now_s) {
			if (unlink(backup->path) != 0 && errno != ENOENT)
				return file_error(reason, "remove", backup->path);
			fprintf(
			    stderr, "removed %s: older than the retention period\n", backup->path);
		}
	}
	return OK;
}

static enum status
back_up(const struct tool *tool, struct backup_dir *dir, struct reason *reason)
{
	if (dir->is_one_file) {
		reason_set(reason, "%.300s is a file: name a directory", dir->backups->path);
		return ERR_BAD_VALUE;
	}
	const struct backup *made = NULL;
	enum status status = add_backup(dir, tool, &made, reason);
	if (status != OK)
		return status;
	print_backup(made);
	if (dir->backups->header.at.slot > made->header.at.slot)
		fprintf(stderr,
		    "warning: %s has a higher slot, and a restore from this directory takes it: "
		    "this registrar lags, or that backup comes from an abandoned recovery\n",
		    dir->backups->path);
	const struct backup *before = made->next;
	if (before != NULL && before->status == OK && before->header.key_id != made->header.key_id)
		fprintf(stderr,
		    "warning: the key for backups has changed from %016" PRIx64 " to %016" PRIx64
		    ": if you lack the new private key, run 'e164ctl backup rekey'\n",
		    before->header.key_id, made->header.key_id);
	status = remove_expired(dir, made, reason);
	if (status != OK)
		return status;
	/* Tell the registrar, because monitoring reports the age of the last backup. */
	return rest_try(tool, NULL, "PUT",
	    json_pack("{sI}", "slot", (json_int_t)made->header.at.slot), "/v1/backup/last", reason);
}

int
run_backup(const struct tool *tool)
{
	const char *path = tool->args[0];
	struct reason reason = { "" };
	struct backup_dir dir;

	if (!tool_expect(tool, 1, 1, "a directory"))
		return EXIT_USAGE;
	if (mkdir(path, 0700) != 0 && errno != EEXIST)
		return tool_fail(file_error(&reason, "make", path), &reason);
	enum status status = backup_dir_open(&dir, path, &reason);
	if (status == OK)
		status = back_up(tool, &dir, &reason);
	backup_dir_close(&dir);
	return status == OK ? EXIT_DONE : tool_fail(status, &reason);
}

/* Verify a backup, or all backups in a directory.
 * @param key the private key, or NULL to verify only the checksums.
 * @return the exit code. */
static int
verify_all(const char *path, const struct envelope_key *key)
{
	struct reason reason = { "" };
	struct backup_dir dir;
	int code = EXIT_DONE;

	enum status status = backup_dir_open(&dir, path, &reason);
	if (status == OK && dir.backups == NULL) {
		reason_set(&reason, "%.300s has no backups", path);
		status = ERR_NOT_FOUND;
	}
	for (struct backup *backup = dir.backups; backup != NULL && status == OK;
	    backup = backup->next) {
		enum status result = backup_read_header(backup, &reason);
		if (result == OK)
			result = backup_verify(backup->path, key, &reason);
		if (result == OK)
			print_backup(backup);
		else
			code = tool_fail(result, &reason);
	}
	backup_dir_close(&dir);
	return status == OK ? code : tool_fail(status, &reason);
}

int
run_backup_verify(const struct tool *tool)
{
	const char *key_path = tool_value(tool, "private-key");
	struct reason reason = { "" };
	struct envelope_key key;

	if (!tool_expect(tool, 1, 1, "a backup, or a directory of backups"))
		return EXIT_USAGE;
	if (key_path == NULL)
		return verify_all(tool->args[0], NULL);
	enum status status = envelope_key_load(&key, key_path, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	const int code = verify_all(tool->args[0], &key);
	sec_wipe(&key, sizeof key);
	return code;
}

/* Write the private key to disk before sending the public one. Otherwise a crash could leave the
 * cluster encrypting backups to a key that nobody has. */
int
run_backup_rekey(const struct tool *tool)
{
	const char *path = tool->args[0];
	struct reason reason = { "" };
	uint8_t key[BACKUP_KEY_LEN] = { 0 };
	char hex[2 * BACKUP_KEY_LEN + 1];

	if (!tool_expect(tool, 1, 1, "a file for the new private key"))
		return EXIT_USAGE;
	/* Make a harmless call first, so that no key file is left behind if the registrar is not
	 * running or we are not its operator. */
	enum status status = rest_try(tool, NULL, "GET", NULL, "/v1/scrub", &reason);
	if (status == OK)
		status = envelope_key_create(key, path, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	hex_format(hex, key, sizeof key);
	status = rest_try(
	    tool, NULL, "PUT", json_pack("{ss}", "public_key", hex), "/v1/backup/key", &reason);
	if (status != OK) {
		fprintf(stderr,
		    "keep %s until a later 'backup rekey' has succeeded: the cluster may still "
		    "adopt this key\n",
		    path);
		return tool_fail(status, &reason);
	}
	printf("new backups are encrypted to key %016" PRIx64 "\n"
	       "its private key is in %s: move it off this machine, and make a backup\n"
	       "keep the old private key as long as you keep older backups\n",
	    envelope_key_id(key), path);
	return EXIT_DONE;
}
