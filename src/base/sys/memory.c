/*
 * Tunes malloc, because glibc rarely returns freed memory by itself, and disables core dumps.
 */
#include "base/sys/memory.h"

#include <errno.h>
#include <malloc.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>

enum {
	KEPT_MAX = 1 << 20, /* bytes */
	BULK_KEPT_MAX = 32 << 20,
	BULK_BLOCK_MAX = 4 << 20, /* a larger block gets its own mapping */
};

/* Set both thresholds explicitly. Otherwise glibc would raise them after one large allocation,
 * and keep up to 64 MiB at the top of each arena, where malloc_trim does not look. */
void
memory_init(void)
{
	(void)mallopt(M_TRIM_THRESHOLD, KEPT_MAX);
	(void)mallopt(M_MMAP_THRESHOLD, KEPT_MAX);
}

void
memory_expect_bulk(void)
{
	(void)mallopt(M_TRIM_THRESHOLD, BULK_KEPT_MAX);
	(void)mallopt(M_MMAP_THRESHOLD, BULK_BLOCK_MAX);
}

void
memory_trim(void)
{
	memory_init();
	malloc_trim(0);
}

/* The limit is 1 byte, not 0. If core_pattern is a pipe, Linux ignores a limit of 0, but treats 1
 * as "never" (fs/coredump.c). If core_pattern is a file, no core dump fits into 1 byte. The call
 * fails only if the hard limit is 0 already. */
void
memory_forbid_dumps(void)
{
	(void)setrlimit(RLIMIT_CORE, &(struct rlimit){ 1, 1 });
}

enum status
memory_reserve_zone(void **out, size_t len, struct reason *reason)
{
	void *region = mmap(
	    NULL, len, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (region == MAP_FAILED) {
		reason_set(reason,
		    "cannot reserve %zu MiB of memory for the zone (%s): lower the setting "
		    "'zone-max-size'",
		    len >> 20, strerror(errno));
		return ERR_NO_SPACE;
	}
	/* Lookups are random accesses, so huge pages save 20% to 33% of their
	 * time. Not every kernel has them. */
	(void)madvise(region, len, MADV_HUGEPAGE);
	*out = region;
	return OK;
}
