/*
 * A dump is a file that holds an exact copy of a piece of memory, so that the server can read it
 * back at startup without parsing it. A registrar's zone cache and a secondary's saved copy are
 * dumps of the zone. The file begins with a header of fixed size, called its head:
 *
 *	0              the head; the caller defines it, and stores the length and the checksum in it
 *	DUMP_HEAD_LEN  the memory
 *
 * The checksum is a chain over pieces of 1 MiB: it begins as 32 zero bytes, and each piece replaces
 * it by BLAKE2b(checksum || BLAKE2b(piece)).
 *
 * A forked child, the writer, writes the file, as in Redis. Copy-on-write gives that child a
 * consistent view of the memory, while the caller goes on changing it and never waits for the disk.
 */
#ifndef BASE_SYS_DUMP_H
#define BASE_SYS_DUMP_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/reason.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { DUMP_HEAD_LEN = 512 }; /* bytes */

/* What to write. */
struct dump {
	/* The writer replaces an existing file at this path, and removes it after a failure. */
	const char *path;
	/* If this is not NULL, the complete file is synced and then renamed to this path. */
	const char *final_path;
	struct blob memory;
	const struct hash_ops *hash;
	/* Fill in the head, which starts out zeroed. This may run in the forked child of a threaded
	 * process, so it must take no lock: no malloc, stdio or log. */
	void (*make_head)(
	    const void *arg, uint8_t head[DUMP_HEAD_LEN], const struct hash *checksum);
	const void *arg;
};

/* Write a dump in the calling thread. @return 0, or an errno. */
MUST_CHECK int dump_write(const struct dump *dump);

/*
 * Fork a child that writes the dump. The kernel kills that child if the calling thread ends, so a
 * writer never outlives a crash.
 * @param writer out: the child's process id, for dump_finish or dump_cancel, or 0 after a failure.
 * @return 0, or an errno.
 */
MUST_CHECK int dump_begin(pid_t *writer, const struct dump *dump);

/*
 * Collect the result of a writer.
 * @param writer the process id from dump_begin, which must not be 0. It is set to 0 if the child
 * has ended.
 * @param must_wait whether to wait for a child that is still writing.
 * @return OK: the file is complete; ERR_BUSY: call again later; ERR_IO: reason has the cause.
 */
enum status dump_finish(pid_t *writer, bool must_wait, struct reason *reason);

/* Kill a writer, wait for it to exit, and set *writer to 0. Does nothing if *writer is 0
 * already. A partial file may remain. */
void dump_cancel(pid_t *writer);

/*
 * Read the head of an open dump. Any thread.
 * @param len out: the number of bytes that follow the head.
 * @param path is used only in error messages.
 * @return OK; ERR_CORRUPT if the file is shorter than a head; or an error of file_read_at.
 */
enum status dump_read_head(
    uint8_t head[DUMP_HEAD_LEN], uint64_t *len, int fd, const char *path, struct reason *reason);

/*
 * Read the memory of an open dump. Any thread.
 * @param out receives len bytes. If it is NULL, only the checksum is computed.
 * @param checksum out: the caller must compare it with the one in the head.
 * @return OK; ERR_CORRUPT if the file is too short; or an error of file_read_at.
 */
enum status dump_read_memory(uint8_t *out, struct hash *checksum, uint64_t len, int fd,
    const char *path, const struct hash_ops *hash, struct reason *reason);

#endif
