/*
 * Finds the states (rules/numbering/number_state.h) of any count of numbers in one
 * version of the image, in bounded memory. Only one thread at a time may use
 * it.
 */
#ifndef NAMESERVER_IMAGE_STATES_H
#define NAMESERVER_IMAGE_STATES_H

#include "nameserver/image_view.h"
#include "rules/numbering/number_state.h"

struct image_states {
	struct image_view image; /* must be first: it is the argument of its view */
	/* private: */
	struct arena arena;
	struct number_reader *reader;
	size_t n_lookups;
};

/* Begin to read a version. @param out must not be moved afterwards. */
void image_states_init(struct image_states *out, const struct image_version *version);

/* Free the memory. */
void image_states_fini(struct image_states *states);

/* Find the state of a number or block. Its blobs are valid until the next
 * call. */
struct number_state image_states_find(struct image_states *states, struct subject subject);

/* Like image_states_find, for a number that a caller has dialed (number_state_dialed). */
struct number_state image_states_dialed(struct image_states *states, struct subject subject);

#endif
