/*
 * Finds the states of numbers with a number_reader. A reader's memory grows with each look-up, so
 * the reader is replaced after every READER_LOOKUPS look-ups.
 */
#include "nameserver/image_states.h"

#include "base/check.h"

enum { READER_LOOKUPS = 256 };

void
image_states_init(struct image_states *out, const struct image_version *version)
{
	*out = (struct image_states){ .n_lookups = 0 };
	image_view_init(&out->image, version);
	arena_init(&out->arena);
}

void
image_states_fini(struct image_states *states)
{
	arena_fini(&states->arena);
}

static struct number_reader *
next_reader(struct image_states *states)
{
	if (states->n_lookups++ % READER_LOOKUPS == 0) {
		arena_reset(&states->arena);
		states->reader = number_reader_make(&states->arena, &states->image.view);
	}
	return states->reader;
}

struct number_state
image_states_find(struct image_states *states, struct subject subject)
{
	struct number_state state;

	ensure(number_state_find(&state, next_reader(states), subject) == OK);
	return state;
}

struct number_state
image_states_dialed(struct image_states *states, struct subject subject)
{
	struct number_state state;

	ensure(number_state_dialed(&state, next_reader(states), subject) == OK);
	return state;
}
