/*
 * File helpers: complete reads and writes, atomic replacement of small files,
 * and error messages. System calls go through struct file_ops so that tests can
 * inject faults. All functions are thread-safe.
 */
#ifndef BASE_SYS_FILE_H
#define BASE_SYS_FILE_H

#include "base/reason.h"
#include "base/status.h"

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct parallel_sync;

/* Each function behaves like the system call of the same name. On failure it returns -1 and sets
 * errno. */
struct file_ops {
	int (*open)(const char *path, int flags, mode_t mode);
	ssize_t (*pread)(int fd, void *data, size_t len, off_t offset);
	ssize_t (*pwrite)(int fd, const void *data, size_t len, off_t offset);
	int (*fdatasync)(int fd);
	/* This is not a system call: it behaves like parallel_sync_files. */
	int (*sync_both)(struct parallel_sync *sync, int fd, int other);
	int (*fsync)(int fd);
	int (*ftruncate)(int fd, off_t len);
	int (*rename)(const char *from, const char *to);
	int (*unlink)(const char *path);
	int (*close)(int fd);
};

/* The real system calls. */
extern const struct file_ops file_ops_system;

/*
 * Open /dev/null on each standard descriptor that is closed. Every program
 * calls this first: otherwise a file opened later could become descriptor 2 and
 * be overwritten by log lines.
 * @return false if /dev/null cannot be opened. The program must then exit.
 */
MUST_CHECK bool file_open_standard(void);

/* Whether a file definitely does not exist. Any other error yields false, so
 * that the caller tries to open the file and reports that error. */
bool file_is_missing(const char *path);

/*
 * Describe a system call that has just failed, as in "cannot open /a/b: Permission denied".
 * @param doing a verb, such as "open".
 * @return what errno means to the caller: ERR_FULL (no space on the disk);
 * ERR_BUSY (no file descriptor or memory now, try again later); ERR_IO
 * (anything else).
 */
enum status file_error(struct reason *reason, const char *doing, const char *path);

/* Like file_error, for a failed open of a file that may not exist.
 * @return ERR_NOT_FOUND if there is no such file; otherwise what file_error returns. */
enum status file_open_error(struct reason *reason, const char *path);

/* Like file_error, for a failed read.
 * @return ERR_CORRUPT if the disk has lost the data (EIO); otherwise what file_error returns. */
enum status file_read_error(struct reason *reason, const char *path);

/*
 * Read or write `len` bytes at `offset`, continuing after short transfers.
 * @param path is used only in error messages.
 * @param got out: bytes read; less than `len` only at the end of the file.
 * @return OK, or the result of file_read_error (for a read) or file_error (for a write).
 */
enum status file_read_at(const struct file_ops *ops, int fd, const char *path, void *data,
    size_t len, uint64_t offset, size_t *got, struct reason *reason);
enum status file_write_at(const struct file_ops *ops, int fd, const char *path, const void *data,
    size_t len, uint64_t offset, struct reason *reason);

/*
 * fdatasync a file.
 * @return OK; ERR_FULL or ERR_IO with reason. After an error, written data may be lost even if a
 * later sync succeeds.
 */
enum status file_sync(const struct file_ops *ops, int fd, const char *path, struct reason *reason);

/*
 * Atomically install a completely written temporary file: sync it, close it,
 * rename it to `path`, and sync the directory.
 * @param fd is closed even after a failure. @param temporary the file's current name.
 * @return OK once the file is durable; ERR_FULL, ERR_BUSY, ERR_IO with reason.
 */
enum status file_install(const struct file_ops *ops, int fd, const char *temporary,
    const char *path, struct reason *reason);

/*
 * Replace a small file atomically, by writing and syncing PATH.new and renaming
 * it. After a crash the file has either its old or its new content. Its mode
 * is 0600.
 * @return OK once the new content is durable; ERR_FULL, ERR_BUSY, ERR_IO with reason.
 */
enum status file_replace(const struct file_ops *ops, const char *path, const void *data, size_t len,
    struct reason *reason);

/*
 * Read a small file whole.
 * @param cap space at `data`, bytes. @param len out: bytes read.
 * @return OK; ERR_NOT_FOUND; ERR_TOO_LONG if the file has more than `cap` bytes; or the result of
 * file_read_error. Every error sets the reason.
 */
enum status file_load(const char *path, void *data, size_t cap, size_t *len, struct reason *reason);

/*
 * Sync a directory, which makes the creation, renaming and removal of its files
 * durable.
 * @return OK; ERR_FULL, ERR_BUSY, ERR_IO with reason.
 */
enum status file_sync_directory(
    const struct file_ops *ops, const char *path, struct reason *reason);

/* Remove a file, or a directory with its content. Symbolic links are not followed.
 * @return 0, or -1 with errno set. */
int file_remove_tree(const char *path);

/*
 * Check that a file or directory belongs to the user of this process, and that
 * nobody else can write to it.
 * @return OK, also when there is no such file; ERR_REFUSED with reason, which
 * says what to do.
 */
enum status file_check_owner(const char *path, struct reason *reason);

/* Find a program that was built or installed with the running one: in its directory, or in bin or
 * sbin beside that.
 * @return out, or `name` if it was not found, so that the caller searches PATH. */
const char *file_find_program(char out[PATH_MAX], const char *name);

#endif
