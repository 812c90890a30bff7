/*
 * storage/signing_table: each version of the image has its own signing clock.
 */
#include "unit/unit.h"

#include "crypto/crypto.h"
#include "crypto/sign.h"
#include "storage/signing_table.h"
#include "unit/set_up.h"

static struct cluster_secrets secrets;
static struct signing_table table = { .secrets = &secrets };

/* A slot sets the clock. @param clock 0: the zone is not signed any more. */
static void
follow(uint64_t slot, uint32_t clock)
{
	const struct dname root = { .len = 1 };
	const struct name_change change = { .owner = signing_owner };
	const struct transaction transaction = { .changes = &change, .n_changes = 1 };
	struct signing signing = { .n_keys = 1, .clock = clock };
	struct overlay overlay = { 0 };
	struct node node = { 0 };
	struct arena arena;

	arena_init(&arena);
	sign_key_generate(&signing.keys[0], &root, &secrets);
	const struct record record = { TYPE_SIGNING_RECORD, 0, signing_encode(&arena, &signing) };
	assert_int_equal(rrsets_build(&arena, &node.rrsets, &record, clock > 0), OK);
	overlay_put(&overlay, &arena, signing_owner, &node);
	signing_table_follow(&table, &transaction, 1, &overlay, slot);
	arena_fini(&arena);
}

/* Rule: a reader of an old version gets the state of that version, for as long
 * as the version is in use. */
TEST(at__later_slots__state_of_the_version)
{
	follow(10, 100);
	follow(20, 101);
	follow(30, 102);
	follow(40, 0);
	assert_null(signing_table_at(&table, 9));
	assert_int_equal(signing_table_at(&table, 19)->clock, 100);
	signing_table_release(&table, 29);
	assert_null(signing_table_at(&table, 19));
	assert_int_equal(signing_table_at(&table, 29)->clock, 101);
	assert_int_equal(signing_table_at(&table, 30)->clock, 102);
	assert_null(signing_table_at(&table, 40));
	signing_table_fini(&table);
}

TEST_MAIN(start_crypto, NULL)
