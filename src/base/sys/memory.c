/*
 * Wraps malloc_trim, because glibc rarely returns freed memory by itself.
 */
#include "base/sys/memory.h"

#include <malloc.h> /* glibc: malloc_trim */

void
memory_trim(void)
{
	malloc_trim(0);
}
