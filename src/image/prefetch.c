/*
 * Prefetching for a batch of look-ups. In a large image each look-up waits for
 * three or four cache misses. Here all numbers go down the tree together, level
 * by level, so that the misses of a level overlap. Any thread may call this.
 */
#include "image/image.h"

#include "base/check.h"
#include "image/decimal.h"
#include "image/region_layout.h"

enum {
	CACHE_LINE = 64,    /* bytes */
	NODE_LINES = 3,     /* head, bits and references of a small node */
	TEMPLATE_LINES = 3, /* of a template, which nearly every answer reads */
};

static void
fetch(const uint8_t *p, unsigned lines)
{
	for (unsigned i = 0; i < lines; i++)
		__builtin_prefetch(p + i * CACHE_LINE);
}

/*
 * Go one level down.
 * @return the node there, or the number's data at the end.
 */
static uint32_t
step(const struct decimal *node, struct tn tn, unsigned used, unsigned left)
{
	if (left > DECIMAL_SPAN)
		return decimal_get(node, GROUP_CHILDREN, tn_triple(tn, used));
	if (left == DECIMAL_SPAN)
		return decimal_get(node, GROUP_FAR, tn_triple(tn, used));
	return decimal_get(node, GROUP_NEAR, near_key(tn, used, left));
}

static void
fetch_templates(const uint8_t *base, const uint32_t *refs, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (refs[i] == 0)
			continue;
		const uint32_t *data = ref_at(base, refs[i]);
		const struct template *template = ref_at(base, data[0]);
		/* read it, as some processors drop the last of many
		 * prefetches */
		(void)*(const volatile uint16_t *)&template->n_rrsets;
		fetch((const uint8_t *)template + CACHE_LINE,
		    TEMPLATE_LINES - 1);
	}
}

void
image_prefetch(const struct image_version *version, const struct tn *numbers,
    size_t n)
{
	const uint8_t *base = version_base(version);
	uint32_t refs[IMAGE_PREFETCH_MAX];
	bool is_deeper = version->root != 0;

	require(n <= IMAGE_PREFETCH_MAX);
	for (size_t i = 0; i < n; i++)
		refs[i] = tn_count(numbers[i]) > 0 ? version->root : 0;
	for (unsigned used = 0; is_deeper; used += DECIMAL_SPAN) {
		is_deeper = false;
		for (size_t i = 0; i < n; i++) {
			unsigned count = tn_count(numbers[i]);
			if (refs[i] == 0 || count <= used)
				continue;
			refs[i] = step(ref_at(base, refs[i]), numbers[i], used,
			    count - used);
			bool is_node = count - used > DECIMAL_SPAN;
			fetch(ref_at(base, refs[i]), is_node ? NODE_LINES : 1);
			is_deeper |= is_node;
		}
	}
	fetch_templates(base, refs, n);
}
