/*
 * When the walk enters a node, it reads each group from end to end and sets a
 * bit for each entry that it has to visit. The position of that bit puts the
 * entries of all groups into owner order:
 *
 *	position = 2 * (digits after the node's, in base 11) + is_below
 *
 * A digit counts as its value plus one, a missing one as 0. is_below is 1 for
 * what follows the number itself: its '*', or after three digits its child.
 */
#include "image/numbers.h"

#include "image/decimal.h"
#include "image/region_layout.h"
#include "e164/e164_name.h"

#include <string.h>

_Static_assert((int)NUMBERS_LEVELS == (int)DECIMAL_LEVELS, "one for a node");

static unsigned
position_of(enum group group, unsigned key)
{
	unsigned digits = 0;

	if (group >= GROUP_FAR)
		digits = (key / 100 + 1) * 121 + (key / 10 % 10 + 1) * 11 +
		    key % 10 + 1;
	else if (key < 10)
		digits = (key + 1) * 121;
	else if (key != KEY_SELF) /* 10 + two digits */
		digits = key / 10 * 121 + (key % 10 + 1) * 11;
	return 2 * digits +
	    (group == GROUP_WILDCARDS || group == GROUP_CHILDREN);
}

/* Whether an entry is of the wanted holder, or a child that may have some. */
static bool
is_wanted(const struct numbers_walk *walk, enum group group, uint32_t ref)
{
	if (group == GROUP_CHILDREN) {
		const struct decimal *child = ref_at(walk->base, ref);
		return (child->holders & walk->bits) == walk->bits;
	}
	if (walk->bits == 0)
		return true;
	const char *holder = data_holder(walk->base, ref);
	return holder != NULL &&
	    memcmp(holder, walk->selection.holder, OCN_LEN) == 0;
}

static void
enter(struct numbers_walk *walk, uint32_t ref, struct tn tn)
{
	const struct decimal *node = ref_at(walk->base, ref);
	struct numbers_level *level = &walk->levels[walk->n_levels++];
	uint16_t keys[GROUP_ENTRIES_MAX];

	*level = (struct numbers_level){ .node = ref, .tn = tn };
	for (enum group group = 0; group < GROUP_COUNT; group++) {
		if (group == GROUP_TRIES || node->count[group] == 0)
			continue;
		const uint32_t *refs = decimal_entries(node, group, keys);
		for (unsigned i = 0; i < node->count[group]; i++)
			__builtin_prefetch(ref_at(walk->base, refs[i]));
		for (unsigned i = 0; i < node->count[group]; i++) {
			if (!is_wanted(walk, group, refs[i]))
				continue;
			unsigned at = position_of(group, keys[i]);
			level->to_visit[at / 64] |= (uint64_t)1 << at % 64;
		}
		walk->n_read += node->count[group];
	}
}

/* Take the next entry to visit. @return its reference; 0: there is none. */
static uint32_t
take_entry(const uint8_t *base, struct numbers_level *level, enum group *group,
    struct tn *tn)
{
	while (level->word < NUMBERS_WORDS && level->to_visit[level->word] == 0)
		level->word++;
	if (level->word == NUMBERS_WORDS)
		return 0;
	uint64_t *word = &level->to_visit[level->word];
	const unsigned at = level->word * 64 + (unsigned)__builtin_ctzll(*word);
	*word &= *word - 1;

	const unsigned digits[] = { at / 2 / 121, at / 2 / 11 % 11,
		at / 2 % 11 };
	const struct decimal *node = ref_at(base, level->node);
	const unsigned used = tn_count(level->tn);
	const bool is_below = at % 2 == 1;
	unsigned depth = 0;
	*tn = level->tn;
	while (depth < DECIMAL_SPAN && digits[depth] != 0)
		(void)tn_push(tn, digits[depth++] - 1);
	if (depth == DECIMAL_SPAN) {
		*group = is_below ? GROUP_CHILDREN : GROUP_FAR;
		return decimal_get(node, *group, tn_triple(*tn, used));
	}
	*group = is_below ? GROUP_WILDCARDS : GROUP_NEAR;
	return decimal_get(node, *group, near_key(*tn, used, depth));
}

void
numbers_begin(struct numbers_walk *walk, const struct image_version *version,
    const struct selection *selection)
{
	*walk = (struct numbers_walk){ .base = version_base(version),
		.selection = *selection };
	if (selection->holder[0] != '\0')
		walk->bits = holdings_bits(selection->holder);
	if (version->root != 0)
		enter(walk, version->root, (struct tn){ 0 });
}

enum numbers_result
numbers_next(struct numbers_walk *walk, struct image_number *out)
{
	const struct tn prefix = walk->selection.prefix;
	enum group group;
	struct tn tn;

	while (walk->n_levels > 0) {
		if (walk->n_read >= NUMBERS_STEP) {
			walk->n_read = 0;
			return NUMBERS_PAUSE;
		}
		uint32_t ref = take_entry(walk->base,
		    &walk->levels[walk->n_levels - 1], &group, &tn);
		if (ref == 0) {
			walk->n_levels--;
		} else if (group == GROUP_CHILDREN) {
			if (tn_is_prefix(prefix, tn) ||
			    tn_is_prefix(tn, prefix))
				enter(walk, ref, tn);
		} else if (tn_count(tn) > 0 && tn_is_prefix(prefix, tn)) {
			*out = (struct image_number){ .tn = tn,
				.is_block = group == GROUP_WILDCARDS,
				.holder = data_holder(walk->base, ref) };
			return NUMBERS_FOUND;
		}
	}
	return NUMBERS_END;
}

struct owner
numbers_owner(struct tn tn, bool is_block)
{
	struct owner owner;

	owner.len = (uint8_t)e164_name_write(owner.bytes, tn);
	if (is_block) {
		owner.bytes[owner.len++] = 1;
		owner.bytes[owner.len++] = '*';
	}
	return owner;
}
