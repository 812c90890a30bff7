/* The size-class allocator of the image's heap (region.h), and the lists that make it possible to
 * abort the candidate, the next version of the image. Engine thread only. */
#include "zone/region.h"

#include "base/check.h"

#include <string.h>

static const uint64_t REGION_MAGIC = 0x6531363464696d67; /* "e164dimg" */

struct ref_chunk {
	uint32_t next;
	uint32_t n;
	uint64_t entry[REF_LIST_CHUNK]; /* each is ref | class << 32 | kind << 48 */
};

_Static_assert(sizeof(struct ref_chunk) == REF_LIST_BYTES, "chunk size");

unsigned
region_class(size_t bytes)
{
	uint64_t units = (bytes + REGION_UNIT - 1) / REGION_UNIT;

	if (units <= REGION_FINE)
		return units == 0 ? 0 : (unsigned)units - 1;
	uint64_t last = units - 1;
	unsigned doubling = 63u - (unsigned)__builtin_clzll(last);
	unsigned step = (unsigned)(last >> (doubling - 3)) & 7u;
	return REGION_FINE + (doubling - 6) * 8 + step;
}

uint32_t
region_class_units(unsigned class)
{
	if (class < REGION_FINE)
		return class + 1;
	unsigned doubling = (class - REGION_FINE) / 8;
	unsigned step = (class - REGION_FINE) % 8;
	return (9 + step) << (doubling + 3);
}

static uint32_t
cap_units(size_t cap)
{
	size_t units = cap / REGION_UNIT;

	return units < REF_UNITS_MAX ? (uint32_t)units : REF_UNITS_MAX;
}

/* Assert invariant 1 of struct region, which is cheap enough for release builds. */
static void
check_bounds(const struct region *region)
{
	ensure(region->top <= region->cap);
	ensure(region->empty_top <= region->top);
	ensure(region->free_units <= region->top);
}

void
region_check_invariants(const struct region *region)
{
	const bool has_lists = region->is_open && !region->is_bulk;
	bool has_free = false;

	check_bounds(region);
	for (unsigned i = 0; i < REGION_CLASSES; i++) {
		ensure(region->free[i] < region->top);
		ensure(region->own_free[i] < region->top);
		ensure(has_lists || region->own_free[i] == 0);
		has_free |= region->free[i] != 0;
	}
	ensure(has_free == (region->free_units > 0));
	ensure(has_lists || region->log.first == 0);
	ensure(has_lists || region->retired.first == 0);
	ensure((region->log.first == 0) == (region->log.last == 0));
	ensure((region->retired.first == 0) == (region->retired.last == 0));
}

bool
region_adopt(struct region *region, size_t cap, size_t len)
{
	if (region->magic != REGION_MAGIC || region->is_open ||
	    (size_t)region->top * REGION_UNIT != len)
		return false;
	region->cap = cap_units(cap);
	return true;
}

void
region_init(struct region *region, size_t head, size_t cap)
{
	memset(region, 0, sizeof *region);
	region->magic = REGION_MAGIC;
	region->cap = cap_units(cap);
	region->top = (uint32_t)((head + REGION_UNIT - 1) / REGION_UNIT);
}

static uint32_t
pop(struct region *region, uint32_t *list)
{
	uint32_t ref = *list;

	if (ref != 0)
		memcpy(list, region_at(region, ref), sizeof *list);
	return ref;
}

static void
push(struct region *region, uint32_t *list, uint32_t ref)
{
	memcpy(region_at(region, ref), list, sizeof *list);
	*list = ref;
}

static uint32_t
block_alloc(struct region *region, unsigned class)
{
	if (class >= REGION_CLASSES) {
		region->is_full = 1;
		return 0;
	}
	uint32_t units = region_class_units(class);
	uint32_t ref = pop(region, &region->free[class]);
	if (ref != 0) {
		ensure(ref < region->top && region->free_units >= units);
		region->free_units -= units;
		return ref;
	}
	if (region->cap - region->top < units) {
		region->is_full = 1;
		return 0;
	}
	ref = region->top;
	region->top += units;
	return ref;
}

static void
block_free(struct region *region, uint32_t ref, unsigned class)
{
	require(ref > 0 && ref < region->top);
	/* Clear the block, because the region is saved to a file, which must not leak deleted
	 * records. */
	memset(region_at(region, ref), 0, (size_t)region_class_units(class) * REGION_UNIT);
	push(region, &region->free[class], ref);
	region->free_units += region_class_units(class);
}

uint32_t
region_alloc_unlogged(struct region *region, size_t bytes)
{
	return block_alloc(region, region_class(bytes));
}

uint32_t
region_alloc(struct region *region, size_t bytes)
{
	unsigned class = region_class(bytes);

	require(region->is_open);
	if (region->is_bulk)
		return block_alloc(region, class);
	uint32_t ref = class < REGION_CLASSES ? pop(region, &region->own_free[class]) : 0;
	if (ref != 0)
		return ref; /* a block from own_free is in the log already */
	ref = block_alloc(region, class);
	if (ref == 0)
		return 0;
	if (!ref_list_push(region, &region->log, REF_BLOCK, ref, class)) {
		block_free(region, ref, class);
		return 0;
	}
	return ref;
}

