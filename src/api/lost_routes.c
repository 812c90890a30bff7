/*
 * Asks for the state of each of a carrier's numbers and blocks twice: in the zone
 * as it is, and in a view in which the carrier has its new defaults.
 */
#include "api/lost_routes.h"

#include "base/check.h"
#include "dns/rdata.h"
#include "nameserver/image_view.h"
#include "rules/holder.h"
#include "rules/number_state.h"
#include "zone/walk.h"

#include <stdio.h>
#include <string.h>

enum { NAMES_PER_READER = 1000 };

struct future_view {
	struct image_view image; /* first member */
	struct owner carrier;
	struct blob defaults; /* in place of its records */
};

static enum status
future_get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct future_view *view = arg;

	image_get(view->image.version, owner, arena, out);
	if (blob_equal(owner, owner_blob(&view->carrier)))
		out->rrsets = view->defaults;
	return OK;
}

/* Encode the new defaults. @param carrier its records now. */
static struct blob
make_defaults(struct arena *arena, struct blob carrier, const char *route,
    const char *lrn)
{
	const struct {
		enum attribute_id id;
		const char *name;
		const char *value;
	} defaults[] = { { ATTRIBUTE_PORT_ROUTE, "port-route", route },
		{ ATTRIBUTE_PORT_LRN, "port-lrn", lrn } };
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
		snprintf(rdata + 1, ATTRIBUTE_RDATA_MAX - 1, "%s=%.*s",
		    defaults[i].name, (int)value.len, (const char *)value.data);
		rdata[0] = (char)strlen(rdata + 1);
		records[n++] = (struct record){ TYPE_TXT, 0,
			blob_of_text(rdata) };
	}
	const enum status status = rrsets_build(arena, &rrsets, records, n);
	ensure(status == OK);
	return rrsets;
}

/* Count the numbers of a block that no number or block inside it stands for. */
static uint64_t
count_unassigned(const struct image_version *version, struct tn prefix,
    struct digits_range digits)
{
	uint64_t n = numbering_size(digits, tn_count(prefix));
	struct tn counted = { 0 };
	struct image_number inner;
	struct numbers_walk walk;
	struct arena arena;
	struct node node;

	arena_init(&arena);
	numbers_begin(&walk, version, &(struct selection){ .prefix = prefix });
	while (numbers_find_next(&walk, &inner)) {
		if ((inner.is_block && tn_compare(inner.tn, prefix) == 0) ||
		    (tn_count(counted) > 0 && tn_is_prefix(counted, inner.tn)))
			continue;
		const struct owner owner = numbers_owner(inner.tn,
		    inner.is_block);
		arena_reset(&arena);
		image_get(version, owner_blob(&owner), &arena, &node);
		if (numbering_in(node.rrsets, inner.is_block).kind ==
		    NUMBERING_NONE)
			continue;
		const uint64_t size = inner.is_block ?
		    numbering_size(digits, tn_count(inner.tn)) :
		    1;
		n -= size < n ? size : n;
		counted = inner.tn;
	}
	arena_fini(&arena);
	return n;
}

/* Count what one name loses. */
static uint64_t
count_lost(const struct image_version *version, struct number_reader *now,
    struct number_reader *then, struct subject subject)
{
	struct number_state state;

	if (number_state_find(&state, then, subject) != OK || state.has_route ||
	    number_state_find(&state, now, subject) != OK || !state.has_route ||
	    state.stored.kind == NUMBERING_EXTENSION)
		return 0;
	return subject.is_block ?
	    count_unassigned(version, subject.tn, state.digits) :
	    1;
}

uint64_t
lost_routes_count(const struct image_version *version, const char *ocn,
    const char *route, const char *lrn)
{
	struct future_view future = { .carrier = ocn_owner(blob_of_text(ocn)) };
	struct selection selection = { .holder = "" };
	struct number_reader *now = NULL;
	struct number_reader *then = NULL;
	struct image_view present;
	struct image_number name;
	struct numbers_walk walk;
	struct arena arena;
	struct node carrier;
	uint64_t n_lost = 0;

	arena_init(&arena);
	image_view_init(&present, version);
	image_view_init(&future.image, version);
	future.image.view.get = future_get;
	ocn_copy(selection.holder, blob_of_text(ocn));
	numbers_begin(&walk, version, &selection);
	for (size_t i = 0; numbers_find_next(&walk, &name); i++) {
		if (i % NAMES_PER_READER == 0) {
			arena_reset(&arena);
			image_get(version, owner_blob(&future.carrier), &arena,
			    &carrier);
			future.defaults = make_defaults(&arena, carrier.rrsets,
			    route, lrn);
			now = number_reader_make(&arena, &present.view);
			then = number_reader_make(&arena, &future.image.view);
		}
		n_lost += count_lost(version, now, then,
		    (struct subject){ name.tn, name.is_block });
	}
	arena_fini(&arena);
	return n_lost;
}
