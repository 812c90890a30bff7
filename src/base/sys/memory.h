/*
 * Memory that the C library keeps after it was freed.
 */
#ifndef BASE_SYS_MEMORY_H
#define BASE_SYS_MEMORY_H

/* Give freed memory back to the system, where the C library can (glibc). Takes
 * about a millisecond for each 100 MB, so call it when there is little to do.
 * Any thread. */
void memory_trim(void);

#endif
