/* The account of private names (model/account.h). */
#include "unit/unit.h"

#include "base/arena.h"
#include "model/account.h"
#include "model/rrset.h"
#include "dns/rdata.h"

#define RECORD(t, text) { .type = (t), .rdata = { (const uint8_t *)(text), sizeof(text) - 1 } }

/* The record that names the account counts, else ocn=; readers see neither more
 * nor less than the other records. */
TEST(account__found_and_hidden)
{
	static const struct record zip = RECORD(TYPE_TXT, "\11zip=00476");
	static const struct record ocn = RECORD(TYPE_TXT, "\10ocn=5678");
	static const struct record account = RECORD(TYPE_ACCOUNT_RECORD, "1510");
	const struct record all[] = { zip, ocn, account };
	struct blob rrsets;
	struct blob without;
	struct blob found;
	struct arena arena;

	arena_init(&arena);
	assert_int_equal(rrsets_build(&arena, &rrsets, all, 3), OK);
	assert_true(account_find(&found, rrsets));
	assert_memory_equal(found.data, "1510", 4);
	assert_int_equal(rrsets_build(&arena, &without, all, 2), OK);
	assert_true(blob_equal(account_hide(rrsets), without));
	assert_true(blob_equal(account_hide(without), without));
	assert_true(account_find(&found, without));
	assert_memory_equal(found.data, "5678", 4);
	assert_int_equal(rrsets_build(&arena, &rrsets, all, 1), OK);
	assert_false(account_find(&found, rrsets));
	assert_false(account_find(&found, (struct blob){ .data = NULL }));
	assert_int_equal(rrsets_build(&arena, &rrsets, &account, 1), OK);
	assert_int_equal(account_hide(rrsets).len, 0);
	arena_fini(&arena);
}

TEST_MAIN(NULL, NULL)
