/*
 * A directory of backups (storage/backup_file.h). A backup is known by its
 * header, which names its registry and its slot. Only files that end in
 * ".backup" are looked at. e164ctl has one thread.
 */
#ifndef E164CTL_BACKUP_DIR_H
#define E164CTL_BACKUP_DIR_H

#include "base/arena.h"
#include "e164ctl/tool.h"
#include "storage/backup_file.h"

struct backup {
	struct backup *next;
	const char *path;
	/* The result of reading the header. If it is not OK, the header has only at.slot, taken
	 * from the file's name, and the file is never removed. */
	enum status status;
	struct snapshot_header header;
};

struct backup_dir {
	struct arena arena;
	const char *path;
	bool is_one_file; /* the operator has named a file in it */
	/* The backups, highest slot first. With is_one_file, only the named file is listed. */
	struct backup *backups;
	int lock_fd;
	/* After backup_dir_add: the registrar's time, which ignores jumps of
	 * the system clock, and its retention period. */
	uint64_t clock_ms;
	uint64_t retention_s;
};

/*
 * List the backups of a directory, or one file. A file without a header is left out, unless it
 * has a name that backup_dir_add gives.
 * @param out to be given to backup_dir_close, whatever the result.
 * @return OK, also if there are none; ERR_NOT_FOUND, ERR_IO; or, if `path` is a file, as
 * backup_read_header. All errors set reason.
 */
MUST_CHECK enum status backup_dir_open(
    struct backup_dir *out, const char *path, struct reason *reason);

/* Unlock and free. */
void backup_dir_close(struct backup_dir *dir);

/*
 * Check that all backups with a header are of one registry.
 * @return OK; ERR_NOT_OURS with reason.
 */
MUST_CHECK enum status backup_dir_check(
    const struct backup_dir *dir, uint64_t registry, struct reason *reason);

/*
 * Fetch a backup from the running registrar, verify its checksum, and add it to the list. The
 * directory stays locked until backup_dir_close. If the process runs as root, and the directory
 * belongs to the owner of the state directory, the process becomes that user, so that the
 * nightly backup can read the file.
 * @param out the new entry of the list.
 * @return OK: it is durable; ERR_LOCKED; as backup_dir_check, rest_try and backup_file_put; with
 * reason.
 */
MUST_CHECK enum status backup_dir_add(struct backup_dir *dir, const struct tool *tool,
    const struct backup **out, struct reason *reason);

/* Read the header of backup->path, and set backup->status.
 * @return as snapshot_file_read_header; ERR_CORRUPT also for a plain
 * snapshot. */
enum status backup_read_header(struct backup *backup, struct reason *reason);

/* Warn on stderr if a backup was made without a quorum. */
void backup_warn(const struct backup *backup);

#endif
