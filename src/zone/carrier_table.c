/* Keeps the carriers' defaults in a copy-on-write trie (trie.h). */
#include "zone/carrier_table.h"

#include "zone/region_layout.h"
#include "zone/trie.h"

#include <string.h>

const struct carrier_defaults *
carrier_table_find(const struct image_version *version, const char *ocn)
{
	const uint8_t *base = version_base(version);
	const struct leaf *leaf = trie_get(base, version->carriers, blob_of_text(ocn));

	return leaf != NULL ? ref_at(base, leaf->data) : NULL;
}

enum status
carrier_table_put(struct image *image, const char *ocn, struct blob rrsets)
{
	struct region *region = &image->region;
	struct image_version *version = region_at(region, image->candidate);
	const struct blob key = blob_of_text(ocn);
	const struct leaf *old = trie_get(version_base(version), version->carriers, key);
	struct carrier_defaults defaults;

	if (old != NULL)
		region_retire(region, old->data, sizeof defaults);
	if (!carrier_defaults_read(&defaults, rrsets))
		return old != NULL ? trie_remove(region, &version->carriers, key) : OK;
	const uint32_t ref = region_alloc(region, sizeof defaults);
	if (ref == 0)
		return ERR_FULL;
	memcpy(region_at(region, ref), &defaults, sizeof defaults);
	return trie_put(region, &version->carriers, key, ref);
}
