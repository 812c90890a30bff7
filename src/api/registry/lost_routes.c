/*
 * Counts the numbers that would lose their route if a carrier's defaults changed. It looks up each
 * of the carrier's numbers, blocks and routing table entries twice: in the zone as it is, and in a
 * simulated zone in which the carrier has its new defaults.
 */
#include "api/registry/lost_routes.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "nameserver/image_states.h"
#include "rules/numbering/holder.h"
#include "zone/walk.h"

#include <stdio.h>
#include <string.h>

struct future_view {
	struct image_states states; /* must be first: future_get receives this address */
	struct owner carrier;
	struct blob defaults; /* these replace the carrier's records */
};

static enum status
future_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct future_view *view = arg;

	image_get(view->states.image.version, owner, arena, out);
	if (blob_equal(owner, owner_blob(&view->carrier)))
		out->rrsets = view->defaults;
	return OK;
}

/* Encode the new defaults as records. @param carrier the carrier's present records. */
static struct blob
make_defaults(struct arena *arena, struct blob carrier, const char *route, const char *lrn)
{
	const struct {
		enum attribute_id id;
		const char *name;
		const char *value;
	} defaults[] = { { ATTRIBUTE_DEFAULT_ROUTE, "default-route", route },
		{ ATTRIBUTE_DEFAULT_LRN, "default-lrn", lrn } };
	struct record records[2];
	struct blob rrsets;
	size_t n = 0;

	for (size_t i = 0; i < 2; i++) {
		struct blob value = { .len = 0 };
		if (defaults[i].value != NULL)
			value = blob_of_text(defaults[i].value);
		else
			(void)attribute_in(carrier, defaults[i].id, &value);
		if (value.len == 0)
			continue;
		char *rdata = arena_alloc(arena, ATTRIBUTE_RDATA_MAX);
		snprintf(rdata + 1, ATTRIBUTE_RDATA_MAX - 1, "%s=%.*s", defaults[i].name,
		    (int)value.len, (const char *)value.data);
		rdata[0] = (char)strlen(rdata + 1);
		records[n++] = (struct record){ TYPE_TXT, 0, blob_of_text(rdata) };
	}
	const enum status status = rrsets_build(arena, &rrsets, records, n);
	ensure(status == OK);
	return rrsets;
}

/* Whether a name is counted separately from the block around it. That is so for an allocation, an
 * assignment, or an entry in this carrier's routing table. */
static bool
is_counted_separately(const struct image_version *version, struct arena *arena,
    const struct image_number *name, const char *ocn)
{
	struct owner owner = numbers_owner(name->tn, name->is_block);
	struct node node;

	image_get(version, owner_blob(&owner), arena, &node);
	if (numbering_in(node.rrsets, name->is_block).kind != NUMBERING_NONE)
		return true;
	owner = entry_owner(name->tn, blob_of_text(ocn));
	image_get(version, owner_blob(&owner), arena, &node);
	return name->is_block && node.rrsets.len > 0;
}

/* Count the numbers of a carrier's block or entry, except for those in the blocks, assignments and
 * entries inside it, which are counted separately. */
static uint64_t
count_unassigned(const struct image_version *version, const char *ocn, struct tn prefix,
    struct digits_range digits)
{
	uint64_t n = numbering_size(digits, tn_count(prefix));
	struct tn counted = { 0 };
	struct image_number inner;
	struct numbers_walk walk;
	struct arena arena;

	arena_init(&arena);
	numbers_begin(&walk, version, &(struct selection){ .prefix = prefix, .has_entries = true });
	while (numbers_find_next(&walk, &inner)) {
		if ((inner.is_block && tn_compare(inner.tn, prefix) == 0) ||
		    (tn_count(counted) > 0 && tn_is_prefix(counted, inner.tn)))
			continue;
		arena_reset(&arena);
		if (!is_counted_separately(version, &arena, &inner, ocn))
			continue;
		const uint64_t size =
		    inner.is_block ? numbering_size(digits, tn_count(inner.tn)) : 1;
		n -= size < n ? size : n;
		counted = inner.tn;
	}
	arena_fini(&arena);
	return n;
}

uint64_t
lost_routes_count(
    const struct image_version *version, const char *ocn, const char *route, const char *lrn)
{
	struct future_view future = { .carrier = ocn_owner(blob_of_text(ocn)) };
	struct selection selection = { .has_entries = true };
	struct image_states present;
	struct image_number name;
	struct numbers_walk walk;
	struct arena arena;
	struct node carrier;
	uint64_t n_lost = 0;

	arena_init(&arena);
	image_get(version, owner_blob(&future.carrier), &arena, &carrier);
	future.defaults = make_defaults(&arena, carrier.rrsets, route, lrn);
	image_states_init(&present, version);
	image_states_init(&future.states, version);
	future.states.image.view.get = future_get;
	ocn_copy(selection.holder, blob_of_text(ocn));
	numbers_begin(&walk, version, &selection);
	while (numbers_find_next(&walk, &name)) {
		const struct subject subject = { name.tn, name.is_block };
		if (image_states_find(&future.states, subject).has_route)
			continue;
		const struct number_state state = image_states_find(&present, subject);
		if (!state.has_route || !blob_is(state.holder, ocn))
			continue;
		if (!name.is_block)
			n_lost += state.stored.kind != NUMBERING_EXTENSION;
		else if (state.status == NUMBER_ALLOCATED)
			n_lost += count_unassigned(version, ocn, name.tn, state.digits);
	}
	image_states_fini(&future.states);
	image_states_fini(&present);
	arena_fini(&arena);
	return n_lost;
}
