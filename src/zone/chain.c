/*
 * Derives the canonical order of DNSSEC from the image's index, which is in owner order: there, a
 * shorter label sorts before a longer one. The two orders agree among labels of equal length. So to
 * find the canonical neighbor of a label, a search takes the nearest of these candidates: a digit,
 * '*', and the nearest label of each length in the trie. Any thread may call this.
 */
#include "zone/chain.h"

#include "base/check.h"
#include "base/compiler.h"
#include "dns/tn.h"
#include "zone/position.h"
#include "zone/trie.h"

#include <string.h>

enum direction { BACKWARD = -1, FORWARD = 1 };

enum { AFTER_LABELS = LABEL_MAX + 1 }; /* a byte that sorts after the length byte of any label */

/* A search among the children of a name for the neighbor of a label. */
struct search {
	const struct image_version *version;
	enum direction direction;
	/* The label whose neighbor is sought. If it is empty, the search finds the first or last
	 * child. */
	struct blob from;
	struct blob best; /* the nearest label so far; empty if there is none yet */
};

/* Whether label a comes before b in the direction of the search. */
static bool
is_before(const struct search *search, struct blob a, struct blob b)
{
	int order = blob_compare(a, b);

	return search->direction == FORWARD ? order < 0 : order > 0;
}

static bool
is_nearer(const struct search *search, struct blob label)
{
	return (search->from.len == 0 || is_before(search, search->from, label)) &&
	    (search->best.len == 0 || is_before(search, label, search->best));
}

/* Among the children of `subtree` whose label has len bytes, find a leaf at or below the one that
 * follows search->from in the direction of the search. If there is no such child, the result is
 * NULL or some leaf further on, so the caller must check it. */
static const struct leaf *
leaf_beside(const struct search *search, uint32_t trie, struct blob subtree, size_t len)
{
	const uint8_t *base = version_base(search->version);
	const struct blob from = search->from;
	const bool is_edge = from.len == 0;
	uint8_t bytes[OWNER_MAX + 2 + LABEL_MAX];
	struct blob key = { bytes, subtree.len + 1 + len };

	if (subtree.len > 0)
		memcpy(bytes, subtree.data, subtree.len);
	bytes[subtree.len] = (uint8_t)len;
	memset(bytes + subtree.len + 1, is_edge && search->direction == BACKWARD ? 0xff : 0, len);
	if (!is_edge)
		memcpy(bytes + subtree.len + 1, from.data, from.len < len ? from.len : len);
	bytes[key.len] = AFTER_LABELS;
	if (search->direction == BACKWARD) {
		key.len += is_edge || len < from.len;
		return trie_previous(base, trie, key);
	}
	/* A longer label that begins with `from` comes after `from`, so `from` padded with zeros to
	 * len bytes is itself a candidate. */
	const struct leaf *leaf = len > from.len ? trie_get(base, trie, key) : NULL;
	key.len += len <= from.len;
	return leaf != NULL ? leaf : trie_next(base, trie, key);
}

/* Search the children that are in a trie, one length of label at a time.
 * @param subtree the parent's labels after its digits. */
static void
search_trie(struct search *search, uint32_t trie, struct blob subtree)
{
	int len = search->direction == FORWARD ? 1 : LABEL_MAX;

	while (trie != 0 && len >= 1 && len <= LABEL_MAX) {
		const struct leaf *leaf = leaf_beside(search, trie, subtree, (size_t)len);
		if (leaf == NULL || leaf->len <= subtree.len ||
		    !owner_is_at_or_below(leaf_key(leaf), subtree))
			return;
		const struct blob label = { leaf->key + subtree.len + 1, leaf->key[subtree.len] };
		if ((int)label.len != len) {
			len = (int)label.len; /* skip the lengths that no label has */
			continue;
		}
		if (is_nearer(search, label))
			search->best = label;
		len += search->direction;
	}
}

/* Whether a name has records, stored or derived. */
static bool
is_served(const struct image_version *version, struct blob owner)
{
	struct image_node node UNINITIALIZED;

	return image_find_exact(version, owner, &node);
}

/* Whether the '*' below a prefix of digits is served. */
static bool
has_asterisk(const struct image_version *version, struct blob prefix)
{
	struct owner asterisk UNINITIALIZED;

	owner_set(&asterisk, prefix);
	ensure(owner_push(&asterisk, "*", 1) == OK);
	return is_served(version, owner_blob(&asterisk));
}

