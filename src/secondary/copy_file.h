/*
 * The saved copy of a secondary, from which a start answers at once, and without a registrar. It is
 * a dump (base/sys/dump.h) of the image. The next transfer brings whatever the file lacks, so it is
 * saved only from time to time. The secondary's thread calls these functions.
 *
 * Every 1.x release must read this head, and the image behind it (tests/releases/README.md).
 * Integers are big-endian.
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
	struct image *image; /* NULL: there is no copy yet */
	struct stored_zone zone;
	struct hash key_digest; /* of the key that fetched it */
	uint64_t contact_ms;    /* when it was last known to be current; since 1970 */
};

struct copy_file {
	bool is_unsaved; /* the last save has failed, or is overdue */
	/* private: */
	const struct dname *apex;
	char path[PATH_MAX];
	char new_path[PATH_MAX];
	pid_t writer;        /* 0: no save is in progress */
	bool is_requested;   /* set by copy_file_request_save */
	uint64_t began_ms;   /* when the last save began; monotonic */
	uint64_t slot;       /* the image's slot in that save; 0 if none, or if it failed */
	uint64_t contact_ms; /* the copy's contact_ms in that save */
};

/* Initialize `file`. This does not touch the disk.
 * @param path in a directory that this process has locked.
 * @param apex must outlive `file`. */
void copy_file_init(struct copy_file *file, const char *path, const struct dname *apex);

/*
 * Load the saved copy. A file that is damaged, or of another format, is logged and ignored.
 * @param out its image is NULL if there is no usable file.
 * @param region cap bytes for the image (image_create). It may be written to in any case.
 * @param now_ms monotonic.
 * @return OK; ERR_FULL or ERR_NOT_OURS with reason: the file is larger than cap, or of another
 * zone. The start must then fail, so that a mistyped setting does not cost the copy.
 */
MUST_CHECK enum status copy_file_load(struct copy_file *file, struct copy *out, void *region,
    size_t cap, uint64_t now_ms, struct reason *reason);

/*
 * Collect the result of the last save, and begin the next one if it is due. Call this about once a
 * second, between two transfers. It never waits for the disk. A failure is logged.
 * @param now_ms monotonic.
 */
void copy_file_tick(struct copy_file *file, const struct copy *copy, uint64_t now_ms);

/* Let the next save begin without the usual pause. */
void copy_file_request_save(struct copy_file *file);

/* Save whatever the file lacks, and wait for that. The thread that has called copy_file_tick must
 * call this before it ends. A failure is logged. */
void copy_file_flush(struct copy_file *file, const struct copy *copy);

#endif
