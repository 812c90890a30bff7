/*
 * See fake_view.h.
 */
#include "unit/rules/fake_view.h"

#include "base/check.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "dns/tn.h"
#include "model/scope.h"
#include "model/version.h"
#include "zone/held_walk.h"

#include <stdlib.h>
#include <string.h>

/* First index whose owner is not before owner. */
static size_t
lower_bound(const struct fake_view *fake, struct blob owner)
{
	size_t low = 0;
	size_t high = fake->n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;
		if (owner_compare(fake->names[mid].owner, owner) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static bool
is_at(const struct fake_view *fake, size_t at, struct blob owner)
{
	return at < fake->n && owner_compare(fake->names[at].owner, owner) == 0;
}

static bool
is_asterisk(struct blob owner)
{
	return owner.len > 0 && owner.data[owner.len - 1] == '*';
}

struct node
fake_view_get(const struct fake_view *fake, struct blob owner)
{
	size_t at = lower_bound(fake, owner);

	return is_at(fake, at, owner) ? fake->names[at].node : (struct node){ 0 };
}

static enum status
get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	struct fake_view *fake = arg;

	(void)arena;
	fake->n_gets++;
	if (fake->fail != OK)
		return fake->fail;
	*out = fake_view_get(fake, owner);
	return OK;
}

/* Make the same change in the image, if there is one. */
static void
apply_to_image(struct fake_view *fake, struct blob owner, struct blob before, struct blob after)
{
	const struct name_change change = { owner, before, after };

	if (fake->image != NULL && owner_scope(owner) == SCOPE_PUBLIC)
		require(image_apply(fake->image, &change) == OK);
}

static const struct image_version *
version_of(struct fake_view *fake)
{
	enum { REGION = 64 << 20 };

	if (fake->image == NULL) {
		require(image_create(&fake->image, malloc(REGION), REGION) == OK);
		image_begin(fake->image);
		for (size_t i = 0; i < fake->n; i++)
			apply_to_image(fake, fake->names[i].owner, (struct blob){ .data = NULL },
			    fake->names[i].node.rrsets);
	}
	return image_candidate(fake->image);
}

struct node
fake_view_served(struct fake_view *fake, struct blob owner, struct arena *arena)
{
	struct node node = fake_view_get(fake, owner);

	if (owner_scope(owner) == SCOPE_PUBLIC)
		image_get_served(version_of(fake), owner, arena, &node);
	return node;
}

static void
get_answer(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	image_get_answer(version_of(arg), owner, arena, out);
}

static bool
next_below(void *arg, struct blob subtree, struct blob after, struct owner *out)
{
	struct fake_view *fake = arg;
	struct blob from = after.len > 0 ? after : subtree;
	size_t at = lower_bound(fake, from);

	if (is_at(fake, at, from))
		at++;
	while (at < fake->n && owner_is_at_or_below(fake->names[at].owner, subtree) &&
	    owner_scope(fake->names[at].owner) != SCOPE_PUBLIC)
		at++;
	if (at >= fake->n || !owner_is_at_or_below(fake->names[at].owner, subtree))
		return false;
	fake->n_walked++;
	owner_set(out, fake->names[at].owner);
	return true;
}

static uint32_t
prefixes(void *arg, struct tn digits)
{
	const struct fake_view *fake = arg;
	uint32_t out = 0;

	for (unsigned n = 0; n <= tn_count(digits); n++) {
		struct owner owner;
		owner.len = (uint8_t)e164_name_write(owner.bytes, tn_prefix(digits, n));
		if (fake_view_get(fake, owner_blob(&owner)).rrsets.len > 0)
			out |= 1u << prefix_position(n, false);
		const struct owner entries = entry_owner(tn_prefix(digits, n), blob_of_text(""));
		const size_t at = lower_bound(fake, owner_blob(&entries));
		if (at < fake->n &&
		    owner_is_at_or_below(fake->names[at].owner, owner_blob(&entries)))
			out |= 1u << prefix_position(n, true);
		require(owner_push(&owner, "*", 1) == OK);
		if (fake->n_asterisks > 0 && fake_view_get(fake, owner_blob(&owner)).rrsets.len > 0)
			out |= 1u << prefix_position(n, true);
	}
	return out;
}

static bool
is_delegated(void *arg, struct tn digits)
{
	const struct fake_view *fake = arg;

	for (unsigned n = 1; n <= tn_count(digits); n++) {
		struct owner owner;
		owner.len = (uint8_t)e164_name_write(owner.bytes, tn_prefix(digits, n));
		struct node node = fake_view_get(fake, owner_blob(&owner));
		if (rrsets_have_cut(node.rrsets))
			return true;
	}
	return false;
}

static enum status
walk_private(void *arg, struct blob subtree, enum status (*each)(void *each_arg, struct blob owner),
    void *each_arg)
{
	struct fake_view *fake = arg;

	for (size_t i = 0; i < fake->n; i++) {
		struct blob owner = fake->names[i].owner;
		if (!owner_is_at_or_below(owner, subtree))
			continue;
		fake->n_walked++;
		enum status status = each(each_arg, owner);
		if (status != OK)
			return status;
	}
	return OK;
}

static enum status
walk_held(void *arg, struct held_walk *walk, enum status (*each)(void *each_arg, struct blob owner),
    void *each_arg)
{
	struct fake_view *fake = arg;

	if (fake->held_budget != 0 && walk->budget > fake->held_budget)
		walk->budget = fake->held_budget;
	return held_walk_run(walk, version_of(fake), each, each_arg, NULL, NULL);
}

void
fake_view_init(struct fake_view *fake)
{
	memset(fake, 0, sizeof *fake);
	arena_init(&fake->arena);
	fake->view = (struct view){ .arg = fake,
		.get = get,
		.get_answer = get_answer,
		.next_below = next_below,
		.prefixes = prefixes,
		.is_delegated = is_delegated,
		.walk_private = walk_private,
		.walk_held = walk_held,
		.serial = 1,
		.version = VERSION_MAX };
}

void
fake_view_drop_image(struct fake_view *fake)
{
	image_destroy(fake->image);
	free(fake->image); /* the start of its region */
	fake->image = NULL;
}

void
fake_view_fini(struct fake_view *fake)
{
	arena_fini(&fake->arena);
	free(fake->names);
	fake_view_drop_image(fake);
}

static void
insert(struct fake_view *fake, size_t at, struct blob owner)
{
	if (fake->n == fake->cap) {
		fake->cap = fake->cap == 0 ? 64 : fake->cap * 2;
		fake->names = realloc(fake->names, fake->cap * sizeof *fake->names);
		require(fake->names != NULL);
	}
	memmove(&fake->names[at + 1], &fake->names[at], (fake->n - at) * sizeof *fake->names);
	fake->n++;
	fake->n_asterisks += is_asterisk(owner);
	fake->names[at].owner =
	    (struct blob){ arena_copy(&fake->arena, owner.data, owner.len), owner.len };
}

void
fake_view_put(struct fake_view *fake, struct blob owner, const struct node *node)
{
	size_t at = lower_bound(fake, owner);
	bool is_there = is_at(fake, at, owner);

	apply_to_image(fake, owner, fake_view_get(fake, owner).rrsets, node->rrsets);
	if (node->rrsets.len == 0) {
		if (!is_there)
			return;
		fake->n_asterisks -= is_asterisk(owner);
		memmove(&fake->names[at], &fake->names[at + 1],
		    (fake->n - at - 1) * sizeof *fake->names);
		fake->n--;
		return;
	}
	if (!is_there)
		insert(fake, at, owner);
	fake->names[at].node =
	    (struct node){ .rrsets = arena_copy_blob(&fake->arena, node->rrsets) };
}

void
fake_view_apply(struct fake_view *fake, const struct transaction *transaction)
{
	for (size_t i = 0; i < transaction->n_changes; i++) {
		const struct name_change *change = &transaction->changes[i];
		struct node node = fake_view_get(fake, change->owner);
		require(i == 0 || owner_compare(change[-1].owner, change->owner) < 0);
		enum status status = rrsets_patch(
		    &fake->arena, &node.rrsets, node.rrsets, change->removed, change->added);
		require(status == OK);
		fake_view_put(fake, change->owner, &node);
	}
}
