/*
 * The region is the relocatable heap that contains the image, the zone in memory (image.h). Blocks
 * are allocated in units of 8 bytes and referenced by the index of their first unit, never by
 * address.
 *
 *	0        struct region, and the remainder of struct image
 *	...      blocks, each of one size class
 *	top      memory that was never used
 *
 * There is a class for each multiple of 8 bytes up to 512, then eight for each
 * doubling. Each class has a free list, linked through the blocks. Blocks are
 * never split or coalesced: sizes repeat, so new names reuse the blocks of
 * deleted ones.
 *
 * While a candidate (the next version, image.h) is open, three lists make it possible to abort the
 * candidate:
 *
 *	log       blocks that it allocated: freed by an abort
 *	own_free  blocks that it allocated and no longer needs: reused
 *	          by it first; moved to the free lists by the commit
 *	retired   blocks that only older versions use: freed by
 *	          image_release
 *
 * The first candidate of an empty image (a bulk load) needs no lists: it frees
 * blocks immediately, and an abort empties the region.
 *
 * Only the engine thread allocates; any thread may follow references.
 */
#ifndef ZONE_REGION_H
#define ZONE_REGION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	REGION_UNIT = 8,           /* bytes */
	REGION_FINE = 64,          /* classes of 1, 2, ... 64 units */
	REGION_CLASSES = 64 + 200, /* the fine classes, and 8 for each of 25 doublings */
	REF_LIST_CHUNK = 31,       /* references in one chunk of a ref_list */
	REF_LIST_BYTES = 256,      /* the size of that chunk */
};

/* A reference has 31 bits, enough for 16 GiB. The 32nd bit, REF_MARK, is set in a reference to the
 * leaf of a trie (trie.h). */
#define REF_MARK 0x80000000u
#define REF_UNITS_MAX 0x80000000u

enum ref_kind {
	REF_BLOCK, /* a block of memory */
	REF_DATA,  /* a name's records (node_data.c), which count as one use of a template */
};

/* A list of things to free later, in chunks allocated from the region. */
struct ref_list {
	uint32_t first;
	uint32_t last;
};

/*
 * Invariants, checked by region_check_invariants:
 *
 * 1. empty_top <= top <= cap, and free_units <= top.
 * 2. Every free list starts below top.
 * 3. free_units is 0 exactly if all lists in `free` are empty.
 * 4. log, retired and own_free are empty if no candidate is open, and during a
 *    bulk load.
 * 5. log and retired each have both a first and a last chunk, or neither.
 */
struct region {
	uint64_t magic;
	uint32_t cap;       /* the size of the region, in units */
	uint32_t top;       /* the high-water mark, in units */
	uint32_t empty_top; /* the value of `top` when the image is empty */
	uint32_t is_open;   /* a candidate is open */
	uint32_t is_bulk;   /* the candidate is the first one of an empty image */
	uint32_t is_full;   /* the candidate ran out of space and can only be aborted */
	/* The generation of the candidate; each new candidate gets the next one. Nodes record the
	 * generation that made them, so the candidate can tell which nodes are its own and may be
	 * modified in place. */
	uint64_t generation;
	uint64_t free_units; /* total size of the blocks in `free` */
	struct ref_list log;
	struct ref_list retired;
	uint32_t free[REGION_CLASSES];
	uint32_t own_free[REGION_CLASSES];
};

/* Return the address that a reference points to. REF_MARK is ignored. */
static inline void *
region_at(struct region *region, uint32_t ref)
{
	return (uint8_t *)region + (size_t)(ref & ~REF_MARK) * REGION_UNIT;
}

/* The read-only form of region_at. @param base the start of the region. */
static inline const void *
ref_at(const uint8_t *base, uint32_t ref)
{
	return base + (size_t)(ref & ~REF_MARK) * REGION_UNIT;
}

/*
 * Initialize an empty region.
 * @param head bytes at the start that are never allocated.
 * @param cap size of the region, bytes.
 */
void region_init(struct region *region, size_t head, size_t cap);

/*
 * Resume a region that was copied here.
 * @param len bytes copied.
 * @return false unless the header describes a region of that length with no
 * open candidate.
 */
bool region_adopt(struct region *region, size_t cap, size_t len);

/* The size class for an allocation. */
unsigned region_class(size_t bytes);

/* The block size of a class, in units. */
uint32_t region_class_units(unsigned class);

/*
 * Allocate a block for the candidate. It is not cleared.
 * @return 0 if there is no space; is_full is set then.
 */
uint32_t region_alloc(struct region *region, size_t bytes);

/*
 * Allocate a block that survives an abort, because it is not noted in the candidate's log. Only the
 * abort of a bulk load frees it.
 * @return as region_alloc.
 */
uint32_t region_alloc_unlogged(struct region *region, size_t bytes);

/* Free a block that no version uses and that is not in the log. */
void region_free(struct region *region, uint32_t ref, size_t bytes);

/* Free a block that the open candidate allocated. */
void region_free_own(struct region *region, uint32_t ref, size_t bytes);

/* Free a block once the versions before the candidate have been released. */
void region_retire(struct region *region, uint32_t ref, size_t bytes);

/*
 * Append a reference to a list.
 * @param class the size class of a REF_BLOCK.
 * @return false if there is no space; is_full is set then.
 */
bool ref_list_push(
    struct region *region, struct ref_list *list, enum ref_kind kind, uint32_t ref, unsigned class);

/* One element of a ref_list, and the position of ref_list_next in that list. */
struct ref_entry {
	uint32_t ref;
	uint16_t class;
	uint16_t kind; /* enum ref_kind */
	uint32_t chunk;
	uint32_t index;
};

/* Read the next element of a list into *entry.
 * @param entry must be zeroed before the first call.
 * @return false at the end. */
bool ref_list_next(
    const struct region *region, const struct ref_list *list, struct ref_entry *entry);

/* Free the list's chunks, but not the blocks that it refers to. */
void ref_list_clear(struct region *region, struct ref_list *list);

/* Assert the invariants of struct region, in constant time. */
void region_check_invariants(const struct region *region);

/* Open a candidate. */
void region_open(struct region *region);
/*
 * Commit the candidate.
 * @param retired out: the list of what the candidate has retired. The caller frees the list and its
 * contents when it releases the previous version.
 */
void region_commit(struct region *region, struct ref_list *retired);
/*
 * Abort the candidate and free its blocks. The caller must first call data_undo for each REF_DATA
 * element of the log.
 */
void region_abort(struct region *region);

#endif
