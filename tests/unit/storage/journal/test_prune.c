/*
 * journal: segments that a snapshot covers are deleted, and a journal restarts
 * after a fetched snapshot. If the process is killed meanwhile, nothing that is
 * still needed is missing afterwards.
 */
#include "fixture.h"

#include "model/changeset.h"
#include "model/version.h"
#include "unit/storage/journal/crashing.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FIXTURE fixture_set_up, fixture_tear_down, struct fixture *f

enum { SLOTS = 300, SKIP_TO = 1 << 30 };

/* @return the number of deleted segments. */
static unsigned
prune_all(struct fixture *f, uint64_t snapshot_slot)
{
	unsigned n = 0;
	enum status status = OK;

	while ((status = journal_prune(f->journal, snapshot_slot, &f->reason)) == OK)
		n++;
	assert_int_equal(status, ERR_NOT_FOUND);
	return n;
}

/* Where the journal begins. Memory and disk must agree. */
static uint64_t
after_slot(struct fixture *f)
{
	struct journal_extent extent;
	uint64_t on_disk = 0;

	journal_extent(f->journal, 0, &extent);
	assert_int_equal(journal_check(&f->config, UINT64_MAX, &on_disk, &f->reason), OK);
	assert_int_equal(extent.after_slot, on_disk);
	return on_disk;
}

static unsigned
count_files(const struct fixture *f)
{
	struct reason why;
	uint32_t *numbers = NULL;
	size_t n = 0;

	assert_int_equal(segment_list(&numbers, &n, &f->config, &why), OK);
	free(numbers);
	return (unsigned)n;
}

/* End the current segment as soon as the next file is there. */
static enum status
end_segment(struct fixture *f)
{
	const uint32_t number = f->journal->current.number;

	enum status status = spare_claim(&f->journal->spare, number + 1, &f->reason);
	return status != OK ? status : journal_end_segment(f->journal, number, &f->reason);
}

/* J6: wherever the snapshot ends, the next slot stays. A start that needs a
 * deleted slot is refused. */
TEST(journal_prune__any_snapshot__later_slots_stay, FIXTURE)
{
	fixture_fill(f, SLOTS);
	for (uint64_t slot = 0; slot < SLOTS; slot++) {
		if (prune_all(f, slot) == 0)
			continue;
		assert_int_equal(after_slot(f), slot);
		fixture_close(f);
		assert_int_equal(fixture_open(f, slot - 1), ERR_STATE_LOST);
		assert_int_equal(fixture_open(f, slot), OK);
		assert_int_equal(f->n_replayed, SLOTS - 1 - slot);
	}
	assert_int_equal(f->journal->n_segments, 2);
	assert_in_range(count_files(f), 2, 3);
}

/* J6: an accepted value stays until the journal has recorded its slot as
 * chosen, even if the snapshot is ahead. A start notices if it is gone. */
TEST(journal_prune__undecided_value__stays, FIXTURE)
{
	fixture_fill(f, 3);
	for (int i = 0; i < 3; i++)
		assert_int_equal(end_segment(f), OK);
	assert_int_equal(prune_all(f, 3), 0);
	fixture_close(f);
	struct image_file file = image_file_load(f, "journal/00000001.seg");
	assert_int_equal(unlink(file.path), 0);
	assert_int_equal(fixture_open(f, UINT64_MAX), ERR_STATE_LOST);
	image_file_restore(&file);
	image_file_free(&file);
	assert_int_equal(fixture_open(f, 3), OK);
	assert_int_equal(prune_all(f, 3), 2);
}

static int
fail_sync(int fd)
{
	(void)fd;
	errno = EIO;
	return -1;
}

/* J6: nothing is deleted before the snapshot's name is durable. */
TEST(journal_prune__directory_not_synced__nothing_deleted, FIXTURE)
{
	fixture_fill(f, SLOTS);
	assert_int_equal(
	    spare_claim(&f->journal->spare, f->journal->current.number + 1, &f->reason), OK);
	quick_files.fsync = fail_sync;
	assert_int_equal(journal_prune(f->journal, SLOTS, &f->reason), ERR_IO);
	assert_int_equal(after_slot(f), 0);
}

/* J6: the process is killed at each call of pruning in turn. */
TEST(journal_prune__dead_at_each_call__nothing_missing, FIXTURE)
{
	enum { COVERED = SLOTS - 50 };
	enum status status = ERR_IO;

	fixture_fill(f, SLOTS);
	for (unsigned at = 1; status != OK; at++) {
		assert_int_equal(
		    spare_claim(&f->journal->spare, f->journal->current.number + 1, &f->reason),
		    OK);
		f->journal->config.files = &crashing_files;
		crashing_begin(at);
		crashing_die_at(at);
		status = journal_prune(f->journal, COVERED, &f->reason);
		assert_int_not_equal(status, ERR_NOT_FOUND);
		f->journal->config.files = &quick_files;
		fixture_close(f);
		crashing_lose(LOSE_SOME);
		assert_int_equal(fixture_open(f, COVERED), OK);
		assert_int_equal(f->n_replayed, SLOTS - 1 - COVERED);
	}
}

/* Rule: a segment that ends early loses no promise and no accepted value,
 * wherever the power fails. */
