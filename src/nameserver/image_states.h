/*
 * Finds the states of numbers, such as assigned or aging (rules/numbering/number_state.h), in one
 * version of the in-memory zone (zone/image.h). Memory stays bounded, however many numbers are
 * looked up. Only one thread at a time may use a struct image_states.
 */
#ifndef NAMESERVER_IMAGE_STATES_H
#define NAMESERVER_IMAGE_STATES_H

#include "nameserver/image_view.h"
#include "rules/numbering/number_state.h"

struct image_states {
	/* This member must be first, so that the `arg` of its view also points to this struct. */
	struct image_view image;
	/* private: */
	struct arena arena;
	struct number_reader *reader;
	size_t n_lookups;
};

/* Begin to read a version of the zone. *out must not be moved in memory afterwards. */
void image_states_init(struct image_states *out, const struct image_version *version);

/* Free the memory that the look-ups have used. */
void image_states_fini(struct image_states *states);

/* Find the state of a number or block. The blobs in the result are valid until the next call. */
struct number_state image_states_find(struct image_states *states, struct subject subject);

/* Like image_states_find, for a number that a caller has dialed (number_state_dialed). */
struct number_state image_states_dialed(struct image_states *states, struct subject subject);

#endif
