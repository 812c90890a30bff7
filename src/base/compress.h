/*
 * Compresses data in memory with zstd (RFC 8878). Thread-safe.
 */
#ifndef BASE_COMPRESS_H
#define BASE_COMPRESS_H

#include "base/bytes.h"
#include "base/status.h"

#include <stddef.h>

enum {
	COMPRESS_LEVEL = 1, /* zstd's fastest level, because other threads need the CPU */
	/* Above this many bytes, compression is worth its time even if it delays a commit. */
	COMPRESS_ABOVE = 16 * 1024,
};

/* Compress data into one frame.
 * @param len out: bytes at `out`.
 * @return false if the frame needs more than `cap` bytes, or if memory is short. */
MUST_CHECK bool compress_blob(void *out, size_t cap, size_t *len, struct blob data);

/* Decompress a frame.
 * @return false if the data is corrupt, the result needs more than `cap` bytes, or memory is
 * short. */
MUST_CHECK bool decompress_blob(void *out, size_t cap, size_t *len, struct blob data);

/* The uncompressed length that a frame's header claims, in bytes. SIZE_MAX if the data is not a
 * frame that compress_blob could have written. */
size_t decompressed_len(struct blob data);

#endif
