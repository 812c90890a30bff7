/*
 * store/changes: every retained changeset can be read, and a lost one never
 * passes for a skipped one.
 */
#include "model/version.h"
#include "unit/unit.h"

#include "storage/store/internal.h"
#include "unit/temp_dir.h"

#include <stdlib.h>
#include <unistd.h>

enum { SMALL = 300, LARGE = 70000, HOUR_MS = 3600 * 1000 };

static struct temp_dir dir;
static struct store *store;
static struct store_position at;
static struct arena arena;
static struct reason reason;

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "fatal: %s\n", why);
	_exit(9);
}

static enum status
on_remove(void *arg, bool is_corrupt, const char *why, struct reason *out)
{
	(void)arg;
	(void)is_corrupt;
	(void)why;
	(void)out;
	return OK;
}

static void
reopen(void)
{
	char path[2 * TEMP_PATH_MAX];
	const struct store_config config = {
		.directory = temp_dir_file(path, &dir, "store"),
		.cache_len = 1 << 20,
		.remove = on_remove,
		.fatal = on_fatal,
	};

	if (store != NULL)
		store_close(store);
	assert_int_equal(store_open(&store, &config, &reason), OK);
	at = store_position(store);
}

static int
setup(void **state)
{
	(void)state;
	temp_dir_make(&dir);
	arena_init(&arena);
	store = NULL;
	reopen();
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	store_close(store);
	arena_fini(&arena);
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

/* Submit n slots. Each value begins and ends with its slot. */
static void
submit(unsigned n, size_t len)
{
	uint8_t *value = arena_alloc(&arena, len);

	while (n-- > 0) {
		put_u64(value, ++at.slot);
		put_u64(value + len - 8, at.slot);
		store_submit(store, &at, (struct blob){ value, len }, NULL, 0);
	}
}

static void
write_slots(unsigned n, size_t len)
{
	submit(n, len);
	store_wait(store, at.slot);
}

static void
skip_to(uint64_t slot)
{
	at.slot = slot;
	store_submit(store, &at, (struct blob){ .len = 0 }, NULL, 0);
}

/* @return as store_changeset; ERR_DIVERGED: the value is wrong. */
static enum status
read_slot(uint64_t slot)
{
	struct arena own;
	struct blob value;
	uint8_t mark[8];

	arena_init(&own);
	put_u64(mark, slot);
	enum status status = store_changeset(store, slot, &own, &value);
	if (status == OK &&
	    (memcmp(value.data, mark, 8) != 0 || memcmp(value.data + value.len - 8, mark, 8) != 0))
		status = ERR_DIVERGED;
	arena_fini(&own);
	return status;
}

/* @return the first slot that is left. */
static uint64_t
expire(uint64_t slot, uint64_t keep_len)
{
	assert_int_equal(store_expire(store, slot, keep_len, &reason), OK);
	return store_first_slot(store);
}

/* Delete the row of a slot behind the store's back. @param flip if not 0, put
 * the row back with this byte of its key inverted. */
static void
damage(uint64_t slot, size_t flip)
{
	uint8_t bytes[64];
	DBT key = { .data = bytes, .size = 8, .ulen = sizeof bytes, .flags = DB_DBT_USERMEM };
	DBT value = { .flags = DB_DBT_MALLOC };
	DB *db = store->changes;
	DBC *cursor;

	put_u64(bytes, slot);
	assert_int_equal(db->cursor(db, NULL, &cursor, 0), 0);
	assert_int_equal(cursor->get(cursor, &key, &value, DB_SET_RANGE), 0);
	assert_int_equal(cursor->close(cursor), 0);
	assert_int_equal(db->del(db, NULL, &key, 0), 0);
	bytes[flip] ^= 0xff;
	if (flip != 0)
		assert_int_equal(db->put(db, NULL, &key, &value, 0), 0);
	free(value.data);
}

/* Rule: a changeset of any size can be read as soon as it is submitted. */
TEST(store_changeset__pending_or_stored__same, FIXTURE)
{
	submit(3000, SMALL);
	submit(1, CHANGESET_MAX);
	submit(3, SMALL);
	for (int round = 0; round < 2; round++) {
		for (uint64_t slot = 1; slot <= 3004; slot++)
			assert_int_equal(read_slot(slot), OK);
		assert_int_equal(read_slot(0), ERR_NOT_FOUND);
		assert_int_equal(read_slot(3005), ERR_NOT_FOUND);
		reopen();
	}
}

/* Rule: small batches share a row, and take no more space than one batch. */
TEST(store_submit__small_batches__one_row, FIXTURE)
{
	for (int i = 0; i < 50; i++) {
		write_slots(1, SMALL);
		assert_int_equal(read_slot(at.slot), OK);
	}
	const uint64_t len = store_changes_len(store);
	store_invalidate(store);
	assert_int_equal(store_verify(store, NULL, NULL, &(struct reason){ "" }), ERR_CORRUPT);
	reopen();
	write_slots(50, SMALL);
	assert_int_equal(store_changes_len(store), len);
}

/* Rule: readers pass over a slot bump, whether or not changes follow it. */
TEST(store_slot_after__bump__passed_over, FIXTURE)
{
	submit(2, SMALL);
	skip_to(100);
	submit(1, SMALL);
	assert_int_equal(read_slot(101), OK);
	skip_to(200);
	reopen();
	assert_int_equal(store_slot_after(store, 1), 2);
	assert_int_equal(store_slot_after(store, 2), 101);
	assert_int_equal(store_slot_after(store, 101), 201);
	assert_int_equal(store_slot_before(store, 201), 101);
	assert_int_equal(store_slot_before(store, 101), 2);
	assert_int_equal(store_slot_before(store, 1), 0);
	assert_int_equal(read_slot(100), ERR_NOT_FOUND);
	assert_int_equal(read_slot(200), ERR_NOT_FOUND);
	assert_int_equal(expire(2, 0), 101);
	assert_int_equal(expire(101, 0), 201);
	skip_to(300);
	store_wait(store, 300);
	assert_int_equal(store_first_slot(store), 301);
}

/* Rule: whole rows expire, a row spans only minutes, and expired slots do not
 * look skipped. */
TEST(store_expire__by_slot_or_size__whole_rows, FIXTURE)
{
	for (int i = 0; i < 3; i++, at.time_ms += HOUR_MS)
		write_slots(2, SMALL);
	assert_int_equal(read_slot(2), OK);
	assert_int_equal(expire(3, 0), 3);
	assert_int_equal(read_slot(2), ERR_NOT_FOUND);
	assert_int_equal(store_slot_after(store, 1), 2);
	const uint64_t len = store_changes_len(store);
	reopen();
	assert_int_equal(expire(6, len), 3);
	assert_int_equal(expire(6, len - 1), 5);
	assert_int_equal(expire(6, 0), 7);
	reopen();
	assert_int_equal(store_changes_len(store), 0);
	write_slots(1, SMALL);
	assert_int_equal(store_first_slot(store), 7);
	assert_int_equal(read_slot(7), OK);
}

enum { RACE_SLOTS = 2000 };

enum { TRANSACTIONS = 1000 };

/* A changeset of 1 MB. The error code of each transaction is its index. */
static struct blob
large_changeset(void)
{
	static const uint8_t txt[10 + 1024] = { 0, 16, 0, 0, 0, 60, 0, 1, 4, 0 };
	const struct name_change change = { .owner = blob_of_text("\1a"),
		.added = { txt, sizeof txt } };
	struct transaction *all = arena_alloc(&arena, TRANSACTIONS * sizeof *all);
	struct blob value;

	for (uint16_t i = 0; i < TRANSACTIONS; i++)
		all[i] = (struct transaction){ .actor.role = ROLE_AUTHORITY,
			.cached_reply.error_code = i,
			.changes = &change,
			.n_changes = 1 };
	assert_int_equal(changeset_encode(&arena, &value,
			     &(struct changeset_header){ .version = VERSION_FIRST, .slot = 1 }, all,
			     TRANSACTIONS),
	    OK);
	return value;
}

/* Rule: reading one transaction does not unpack its whole slot. */
TEST(store_transactions__large_slot__only_its_part, FIXTURE)
{
	const struct blob value = large_changeset();
	struct changeset_part part;
	struct blob read;
	struct arena own;

	writer_pause(store, &at);
	at.slot++;
	store_submit(store, &at, value, NULL, 0);
	for (int is_stored = 0; is_stored < 2; is_stored++) {
		for (size_t i = 0; i < TRANSACTIONS; i += 9) {
			arena_init(&own);
			assert_int_equal(store_transactions(store, 1, i, &own, &part), OK);
			assert_in_range(i, part.first, part.first + part.n - 1);
			assert_int_equal(
			    part.transactions[i - part.first].cached_reply.error_code, i);
			assert_true(!is_stored || own.total < value.len / 4);
			arena_fini(&own);
		}
		assert_int_equal(
		    store_transactions(store, 1, TRANSACTIONS, &arena, &part), ERR_NOT_FOUND);
		assert_int_equal(store_changeset(store, 1, &arena, &read), OK);
		assert_true(blob_equal(read, value));
		if (!is_stored)
			writer_resume(store);
		reopen();
	}
	assert_int_equal(expire(1, 0), 2);
	assert_int_equal(store_transactions(store, 1, 0, &arena, &part), ERR_NOT_FOUND);
}

TEST(store_is_older__any_row__never_for_a_younger_slot, FIXTURE)
{
	uint64_t slot = 1;

	submit(5, SMALL);
	at.time_ms = 599999;
	submit(5, SMALL);
	write_slots(1, CHANGESET_MAX);
	assert_false(store_is_older(store, &slot, at.time_ms));
	assert_true(store_is_older(store, &slot, at.time_ms + 1));
	assert_int_equal(slot++, 10);
	assert_false(store_is_older(store, &slot, at.time_ms));
	assert_true(store_is_older(store, &slot, at.time_ms + 1));
}

/* Rule: a missing row is corruption, and the store is rebuilt. */
TEST(store_changeset__row_missing__corrupt, FIXTURE)
{
	for (uint64_t slot = 1; slot <= 3; slot++) {
		write_slots(3, LARGE);
		damage(slot, 0);
		assert_int_equal(store_slot_after(store, slot - 1), slot);
		assert_int_equal(store_slot_before(store, slot + 1), slot);
		assert_int_equal(read_slot(slot), ERR_CORRUPT);
		reopen();
		assert_int_equal(at.slot, 0);
	}
}

/* Rule: a start notices a changes.db from another point in time. */
TEST(store_open__first_or_last_row_missing__emptied, FIXTURE)
{
	for (uint64_t slot = 1; slot <= 3; slot += 2) {
		write_slots(3, LARGE);
		damage(slot, 0);
		reopen();
		assert_int_equal(at.slot, 0);
	}
}

/* Rule: slots and lengths from the disk are checked. */
TEST(store_changeset__key_corrupt__corrupt, FIXTURE)
{
	static const size_t bytes[] = { 1, 8, 16, 40, 42, 43 };

	for (size_t i = 0; i < sizeof bytes / sizeof bytes[0]; i++) {
		write_slots(2, SMALL);
		damage(1, bytes[i]);
		assert_int_equal(read_slot(2), ERR_CORRUPT);
		reopen();
	}
}

/* Rule: a failed store reports its failure, and deletes nothing. */
TEST(store_changeset__failed_store__io, FIXTURE)
{
	write_slots(2, SMALL);
	store->has_failed = true;
	assert_int_equal(store_expire(store, 2, 0, &reason), ERR_IO);
	assert_int_equal(read_slot(1), ERR_IO);
	store->has_failed = false;
}

/* @param arg out: how many reads went wrong. */
static void *
read_both_ends(void *arg)
{
	unsigned *n_wrong = arg;
	uint64_t last;

	for (unsigned i = 0; (last = store_last_slot(store)) < RACE_SLOTS; i++) {
		const uint64_t slot = i % 2 == 0 ? last : store_first_slot(store);
		const enum status status = read_slot(slot);
		if (status == ERR_NOT_FOUND)
			*n_wrong += slot <= last && slot >= store_first_slot(store);
		else
			*n_wrong += status != OK;
		*n_wrong += store_slot_after(store, slot) != slot + 1;
	}
	return NULL;
}

/* Rule: a reader sees no hole while rows are written, extended and deleted. */
TEST(store_changeset__during_writes_and_expiry__no_hole, FIXTURE)
{
	unsigned n_wrong = 0;
	pthread_t reader;

	assert_int_equal(pthread_create(&reader, NULL, read_both_ends, &n_wrong), 0);
	while (at.slot < RACE_SLOTS) {
		write_slots(20, 1000);
		expire(at.slot - 1, 0);
	}
	pthread_join(reader, NULL);
	assert_int_equal(n_wrong, 0);
}

TEST_MAIN(NULL, NULL)
