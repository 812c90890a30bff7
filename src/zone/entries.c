/*
 * Finds the routing table entries that apply to a name, in the tries of its prefixes. They are then
 * added to the name's sources, the stored names whose records it serves (entries.h). Any thread may
 * call this.
 */
#include "zone/entries.h"

#include "base/check.h"
#include "model/attribute.h"
#include "zone/template.h"

#include <string.h>

bool
entries_key(struct entry_key *out, const struct image_node *node)
{
	enum { STOP = TEMPLATE_HAS_CUT | TEMPLATE_IS_ALIAS | TEMPLATE_SKIPS_TABLE };
	const char *holder = NULL;

	if (node->defaults == DEFAULTS_NONE)
		return false;
	for (unsigned i = node->first; i < node->end; i++) {
		const struct template *source = node->data[i].template;
		if ((source->flags & STOP) != 0)
			return false;
		if (source->holder != 0)
			holder = template_holder(source);
	}
	if (holder == NULL)
		return false;
	uint8_t *label = out->bytes + entry_label.len;
	uint8_t len = 0;
	memcpy(out->bytes, entry_label.data, entry_label.len);
	/* Owners are in lower case. An OCN has only capitals and digits, so setting bit 0x20
	 * converts it. */
	for (; holder[len] != '\0'; len++)
		label[1 + len] = (uint8_t)(holder[len] | 0x20);
	label[0] = len;
	out->len = (uint8_t)(entry_label.len + 1 + len);
	return true;
}

uint32_t
entries_get(const uint8_t *base, uint32_t trie, const struct entry_key *key)
{
	const struct leaf *leaf = trie_get(base, trie, (struct blob){ key->bytes, key->len });

	return leaf != NULL ? leaf->data : 0;
}

void
entries_prepend(struct image_node *node, const struct image_data *entries, unsigned n)
{
	unsigned end = IMAGE_DEPTH_MAX;
	unsigned n_rrsets = 0;

	require(n <= TN_DIGITS_MAX && node->end <= IMAGE_DEPTH_MAX);
	for (unsigned i = 0; i < n; i++) {
		const struct template *entry = entries[i].template;
		if (entry != NULL && (entry->flags & (TEMPLATE_HAS_CUT | TEMPLATE_IS_ALIAS)) == 0)
			node->data[end++] = entries[i];
	}
	if (end == IMAGE_DEPTH_MAX)
		return;
	for (unsigned i = node->first; i < node->end; i++)
		node->data[end++] = node->data[i];
	for (unsigned i = IMAGE_DEPTH_MAX; i < end; i++)
		n_rrsets += node->data[i].template->n_rrsets;
	if (n_rrsets > NODE_TYPES_MAX)
		return;
	node->first = IMAGE_DEPTH_MAX;
	node->end = (uint8_t)end;
}

bool
entries_carrier(char out[OCN_TEXT], struct blob labels)
{
	if (!owner_is_at_or_below(labels, entry_label) || labels.len == entry_label.len)
		return false;
	const uint8_t *label = labels.data + entry_label.len;
	const size_t len = label[0];
	if (len > OCN_MAX || entry_label.len + 1 + len != labels.len)
		return false;
	for (size_t i = 0; i < len; i++) {
		const uint8_t c = label[1 + i];
		out[i] = (char)(c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
	}
	out[len] = '\0';
	return ocn_is_valid((struct blob){ (const uint8_t *)out, len });
}

const struct leaf *
entries_next(const uint8_t *base, uint32_t trie, const struct leaf *last)
{
	const struct leaf *leaf =
	    trie_next(base, trie, last != NULL ? leaf_key(last) : entry_label);
	char ocn[OCN_TEXT];

	/* Skip names below _route that are not entries. The authority may have written some. */
	while (leaf != NULL && owner_is_at_or_below(leaf_key(leaf), entry_label)) {
		if (entries_carrier(ocn, leaf_key(leaf)))
			return leaf;
		leaf = trie_next(base, trie, leaf_key(leaf));
	}
	return NULL;
}
