/*
 * A directory of backups (storage/backup_file.h). Only files that end in ".backup" are looked at. A
 * backup's header says which registry it is of, and at which slot it was made. A slot is a position
 * in the cluster's log of changes, so a higher slot means newer data. e164ctl has one thread.
 */
#ifndef E164CTL_CLIENT_BACKUP_DIR_H
#define E164CTL_CLIENT_BACKUP_DIR_H

#include "base/arena.h"
#include "storage/backup_file.h"

struct backup {
	struct backup *next;
	const char *path;
	/* The result of reading the header. If that failed, `header` is zero except for at.slot,
	 * which is taken from the file's name. Such a file is never removed as expired. */
	enum status status;
	struct snapshot_header header;
};

struct backup_dir {
	struct arena arena;
	const char *path;
	/* The operator has named a single backup file. `path` is then that file's directory. */
	bool is_one_file;
	/* The backups, highest slot first. With is_one_file, only the named file is listed. */
	struct backup *backups;
	int lock_fd;
	/* `backup` fetches these two from the registrar: its current time, which ignores
	 * jumps of the system clock, and its retention period, after which backups expire. */
	uint64_t clock_ms;
	uint64_t retention_s;
};

/*
 * List the backups in a directory. If `path` is a file, list only that file. A file in the
 * directory whose header cannot be read is left out, unless it is named like a backup, as
 * 2027-02-18T031500Z-slot4711.backup is.
 * @param out must be passed to backup_dir_close, even after an error.
 * @return OK, even if there are no backups; ERR_NOT_FOUND, ERR_IO; or, if `path` is a file, as
 * backup_read_header. All errors set reason.
 */
enum status backup_dir_open(struct backup_dir *out, const char *path, struct reason *reason);

/* Unlock and free. */
void backup_dir_close(struct backup_dir *dir);

/*
 * Check that all backups with a header belong to the given registry.
 * @return OK; ERR_NOT_OURS with reason.
 */
enum status backup_dir_check(
    const struct backup_dir *dir, uint64_t registry, struct reason *reason);

/* Make the path of a file in the directory. It is valid until backup_dir_close. */
char *backup_dir_path(struct backup_dir *dir, const char *name);

/* Add a backup to the list. @return its entry there. */
const struct backup *backup_dir_insert(struct backup_dir *dir, struct backup backup);

/* Read the header of backup->path, and set backup->status.
 * @return the result of snapshot_file_read_header, or ERR_CORRUPT if the file is a plain snapshot
 * and not a backup. */
enum status backup_read_header(struct backup *backup, struct reason *reason);

/* Warn on stderr if a backup was made without a quorum. */
void backup_warn(const struct backup *backup);

#endif
