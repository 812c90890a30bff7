/*
 * Writes and reads dumps. The writing functions run in the forked child of a threaded process,
 * where another thread may have held any lock. So they make only system calls, and report errors by
 * errno.
 */
#include "base/sys/dump.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "base/xalloc.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* The checksum is computed over pieces of this many bytes, so the value is part of the file
 * format. */
enum { PIECE_LEN = 1 << 20 };

static size_t
piece_len(uint64_t at, uint64_t len)
{
	return len - at < PIECE_LEN ? (size_t)(len - at) : PIECE_LEN;
}

static void
add_piece(struct hash *checksum, const struct hash_ops *hash, const void *data, size_t len)
{
	struct hash pair[2] = { *checksum };

	hash->blake2b(&pair[1], data, len);
	hash->blake2b(checksum, pair, sizeof pair);
}

/* --- writing */

/* @return 0 or an errno. */
static int
write_at(int fd, const uint8_t *data, size_t len, size_t offset)
{
	for (size_t done = 0; done < len;) {
		ssize_t n = pwrite(fd, data + done, len - done, (off_t)(offset + done));
		if (n > 0)
			done += (size_t)n;
		else if (n == 0 || errno != EINTR)
			return n == 0 ? EIO : errno;
	}
	return 0;
}

/* Write the memory, and then the head, which contains the memory's checksum.
 * @return 0 or an errno. */
static int
write_content(const struct dump *dump, int fd)
{
	const struct blob memory = dump->memory;
	uint8_t head[DUMP_HEAD_LEN] = { 0 };
	struct hash checksum = { { 0 } };

	for (size_t at = 0; at < memory.len; at += PIECE_LEN) {
		const size_t len = piece_len(at, memory.len);
		const int error = write_at(fd, memory.data + at, len, DUMP_HEAD_LEN + at);
		if (error != 0)
			return error;
		add_piece(&checksum, dump->hash, memory.data + at, len);
	}
	dump->make_head(dump->arg, head, &checksum);
	return write_at(fd, head, sizeof head, 0);
}

int
dump_write(const struct dump *dump)
{
	/* Always create a new file, because a writer that is being killed may have the old one
	 * open. */
	(void)unlink(dump->path);
	const int fd = open(dump->path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return errno;
	int error = write_content(dump, fd);
	/* The directory needs no sync. If a power failure undoes the rename, the old file is back,
	 * and that is complete too. */
	if (error == 0 && dump->final_path != NULL &&
	    (fdatasync(fd) != 0 || rename(dump->path, dump->final_path) != 0))
		error = errno;
	(void)close(fd);
	if (error != 0)
		(void)unlink(dump->path);
	return error;
}

int
dump_begin(pid_t *writer, const struct dump *dump)
{
	const pid_t parent = getpid();

	/* This process may have inherited SIG_IGN for SIGCHLD. waitpid could then not report the
	 * child's exit status. */
	(void)signal(SIGCHLD, SIG_DFL);
	const pid_t child = fork();
	if (child == 0) {
		closefrom(0); /* the child must not hold the parent's locks and sockets */
		(void)prctl(PR_SET_NAME, "e164d-writer");
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		/* If the parent died before PR_SET_PDEATHSIG was set, no signal will come. */
		_exit(getppid() == parent ? dump_write(dump) : ECANCELED);
	}
	*writer = child > 0 ? child : 0;
	return child > 0 ? 0 : errno;
}

enum status
dump_finish(pid_t *writer, bool must_wait, struct reason *reason)
{
	int wait_status = 0;

	require(*writer > 0);
	const pid_t ended = waitpid(*writer, &wait_status, must_wait ? 0 : WNOHANG);
	if (ended == 0)
		return ERR_BUSY;
	*writer = 0;
	if (ended < 0)
		reason_set(reason, "%s", strerror(errno));
	else if (WIFSIGNALED(wait_status))
		reason_set(reason, "the writing process was killed");
	else if (WEXITSTATUS(wait_status) != 0)
		reason_set(reason, "%s", strerror(WEXITSTATUS(wait_status)));
	else
		return OK;
	return ERR_IO;
}

void
dump_cancel(pid_t *writer)
{
	if (*writer == 0)
		return;
	(void)kill(*writer, SIGKILL);
	(void)waitpid(*writer, NULL, 0);
	*writer = 0;
}

/* --- reading */

static enum status
read_exactly(
    uint8_t *out, size_t len, uint64_t offset, int fd, const char *path, struct reason *reason)
{
	size_t got = 0;

	const enum status status =
	    file_read_at(&file_ops_system, fd, path, out, len, offset, &got, reason);
	if (status != OK || got == len)
		return status;
	reason_set(reason, "%.400s is incomplete", path);
	return ERR_CORRUPT;
}

enum status
dump_read_head(
    uint8_t head[DUMP_HEAD_LEN], uint64_t *len, int fd, const char *path, struct reason *reason)
{
	struct stat info;

	if (fstat(fd, &info) != 0)
		return file_read_error(reason, path);
	*len = (uint64_t)info.st_size - DUMP_HEAD_LEN;
	return read_exactly(head, DUMP_HEAD_LEN, 0, fd, path, reason);
}

enum status
dump_read_memory(uint8_t *out, struct hash *checksum, uint64_t len, int fd, const char *path,
    const struct hash_ops *hash, struct reason *reason)
{
	uint8_t *buffer = out == NULL ? xmalloc(PIECE_LEN) : NULL;
	enum status status = OK;

	*checksum = (struct hash){ { 0 } };
	for (uint64_t at = 0; at < len && status == OK; at += PIECE_LEN) {
		uint8_t *piece = out == NULL ? buffer : out + at;
		status =
		    read_exactly(piece, piece_len(at, len), DUMP_HEAD_LEN + at, fd, path, reason);
		if (status == OK)
			add_piece(checksum, hash, piece, piece_len(at, len));
	}
	free(buffer);
	return status;
}
