/*
 * Reads and writes the file of a secondary. Appends are not synced: after a power failure, the
 * checksums show where the file ends, and the next transfer brings the rest.
 */
#include "secondary/copy_file.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "base/sys/log.h"
#include "base/xalloc.h"
#include "crypto/crypto.h"
#include "dns/message.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	LENGTH_LEN = 2,
	BLOATED_MIN = 16 << 20, /* bytes */
};

/* What the first checksum begins with. A file of another format therefore counts as damaged. */
static const struct hash format = { "e164d secondary 1" };

static const struct file_ops *const ops = &file_ops_system;

/* A place between two messages. */
struct position {
	uint64_t offset;
	struct hash checksum; /* of the message before it */
};

struct secondary_file {
	struct state_dir dir;
	char path[STATE_FILE_MAX];
	char new_path[STATE_FILE_MAX];
	int fd;               /* -1: there is no file yet */
	int new_fd;           /* of a reset that is in progress, or -1 */
	struct position kept; /* the end of the last complete transfer in fd */
	struct position next; /* in new_fd if that is open, else in fd */
	uint64_t reset_len;   /* bytes of the first transfer */
	uint64_t contact_ms;  /* as recorded */
	bool is_behind;       /* fd lacks a transfer */
	/* the previous checksum, and a record */
	uint8_t buffer[HASH_LEN + LENGTH_LEN + MESSAGE_MAX + HASH_LEN];
};

enum status
secondary_file_open(struct secondary_file **out, const char *state, struct reason *reason)
{
	struct secondary_file *file = xcalloc(1, sizeof *file);
	struct stat info;

	const enum status status = state_dir_open_secondary(&file->dir, state, reason);
	if (status != OK) {
		free(file);
		return status;
	}
	state_dir_file(file->path, &file->dir, STATE_SECONDARY_FILE);
	state_dir_file(file->new_path, &file->dir, STATE_SECONDARY_FILE ".new");
	(void)unlink(file->new_path);
	file->fd = open(file->path, O_RDWR | O_CLOEXEC);
	file->new_fd = -1;
	file->kept = file->next = (struct position){ .checksum = format };
	if (file->fd >= 0 && fstat(file->fd, &info) == 0 && info.st_mtim.tv_sec > 0)
		file->contact_ms =
		    (uint64_t)info.st_mtim.tv_sec * 1000 + (uint64_t)info.st_mtim.tv_nsec / 1000000;
	*out = file;
	return OK;
}

void
secondary_file_close(struct secondary_file *file)
{
	if (file == NULL)
		return;
	require(file->new_fd < 0);
	if (file->fd >= 0)
		close(file->fd);
	state_dir_close(&file->dir);
	free(file);
}

const char *
secondary_file_path(const struct secondary_file *file)
{
	return file->path;
}

uint64_t
secondary_file_contact_ms(const struct secondary_file *file)
{
	return file->contact_ms;
}

/* The checksum of the message in the buffer, if it is the next one. */
static struct hash
compute_checksum(struct secondary_file *file, size_t len)
{
	struct hash checksum;

	memcpy(file->buffer, file->next.checksum.bytes, HASH_LEN);
	hash_ops_sodium.blake2b(&checksum, file->buffer, HASH_LEN + LENGTH_LEN + len);
	return checksum;
}

enum status
secondary_file_read(struct secondary_file *file, struct blob *out, struct reason *reason)
{
	uint8_t *record = file->buffer + HASH_LEN;
	const uint64_t offset = file->next.offset;
	size_t got = 0;

	if (file->fd < 0) {
		if (file_is_missing(file->path))
			return ERR_NOT_FOUND;
		reason_set(reason, "it cannot be opened for reading and writing");
		return ERR_IO;
	}
	enum status status =
	    file_read_at(ops, file->fd, file->path, record, LENGTH_LEN, offset, &got, reason);
	if (status != OK || got == 0)
		return status != OK ? status : ERR_NOT_FOUND;
	const size_t len = get_u16(record);
	status = file_read_at(ops, file->fd, file->path, record + LENGTH_LEN, len + HASH_LEN,
	    offset + LENGTH_LEN, &got, reason);
	if (status != OK)
		return status;
	const struct hash checksum = compute_checksum(file, len);
	if (got != len + HASH_LEN ||
	    memcmp(checksum.bytes, record + LENGTH_LEN + len, HASH_LEN) != 0) {
		reason_set(reason,
		    "the message at byte %llu is incomplete, or has a wrong checksum",
		    (unsigned long long)offset);
		return ERR_CORRUPT;
	}
	file->next = (struct position){ offset + LENGTH_LEN + len + HASH_LEN, checksum };
	*out = (struct blob){ record + LENGTH_LEN, len };
	return OK;
}

