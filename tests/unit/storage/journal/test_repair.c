/*
 * journal: a scrub finds corruption, a corrupt segment is pruned, and a
 * corrupt journal is replaced without losing a promise or a vote.
 */
#include "fixture.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { SLOTS = 300 };

static void
flip_segment(const struct fixture *f, uint32_t number, uint64_t offset)
{
	char name[32];

	snprintf(name, sizeof name, "journal/%08x.seg", (unsigned)number);
	file_flip(f, name, offset);
}

/* @return the newest corrupt segment; 0: none. */
static uint32_t
scrub(struct fixture *f)
{
	uint32_t number = UINT32_MAX;
	enum status status = OK;

	while (status == OK)
		status = journal_verify(f->journal, &number, &f->reason);
	assert_true(status == ERR_NOT_FOUND || status == ERR_CORRUPT);
	return status == ERR_CORRUPT ? number : 0;
}

/* Rule: a scrub finds a flipped bit in any header or record, also in the last
 * one. */
static void
journal_verify__flipped_bit__found(void **state)
{
	struct fixture *f = *state;

	fixture_fill(f, SLOTS);
	const uint32_t current = f->journal->current.number;
	const struct location last = f->journal->state.accepted_at;
	const struct location places[] = { { 1, 40, 0 }, { 2, HEADER_LEN + 33, 0 },
		{ current - 1, HEADER_LEN + 60, 0 }, last };
	for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
		assert_int_equal(scrub(f), 0);
		flip_segment(f, places[i].segment, places[i].offset);
		assert_int_equal(scrub(f), places[i].segment);
		flip_segment(f, places[i].segment, places[i].offset);
	}
}

/* Rule: a corrupt segment is pruned like any other. The journal then opens, has
 * all later slots, and is clean. */
static void
journal_prune__corrupt_segment__rest_stays(void **state)
{
	struct fixture *f = *state;

	fixture_fill(f, SLOTS);
	const uint64_t end = f->journal->segments[3].after_slot;
	flip_segment(f, 3, 40);
	while (journal_prune(f->journal, end, &f->reason) == OK)
		continue;
	fixture_close(f);
	assert_int_equal(fixture_open(f, end), OK);
	assert_int_equal(f->n_replayed, SLOTS - 1 - end);
	assert_int_equal(scrub(f), 0);
}

static void
promise_again(struct fixture *f)
{
	f->durable.promised = f->ballot;
	assert_int_equal(fixture_promise(f), OK);
}

/* Fill the journal, end with a promise above the last vote, close it, and
 * corrupt a record before the last. @return what it had. */
static struct journal_state
fill_and_damage(struct fixture *f)
{
	fixture_fill(f, SLOTS);
	promise_again(f);
	const struct journal_state had = f->journal->state;
	const uint32_t current = f->journal->current.number;
	fixture_close(f);
	flip_segment(f, current, HEADER_LEN + 1);
	assert_int_not_equal(fixture_open(f, had.applied_slot), OK);
	assert_true(had.is_accepted);
	return had;
}

static enum status
renew(struct fixture *f, uint64_t slot, bool may_vote)
{
	struct hash hash;

	(void)slot_value(slot, &hash);
	return journal_repair(&f->config, slot, &hash, may_vote, &f->reason);
}

/* J8: the new journal keeps the promise, and the vote for an undecided slot. It
 * does not begin before a slot that was decided here. */
static void
journal_repair__records_corrupt__promise_and_vote_kept(void **state)
{
	struct fixture *f = *state;
	const struct journal_state had = fill_and_damage(f);
	char path[JOURNAL_PATH_CAP];

	assert_int_equal(renew(f, had.applied_slot - 1, true), ERR_STALE);
	assert_int_equal(renew(f, had.applied_slot, true), OK);
	assert_int_equal(fixture_open(f, had.applied_slot), OK);
	assert_int_equal(ballot_compare(f->durable.promised, had.promised), 0);
	assert_true(f->durable.incarnation > had.incarnation);
	assert_true(f->durable.accepted.is_set);
	assert_int_equal(ballot_compare(f->durable.accepted.ballot, had.accepted_ballot), 0);
	assert_memory_equal(&f->durable.accepted.hash, &had.accepted_hash, HASH_LEN);
	fixture_path(path, f, "journal/corrupt/00000001.seg");
	journal_remove_corrupt(f->journal, 1);
	assert_int_equal(access(path, F_OK), 0);
	journal_remove_corrupt(f->journal, UINT64_MAX);
	assert_int_not_equal(access(path, F_OK), 0);
}

/* J8: an accepted value that cannot be read costs the vote, unless its slot is
 * decided. */
static void
journal_repair__accepted_value_corrupt__state_lost(void **state)
{
	struct fixture *f = *state;
	const struct journal_state had = fill_and_damage(f);

	flip_segment(f, had.accepted_at.segment, had.accepted_at.offset);
	const struct hash before = directory_hash(f);
	assert_int_equal(renew(f, had.applied_slot, true), ERR_STATE_LOST);
	const struct hash after = directory_hash(f);
	assert_memory_equal(&before, &after, HASH_LEN);
	assert_int_equal(renew(f, had.applied_slot + 1, true), OK);
	assert_int_equal(fixture_open(f, had.applied_slot + 1), OK);
	assert_int_equal(ballot_compare(f->durable.promised, had.promised), 0);
	assert_false(f->durable.accepted.is_set);
}

/* J8: so does a mark that may not name the last acknowledged record. */
static void
journal_repair__mark_corrupt_too__state_lost(void **state)
{
	struct fixture *f = *state;
	const struct journal_state had = fill_and_damage(f);

	file_flip(f, "journal-end", (had.sequence & 1) * MARK_HALF + 100);
	assert_int_equal(renew(f, SLOTS + 5, true), ERR_STATE_LOST);
	file_flip(f, "journal-end", (~had.sequence & 1) * MARK_HALF + 100);
	assert_int_equal(renew(f, SLOTS + 5, true), ERR_STATE_LOST);
	assert_int_equal(renew(f, SLOTS + 5, false), OK);
	assert_int_equal(fixture_open(f, SLOTS + 5), OK);
}

/* J8: and an old mark, also if corruption ends the records before it shows. */
static void
journal_repair__old_mark__state_lost(void **state)
{
	struct fixture *f = *state;

	fixture_fill(f, 3);
	struct image_file mark = image_file_load(f, "journal-end");
	for (int i = 0; i < 3; i++)
		promise_again(f);
	fixture_close(f);
	image_file_restore(&mark);
	image_file_free(&mark);
	assert_int_equal(renew(f, 5, true), ERR_STATE_LOST);
	flip_segment(f, 1, HEADER_LEN + 1);
	assert_int_equal(renew(f, 5, true), ERR_STATE_LOST);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_set_up, fixture_tear_down)

int
main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(journal_verify__flipped_bit__found),
		TEST(journal_prune__corrupt_segment__rest_stays),
		TEST(journal_repair__records_corrupt__promise_and_vote_kept),
		TEST(journal_repair__accepted_value_corrupt__state_lost),
		TEST(journal_repair__mark_corrupt_too__state_lost),
		TEST(journal_repair__old_mark__state_lost),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
