/*
 * Memory that the C library keeps after it was freed.
 */
#include "base/sys/memory.h"

#include <malloc.h> /* glibc: malloc_trim */

void
memory_trim(void)
{
	malloc_trim(0);
}
