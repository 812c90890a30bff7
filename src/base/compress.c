/*
 * Wraps the one-shot functions of libzstd.
 */
#include "base/compress.h"

#include <stdint.h>
#include <zstd.h>

bool
compress_blob(void *out, size_t cap, size_t *len, struct blob data)
{
	*len = ZSTD_compress(out, cap, data.data, data.len, COMPRESS_LEVEL);
	return !ZSTD_isError(*len);
}

bool
decompress_blob(void *out, size_t cap, size_t *len, struct blob data)
{
	*len = ZSTD_decompress(out, cap, data.data, data.len);
	return !ZSTD_isError(*len);
}

size_t
decompressed_len(struct blob data)
{
	const uint64_t len = ZSTD_getFrameContentSize(data.data, data.len);

	return len > UINT32_MAX ? SIZE_MAX : (size_t)len;
}