static void
set_contact(const struct secondary_file *file)
{
	const struct timespec times[2] = { { .tv_nsec = UTIME_OMIT },
		{ (time_t)(file->contact_ms / 1000), (long)(file->contact_ms % 1000) * 1000000 } };

	(void)futimens(file->fd, times);
}

void
secondary_file_drop(struct secondary_file *file)
{
	struct stat info;

	if (file->new_fd >= 0) {
		close(file->new_fd);
		(void)unlink(file->new_path);
	}
	file->new_fd = -1;
	file->next = file->kept;
	if (file->fd < 0 ||
	    (fstat(file->fd, &info) == 0 && (uint64_t)info.st_size == file->kept.offset))
		return;
	/* if this fails, the next transfer overwrites the rest, or a start finds it damaged */
	(void)!ftruncate(file->fd, (off_t)file->kept.offset);
	set_contact(file);
}

static void
give_up(struct secondary_file *file, const struct reason *reason)
{
	log_reason(LOG_COPY_UNSAVED, reason->text);
	secondary_file_drop(file);
	file->is_behind = true;
}

static enum status
begin_new_file(struct secondary_file *file, struct reason *reason)
{
	secondary_file_drop(file);
	file->new_fd = open(file->new_path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	file->next = (struct position){ .checksum = format };
	return file->new_fd >= 0 ? OK : file_error(reason, "create", file->new_path);
}

void
secondary_file_append(struct secondary_file *file, struct blob message, bool is_reset)
{
	const size_t len = LENGTH_LEN + message.len + HASH_LEN;
	uint8_t *record = file->buffer + HASH_LEN;
	struct reason reason;

	require(message.len <= MESSAGE_MAX);
	if (is_reset && begin_new_file(file, &reason) != OK) {
		give_up(file, &reason);
		return;
	}
	const bool is_new = file->new_fd >= 0;
	if (!is_new && file->is_behind)
		return;
	put_u16(record, (uint16_t)message.len);
	memcpy(record + LENGTH_LEN, message.data, message.len);
	const struct hash checksum = compute_checksum(file, message.len);
	memcpy(record + LENGTH_LEN + message.len, checksum.bytes, HASH_LEN);
	if (file_write_at(ops, is_new ? file->new_fd : file->fd,
		is_new ? file->new_path : file->path, record, len, file->next.offset,
		&reason) != OK) {
		give_up(file, &reason);
		return;
	}
	file->next = (struct position){ file->next.offset + len, checksum };
	if (!is_new) /* after a crash, the time of this write would count as a contact */
		set_contact(file);
}

/* Replace the file by the new one. */
static enum status
install_new_file(struct secondary_file *file, struct reason *reason)
{
	const int fd = fcntl(file->new_fd, F_DUPFD_CLOEXEC, 0); /* file_install closes it */

	if (fd < 0)
		return file_error(reason, "open", file->new_path);
	const enum status status = file_install(ops, fd, file->new_path, file->path, reason);
	if (status != OK)
		return status;
	if (file->fd >= 0)
		close(file->fd);
	file->fd = file->new_fd;
	file->new_fd = -1;
	file->is_behind = false;
	file->reset_len = 0;
	return OK;
}

void
secondary_file_keep(struct secondary_file *file)
{
	struct reason reason;

	if (file->new_fd >= 0 && install_new_file(file, &reason) != OK)
		give_up(file, &reason);
	file->kept = file->next;
	if (file->reset_len == 0)
		file->reset_len = file->kept.offset;
}

void
secondary_file_note_contact(struct secondary_file *file, uint64_t wall_ms)
{
	if (file->fd < 0 || file->is_behind)
		return;
	file->contact_ms = wall_ms;
	set_contact(file);
}

bool
secondary_file_is_behind(const struct secondary_file *file)
{
	return file->is_behind;
}

bool
secondary_file_is_bloated(const struct secondary_file *file)
{
	return file->kept.offset >= BLOATED_MIN && file->kept.offset / 2 >= file->reset_len;
}
