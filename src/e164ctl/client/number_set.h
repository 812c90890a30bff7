/*
 * A set of numbers and blocks. A dry run changes nothing, so the registrar cannot notice that a
 * list names a number twice. The client therefore remembers what the earlier lines would have
 * changed.
 *
 * The functions take a number, block or range as range_format writes it, and ignore any other text.
 */
#ifndef E164CTL_CLIENT_NUMBER_SET_H
#define E164CTL_CLIENT_NUMBER_SET_H

#include "model/subject.h"

/* A zeroed set is empty. Its members are private. */
struct number_set {
	uint64_t *keys; /* a hash table, in which 0 marks a free place */
	size_t cap;     /* 0 or a power of two */
	size_t n;
};

/* Add a number, a block, or each number of a range. */
void number_set_add(struct number_set *set, const char *text);

/* Whether the set has a number, a block, or any number of a range.
 * @param out gets the first one that the set has. */
bool number_set_find(const struct number_set *set, const char *text, char out[SUBJECT_TEXT]);

/* Free the memory, and leave the set empty. */
void number_set_clear(struct number_set *set);

#endif
