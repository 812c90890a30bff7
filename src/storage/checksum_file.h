/*
 * Helpers for small files that end with the BLAKE2b hash of their content. Any thread may call
 * them.
 */
#ifndef STORAGE_CHECKSUM_FILE_H
#define STORAGE_CHECKSUM_FILE_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "crypto/crypto.h"

/*
 * Read and verify a file.
 * @param out receives the file's content without the checksum. It points into `data`.
 * @param cap the size of `data`, including HASH_LEN bytes for the checksum.
 * @return OK; ERR_NOT_FOUND, ERR_CORRUPT, ERR_BUSY, ERR_IO with reason.
 */
enum status checksum_file_load(
    struct blob *out, const char *path, uint8_t *data, size_t cap, struct reason *reason);

/* Append the checksum of all that `w` has written. @param data the start of the writer's buffer. */
void checksum_file_finish(struct writer *w, const uint8_t *data);

#endif
