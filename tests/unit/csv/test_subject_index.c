/*
 * Names of numbers and blocks in an import file.
 */
#include "unit/unit.h"

#include "csv/subject_index.h"
#include "base/quick_hash.h"

#include <stdlib.h>
#include <string.h>

static int
compare(const void *a, const void *b)
{
	const struct subject_entry *x = a;
	const struct subject_entry *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->value > y->value) - (x->value < y->value);
}

/* The masks give common prefixes, equal keys and equal entries. */
TEST(subject_index_sort__random_entries__same_as_qsort)
{
	static const uint64_t masks[] = { 0, 3, 0x0101010101010101, 0x0033333333300000,
		UINT64_MAX };
	enum { N = 5000, MASKS = sizeof masks / sizeof masks[0] };
	static struct subject_entry expected[N];
	uint64_t x = 1;

	for (unsigned m = 0; m < MASKS * MASKS; m++) {
		struct subject_index names = { .n = 0 };
		for (size_t i = 0; i < N; i++) {
			x = mix_bytes(x, blob_of_text("key"));
			expected[i].key = x & masks[m / MASKS];
			x = mix_bytes(x, blob_of_text("value"));
			expected[i].value = x & masks[m % MASKS];
			subject_index_add(&names, expected[i]);
		}
		qsort(expected, N, sizeof expected[0], compare);
		subject_index_sort(&names);
		assert_memory_equal(names.entries, expected, sizeof expected);
		subject_index_clear(&names);
	}
}

/* Entries sort in the order of a zone, and say which name they are of. */
TEST(subject_index_sort__numbers_and_blocks__order_of_a_zone)
{
	static const char *const subjects[] = { "+1", "+1*", "+10", "+12*", "+123456789012345",
		"+123456789012345*", "+13", "+2" };
	enum { N = sizeof subjects / sizeof subjects[0] };
	struct subject_index names = { .n = 0 };
	char text[SUBJECT_TEXT];

	for (size_t i = N; i > 0; i--) {
		struct subject subject;
		assert_int_equal(
		    subject_parse(&subject, subjects[i - 1], strlen(subjects[i - 1])), OK);
		const uint64_t key = subject_key(subject);
		assert_int_equal(subject_key_is_block(key), subject.is_block);
		subject_index_add(&names, (struct subject_entry){ key, i });
	}
	subject_index_sort(&names);
	assert_int_equal(names.n, N);
	for (size_t i = 0; i < N; i++) {
		assert_string_equal(
		    subject_format(text, subject_of_key(names.entries[i].key)), subjects[i]);
		assert_int_equal(names.entries[i].value, i + 1);
	}
	subject_index_clear(&names);
}

TEST_MAIN(NULL, NULL)
