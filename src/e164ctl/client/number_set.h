/*
 * A set of numbers and blocks. A dry run changes nothing, so the registrar cannot notice that a
 * list names a number twice. The client therefore remembers what the earlier lines would have
 * changed. It also remembers which numbers have got a new secret, which a second one would void.
 *
 * The functions take a number, block or range as range_format writes it, and ignore any other text.
 */
#ifndef E164CTL_CLIENT_NUMBER_SET_H
#define E164CTL_CLIENT_NUMBER_SET_H

#include "model/subject.h"

struct number_entry {
	uint64_t key;  /* 0 marks a free place */
	uint64_t line; /* in the file of --list, or 0 for the command line */
};

/* A zeroed set is empty. Its members are private. */
struct number_set {
	struct number_entry *entries; /* a hash table */
	size_t cap;                   /* 0 or a power of two */
	size_t n;
};

/* Add a number, a block, or each number of a range, with the line that names it. */
void number_set_add(struct number_set *set, const char *text, uint64_t line);

/* Find a number, a block, or any number of a range.
 * @param out gets the first one that the set has.
 * @return its entry, which is valid until the set changes, or NULL. */
const struct number_entry *number_set_find(
    const struct number_set *set, const char *text, char out[SUBJECT_TEXT]);

/* Free the memory, and leave the set empty. */
void number_set_clear(struct number_set *set);

#endif
