/* Maps owner names to positions in the tree. Any thread may call this. */
#include "zone/position.h"

#include "base/check.h"
#include "dns/tn.h"
#include "model/numbering.h"
#include "zone/trie.h"

void
position_of(struct tree_position *out, struct blob owner)
{
	*out = (struct tree_position){ .kind = POSITION_APEX };
	if (owner.len == 0)
		return;
	size_t used = e164_name_read(&out->tn, owner.data, owner.len);
	out->digits = tn_count(out->tn);
	out->rest = (struct blob){ owner.data + used, owner.len - used };
	out->kind = POSITION_SLOT;
	unsigned depth = out->digits % DIGIT_NODE_SPAN;
	if (out->rest.len > 0) {
		out->level = out->digits / DIGIT_NODE_SPAN;
		if (is_asterisk(out->rest)) {
			out->group = GROUP_WILDCARDS;
		} else {
			out->kind = POSITION_LEAF;
			out->group = GROUP_TRIES;
		}
	} else if (depth == 0) {
		out->level = out->digits / DIGIT_NODE_SPAN - 1;
		out->group = GROUP_FAR;
		out->key = tn_triple(out->tn, out->level * DIGIT_NODE_SPAN);
		return;
	} else {
		out->level = out->digits / DIGIT_NODE_SPAN;
		out->group = GROUP_NEAR;
	}
	out->key = near_key(out->tn, out->level * DIGIT_NODE_SPAN, depth);
}

const struct digit_node *
position_node(const struct image_version *version, struct tn tn, unsigned level)
{
	const uint8_t *base = version_base(version);
	uint32_t ref = version->root;

	require(level * DIGIT_NODE_SPAN <= tn_count(tn));
	for (unsigned i = 0; ref != 0 && i < level; i++)
		ref = digit_node_get(
		    ref_at(base, ref), GROUP_CHILDREN, tn_triple(tn, i * DIGIT_NODE_SPAN));
	return ref == 0 ? NULL : ref_at(base, ref);
}

uint32_t
position_data(const struct image_version *version, const struct tree_position *pos)
{
	if (pos->kind == POSITION_APEX)
		return version->apex;
	const struct digit_node *node = position_node(version, pos->tn, pos->level);
	if (node == NULL)
		return 0;
	uint32_t ref = digit_node_get(node, pos->group, pos->key);
	if (pos->kind == POSITION_SLOT)
		return ref;
	const struct leaf *leaf = trie_get(version_base(version), ref, pos->rest);
	return leaf == NULL ? 0 : leaf->data;
}

uint32_t
prefix_full_number(const uint8_t *base, const struct digit_node *node, struct tn prefix)
{
	for (unsigned i = 0; i < SHORTENED_MAX && node != NULL && tn_push(&prefix, 0); i++) {
		const unsigned n = tn_count(prefix);
		const uint32_t number = prefix_number(node, prefix, n);
		if (number != 0)
			return number;
		node = prefix_node(base, node, prefix, n);
		if (prefix_get(node, GROUP_WILDCARDS, prefix, n) != 0)
			break;
	}
	return 0;
}
