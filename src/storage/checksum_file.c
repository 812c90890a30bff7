/*
 * Protects the small binary files of the state directory with a checksum.
 */
#include "storage/checksum_file.h"

#include "base/sys/file.h"

#include <string.h>

enum status
checksum_file_load(
    struct blob *out, const char *path, uint8_t *data, size_t cap, struct reason *reason)
{
	struct hash sum;
	size_t len = 0;

	enum status status = file_load(path, data, cap, &len, reason);
	if (status != OK && status != ERR_TOO_LONG)
		return status;
	if (status == OK && len >= HASH_LEN) {
		*out = (struct blob){ data, len - HASH_LEN };
		hash_ops_sodium.blake2b(&sum, data, out->len);
		if (memcmp(&sum, data + out->len, HASH_LEN) == 0)
			return OK;
	}
	reason_set(reason, "%.300s is corrupt", path);
	return ERR_CORRUPT;
}

void
checksum_file_finish(struct writer *w, const uint8_t *data)
{
	struct hash sum;

	hash_ops_sodium.blake2b(&sum, data, writer_len(w));
	write_bytes(w, &sum, HASH_LEN);
}
