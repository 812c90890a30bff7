/*
 * serving/key_counts: the table when it is full.
 */
#include "unit/unit.h"

#include "serving/key_counts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void
add(struct key_counts *counts, unsigned number)
{
	struct keyring_key key = { .ocn = "1510" };
	char name[16];

	snprintf(name, sizeof name, "k%u", number);
	assert_int_equal(dname_parse(&key.tsig.name, name, strlen(name), NULL), OK);
	key_counts_add(counts, &key);
}

/* Rule: a full table loses no query. Its keys go on counting, and later ones share one count. */
TEST(key_counts_add__full__later_keys_share_a_count)
{
	struct key_counts *counts = key_counts_create(1);
	char name[NAME_TEXT_MAX];
	size_t n = 0;

	for (unsigned i = 0; i < 2 * (KEY_COUNTS_MAX + 3); i++)
		add(counts, i % (KEY_COUNTS_MAX + 3));
	struct key_count *all = key_counts_read(counts, &n);
	assert_int_equal(n, KEY_COUNTS_MAX + 1);
	for (size_t i = 0; i < n; i++) {
		const bool is_shared = key_format(name, &all[i].name)[0] == '\0';
		assert_int_equal(all[i].n_queries, is_shared ? 6 : 2);
		assert_string_equal(all[i].ocn, is_shared ? "" : "1510");
	}
	free(all);
	key_counts_destroy(counts);
}

TEST_MAIN(NULL, NULL)