/* Search all children of a name. */
static void
search_below(struct search *search, struct blob subtree, bool with_digits)
{
	static const uint8_t labels[] = "*0123456789";
	struct tn tn = { 0 };
	size_t used = subtree.len > 0 ? e164_name_read(&tn, subtree.data, subtree.len) : 0;
	const struct digit_node *node =
	    position_node(search->version, tn, tn_count(tn) / DIGIT_NODE_SPAN);
	struct blob rest = { subtree.len > 0 ? subtree.data + used : NULL, subtree.len - used };

	search_trie(search, prefix_get(node, GROUP_TRIES, tn, tn_count(tn)), rest);
	if (rest.len > 0 || !with_digits)
		return;
	const struct blob asterisk = { labels, 1 };
	if (is_nearer(search, asterisk) && has_asterisk(search->version, subtree))
		search->best = asterisk;
	const unsigned digits = prefix_digits(node, tn, tn_count(tn));
	for (unsigned i = 0; i < 10; i++) {
		unsigned digit = search->direction == FORWARD ? i : 9 - i;
		const struct blob label = { labels + 1 + digit, 1 };
		if ((digits >> digit & 1) != 0 && is_nearer(search, label)) {
			search->best = label;
			return;
		}
	}
}

/*
 * Go from a name to the child that comes next after the label `from`, in the given direction. An
 * apex such as 0.2.4.e164.arpa stands for a prefix, here +420. The image keeps the '*' and the
 * digit labels that are children of such an apex below that prefix, so they are searched there.
 * @param from if it is empty, go to the first child, or to the last when going backward.
 * @return false if there is no such child; *name is then unchanged.
 */
static bool
step_down(const struct image_version *version, const struct dname *apex, struct owner *name,
    enum direction direction, struct blob from)
{
	struct search search = { .version = version, .direction = direction, .from = from };
	bool has_prefix = name->len == 0 && apex->n_digits > 0;

	search_below(&search, owner_blob(name), !has_prefix);
	if (has_prefix) {
		uint8_t asterisk[OWNER_MAX] = { 1, '*' };
		size_t len = owner_add_digits(asterisk, 2, apex);
		search_below(&search, (struct blob){ asterisk, len - 2 }, true);
	}
	if (search.best.len == 0)
		return false;
	ensure(owner_push(name, search.best.data, search.best.len) == OK);
	if (has_prefix)
		name->len = (uint8_t)owner_add_digits(name->bytes, name->len, apex);
	return true;
}

/* Go to the parent. @param label out: the label that was removed. */
static void
step_up(const struct dname *apex, struct owner *name, struct owner *label)
{
	const struct blob owner = owner_blob(name);

	owner_set(label, owner_last_label(owner));
	if (owner_below_apex(owner, apex->n_digits).len == 1u + label->len)
		name->len = 0;
	else
		name->len = (uint8_t)(owner.len - 1 - label->len);
}

int
chain_compare(const struct dname *apex, struct blob a, struct blob b)
{
	size_t at = 0;

	a = owner_below_apex(a, apex->n_digits);
	b = owner_below_apex(b, apex->n_digits);
	while (at < a.len && at < b.len) {
		int order = blob_compare((struct blob){ a.data + at + 1, a.data[at] },
		    (struct blob){ b.data + at + 1, b.data[at] });
		if (order != 0)
			return order;
		at += 1u + a.data[at];
	}
	return (at < a.len) - (at < b.len);
}

void
chain_next(const struct image_version *version, const struct dname *apex, struct blob owner,
    bool skips_below, struct owner *out)
{
	const struct blob edge = { .data = NULL };
	struct owner label;

	owner_set(out, owner);
	bool is_found = !skips_below && step_down(version, apex, out, FORWARD, edge);
	while (!is_found && out->len > 0) {
		step_up(apex, out, &label);
		is_found = step_down(version, apex, out, FORWARD, owner_blob(&label));
	}
	while (is_found && !is_served(version, owner_blob(out)))
		is_found = step_down(version, apex, out, FORWARD, edge);
}

void
chain_previous(const struct image_version *version, const struct dname *apex, struct blob owner,
    struct owner *out)
{
	const struct blob edge = { .data = NULL };
	struct owner label;

	require(owner.len > 0);
	owner_set(out, owner);
	for (;;) {
		step_up(apex, out, &label);
		if (step_down(version, apex, out, BACKWARD, owner_blob(&label)))
			break;
		if (out->len == 0 || is_served(version, owner_blob(out)))
			return;
	}
	while (!chain_is_cut(version, owner_blob(out)) &&
	    step_down(version, apex, out, BACKWARD, edge))
		;
}

bool
chain_may_occlude(struct blob owner)
{
	return owner.len > 0 && !blob_is(owner_last_label(owner), "*");
}

bool
chain_is_cut(const struct image_version *version, struct blob owner)
{
	struct tree_position pos;

	position_of(&pos, owner);
	return data_has_cut(version_base(version), position_data(version, &pos)) &&
	    chain_may_occlude(owner);
}

bool
chain_is_occluded(const struct image_version *version, struct blob owner)
{
	struct tn tn = { 0 };

	if (owner.len == 0)
		return false;
	struct blob above = owner_parent(owner);
	size_t digits_len = above.len > 0 ? e164_name_read(&tn, above.data, above.len) : 0;
	for (; above.len > digits_len; above = owner_parent(above)) {
		if (chain_is_cut(version, above))
			return true;
	}
	return image_is_delegated(version, tn);
}
