/*
 * replica/backfill, journal/chunk: a journal grows backwards by verified
 * changesets, within the retention limits, and survives crashes and corruption.
 */
#include "unit/storage/journal/fixture.h"

#include "replica/backfill.h"
#include "model/changeset.h"
#include "crypto/crypto.h"
#include "unit/storage/journal/crashing.h"

#include <string.h>
#include <unistd.h>

enum {
	LAST = 30,         /* the journal begins after it */
	RETENTION_MS = 36, /* slot n has time n, so a chunk has 10 slots */
};

static const char MIDDLE[] = "journal/chunks/0000000000000014.zst";
static struct blob values[LAST + 1];
static struct hash hashes[LAST + 1];
static uint8_t bytes[LAST + 1][CHANGESET_HEADER_LEN + 256];

static int
set_up(void **state)
{
	const struct transaction transaction = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" } };

	fixture_set_up(state);
	struct fixture *f = *state;
	for (uint64_t slot = 1; slot <= LAST; slot++) {
		const struct changeset_header header = { .slot = slot,
			.time_ms = slot,
			.previous = hashes[slot - 1] };
		struct blob *value = &values[slot];
		assert_int_equal(changeset_encode(&f->arena, value, &header,
				     &transaction, 1),
		    OK);
		value->data = memcpy(bytes[slot], value->data, value->len);
		hash_ops_sodium.blake2b(&hashes[slot], value->data, value->len);
	}
	assert_int_equal(journal_reset(&f->config, LAST, &hashes[LAST],
			     &f->reason),
	    OK);
	assert_int_equal(fixture_open(f, LAST), OK);
	return 0;
}

static struct journal_extent
span_of(const struct fixture *f)
{
	struct journal_extent extent;

	journal_extent(f->journal, 0, &extent);
	return extent;
}

static struct backfill
begin(const struct fixture *f)
{
	const uint64_t slot = span_of(f).first_slot - 1;

	return (struct backfill){ .journal = f->journal,
		.archive_bytes = 1 << 20,
		.space_bytes = 1 << 20,
		.retention_ms = RETENTION_MS,
		.slot = slot,
		.hash = hashes[slot] };
}

static enum status
run(struct fixture *f, struct backfill *backfill)
{
	enum status status = OK;

	while (status == OK && backfill->slot > 0 && !backfill->is_at_limit)
		status = backfill_add(backfill, values[backfill->slot],
		    &f->reason);
	const enum status saved = backfill_end(backfill, &f->reason);
	return status != OK ? status : saved;
}

static void
fill(struct fixture *f)
{
	struct backfill backfill = begin(f);

	assert_int_equal(run(f, &backfill), OK);
}

static void
reopen(struct fixture *f)
{
	fixture_close(f);
	assert_int_equal(fixture_open(f, LAST), OK);
}

/* The journal has exactly the slots from `first` on. */
static void
expect_from(struct fixture *f, uint64_t first)
{
	struct blob value;

	for (uint64_t slot = LAST; slot > 0; slot--) {
		assert_int_equal(journal_read(f->journal, slot, &f->arena,
				     &value),
		    slot >= first ? OK : ERR_NOT_FOUND);
		assert_true(slot < first || blob_equal(value, values[slot]));
	}
	assert_int_equal(span_of(f).first_slot, first);
}

/* Rule: only the changeset that the chain names is accepted. */
static void
backfill_add__forged_or_misplaced__refused(void **state)
{
	struct fixture *f = *state;
	struct backfill backfill = begin(f);

	assert_int_equal(backfill_add(&backfill, values[LAST - 1], &f->reason),
	    ERR_DIVERGED);
	assert_int_equal(backfill_add(&backfill, (struct blob){ bytes[0], 0 },
			     &f->reason),
	    ERR_DIVERGED);
	bytes[15][values[15].len - 1] ^= 1;
	assert_int_equal(run(f, &backfill), ERR_DIVERGED);
	expect_from(f, 16);
	bytes[15][values[15].len - 1] ^= 1;
	fill(f);
	reopen(f);
	expect_from(f, 1);
}

/* Rule: expired changes do not come back, nor do more than fit. */
static void
backfill_add__limits__stops(void **state)
{
	struct fixture *f = *state;
	struct backfill backfill = begin(f);

	backfill.space_bytes = 15 * values[1].len;
	assert_int_equal(run(f, &backfill), ERR_FULL);
	expect_from(f, LAST + 1);
	backfill = begin(f);
	backfill.archive_bytes = 10 * values[1].len;
	assert_int_equal(run(f, &backfill), OK);
	assert_true(backfill.is_at_limit);
	expect_from(f, 21);
	backfill = begin(f);
	backfill.expired_ms = 7;
	assert_int_equal(run(f, &backfill), OK);
	assert_true(backfill.is_at_limit);
	expect_from(f, 7);
}

