/* Lists the backups in a directory. */
#include "e164ctl/client/backup_dir.h"

#include "base/sys/file.h"
#include "base/text.h"

#include <dirent.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

char *
backup_dir_path(struct backup_dir *dir, const char *name)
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

const struct backup *
backup_dir_insert(struct backup_dir *dir, struct backup backup)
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
	struct backup backup = { .path = backup_dir_path(dir, name) };
	struct reason unused;
	struct stat info;

	if (stat(backup.path, &info) != 0 || !S_ISREG(info.st_mode))
		return;
	if (backup_read_header(&backup, &unused) == OK ||
	    sscanf(name, "%*4u-%*2u-%*2uT%*6uZ-slot%19" SCNu64, &backup.header.at.slot) == 1)
		backup_dir_insert(dir, backup);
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
	return backup_dir_insert(out, backup)->status;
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
