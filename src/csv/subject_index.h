/*
 * A compact index of numbers and blocks, such as those of an import file. A block is all numbers
 * with a prefix, and a "subject" is a number or a block.
 *
 * Each entry is a key and a value, 16 bytes in all. Keys sort in zone order: the number +1201555,
 * then the block +1201555*, then longer numbers and blocks such as +12015550.
 */
#ifndef CSV_SUBJECT_INDEX_H
#define CSV_SUBJECT_INDEX_H

#include "base/bytes.h"
#include "model/subject.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct subject_entry {
	uint64_t key;
	uint64_t value; /* for example, the line number */
};

/* A zeroed struct is empty. */
struct subject_index {
	struct subject_entry *entries;
	size_t n;
	size_t cap;
};

/* Free the memory. */
void subject_index_clear(struct subject_index *index);

/* Add an entry. Duplicate keys are allowed. */
void subject_index_add(struct subject_index *index, struct subject_entry entry);

/* Sort by key, then by value, in place. The lookups below require it. */
void subject_index_sort(struct subject_index *index);

/* Whether an entry has this key and this value. */
bool subject_index_has_entry(const struct subject_index *index, struct subject_entry entry);

/* The position of the first entry whose key is at least `key`; index->n if there is none. */
size_t subject_index_seek(const struct subject_index *index, uint64_t key);

/* Get the lowest value of a key. @return false if the key is absent. */
bool subject_index_find(const struct subject_index *index, uint64_t key, uint64_t *value);

/*
 * Get the values of the blocks that enclose a number or block, innermost first.
 * For a number, that includes the block with the same digits.
 * @param out has space for TN_DIGITS_MAX values.
 * @return the number of values.
 */
unsigned subject_index_around(
    const struct subject_index *index, struct subject subject, uint64_t *out);

/* Whether the index has the block with a number's digits, or a longer name that begins with those
 * digits. */
bool subject_index_has_inside(const struct subject_index *index, struct tn number);

/* Return the key of any owner name. A number's whois name has the key of that number. Names below a
 * number that are neither numbers nor blocks, such as _sip._tcp, all share one key. A name that
 * belongs to no number has the key 0. */
uint64_t subject_key_of_owner(struct blob owner);

/* The key of a number or block. */
uint64_t subject_key(struct subject subject);

/* The number or block of a key. */
struct subject subject_of_key(uint64_t key);

/* Whether a key is that of a block. */
bool subject_key_is_block(uint64_t key);

#endif