/* Rule: chunks expire one by one, and a fetch under way brings none back. */
static void
journal_prune__chunks__oldest_go_for_good(void **state)
{
	struct fixture *f = *state;
	char path[JOURNAL_PATH_CAP];

	fill(f);
	assert_int_equal(journal_prune(f->journal, LAST, 1 << 20, &f->reason),
	    ERR_NOT_FOUND);
	for (uint64_t last = 10; last <= 20; last += 10) {
		assert_int_equal(span_of(f).oldest_end, last);
		assert_int_equal(journal_prune(f->journal, last, 0, &f->reason),
		    OK);
		assert_int_equal(span_of(f).pruned_slot, last);
	}
	struct backfill backfill = begin(f);
	assert_int_equal(run(f, &backfill), ERR_STALE);
	assert_int_equal(access(fixture_path(path, f, MIDDLE), F_OK), -1);
	reopen(f);
	expect_from(f, 21);
}

/* Rule: a corrupt chunk is never served. It may be the only copy, so it stays
 * with the older ones until it is discarded. */
static void
journal_read__corrupt_chunk__nothing_deleted(void **state)
{
	struct fixture *f = *state;
	struct blob value;

	fill(f);
	struct image_file file = image_file_load(f, MIDDLE);
	for (size_t at = 0; at < file.len; at += 3) {
		uint64_t slot = 20;
		file_flip(f, MIDDLE, at);
		reopen(f);
		const enum status status = journal_read(f->journal, 20,
		    &f->arena, &value);
		assert_true(status == ERR_CORRUPT ||
		    (status == OK && blob_equal(value, values[20])));
		assert_int_equal(journal_verify_chunk(f->journal, &slot,
				     &f->reason),
		    status);
		assert_int_equal(slot, status == OK ? 10 : 20);
		image_file_restore(&file);
		reopen(f);
		expect_from(f, 1);
	}
	image_file_free(&file);
	assert_int_equal(journal_discard_chunks(f->journal, 20, &f->reason),
	    OK);
	expect_from(f, 21);
	fill(f);
	expect_from(f, 1);
}

/* Rule: chunks that no longer join the journal are deleted. */
static void
journal_reset__chunks__deleted(void **state)
{
	struct fixture *f = *state;
	char path[JOURNAL_PATH_CAP];

	fill(f);
	fixture_close(f);
	assert_int_equal(journal_reset(&f->config, 99, &hashes[1], &f->reason),
	    OK);
	assert_int_equal(fixture_open(f, 99), OK);
	assert_int_equal(span_of(f).first_slot, 100);
	assert_int_equal(access(fixture_path(path, f, MIDDLE), F_OK), -1);
}

/* Rule: after a power failure at any call, the saved chunks are whole, and the
 * backfill continues before them. */
static void
backfill_add__dead_at_each_call__continues(void **state)
{
	struct fixture *f = *state;

	for (unsigned at = 1; span_of(f).first_slot > 1; at++) {
		const uint64_t before = span_of(f).first_slot;
		struct backfill backfill = begin(f);
		assert_true(at < 100);
		f->journal->config.files = &crashing_files;
		crashing_begin(at);
		crashing_die_at(at);
		(void)run(f, &backfill);
		f->journal->config.files = &quick_files;
		crashing_lose(LOSE_SOME);
		reopen(f);
		assert_true(span_of(f).first_slot <= before);
		expect_from(f, span_of(f).first_slot);
	}
}

enum { SKIP_TO = 1 << 30 };

static void
skip_to(struct fixture *f, uint64_t slot, const struct hash *hash)
{
	fixture_close(f);
	assert_int_equal(journal_reset(&f->config, slot, hash, &f->reason), OK);
	assert_int_equal(fixture_open(f, slot), OK);
}

/* The slots after LAST were skipped, up to this one. */
static void
expect_skipped(struct fixture *f, uint64_t last)
{
	struct blob value;

	expect_from(f, 1);
	assert_int_equal(journal_slot_after(f->journal, LAST), last + 1);
	assert_int_equal(journal_slot_before(f->journal, last + 1), LAST);
	assert_int_equal(journal_slot_before(f->journal, LAST), LAST - 1);
	assert_int_equal(journal_read(f->journal, LAST + 1, &f->arena, &value),
	    ERR_NOT_FOUND);
}

/* Rule: old slots survive any number of skips, and still expire. */
static void
journal_reset__same_hash__old_slots_stay(void **state)
{
	struct fixture *f = *state;

	fill(f);
	for (uint64_t slot = SKIP_TO; slot <= SKIP_TO + 1; slot++) {
		skip_to(f, slot, &hashes[LAST]);
		expect_skipped(f, slot);
	}
	for (uint64_t last = 10; last <= LAST; last += 10) {
		assert_int_equal(span_of(f).oldest_end, last);
		assert_int_equal(journal_prune(f->journal, last, 0, &f->reason),
		    OK);
	}
	assert_int_equal(span_of(f).first_slot, SKIP_TO + 2);
	assert_int_equal(span_of(f).pruned_slot, SKIP_TO + 1);
}

