/*
 * Files: whole reads and writes, small files replaced as a whole, and errors in
 * words. The system calls are behind a struct of functions, so that tests can
 * make each of them fail. Any thread may call these functions.
 */
#ifndef BASE_SYS_FILE_H
#define BASE_SYS_FILE_H

#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct parallel_sync;

/* They return what the system calls of the same names do: -1 and errno on
 * failure. */
struct file_ops {
	int (*open)(const char *path, int flags, mode_t mode);
	ssize_t (*pread)(int fd, void *data, size_t len, off_t offset);
	ssize_t (*pwrite)(int fd, const void *data, size_t len, off_t offset);
	int (*fdatasync)(int fd);
	/* parallel_sync_files */
	int (*sync_both)(struct parallel_sync *sync, int fd, int other);
	int (*fsync)(int fd);
	int (*ftruncate)(int fd, off_t len);
	int (*rename)(const char *from, const char *to);
	int (*unlink)(const char *path);
	int (*close)(int fd);
};

/* The functions of the system. */
extern const struct file_ops file_ops_system;

/*
 * Open /dev/null in place of each closed standard descriptor. Every program
 * calls this before anything else: otherwise the next file that it opens would
 * be number 2, and log lines would be written into it.
 * @return false: /dev/null cannot be opened. End the program.
 */
MUST_CHECK bool file_open_standard(void);

/* Whether it is certain that a file does not exist. After any other error the
 * caller goes on to open the file, and reports why that fails. */
bool file_is_missing(const char *path);

/*
 * Describe a system call that has just failed: "cannot OPEN PATH: ERROR".
 * @param doing a verb, such as "open".
 * @return what errno means to the caller: ERR_FULL (no space on the disk);
 * ERR_BUSY (no file descriptor or memory now, try again later); ERR_IO
 * (anything else).
 */
enum status file_error(struct reason *reason, const char *doing,
    const char *path);

/* The same after a file could not be opened, where it may be missing. @return
 * ERR_NOT_FOUND: there is no such file; otherwise as file_error. */
enum status file_open_error(struct reason *reason, const char *path);

/*
 * Read or write `len` bytes at `offset`, in several calls if one does not take
 * all.
 * @param path only for the reason. @param got out: bytes read; less than `len`
 * only at the end of the file.
 * @return OK; ERR_FULL, ERR_IO with reason.
 */
MUST_CHECK enum status file_read_at(const struct file_ops *ops, int fd,
    const char *path, void *data, size_t len, uint64_t offset, size_t *got,
    struct reason *reason);
MUST_CHECK enum status file_write_at(const struct file_ops *ops, int fd,
    const char *path, const void *data, size_t len, uint64_t offset,
    struct reason *reason);

/*
 * fdatasync a file.
 * @return OK; ERR_FULL, ERR_IO with reason: data may be lost, although a later
 * sync may report success.
 */
MUST_CHECK enum status file_sync(const struct file_ops *ops, int fd,
    const char *path, struct reason *reason);

/*
 * Give a new file its name, when all of it is written: sync and close it,
 * rename it, sync the directory.
 * @param fd closed in any case. @param temporary the file's present name.
 * @return OK: durable; ERR_FULL, ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status file_install(const struct file_ops *ops, int fd,
    const char *temporary, const char *path, struct reason *reason);

/*
 * Write a small file. After a crash it has either the old or the new content:
 * the new one is synced under the name PATH.new and then renamed.
 * @param mode of the file, such as 0600.
 * @return OK: durable; ERR_FULL, ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status file_replace(const struct file_ops *ops,
    const char *path, const void *data, size_t len, mode_t mode,
    struct reason *reason);

/*
 * Read a small file whole.
 * @param cap space at `data`, bytes. @param len out: bytes read.
 * @return OK; ERR_NOT_FOUND, ERR_TOO_LONG (more than `cap`), ERR_BUSY, ERR_IO
 * with reason.
 */
MUST_CHECK enum status file_load(const char *path, void *data, size_t cap,
    size_t *len, struct reason *reason);

/*
 * Sync a directory. Only then do files that were made, renamed or removed in it
 * stay so after a crash.
 * @return OK; ERR_FULL, ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status file_sync_directory(const struct file_ops *ops,
    const char *path, struct reason *reason);

/*
 * Check that a file or directory belongs to the user of this process, and that
 * nobody else can write to it.
 * @return OK, also when there is no such file; ERR_REFUSED with reason, which
 * says what to do.
 */
MUST_CHECK enum status file_check_owner(const char *path,
    struct reason *reason);

#endif
