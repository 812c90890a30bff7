/*
 * The life cycle of the image's versions (image.h), from image_begin to image_release, and usage
 * statistics. A version is an immutable state of the zone, and the candidate is the next one, which
 * is still being built. The code that changes the candidate's names is in patch.c. Engine thread
 * only.
 */
#include "zone/image.h"

#include "base/check.h"
#include "model/carrier_defaults.h"
#include "zone/digit_node.h"
#include "zone/region_layout.h"

#include <string.h>

static struct image_version *
version_at(struct image *image, uint32_t ref)
{
	return region_at(&image->region, ref);
}

/* Assert those invariants of struct image that are cheap enough for release builds. */
static void
check_versions(const struct image *image)
{
	const struct image_version *current = image_current(image);
	const struct image_version *oldest = ref_at((const uint8_t *)image, image->oldest);

	ensure(image->region.is_open || image->candidate == 0);
	ensure(current->self == image->current);
	ensure(oldest->self == image->oldest && oldest->slot <= current->slot);
	ensure(current->numbers <= current->names);
}

void
image_check_invariants(const struct image *image)
{
	/* Check only the oldest versions, because a slow reader may keep thousands alive. */
	enum { VERSIONS_MAX = 16 };
	const uint8_t *base = (const uint8_t *)image;
	const struct region *region = &image->region;
	const struct image_version *current = image_current(image);
	const struct image_version *version = ref_at(base, image->oldest);

	region_check_invariants(region);
	check_versions(image);
	ensure(!region->is_open || image->candidate != 0 || region->is_full);
	for (unsigned i = 0; i < VERSIONS_MAX && version != current; i++) {
		ensure(version->next != 0 && version->next < region->top);
		const struct image_version *next = ref_at(base, version->next);
		ensure(next->self == version->next);
		ensure(next->slot >= version->slot);
		version = next;
	}
	ensure(current->next == 0 && current->retired.first == 0);
	if (current->root != 0) {
		const struct digit_node *root = ref_at(base, current->root);
		digit_node_check_invariants(root);
		ensure(!region->is_open || !digit_node_is_own(region, root));
	}
	if (image->candidate != 0) {
		version = ref_at(base, image->candidate);
		ensure(version->self == image->candidate);
	}
	ensure((image->intern.templates == 0) == (image->usage_table.bytes == 0));
	ensure(current->names == 0 || image->intern.templates > 0);
}

_Static_assert(IMAGE_MAX == (uint64_t)REF_UNITS_MAX * REGION_UNIT, "all that references reach");

enum status
image_create(struct image **out, void *region, size_t cap)
{
	struct image *image = region;

	require((uintptr_t)region % REGION_UNIT == 0);
	if (cap < sizeof *image)
		return ERR_NO_SPACE;
	region_init(&image->region, sizeof *image, cap);
	image->usage_table = (struct usage_table){ .bytes = 0 };
	image->candidate = 0;
	image->has_tallies = false;
	uint32_t ref = region_alloc_unlogged(&image->region, sizeof(struct image_version));
	if (ref == 0 || intern_init(&image->intern, &image->region) != OK)
		return ERR_NO_SPACE;
	struct image_version *version = version_at(image, ref);
	*version = (struct image_version){ .self = ref };
	image->current = ref;
	image->oldest = ref;
	image->region.empty_top = image->region.top;
	arena_init(&image->scratch);
	*out = image;
	return OK;
}

struct blob
image_memory(const struct image *image)
{
	require(!image->region.is_open);
	return (struct blob){ (const uint8_t *)image, (size_t)image->region.top * REGION_UNIT };
}

uint32_t
image_layout(void)
{
	static const uint16_t ORDER = 1; /* its first byte reveals the byte order */
	static const size_t SIZES[] = { IMAGE_LAYOUT, sizeof(struct image),
		sizeof(struct image_version), sizeof(struct digit_node),
		sizeof(struct carrier_defaults), TEMPLATE_HEAD };
	uint32_t out = *(const uint8_t *)&ORDER;

	for (size_t i = 0; i < sizeof SIZES / sizeof SIZES[0]; i++)
		out = out * 2654435761u + (uint32_t)SIZES[i];
	return out;
}

enum status
image_adopt(struct image **out, void *region, size_t cap, size_t len)
{
	struct image *image = region;

	require((uintptr_t)region % REGION_UNIT == 0 && len <= cap);
	if (len < sizeof *image || !region_adopt(&image->region, cap, len))
		return ERR_MALFORMED;
	arena_init(&image->scratch);
	image_release(image, UINT64_MAX);
	*out = image;
	return OK;
}

void
image_destroy(struct image *image)
{
	if (image != NULL)
		arena_fini(&image->scratch);
}

const struct image_version *
image_current(const struct image *image)
{
	return ref_at((const uint8_t *)image, image->current);
}

void
image_begin(struct image *image)
{
	require(image->candidate == 0);
	region_open(&image->region);
	const struct image_version *current = image_current(image);
	uint32_t ref = region_alloc_unlogged(&image->region, sizeof(struct image_version));
	if (ref == 0)
		/* Without space for the candidate, region.is_full is now set, and the first change
		 * will return ERR_FULL. */
		return;
	struct image_version *candidate = version_at(image, ref);
	*candidate = (struct image_version){
		.self = ref,
		.root = current->root,
		.slot = current->slot,
		.serial = current->serial,
		.apex = current->apex,
		.numbers = current->numbers,
		.names = current->names,
		.records = current->records,
		.carriers = current->carriers,
		.tallies = current->tallies,
		.pool_lengths = current->pool_lengths,
	};
	image->candidate = ref;
	debug_check(image_check_invariants(image));
}

