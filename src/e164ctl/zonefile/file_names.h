/*
 * The numbers and blocks that an import file names, each with a value.
 *
 * Each entry is a key and a value, 16 bytes in all. Keys sort in the order of a
 * zone: a number, the block of longer ones, then the longer ones.
 */
#ifndef E164CTL_ZONEFILE_FILE_NAMES_H
#define E164CTL_ZONEFILE_FILE_NAMES_H

#include "base/bytes.h"
#include "e164ctl/zonefile/subject.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct file_name {
	uint64_t key;
	uint64_t value; /* line of the row, for example */
};

/* All zero is empty. */
struct file_names {
	struct file_name *names;
	size_t n;
	size_t cap;
};

/* Free the memory. */
void file_names_clear(struct file_names *names);

/* Add a number or block, or the name of its whois data, with its line. */
void file_names_add_line(struct file_names *names, struct blob owner,
    uint64_t line);

/* Add an entry. A key may have several. */
void file_names_add(struct file_names *names, struct file_name entry);

/* Sort the entries, which must be done before the functions below. */
void file_names_sort(struct file_names *names);

/* Whether an entry has this key and this value. */
bool file_names_has_entry(const struct file_names *names,
    struct file_name entry);

/* Get the lowest value of a key. @return false: it has none. */
bool file_names_find(const struct file_names *names, uint64_t key,
    uint64_t *value);

/* Whether a number or block is among the names. */
bool file_names_has(const struct file_names *names, struct blob owner);

/* Get the value of a number or block. @return false: it is not among them. */
bool file_names_get(const struct file_names *names, struct blob owner,
    uint64_t *value);

/* Get the values of the blocks around a number or block, the smallest first.
 * @param out has space for TN_DIGITS_MAX. @return how many there are. */
unsigned file_names_around(const struct file_names *names, struct blob owner,
    uint64_t *out);

/* The key of a name. Names other than numbers and blocks count only as
 * something below the number that they end in; 0: they end in none. */
uint64_t file_name_key(struct blob owner);

/* The key of a number or block. */
uint64_t file_name_key_of(struct subject subject);

/* The number or block of a key. */
struct subject file_name_subject(uint64_t key);

#endif
