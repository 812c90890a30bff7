/*
 * The file in which a secondary saves its transfers, so that it can start without a primary. It is
 * only a cache: whatever is missing or damaged is fetched again. One thread at a time.
 *
 * STATE/copy has the messages of one reset, and then those of each later transfer. Its first
 * "message" is the digest of a key (secondary.c). Each is stored as:
 *
 *	0    2   length n of the message
 *	2    n   the message, as the primary sent it (nameserver/xfr/stored.h)
 *	2+n  32  BLAKE2b of the previous checksum, the length and the message
 *
 * The time of its last modification is that of the last contact with a primary.
 */
#ifndef SECONDARY_COPY_FILE_H
#define SECONDARY_COPY_FILE_H

#include "base/bytes.h"
#include "storage/state_dir.h"

struct secondary_file;

/*
 * Create the state directory if it is missing, lock it, and open the file for reading.
 * @param out set with OK; give it to secondary_file_close.
 * @return as state_dir_open_secondary.
 */
MUST_CHECK enum status secondary_file_open(
    struct secondary_file **out, const char *state, struct reason *reason);

/* NULL is allowed. */
void secondary_file_close(struct secondary_file *file);

/* Its path, for messages. */
const char *secondary_file_path(const struct secondary_file *file);

/* The last contact that it had recorded when it was opened, in milliseconds since 1970. */
uint64_t secondary_file_contact_ms(const struct secondary_file *file);

/* --- A transfer is read or appended message by message, and then kept or dropped. */

/*
 * Read the next message.
 * @param out valid until the next call.
 * @return OK; ERR_NOT_FOUND: the file ends here, or does not exist; any other status with reason:
 * the rest is lost, so call secondary_file_drop.
 */
MUST_CHECK enum status secondary_file_read(
    struct secondary_file *file, struct blob *out, struct reason *reason);

/* Append a message. If that fails, the file keeps its earlier transfers, and takes no more until
 * the next reset. The failure is logged.
 * @param is_reset it begins a new file, which replaces the old one when it is kept. */
void secondary_file_append(struct secondary_file *file, struct blob message, bool is_reset);

/* Note that the transfer is complete. After a reset, this waits for the disk. */
void secondary_file_keep(struct secondary_file *file);

/* Remove all that follows the last complete transfer. */
void secondary_file_drop(struct secondary_file *file);

/* Record a contact, unless the file lacks a transfer.
 * @param wall_ms milliseconds since 1970. */
void secondary_file_note_contact(struct secondary_file *file, uint64_t wall_ms);

/* Whether a write has failed since the last reset, so that it lacks transfers. */
bool secondary_file_is_behind(const struct secondary_file *file);

/* Whether it has grown so much that a reset would shorten it considerably. */
bool secondary_file_is_bloated(const struct secondary_file *file);

#endif
