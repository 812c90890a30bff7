/*
 * journal: the process is killed at each of its system calls in turn, and then
 * the power fails, so that sectors which were not synced are lost at random.
 * J4: what journal_append said is durable is there afterwards.
 */
#include "fixture.h"

#include "thorough.h"
#include "unit/storage/journal/crashing.h"

#include <fcntl.h>
#include <stdbool.h>

#define FIXTURE fixture_set_up, fixture_tear_down, struct fixture *f

enum {
	STEPS = 45, /* appends of one run: more than one segment */
	/* Calls of one append: two writes, then a sync of each, in any
	 * order. */
	MARK_WRITE = 2,
	SYNC = 3,
	OTHER_SYNC = 4,
};

/* Open the journal and append, until the process is killed or `steps` are
 * done. */
static void
run(struct fixture *f, uint64_t from_slot, unsigned steps)
{
	f->config.files = &crashing_files;
	if (fixture_open(f, from_slot) == OK) {
		f->accepted_slot =
		    f->durable.accepted.is_set ? f->durable.accepted.slot : f->durable.applied_slot;
		bool is_alive = fixture_promise(f) == OK;
		for (unsigned i = 0; i < steps && is_alive; i++)
			is_alive = fixture_accept(f) == OK;
	}
	fixture_close(f);
	f->config.files = &quick_files;
}

/* Wait until the thread that makes segments has nothing to do: its calls would
 * count. */
static void
wait_for_spare(struct fixture *f)
{
	assert_int_equal(
	    spare_claim(&f->journal->spare, f->journal->current.number + 1, &f->reason), OK);
}

/* Open the journal again. @return the last slot in it. */
static uint64_t
last_there(struct fixture *f)
{
	enum status status = fixture_open(f, 0);

	if (status != OK)
		fail_msg("%s: %s", status_text(status), f->reason.text);
	uint64_t last =
	    f->durable.accepted.is_set ? f->durable.accepted.slot : f->durable.applied_slot;
	assert_int_equal(f->n_replayed, f->durable.applied_slot);
	fixture_close(f);
	return last;
}

/* J4: every acknowledged record survives a crash. */
TEST(journal_append__dead_at_each_call__acknowledged_is_there, FIXTURE)
{
	uint64_t promised = 0;
	bool is_over = false;
	const unsigned step = is_thorough() ? 1 : 5;

	for (unsigned at = 1; !is_over; at += step) {
		arena_reset(&f->arena);
		f->accepted_slot = 0;
		crashing_begin(20 + at);
		crashing_die_at(at);
		run(f, 0, STEPS);
		is_over = crashing_calls() < at;
		crashing_lose(LOSE_SOME);
		uint64_t acknowledged = f->accepted_slot;
		uint64_t last = last_there(f);
		assert_true(last >= acknowledged);
		assert_true(f->durable.promised.round >= promised);
		promised = f->durable.promised.round;
		/* keep the journal short enough to be walked each time */
		if (last > 400 || is_over)
			break;
	}
}

/* The same over and over on one journal: crash upon crash, early and late. */
TEST(journal_append__crash_upon_crash__acknowledged_is_there, FIXTURE)
{
	uint64_t acknowledged = 0;
	uint64_t known = 0; /* as if a store had these slots */

	crashing_begin(77);
	for (unsigned round = 0; round < 400; round++) {
		arena_reset(&f->arena);
		f->accepted_slot = 0;
		crashing_die_at(1 + crashing_dice() % 90);
		run(f, known, 10);
		if (f->accepted_slot > acknowledged)
			acknowledged = f->accepted_slot;
		/* if only the process was killed, the system writes
		 * everything */
		if (crashing_dice() % 2 == 0)
			crashing_lose(LOSE_SOME);
		if (round % 16 == 0) {
			crashing_lose(LOSE_SOME);
			assert_true(last_there(f) >= acknowledged);
			acknowledged = f->durable.accepted.is_set ? f->durable.accepted.slot :
								    f->durable.applied_slot;
			known = f->durable.applied_slot;
		}
	}
	assert_true(last_there(f) >= acknowledged);
	assert_true(acknowledged > 100);
}

/* J2: a record that a killed run left unsynced must be synced before a mark
 * without it names it; the power goes at each call of the next opening in
 * turn. */