/* Rule: a power failure at any call of a skip loses no old slot: neither an
 * archived one, nor the last, which the journal shows only as accepted. */
static void
journal_reset__dead_at_each_call__old_slots_stay(void **state)
{
	enum { SLOTS = 120 };
	struct fixture *f = *state;
	struct journal_config config = f->config;
	enum status status = ERR_IO;
	struct hash hash;

	fixture_fill(f, SLOTS);
	assert_int_equal(journal_archive(f->journal, SLOTS - 1, 0, &f->reason),
	    OK);
	(void)slot_value(SLOTS, &hash);
	config.files = &crashing_files;
	for (unsigned at = 1; status != OK; at++) {
		assert_true(at < 1000);
		fixture_close(f);
		crashing_begin(at);
		crashing_die_at(at);
		status = journal_reset(&config, SKIP_TO, &hash, &f->reason);
		crashing_lose(LOSE_SOME);
		assert_int_equal(fixture_open(f, UINT64_MAX), OK);
		for (uint64_t slot = 1; slot < SLOTS; slot++)
			fixture_expect_slot(f, slot);
	}
	fixture_expect_slot(f, SLOTS);
	assert_int_equal(journal_slot_after(f->journal, SLOTS), SKIP_TO + 1);
	assert_true(span_of(f).oldest_end < SLOTS); /* they expire in steps */
}

/* Rule: a value that is only accepted moves behind the skipped slots, and a
 * power failure at any call leaves it in one of the two places. */
static void
journal_reset__accepted_value__renumbered(void **state)
{
	struct fixture *f = *state;
	struct journal_config config = f->config;
	struct paxos_write write = { .kind = PAXOS_WRITE_ACCEPTED,
		.slot = LAST + 1,
		.ballot = { .round = 1, .registrar = 1 } };
	const struct transaction transaction = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" } };
	struct changeset_header header = { .slot = LAST + 1, .time_ms = 77 };
	enum status status = ERR_IO;

	assert_int_equal(changeset_encode(&f->arena, &write.value, &header,
			     &transaction, 1),
	    OK);
	hash_ops_sodium.blake2b(&write.hash, write.value.data, write.value.len);
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	config.files = &crashing_files;
	for (unsigned i = 0, at = 0; status != OK || i < 500; i++) {
		const uint64_t to = f->durable.applied_slot + SKIP_TO;
		at = status == OK ? 1 : at + 1;
		fixture_close(f);
		crashing_begin(i);
		crashing_die_at(at);
		status = journal_reset(&config, to, &hashes[LAST], &f->reason);
		crashing_lose(LOSE_SOME);
		assert_int_equal(fixture_open(f, UINT64_MAX), OK);
		assert_true(f->durable.accepted.is_set);
		assert_int_equal(changeset_peek(&header,
				     f->durable.accepted.value),
		    OK);
		assert_int_equal(header.slot, f->durable.applied_slot + 1);
		assert_int_equal(header.time_ms, 77);
	}
	assert_true(header.slot > SKIP_TO);
}

/* Rule: the hash chain continues across skipped slots. */
static void
backfill_add__earlier_slot__rest_was_skipped(void **state)
{
	struct fixture *f = *state;

	skip_to(f, SKIP_TO, &hashes[1]);
	struct backfill backfill = { .journal = f->journal,
		.archive_bytes = 1 << 20,
		.space_bytes = 1 << 20,
		.slot = SKIP_TO,
		.hash = hashes[LAST] };
	assert_int_equal(backfill_add(&backfill, values[LAST], &f->reason), OK);
	assert_int_equal(run(f, &backfill), OK);
	expect_skipped(f, SKIP_TO);
}

#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, set_up, fixture_tear_down)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(backfill_add__forged_or_misplaced__refused),
		TEST(backfill_add__limits__stops),
		TEST(journal_prune__chunks__oldest_go_for_good),
		TEST(journal_read__corrupt_chunk__nothing_deleted),
		TEST(journal_reset__chunks__deleted),
		TEST(backfill_add__dead_at_each_call__continues),
		TEST(journal_reset__same_hash__old_slots_stay),
		TEST(journal_reset__accepted_value__renumbered),
		cmocka_unit_test_setup_teardown(
		    journal_reset__dead_at_each_call__old_slots_stay,
		    fixture_set_up, fixture_tear_down),
		TEST(backfill_add__earlier_slot__rest_was_skipped),
	};

	return cmocka_run_group_tests_name("replica/backfill", tests, NULL,
	    NULL);
}
