/* Lists backups, and adds one. */
#include "e164ctl/client/backup_dir.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/duration.h"
#include "base/sys/file.h"
#include "base/text.h"
#include "base/xalloc.h"
#include "e164ctl/client/rest.h"
#include "storage/store/zstd_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* A backup's file name has the time in seconds. If the name is taken, try again after this long. */
enum { NAME_WAIT_MS = 100 };

static char *
path_in(struct backup_dir *dir, const char *name)
{
	const size_t cap = strlen(dir->path) + 1 + strlen(name) + 1;
	char *path = arena_alloc(&dir->arena, cap);
	const bool has_slash = dir->path[strlen(dir->path) - 1] == '/';

	snprintf(path, cap, "%s%s%s", dir->path, has_slash ? "" : "/", name);
	return path;
}

enum status
backup_read_header(struct backup *backup, struct reason *reason)
{
	backup->status = snapshot_file_read_header(&backup->header, backup->path, reason);
	if (backup->status == OK && backup->header.zone.len == 0) {
		reason_set(reason,
		    "%.300s is a snapshot, not a backup: it lacks identity and secrets",
		    backup->path);
		backup->status = ERR_CORRUPT;
	}
	if (backup->status != OK)
		backup->header = (struct snapshot_header){ .made_s = 0 };
	return backup->status;
}

/* Order backups by slot (their position in the cluster's log of changes), highest first. The time
 * only breaks ties, because the clock may have been wrong. */
static int
compare_slots(const void *left, const void *right)
{
	const struct snapshot_header *a = &((const struct backup *)left)->header;
	const struct snapshot_header *b = &((const struct backup *)right)->header;

	if (a->at.slot != b->at.slot)
		return a->at.slot < b->at.slot ? 1 : -1;
	return (a->made_s < b->made_s) - (a->made_s > b->made_s);
}

static const struct backup *
insert(struct backup_dir *dir, struct backup backup)
{
	struct backup **at = &dir->backups;

	while (*at != NULL && compare_slots(*at, &backup) < 0)
		at = &(*at)->next;
	backup.next = *at;
	*at = arena_copy(&dir->arena, &backup, sizeof backup);
	return *at;
}

/* Add a file to the list if it has the header of a backup, or is at least named like one. Otherwise
 * a restore would silently skip a backup whose header is damaged. */
static void
add_file(struct backup_dir *dir, const char *name)
{
	struct backup backup = { .path = path_in(dir, name) };
	struct reason unused;
	struct stat info;

	if (stat(backup.path, &info) != 0 || !S_ISREG(info.st_mode))
		return;
	if (backup_read_header(&backup, &unused) == OK ||
	    sscanf(name, "%*4u-%*2u-%*2uT%*6uZ-slot%19" SCNu64, &backup.header.at.slot) == 1)
		insert(dir, backup);
}

static enum status
add_all_files(struct backup_dir *dir, struct reason *reason)
{
	DIR *listing = opendir(dir->path);
	const struct dirent *entry;

	if (listing == NULL)
		return file_open_error(reason, dir->path);
	while ((entry = readdir(listing)) != NULL) {
		if (fnmatch("*.backup", entry->d_name, FNM_PERIOD) == 0)
			add_file(dir, entry->d_name);
	}
	closedir(listing);
	return OK;
}

enum status
backup_dir_open(struct backup_dir *out, const char *path, struct reason *reason)
{
	struct stat info;

	*out = (struct backup_dir){ .path = path, .lock_fd = -1 };
	arena_init(&out->arena);
	if (stat(path, &info) != 0)
		return file_open_error(reason, path);
	if (S_ISDIR(info.st_mode))
		return add_all_files(out, reason);
	out->is_one_file = true;
	char *parent = arena_copy(&out->arena, path, strlen(path) + 1);
	char *slash = strrchr(parent, '/');
	if (slash != NULL)
		slash[1] = '\0';
	out->path = slash != NULL ? parent : ".";
	struct backup backup = { .path = path };
	(void)backup_read_header(&backup, reason);
	return insert(out, backup)->status;
}

enum status
backup_dir_check(const struct backup_dir *dir, uint64_t registry, struct reason *reason)
{
	char zone[NAME_TEXT_MAX];

	for (const struct backup *backup = dir->backups; backup != NULL; backup = backup->next) {
		if (backup->status != OK || backup->header.registry == registry)
			continue;
		reason_set(reason,
		    "%.180s is a backup of another registry (%.60s, id %016" PRIx64
		    ", not %016" PRIx64 "): give each registry a directory of its own. After a "
		    "mistaken 'init', restore that backup",
		    backup->path, dname_format(zone, sizeof zone, &backup->header.zone),
		    backup->header.registry, registry);
		return ERR_NOT_OURS;
	}
	return OK;
}

void
backup_warn(const struct backup *backup)
{
	if (backup->header.lacks_quorum)
		fprintf(stderr,
		    "warning: %s was made without a quorum: other registrars may have had later "
		    "changes\n",
		    backup->path);
}

void
backup_dir_close(struct backup_dir *dir)
{
	if (dir->lock_fd >= 0)
		close(dir->lock_fd);
	arena_fini(&dir->arena);
}

/* --- a new backup */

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
		const char *path = path_in(dir, name);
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
	(void)rest_run(tool, &call);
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

enum status
backup_dir_add(struct backup_dir *dir, const struct tool *tool, const struct backup **out,
    struct reason *reason)
{
	/* The download always has this name, so it replaces any file that a killed run has left. */
	const char *unverified = path_in(dir, "e164d-unverified");
	struct backup backup = { .path = unverified };

	require(!dir->is_one_file);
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
	*out = insert(dir, backup);
	return file_sync_directory(&file_ops_system, dir->path, reason);
}
