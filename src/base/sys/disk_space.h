/*
 * Reports the size and the free space of a file system.
 */
#ifndef BASE_SYS_DISK_SPACE_H
#define BASE_SYS_DISK_SPACE_H

#include <stdint.h>

/* The free space of a file system that does not report it. This value is enough for any purpose,
 * so a caller goes ahead, and a failed write tells it when the disk is full. */
#define DISK_SPACE_UNKNOWN UINT64_MAX

struct disk_space {
	uint64_t size_bytes; /* 0 if unknown */
	uint64_t free_bytes; /* what an unprivileged process may use, or DISK_SPACE_UNKNOWN */
};

/* Measure the file system that holds `path`. The result is unknown if the system call fails, or if
 * the file system has no size limit. Any thread may call this function. */
struct disk_space disk_space_at(const char *path);

#endif
