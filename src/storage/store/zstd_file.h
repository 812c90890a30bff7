/*
 * Compressed files (zstd, RFC 8878, with its checksum), written once from beginning to end, and
 * read the same way. A file gets its name only when all of it is durable. It begins with a header
 * of the caller's, which can be read without decompressing anything. The header is stored as a zstd
 * skippable frame. Each writer and reader belongs to one thread.
 *
 *	0  4  0x184d2a50, lowest byte first
 *	4  4  bytes of the header, lowest byte first
 *	8     the header, then the compressed data
 */
#ifndef STORAGE_STORE_ZSTD_FILE_H
#define STORAGE_STORE_ZSTD_FILE_H

#include "base/reason.h"
#include "base/status.h"
#include "base/sys/file.h"

#include <stddef.h>
#include <stdint.h>

struct zstd_file_writer;
struct zstd_file_reader;

/*
 * Create a file. It is named PATH.new until zstd_file_finish.
 * @param files must outlive the writer. @param path copied.
 * @param header_len bytes of the header that zstd_file_finish will write.
 * @return OK; ERR_IO, ERR_FULL, ERR_BUSY with reason.
 */
enum status zstd_file_create(struct zstd_file_writer **out, const struct file_ops *files,
    const char *path, size_t header_len, struct reason *reason);

/* Add data. @return OK; ERR_IO, ERR_FULL with reason. */
enum status zstd_file_write(
    struct zstd_file_writer *file, const void *data, size_t len, struct reason *reason);

/*
 * Write the header, sync the file and rename it into place. Always frees `file`.
 * @param len out: size of the file.
 * @return OK if the file is durable; ERR_IO, ERR_FULL or ERR_BUSY with reason, and the file is then
 * removed.
 */
enum status zstd_file_finish(
    struct zstd_file_writer *file, const void *header, uint64_t *len, struct reason *reason);

/* Remove an unfinished file, and free `file`. */
void zstd_file_discard(struct zstd_file_writer *file);

/* End the current zstd frame, so that zstd_file_resume can continue from here.
 * @return as zstd_file_write. */
enum status zstd_file_flush(struct zstd_file_writer *file, struct reason *reason);

/* Keep the unfinished file for zstd_file_resume, and free `file`. */
void zstd_file_suspend(struct zstd_file_writer *file);

/*
 * Resume an unfinished file after its last intact frame. Use zstd_file_open_unfinished to read what
 * it holds so far.
 * @param header_len as in zstd_file_create.
 * @return OK, or an error with a reason: ERR_NOT_FOUND if the file is missing or has no complete
 * frame, ERR_BUSY or ERR_IO.
 */
enum status zstd_file_resume(struct zstd_file_writer **out, const struct file_ops *files,
    const char *path, size_t header_len, struct reason *reason);

/*
 * Read the header of a file.
 * @param len the length that the header must have, in bytes.
 * @return OK; ERR_NOT_FOUND, ERR_CORRUPT, ERR_BUSY, ERR_IO with reason.
 */
enum status zstd_file_read_header(const struct file_ops *files, const char *path, void *header,
    size_t len, struct reason *reason);

/* Open a file for reading. @return OK; ERR_NOT_FOUND, ERR_BUSY, ERR_IO with
 * reason. */
enum status zstd_file_open(struct zstd_file_reader **out, const struct file_ops *files,
    const char *path, struct reason *reason);

/* Like zstd_file_open, but open the unfinished file PATH.new.
 * @param header_len as in zstd_file_create. */
enum status zstd_file_open_unfinished(struct zstd_file_reader **out, const struct file_ops *files,
    const char *path, size_t header_len, struct reason *reason);

/*
 * Read the next bytes.
 * @param got out: the number of bytes read, which is less than `len` only at the end of the file.
 * @return OK; ERR_CORRUPT, ERR_IO with reason.
 */
enum status zstd_file_read(
    struct zstd_file_reader *file, void *data, size_t len, size_t *got, struct reason *reason);

/* Close the file, and free `file`. */
void zstd_file_close(struct zstd_file_reader *file);

#endif
