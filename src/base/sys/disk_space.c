/*
 * Asks the kernel for the size and the free space of a file system.
 */
#include "base/sys/disk_space.h"

#include <sys/statvfs.h>

struct disk_space
disk_space_at(const char *path)
{
	struct statvfs disk;

	/* A file system without a size limit, such as ramfs, reports 0 blocks and 0 free blocks. */
	if (statvfs(path, &disk) != 0 || disk.f_blocks == 0)
		return (struct disk_space){ .free_bytes = DISK_SPACE_UNKNOWN };
	return (struct disk_space){ .size_bytes = (uint64_t)disk.f_blocks * disk.f_frsize,
		.free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize };
}
