/*
 * A compact index of the numbers and blocks in an import file.
 *
 * Each entry is a key and a value, 16 bytes in all. Keys sort in zone order: a
 * number, then the block with that prefix, then the longer numbers.
 */
#ifndef API_CSV_FILE_NAMES_H
#define API_CSV_FILE_NAMES_H

#include "base/bytes.h"
#include "model/subject.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct file_name {
	uint64_t key;
	uint64_t value; /* for example, the line number */
};

/* A zeroed struct is empty. */
struct file_names {
	struct file_name *names;
	size_t n;
	size_t cap;
};

/* Free the memory. */
void file_names_clear(struct file_names *names);

/* Add an entry. Duplicate keys are allowed. */
void file_names_add(struct file_names *names, struct file_name entry);

/* Sort by key, then by value, in place. The lookups below require it. */
void file_names_sort(struct file_names *names);

/* Whether an entry has this key and this value. */
bool file_names_has_entry(const struct file_names *names, struct file_name entry);

/* Get the lowest value of a key. @return false if the key is absent. */
bool file_names_find(const struct file_names *names, uint64_t key, uint64_t *value);

/*
 * Get the values of the blocks that enclose a number or block, innermost first.
 * For a number, that includes the block with the same digits.
 * @param out has space for TN_DIGITS_MAX values.
 * @return the number of values.
 */
unsigned file_names_around(const struct file_names *names, struct subject subject, uint64_t *out);

/* Whether there is an entry below a number: its block, or a longer name. */
bool file_names_has_inside(const struct file_names *names, struct tn number);

/* The key of any name. All names below a number that are neither numbers nor
 * blocks have the same key. It is 0 for a name that is not below a number. */
uint64_t file_name_key(struct blob owner);

/* The key of a number or block. */
uint64_t file_name_key_of(struct subject subject);

/* The number or block of a key. */
struct subject file_name_subject(uint64_t key);

/* Whether a key is that of a block. */
bool file_name_is_block(uint64_t key);

#endif