TEST(journal_end_segment__dead_at_each_call__nothing_lost, FIXTURE)
{
	bool is_over = false;

	fixture_fill(f, 10);
	const struct journal_state before = f->journal->state;
	for (unsigned at = 1; !is_over; at++) {
		fixture_close(f);
		f->config.files = &crashing_files;
		crashing_begin(at);
		crashing_die_at(0);
		assert_int_equal(fixture_open(f, UINT64_MAX), OK);
		crashing_die_at(at);
		is_over = end_segment(f) == OK && end_segment(f) == OK;
		fixture_close(f);
		f->config.files = &quick_files;
		crashing_lose(LOSE_SOME);
		assert_int_equal(fixture_open(f, UINT64_MAX), OK);
		assert_int_equal(f->durable.applied_slot, before.applied_slot);
		assert_true(f->durable.accepted.is_set);
		assert_int_equal(ballot_compare(f->durable.promised, before.promised), 0);
	}
}

/* J7, P1: a journal that begins anew after a fetched snapshot keeps what was
 * promised. */
TEST(journal_reset__behind__begins_there, FIXTURE)
{
	const uint64_t slot = 5000;
	struct hash hash;

	fixture_fill(f, SLOTS);
	prune_all(f, SLOTS / 2);
	const struct ballot promised = f->journal->state.promised;
	fixture_close(f);
	(void)slot_value(slot, &hash);
	assert_int_equal(journal_reset(&f->config, slot, &hash, &f->reason), OK);
	/* the second time does nothing */
	assert_int_equal(journal_reset(&f->config, slot, &hash, &f->reason), OK);
	assert_int_equal(fixture_open(f, slot), OK);
	assert_int_equal(f->durable.applied_slot, slot);
	assert_memory_equal(&f->durable.applied_hash, &hash, sizeof hash);
	assert_false(f->durable.accepted.is_set);
	assert_int_equal(ballot_compare(f->durable.promised, promised), 0);
	assert_int_equal(after_slot(f), slot);
	assert_in_range(count_files(f), 1, 2);
	assert_int_equal(fixture_promise(f), OK);
	for (int i = 0; i < SLOTS; i++)
		assert_int_equal(fixture_accept(f), OK);
	fixture_close(f);
	assert_int_equal(fixture_open(f, slot - 1), ERR_STATE_LOST);
	assert_int_equal(fixture_open(f, slot), OK);
	assert_int_equal(f->n_replayed, f->durable.applied_slot - slot);
}

/* J7: the process is killed at each call in turn: the journal is where it
 * was, or after the fetched state. */
TEST(journal_reset__dead_at_each_call__before_or_after, FIXTURE)
{
	uint64_t slot = 1000;
	bool is_over = false;
	struct hash hash;

	fixture_fill(f, 40);
	struct ballot promised = f->journal->state.promised;
	uint64_t before = f->journal->state.applied_slot;
	fixture_close(f);
	for (unsigned at = 1; !is_over; at++) {
		slot += 1000;
		(void)slot_value(slot, &hash);
		f->config.files = &crashing_files;
		crashing_begin(at);
		crashing_die_at(at);
		is_over = journal_reset(&f->config, slot, &hash, &f->reason) == OK;
		f->config.files = &quick_files;
		crashing_lose(LOSE_SOME);
		assert_int_equal(fixture_open(f, UINT64_MAX), OK);
		assert_true(f->durable.applied_slot == before || f->durable.applied_slot == slot);
		before = f->durable.applied_slot;
		assert_int_equal(ballot_compare(f->durable.promised, promised), 0);
		fixture_close(f);
		assert_int_equal(fixture_open(f, before), OK);
		fixture_close(f);
	}
	assert_int_equal(before, slot);
}

/* J7: a value that is only accepted moves behind the skipped slots, and a
 * power failure at any call leaves it in one of the two places. */
TEST(journal_reset__accepted_value__renumbered, FIXTURE)
{
	struct journal_config config = f->config;
	struct paxos_write write = {
		.kind = PAXOS_WRITE_ACCEPTED, .slot = 1, .ballot = { .round = 1, .registrar = 1 }
	};
	const struct transaction transaction = { .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" } };
	struct changeset_header header = { .version = VERSION_FIRST, .slot = 1, .time_ms = 77 };
	enum status status = ERR_IO;

	assert_int_equal(fixture_open(f, 0), OK);
	const struct hash hash = f->durable.applied_hash;
	assert_int_equal(changeset_encode(&f->arena, &write.value, &header, &transaction, 1), OK);
	config.hash->blake2b(&write.hash, write.value.data, write.value.len);
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	config.files = &crashing_files;
	for (unsigned i = 0, at = 0; status != OK || i < 500; i++) {
		const uint64_t to = f->durable.applied_slot + SKIP_TO;
		at = status == OK ? 1 : at + 1;
		fixture_close(f);
		crashing_begin(i);
		crashing_die_at(at);
		status = journal_reset(&config, to, &hash, &f->reason);
		crashing_lose(LOSE_SOME);
		assert_int_equal(fixture_open(f, UINT64_MAX), OK);
		assert_true(f->durable.accepted.is_set);
		assert_int_equal(changeset_peek(&header, f->durable.accepted.value), OK);
		assert_int_equal(header.slot, f->durable.applied_slot + 1);
		assert_int_equal(header.time_ms, 77);
	}
	assert_true(header.slot > SKIP_TO);
}

/* J7: an accepted value that the snapshot has applied is not decided again. */
TEST(journal_reset__accepted_value_applied__dropped, FIXTURE)
{
	struct hash hash;

	fixture_fill(f, 3);
	fixture_close(f);
	(void)slot_value(3, &hash);
	assert_int_equal(journal_reset(&f->config, SKIP_TO, &hash, &f->reason), OK);
	assert_int_equal(fixture_open(f, SKIP_TO), OK);
	assert_false(f->durable.accepted.is_set);
}

TEST_MAIN(NULL, NULL)
