/*
 * Returns freed heap memory to the kernel, and keeps memory out of core dumps.
 */
#ifndef BASE_SYS_MEMORY_H
#define BASE_SYS_MEMORY_H

/* Limit the free memory that each thread's arena keeps. Call it before any
 * thread starts. */
void memory_init(void);

/* Keep more freed memory for reuse, until the next memory_trim. Otherwise each
 * slot of an import would fault its buffers in again. Thread-safe. */
void memory_expect_bulk(void);

/* Trim the heap, where the C library supports it (glibc). This costs about 1 ms
 * per 100 MB, so call it when idle. Thread-safe. */
void memory_trim(void);

/* Disable core dumps of this process and its children, because their memory holds secrets and
 * subscriber data. A debugger can still attach. */
void memory_forbid_dumps(void);

#endif
