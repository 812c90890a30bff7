/*
 * Tunes malloc, because glibc rarely returns freed memory by itself.
 */
#include "base/sys/memory.h"

#include <malloc.h>

enum { KEPT_MAX = 1 << 20 }; /* bytes */

/* After one large allocation, glibc would raise both thresholds, and keep up to
 * 64 MiB at the top of each arena, where malloc_trim does not look. */
void
memory_init(void)
{
	(void)mallopt(M_TRIM_THRESHOLD, KEPT_MAX);
	(void)mallopt(M_MMAP_THRESHOLD, KEPT_MAX);
}

void
memory_trim(void)
{
	malloc_trim(0);
}
