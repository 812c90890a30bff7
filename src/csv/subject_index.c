/*
 * The index is a sorted array, because most files are already
 * in order.
 *
 * A key has 16 nibbles. Each digit of the number is stored as digit + 2. The
 * next nibble is 0 for the number itself, 1 for its block, and 15 for any other
 * name below it.
 */
#include "csv/subject_index.h"

#include "base/check.h"
#include "base/xalloc.h"
#include "dns/tn.h"
#include "model/scope.h"

#include <stdlib.h>

enum {
	NIBBLES = 16,
	NIBBLE_BLOCK = 1,
	NIBBLE_DIGIT = 2, /* encodes the digit 0 */
	NIBBLE_OTHER = 15,
	BUCKETS = 256,    /* one for each value of a byte, in the radix sort */
	FEW_ENTRIES = 32, /* up to this many entries are sorted by insertion */
};

_Static_assert((int)NIBBLES > (int)TN_DIGITS_MAX, "there is a nibble after all digits");

/* A key that has `value` in nibble n, counted from the left. */
static uint64_t
nibble(unsigned n, unsigned value)
{
	return (uint64_t)value << 4 * (NIBBLES - 1 - n);
}

static uint64_t
key_of(struct tn tn, unsigned last)
{
	const unsigned n = tn_count(tn);
	const uint64_t ones = UINT64_MAX / 15 & ~(UINT64_MAX >> 4 * n);

	return ((tn.packed << 4) + NIBBLE_DIGIT * ones) | nibble(n, last);
}

/* Return the key of a number, a block or a number's whois name, or 0 for any other name. */
static uint64_t
key_of_owner(struct blob owner)
{
	const struct name_class class = name_classify(owner);

	if (class.kind == NAME_NUMBER || class.kind == NAME_WHOIS_NUMBER)
		return key_of(class.tn, 0);
	return class.kind == NAME_BLOCK ? key_of(class.tn, NIBBLE_BLOCK) : 0;
}

uint64_t
subject_key_of_owner(struct blob owner)
{
	uint64_t key = key_of_owner(owner);
	struct tn tn;

	if (key == 0 && e164_name_read(&tn, owner.data, owner.len) > 0)
		return key_of(tn, NIBBLE_OTHER);
	return key;
}

uint64_t
subject_key(struct subject subject)
{
	return key_of(subject.tn, subject.is_block ? NIBBLE_BLOCK : 0);
}

struct subject
subject_of_key(uint64_t key)
{
	struct subject subject = { .is_block = false };
	unsigned i = 0;

	for (; i < TN_DIGITS_MAX; i++) {
		unsigned value = (unsigned)(key >> 4 * (NIBBLES - 1 - i)) & 15;
		if (value < NIBBLE_DIGIT || value == NIBBLE_OTHER)
			break;
		(void)tn_push(&subject.tn, value - NIBBLE_DIGIT);
	}
	subject.is_block = key == key_of(subject.tn, NIBBLE_BLOCK);
	return subject;
}

bool
subject_key_is_block(uint64_t key)
{
	while (key != 0 && (key & 15) == 0)
		key >>= 4;
	return (key & 15) == NIBBLE_BLOCK;
}

void
subject_index_clear(struct subject_index *index)
{
	free(index->entries);
	*index = (struct subject_index){ .n = 0 };
}

void
subject_index_add(struct subject_index *index, struct subject_entry entry)
{
	index->entries = xgrow(index->entries, &index->cap, index->n + 1, sizeof *index->entries);
	index->entries[index->n++] = entry;
}

static int
compare(const void *a, const void *b)
{
	const struct subject_entry *x = a;
	const struct subject_entry *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return x->value < y->value ? -1 : x->value > y->value;
}

static void
insertion_sort(struct subject_entry *entries, size_t n)
{
	for (size_t i = 1; i < n; i++) {
		const struct subject_entry entry = entries[i];
		size_t at = i;
		for (; at > 0 && compare(&entries[at - 1], &entry) > 0; at--)
			entries[at] = entries[at - 1];
		entries[at] = entry;
	}
}

/* Byte `depth` of an entry's key and value, the most significant first. */
static uint8_t
byte_at(struct subject_entry entry, unsigned depth)
{
	return (uint8_t)((depth < 8 ? entry.key : entry.value) >> (56 - depth % 8 * 8));
}

/*
 * Sort entries whose first `depth` bytes are equal. This is American flag sort
 * (McIlroy, Bostic and McIlroy, "Engineering Radix Sort", 1993). Unlike qsort,
 * it takes linear time and needs no second array.
 */
static void
radix_sort(struct subject_entry *entries, size_t n, unsigned depth)
{
	size_t n_sorted = 1;

	if (n <= FEW_ENTRIES) {
		insertion_sort(entries, n);
		return;
	}
	while (n_sorted < n && compare(&entries[n_sorted - 1], &entries[n_sorted]) <= 0)
		n_sorted++;
	if (n_sorted == n)
		return;
	ensure(depth < sizeof *entries);

	size_t next[BUCKETS] = { 0 };
	size_t end[BUCKETS] = { 0 };
	for (size_t i = 0; i < n; i++)
		end[byte_at(entries[i], depth)]++;
	for (unsigned b = 1; b < BUCKETS; b++) {
		next[b] = end[b - 1];
		end[b] += end[b - 1];
	}
	for (size_t b = 0, start = 0; b < BUCKETS; start = end[b++]) {
		while (next[b] < end[b]) {
			const size_t from = next[b];
			const struct subject_entry entry = entries[from];
			const size_t to = next[byte_at(entry, depth)]++;
			entries[from] = entries[to];
			entries[to] = entry;
		}
		if (end[b] - start > 1)
			radix_sort(entries + start, end[b] - start, depth + 1);
	}
}

void
subject_index_sort(struct subject_index *index)
{
	radix_sort(index->entries, index->n, 0);
}

bool
subject_index_has_entry(const struct subject_index *index, struct subject_entry entry)
{
	return index->n > 0 &&
	    bsearch(&entry, index->entries, index->n, sizeof entry, compare) != NULL;
}

size_t
subject_index_seek(const struct subject_index *index, uint64_t key)
{
	size_t from = 0;
	size_t to = index->n;

	while (from < to) {
		size_t middle = from + (to - from) / 2;
		if (index->entries[middle].key < key)
			from = middle + 1;
		else
			to = middle;
	}
	return from;
}

bool
subject_index_find(const struct subject_index *index, uint64_t key, uint64_t *value)
{
	const size_t at = subject_index_seek(index, key);

	if (key == 0 || at == index->n || index->entries[at].key != key)
		return false;
	*value = index->entries[at].value;
	return true;
}

bool
subject_index_has_inside(const struct subject_index *index, struct tn number)
{
	const uint64_t key = key_of(number, 0);
	const size_t at = subject_index_seek(index, key + 1);

	return at < index->n &&
	    index->entries[at].key <= (key | nibble(tn_count(number), NIBBLE_OTHER));
}

unsigned
subject_index_around(const struct subject_index *index, struct subject subject, uint64_t *out)
{
	unsigned found = 0;

	for (unsigned n = tn_count(subject.tn) - subject.is_block; n > 0; n--)
		found += subject_index_find(
		    index, key_of(tn_prefix(subject.tn, n), NIBBLE_BLOCK), &out[found]);
	return found;
}
