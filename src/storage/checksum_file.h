/*
 * A small file that ends with the BLAKE2b of its content. Any thread.
 */
#ifndef STORAGE_CHECKSUM_FILE_H
#define STORAGE_CHECKSUM_FILE_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "crypto/crypto.h"

/*
 * Read and verify a file.
 * @param out receives its content, which lies in `data`.
 * @param cap of `data`, including HASH_LEN bytes for the checksum.
 * @return OK; ERR_NOT_FOUND, ERR_CORRUPT, ERR_BUSY, ERR_IO with reason.
 */
MUST_CHECK enum status checksum_file_load(
    struct blob *out, const char *path, uint8_t *data, size_t cap, struct reason *reason);

/* Append the checksum to a file's content. @param data where `w` began. */
void checksum_file_finish(struct writer *w, const uint8_t *data);

#endif