TEST(journal_open__power_lost_after_kill__mark_not_ahead, FIXTURE)
{
	for (unsigned at = 1; at < 180; at++) {
		arena_reset(&f->arena);
		crashing_begin(1);
		crashing_die_at(0);
		f->config.files = &crashing_files;
		assert_int_equal(fixture_open(f, 0), OK);
		wait_for_spare(f);
		assert_int_equal(fixture_promise(f), OK);
		assert_int_equal(fixture_accept(f), OK);
		crashing_die_at(MARK_WRITE + at % 3); /* written */
		assert_int_equal(fixture_accept(f), ERR_IO);
		fixture_close(f);
		uint64_t acknowledged = f->accepted_slot;
		crashing_die_at(1 + at / 3);
		if (fixture_open(f, acknowledged - 1) == OK)
			fixture_close(f);
		f->config.files = &quick_files;
		crashing_lose(LOSE_ALL);
		assert_true(last_there(f) >= acknowledged);
	}
}

/* J2: a sync that failed may have dropped the record from what will be
 * written; the next opening still reads it, and goes on from it, so it has to
 * write it again before the power goes. */
TEST(journal_open__power_lost_after_failed_sync__record_is_there, FIXTURE)
{
	for (unsigned round = 0; round < 60; round++) {
		arena_reset(&f->arena);
		crashing_begin(round);
		crashing_die_at(0);
		f->config.files = &crashing_files;
		assert_int_equal(fixture_open(f, 0), OK);
		wait_for_spare(f);
		assert_int_equal(fixture_promise(f), OK);
		assert_int_equal(fixture_accept(f), OK);
		/* written, one sync or both fail */
		crashing_die_at(SYNC + round % 2);
		assert_int_equal(fixture_accept(f), ERR_IO);
		fixture_close(f);
		crashing_die_at(0);
		assert_int_equal(fixture_open(f, 0), OK);
		f->accepted_slot = f->durable.applied_slot;
		assert_int_equal(fixture_promise(f), OK);
		assert_int_equal(fixture_accept(f), OK);
		uint64_t acknowledged = f->accepted_slot;
		fixture_close(f);
		f->config.files = &quick_files;
		crashing_lose(LOSE_ALL);
		assert_true(last_there(f) >= acknowledged);
	}
}

/* J4: a write that was cut off after the header of a new segment left the
 * header alone, and a sync that failed has it in memory only: the next opening
 * goes on after it, so it has to write it again, too. */
TEST(journal_open__power_lost_after_header__record_is_there, FIXTURE)
{
	const struct file_ops *files = &crashing_files;
	const uint8_t zeroes[TEST_SEGMENT_LEN - HEADER_LEN] = { 0 };
	const struct hash hash = { { 1 } };
	char path[JOURNAL_PATH_CAP];

	crashing_begin(1);
	crashing_die_at(0);
	f->config.files = files;
	assert_int_equal(fixture_open(f, 0), OK);
	wait_for_spare(f);
	crashing_die_at(SYNC); /* opened, written */
	assert_int_equal(journal_begin_at(f->journal, 1, &hash, NULL, &f->reason), ERR_IO);
	segment_path(path, &f->config, f->journal->current.number + 1, "");
	fixture_close(f);
	crashing_die_at(0);
	int fd = files->open(path, O_WRONLY, 0);
	assert_int_equal(files->pwrite(fd, zeroes, sizeof zeroes, HEADER_LEN), sizeof zeroes);
	assert_int_equal(files->close(fd), 0);
	assert_int_equal(fixture_open(f, UINT64_MAX), OK);
	assert_int_equal(fixture_promise(f), OK);
	struct ballot promised = f->ballot;
	fixture_close(f);
	f->config.files = &quick_files;
	crashing_lose(LOSE_ALL);
	assert_int_equal(fixture_open(f, UINT64_MAX), OK);
	assert_int_equal(ballot_compare(f->durable.promised, promised), 0);
}

/* Rule: after a failed sync nothing is acknowledged, though the next sync
 * would say that all is well. */
TEST(journal_append__failed_sync__final, FIXTURE)
{
	crashing_die_at(0);
	crashing_begin(1);
	f->config.files = &crashing_files;
	assert_int_equal(fixture_open(f, 0), OK);
	wait_for_spare(f);
	assert_int_equal(fixture_promise(f), OK);
	crashing_die_at(OTHER_SYNC);
	assert_int_equal(fixture_accept(f), ERR_IO);
	assert_true(f->reason.text[0] != '\0');
	crashing_die_at(0);
	assert_int_equal(fixture_accept(f), ERR_IO);
	fixture_close(f);
	f->config.files = &quick_files;
}

TEST_MAIN(NULL, NULL)
