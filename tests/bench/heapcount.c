/* heapcount - a library for LD_PRELOAD that counts a process's live allocations.
 * $HEAPCOUNT_FILE names a file of 8 bytes, which holds the count as an int64_t.
 * Only differences are meaningful. It needs glibc. */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

void *__libc_malloc(size_t size);
void *__libc_calloc(size_t n, size_t size);
void *__libc_realloc(void *old, size_t size);
void *__libc_memalign(size_t alignment, size_t size);
void __libc_free(void *old);

static _Atomic int64_t ignored;
static _Atomic int64_t *count = &ignored;

static void *
counted(void *made)
{
	*count += made != NULL;
	return made;
}

void *
malloc(size_t size)
{
	return counted(__libc_malloc(size));
}

void *
calloc(size_t n, size_t size)
{
	return counted(__libc_calloc(n, size));
}

void *
realloc(void *old, size_t size)
{
	*count -= old != NULL;
	return counted(__libc_realloc(old, size));
}

void *
aligned_alloc(size_t alignment, size_t size)
{
	return counted(__libc_memalign(alignment, size));
}

int
posix_memalign(void **out, size_t alignment, size_t size)
{
	*out = aligned_alloc(alignment, size);
	return *out == NULL ? ENOMEM : 0;
}

void
free(void *old)
{
	*count -= old != NULL;
	__libc_free(old);
}

static void
ignore_child(void)
{
	count = &ignored;
}

__attribute__((constructor)) static void
start(void)
{
	const int fd = open(getenv("HEAPCOUNT_FILE"), O_RDWR);

	count = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (count == MAP_FAILED)
		abort();
	close(fd);
	unsetenv("LD_PRELOAD");
	pthread_atfork(NULL, NULL, ignore_child);
}