void
region_free(struct region *region, uint32_t ref, size_t bytes)
{
	block_free(region, ref & ~REF_MARK, region_class(bytes));
}

void
region_free_own(struct region *region, uint32_t ref, size_t bytes)
{
	unsigned class = region_class(bytes);

	require(region->is_open);
	if (region->is_bulk)
		block_free(region, ref & ~REF_MARK, class);
	else
		push(region, &region->own_free[class], ref & ~REF_MARK);
}

void
region_retire(struct region *region, uint32_t ref, size_t bytes)
{
	unsigned class = region_class(bytes);

	require(region->is_open);
	if (region->is_bulk)
		block_free(region, ref & ~REF_MARK, class);
	else
		(void)ref_list_push(region, &region->retired, REF_BLOCK, ref, class);
}

bool
ref_list_push(
    struct region *region, struct ref_list *list, enum ref_kind kind, uint32_t ref, unsigned class)
{
	struct ref_chunk *chunk = region_at(region, list->last);

	require((ref & ~REF_MARK) > 0);
	if (list->last == 0 || chunk->n == REF_LIST_CHUNK) {
		uint32_t fresh = region_alloc_unlogged(region, sizeof *chunk);
		if (fresh == 0)
			return false;
		if (list->last == 0)
			list->first = fresh;
		else
			chunk->next = fresh;
		list->last = fresh;
		chunk = region_at(region, fresh);
		chunk->next = 0;
		chunk->n = 0;
	}
	chunk->entry[chunk->n++] = (ref & ~REF_MARK) | (uint64_t)class << 32 | (uint64_t)kind << 48;
	return true;
}

bool
ref_list_next(const struct region *region, const struct ref_list *list, struct ref_entry *entry)
{
	const uint8_t *base = (const uint8_t *)region;

	if (entry->chunk == 0) {
		entry->chunk = list->first;
		entry->index = 0;
	}
	if (entry->chunk == 0)
		return false;
	const struct ref_chunk *chunk = ref_at(base, entry->chunk);
	if (entry->index == chunk->n) {
		if (chunk->next == 0)
			return false;
		entry->chunk = chunk->next;
		entry->index = 0;
		chunk = ref_at(base, entry->chunk);
	}
	uint64_t packed = chunk->entry[entry->index++];
	entry->ref = (uint32_t)packed;
	entry->class = (uint16_t)(packed >> 32);
	entry->kind = (uint16_t)(packed >> 48);
	return true;
}

void
ref_list_clear(struct region *region, struct ref_list *list)
{
	uint32_t ref = list->first;

	while (ref != 0) {
		const struct ref_chunk *chunk = region_at(region, ref);
		uint32_t next = chunk->next;
		region_free(region, ref, sizeof *chunk);
		ref = next;
	}
	*list = (struct ref_list){ 0 };
}

void
region_open(struct region *region)
{
	require(!region->is_open);
	check_bounds(region);
	region->is_open = 1;
	region->is_bulk = region->top == region->empty_top && region->free_units == 0;
	region->is_full = 0;
	region->generation++;
}

/* Move the candidate's free blocks to the shared free lists. */
static void
own_free_join(struct region *region)
{
	for (unsigned class = 0; class < REGION_CLASSES; class ++) {
		uint32_t ref = pop(region, &region->own_free[class]);
		for (; ref != 0; ref = pop(region, &region->own_free[class]))
			block_free(region, ref, class);
	}
}

void
region_commit(struct region *region, struct ref_list *retired)
{
	require(region->is_open && !region->is_full);
	own_free_join(region);
	ref_list_clear(region, &region->log);
	*retired = region->retired;
	region->retired = (struct ref_list){ 0 };
	region->is_open = 0;
	check_bounds(region);
}

void
region_abort(struct region *region)
{
	require(region->is_open);
	if (region->is_bulk) {
		/* A bulk load began with an empty image, so free everything that it has
		 * allocated. */
		region->top = region->empty_top;
		region->free_units = 0;
		memset(region->free, 0, sizeof region->free);
		memset(region->own_free, 0, sizeof region->own_free);
		region->log = (struct ref_list){ 0 };
		region->retired = (struct ref_list){ 0 };
	} else {
		struct ref_entry entry = { 0 };
		memset(region->own_free, 0, sizeof region->own_free);
		while (ref_list_next(region, &region->log, &entry))
			if (entry.kind == REF_BLOCK)
				block_free(region, entry.ref, entry.class);
		ref_list_clear(region, &region->log);
		ref_list_clear(region, &region->retired);
	}
	region->is_open = 0;
	region->is_full = 0;
	check_bounds(region);
}
