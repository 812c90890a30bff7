/*
 * The file in which a secondary saves its copy of the zone, so that after a restart it can answer
 * at once, even if no registrar is reachable. It is a dump (base/sys/dump.h) of the image, which is
 * the zone as it is kept in memory. The next transfer brings whatever the file lacks, so it is
 * saved only from time to time. The secondary's thread calls these functions.
 *
 * Every 1.x release must be able to read the file's head, shown below, and the image that follows
 * it (tests/releases/README.md). Integers are big-endian.
 *
 *	0    8    "e164cpy", 1
 *	8    4    image_layout()
 *	12   1    SERVING_RULES
 *	13   8    length of the image
 *	21   32   checksum of the image
 *	53   4    serial
 *	57   4    expire time of the SOA record, in seconds
 *	61   1    1 if the zone is signed, or 0
 *	62   8    time of the last contact, in milliseconds since 1970
 *	70   32   BLAKE2b-256 of the secret of the key that fetched the copy
 *	102  1    length n of the zone's name
 *	103  n    that name, in wire format; zeros follow
 *	480  32   BLAKE2b-256 of the bytes before it
 */
#ifndef SECONDARY_COPY_FILE_H
#define SECONDARY_COPY_FILE_H

#include "base/hash.h"
#include "base/reason.h"
#include "nameserver/xfr/stored_receive.h"

#include <limits.h>
#include <sys/types.h>

/* A copy of the zone, with what the secondary must remember about it. */
struct copy {
	struct image *image; /* NULL if there is no copy yet */
	struct stored_zone zone;
	struct hash key_digest; /* the hash of the TSIG secret that fetched the copy */
	uint64_t contact_ms;    /* when the copy was last known to be current, in ms since 1970 */
};

struct copy_file {
	bool is_unsaved; /* the last save has failed, or is overdue */
	/* private: */
	const struct dname *apex;
	char path[PATH_MAX];
	char new_path[PATH_MAX];
	pid_t writer;      /* the child process that is saving, or 0 if there is none */
	bool is_requested; /* set by copy_file_request_save */
	uint64_t began_ms; /* when the last save began; monotonic */
	/* The image's slot, which counts its transfers, when the last save began. This is 0 if
	 * nothing has been saved or loaded, or if the last save failed. */
	uint64_t slot;
	uint64_t contact_ms; /* the copy's contact_ms when the last save began */
};

/* Initialize `file`. This does not touch the disk.
 * @param path in a directory that this process has locked.
 * @param apex must outlive `file`. */
void copy_file_init(struct copy_file *file, const char *path, const struct dname *apex);

/*
 * Load the saved copy. A file that is damaged, or of another format, is logged and ignored.
 * @param out its image is NULL if there is no usable file.
 * @param region `cap` bytes of memory for the image (image_create). This function may write to it
 * even if no copy is loaded.
 * @param now_ms monotonic.
 * @return OK, or an error with a reason: ERR_FULL if the image is larger than `cap`, or
 * ERR_NOT_OURS if it is of another zone. The caller must then refuse to start, so that a mistyped
 * setting does not cause a good copy to be overwritten.
 */
enum status copy_file_load(struct copy_file *file, struct copy *out, void *region, size_t cap,
    uint64_t now_ms, struct reason *reason);

/*
 * Collect the result of the last save, and begin the next one if it is due. Call this about once a
 * second, between two transfers. It never waits for the disk. A failure is logged.
 * @param now_ms monotonic.
 */
void copy_file_tick(struct copy_file *file, const struct copy *copy, uint64_t now_ms);

/* Let the next save begin without the usual pause. */
void copy_file_request_save(struct copy_file *file);

/* Save the copy unless the file is up to date, and wait for the save to finish. The thread that
 * calls copy_file_tick must call this before it exits. A failure is logged. */
void copy_file_flush(struct copy_file *file, const struct copy *copy);

/* End a running save, and leave the file as it is. This may take the place of copy_file_flush. */
void copy_file_cancel(struct copy_file *file);

#endif
