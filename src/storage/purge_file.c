/*
 * Reads and writes the record of the latest purge. Single-threaded.
 */
#include "storage/purge_file.h"

#include "base/bytes.h"
#include "base/sys/file.h"
#include "storage/checksum_file.h"

#include <unistd.h>

enum { BODY_LEN = 24 };

static const char name[] = "purge";

struct purge
purge_file_load(const struct state_dir *dir)
{
	uint8_t data[BODY_LEN + HASH_LEN];
	char path[STATE_FILE_MAX];
	struct purge purge = { .slot = 0 };
	struct reason unused;
	struct blob body;

	state_dir_file(path, dir, name);
	if (checksum_file_load(&body, path, data, sizeof data, &unused) != OK ||
	    body.len != BODY_LEN)
		return purge;
	struct reader r = reader_make(data, BODY_LEN);
	purge.slot = read_u64(&r);
	purge.began_ms = read_u64(&r);
	purge.first_slot = read_u64(&r);
	return purge;
}

enum status
purge_file_save(const struct state_dir *dir, const struct purge *purge, struct reason *reason)
{
	uint8_t data[BODY_LEN + HASH_LEN];
	struct writer w = writer_make(data, sizeof data);
	char path[STATE_FILE_MAX];

	write_u64(&w, purge->slot);
	write_u64(&w, purge->began_ms);
	write_u64(&w, purge->first_slot);
	checksum_file_finish(&w, data);
	return file_replace(
	    &file_ops_system, state_dir_file(path, dir, name), data, sizeof data, reason);
}

void
purge_file_remove(const struct state_dir *dir)
{
	char path[STATE_FILE_MAX];

	(void)unlink(state_dir_file(path, dir, name));
}
