/*
 * Buffers for data that a TCP connection holds while it waits for I/O: a
 * partial message, and answers that the client has not read yet. Each query
 * thread has one pool, whose memory limit covers both used and free buffers.
 */
#ifndef NET_BUFFER_POOL_H
#define NET_BUFFER_POOL_H

#include <stddef.h>
#include <stdint.h>

enum {
	POOL_CLASSES = 4,
	POOL_BUFFER_MAX = 132 * 1024, /* bytes of the largest buffer */
};

struct buffer {
	struct buffer *next; /* for the owner's use; in the pool, the next free buffer */
	uint32_t class_;     /* its size class */
	uint32_t cap;        /* bytes of data */
	uint32_t start;      /* first byte that is still needed */
	uint32_t end;        /* one past the last byte */
	uint8_t data[];
};

struct pool {
	size_t max;  /* limit on all buffers, in bytes */
	size_t used; /* bytes allocated, in use or free */
	size_t busy; /* bytes in use */
	struct buffer *free[POOL_CLASSES];
};

/* Make an empty pool that may grow to max bytes. */
void pool_init(struct pool *pool, size_t max);

/* Free all memory. Every buffer must have been put back. */
void pool_fini(struct pool *pool);

/*
 * Get an empty buffer with space for at least `need` bytes.
 * @param need at most POOL_BUFFER_MAX.
 * @return the buffer, to be released with pool_put, or NULL if the pool's limit is reached or
 * malloc fails.
 */
struct buffer *pool_get(struct pool *pool, size_t need);

/* Put a buffer back. NULL is allowed. */
void pool_put(struct pool *pool, struct buffer *buffer);

#endif