const struct image_version *
image_candidate(const struct image *image)
{
	require(image->region.is_open);
	if (image->candidate == 0)
		return image_current(image);
	return ref_at((const uint8_t *)image, image->candidate);
}

const struct image_version *
image_commit(struct image *image, uint64_t slot, uint32_t serial)
{
	require(image->region.is_open && !image->region.is_full);
	struct image_version *candidate = version_at(image, image->candidate);
	struct image_version *before = version_at(image, image->current);

	require(slot >= before->slot);
	candidate->slot = slot;
	candidate->serial = serial;
	region_commit(&image->region, &before->retired);
	before->next = image->candidate;
	image->current = image->candidate;
	image->candidate = 0;
	arena_reset(&image->scratch);
	check_versions(image);
	debug_check(image_check_invariants(image));
	return candidate;
}

void
image_abort(struct image *image)
{
	struct region *region = &image->region;

	require(region->is_open);
	bool is_bulk = region->is_bulk != 0;
	if (!is_bulk) {
		/* Drop the candidate's references to templates, which older versions may share. */
		struct ref_entry entry = { 0 };
		while (ref_list_next(region, &region->log, &entry))
			if (entry.kind == REF_DATA)
				data_undo(image, entry.ref);
		if (image->candidate != 0)
			region_free(region, image->candidate, sizeof(struct image_version));
	}
	region_abort(region);
	if (is_bulk) {
		intern_reset(&image->intern, region);
		image->usage_table = (struct usage_table){ .bytes = 0 };
	}
	image->candidate = 0;
	arena_reset(&image->scratch);
	check_versions(image);
	debug_check(image_check_invariants(image));
}

static void
release_list(struct image *image, struct ref_list *list)
{
	struct region *region = &image->region;
	struct ref_entry entry = { 0 };

	while (ref_list_next(region, list, &entry)) {
		if (entry.kind == REF_DATA)
			data_drop(image, entry.ref);
		else
			region_free(region, entry.ref,
			    (size_t)region_class_units(entry.class) * REGION_UNIT);
	}
	ref_list_clear(region, list);
}

void
image_release(struct image *image, uint64_t oldest_slot_in_use)
{
	/* Releasing a version can free templates. That must wait while a candidate is open, because
	 * an abort needs the templates that the candidate's log refers to. */
	if (image->region.is_open)
		return;
	while (image->oldest != image->current) {
		struct image_version *version = version_at(image, image->oldest);
		if (version->slot >= oldest_slot_in_use)
			break;
		/* Only the current version has no successor, and it is never released (V1 in
		 * doc/internals/invariants.md). */
		ensure(version->next != 0);
		image->oldest = version->next;
		release_list(image, &version->retired);
		region_free(&image->region, version->self, sizeof *version);
	}
}

struct image_usage
image_usage(const struct image *image)
{
	const struct image_version *current = image_current(image);
	const struct region *region = &image->region;

	return (struct image_usage){
		.used = (size_t)(region->top - region->free_units) * REGION_UNIT,
		.reserved = (size_t)region->top * REGION_UNIT,
		.max = (size_t)region->cap * REGION_UNIT,
		.numbers = current->numbers,
		.names = current->names,
		.records = current->records,
	};
}

/* Convert the bytes charged to a carrier into its proportional share of the memory that is actually
 * in use. The two differ because the charges omit the tree's inner nodes, which many carriers
 * share. */
static size_t
scale_to_usage(const struct image *image, uint64_t bytes)
{
	const struct image_usage usage = image_usage(image);

	if (bytes == 0 || image->usage_table.bytes == 0)
		return 0;
	return (size_t)((double)usage.used * (double)bytes / (double)image->usage_table.bytes);
}

static struct image_carrier
describe(const struct image *image, const struct carrier_usage *usage)
{
	struct image_carrier out = {
		.bytes = scale_to_usage(image, usage->bytes + usage->n_aging * USAGE_AGING_BYTES),
		.private_bytes = usage->private_bytes,
		.n_aging = usage->n_aging,
	};

	memcpy(out.ocn, usage->ocn, OCN_TEXT);
	return out;
}

struct image_carrier
image_carrier(const struct image *image, const char *ocn)
{
	const uint8_t *base = (const uint8_t *)image;
	uint32_t ref = usage_table_find(&image->usage_table, base, ocn);

	return ref == 0 ? (struct image_carrier){ .bytes = 0 } : describe(image, ref_at(base, ref));
}

struct image_carrier
image_largest_carrier(const struct image *image)
{
	const struct carrier_usage *usage =
	    usage_table_largest(&image->usage_table, (const uint8_t *)image);

	return usage == NULL ? (struct image_carrier){ .bytes = 0 } : describe(image, usage);
}

enum status
image_count_private(struct image *image, struct blob ocn, int64_t bytes, int aging)
{
	char text[OCN_TEXT];

	uint32_t ref = usage_table_get(&image->usage_table, &image->region, ocn_copy(text, ocn));
	if (ref == 0)
		return ERR_FULL;
	struct carrier_usage *usage = region_at(&image->region, ref);
	/* Do not let the totals drop below 0. Records that were added while the image was full may
	 * never have been counted. */
	if (bytes < 0 && (uint64_t)-bytes > usage->private_bytes)
		usage->private_bytes = 0;
	else
		usage->private_bytes += (uint64_t)bytes;
	if (aging > 0 || usage->n_aging > 0)
		usage->n_aging += (uint64_t)(int64_t)aging;
	return OK;
}
