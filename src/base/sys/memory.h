/*
 * Reserves memory for a zone, returns freed heap memory to the kernel, and keeps memory out of core
 * dumps.
 */
#ifndef BASE_SYS_MEMORY_H
#define BASE_SYS_MEMORY_H

#include "base/reason.h"
#include "base/status.h"

#include <stddef.h>

/* Limit the free memory that malloc keeps for each thread. Call this before any thread starts. */
void memory_init(void);

/* Keep more freed memory for reuse, until the next memory_trim. Otherwise each of the many commits
 * of an import would incur page faults for its new buffers. Thread-safe. */
void memory_expect_bulk(void);

/* Trim the heap, where the C library supports it (glibc). This costs about 1 ms
 * per 100 MB, so call it when idle. Thread-safe. */
void memory_trim(void);

/* Reserve the address range that holds the zone in memory (zone/image.h). Its pages cost nothing
 * until they are written.
 * @param out receives the address on success; release the range with munmap.
 * @param len the setting zone-max-size, in bytes.
 * @return OK; ERR_NO_SPACE with reason. Thread-safe. */
enum status memory_reserve_zone(void **out, size_t len, struct reason *reason);

/* Disable core dumps of this process and its children, because their memory holds secrets and
 * subscriber data. A debugger can still attach. */
void memory_forbid_dumps(void);

#endif
