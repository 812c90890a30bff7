/*
 * The region: the memory of the image. Blocks are allocated from it in units of
 * 8 bytes, and referred to by the number of their first unit, never by address.
 * So the region can be moved.
 *
 *	0        struct region, and the rest of struct image
 *	...      blocks, each of one size class
 *	top      memory that was never used
 *
 * There is a class for each multiple of 8 bytes up to 512, then eight for each
 * doubling. A free block holds the reference to the next one of its class.
 * Blocks are neither split nor joined: sizes repeat, so the next name takes
 * what another gave back.
 *
 * While a candidate is open, three lists make it possible to abort it:
 *
 *	log       what it allocated: freed by an abort
 *	own_free  what it allocated and no longer needs: used first by its
 *	          next allocations; free for all after the commit
 *	retired   what older versions still show: freed by image_release
 *
 * The first candidate of an empty image ("bulk") needs no lists: what it no
 * longer needs is free at once, and an abort empties the region.
 *
 * The engine thread calls this; any thread may follow references.
 */
#ifndef ZONE_REGION_H
#define ZONE_REGION_H

#include "base/status.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	REGION_UNIT = 8,           /* bytes */
	REGION_FINE = 64,          /* classes of 1, 2, ... 64 units */
	REGION_CLASSES = 64 + 200, /* those, and 8 for each of 25 doublings */
	REF_LIST_CHUNK = 31,       /* entries */
	REF_LIST_BYTES = 256,      /* of a chunk */
};

/* A reference has 31 bits, which reach 16 GiB. The highest bit marks a leaf
 * (trie.h). */
#define REF_MARK 0x80000000u
#define REF_UNITS_MAX 0x80000000u

enum ref_kind {
	REF_BLOCK, /* a block of memory */
	REF_DATA,  /* one use of a name's data */
};

/* Things to free later, in chunks that the region itself supplies. */
struct ref_list {
	uint32_t first;
	uint32_t last;
};

struct region {
	uint64_t magic;
	uint32_t cap;        /* units */
	uint32_t top;        /* units ever used */
	uint32_t empty_top;  /* top of an empty image */
	uint32_t is_open;    /* a candidate is open */
	uint32_t is_bulk;    /* it is the first one of an empty image */
	uint32_t is_full;    /* it ran out of space and can only be aborted */
	uint64_t generation; /* of the candidate; it may change nodes that have
			      * the same */
	uint64_t free_units; /* in the lists below */
	struct ref_list log;
	struct ref_list retired;
	uint32_t free[REGION_CLASSES];
	uint32_t own_free[REGION_CLASSES];
};

/* The address of a reference, whatever its mark. */
static inline void *
region_at(struct region *region, uint32_t ref)
{
	return (uint8_t *)region + (size_t)(ref & ~REF_MARK) * REGION_UNIT;
}

/* The same for readers. */
static inline const void *
ref_at(const uint8_t *base, uint32_t ref)
{
	return base + (size_t)(ref & ~REF_MARK) * REGION_UNIT;
}

/*
 * Start with nothing allocated.
 * @param head bytes at the start that are never allocated.
 * @param cap bytes of the region.
 */
void region_init(struct region *region, size_t head, size_t cap);

/*
 * Continue with a region that was copied here.
 * @param len bytes copied.
 * @return false if they do not begin like a region of that length without an
 * open candidate.
 */
bool region_adopt(struct region *region, size_t cap, size_t len);

/* The size class of so many bytes. */
unsigned region_class(size_t bytes);

/* The units of a block of a class. */
uint32_t region_class_units(unsigned class);

/*
 * Allocate a block for the candidate. It is not cleared.
 * @return 0 if there is no space; is_full is set then.
 */
uint32_t region_alloc(struct region *region, size_t bytes);

/* The same, but the block survives an abort. */
uint32_t region_alloc_kept(struct region *region, size_t bytes);

/* Free a block that no version shows and that is not in the log. */
void region_free(struct region *region, uint32_t ref, size_t bytes);

/* Free a block that the open candidate allocated. */
void region_free_own(struct region *region, uint32_t ref, size_t bytes);

/* Free a block as soon as nobody reads the versions before the candidate. */
void region_retire(struct region *region, uint32_t ref, size_t bytes);

/*
 * Add to a list.
 * @return false if there is no space; is_full is set then.
 */
bool ref_list_push(struct region *region, struct ref_list *list,
    enum ref_kind kind, uint32_t ref, unsigned class);

/*
 * Read a list.
 * @param entry zeroed at the start.
 * @return false at the end.
 */
struct ref_entry {
	uint32_t ref;
	uint16_t class;
	uint16_t kind; /* enum ref_kind */
	uint32_t chunk;
	uint32_t index;
};
bool ref_list_next(const struct region *region, const struct ref_list *list,
    struct ref_entry *entry);

/* Free the list, but not what it names. */
void ref_list_clear(struct region *region, struct ref_list *list);

/* Open a candidate. */
void region_open(struct region *region);
/*
 * Close it with its changes.
 * @param retired out: what to free with the version that it replaces.
 */
void region_commit(struct region *region, struct ref_list *retired);
/*
 * Close it, and free what it allocated. Its uses of data must be undone before.
 */
void region_abort(struct region *region);

#endif
