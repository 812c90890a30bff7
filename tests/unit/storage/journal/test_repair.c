/*
 * journal: a scrub finds corruption, a corrupt segment is pruned, and a
 * corrupt journal is replaced without losing a promise or a vote.
 */
#include "fixture.h"

#include "model/changeset.h"
#include "model/version.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define FIXTURE fixture_set_up, fixture_tear_down, struct fixture *f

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
TEST(journal_verify__flipped_bit__found, FIXTURE)
{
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
TEST(journal_prune__corrupt_segment__rest_stays, FIXTURE)
{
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
TEST(journal_repair__records_corrupt__promise_and_vote_kept, FIXTURE)
{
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
TEST(journal_repair__accepted_value_corrupt__state_lost, FIXTURE)
{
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
TEST(journal_repair__mark_corrupt_too__state_lost, FIXTURE)
{
	const struct journal_state had = fill_and_damage(f);

	file_flip(f, "journal-end", (had.sequence & 1) * MARK_HALF + 100);
	assert_int_equal(renew(f, SLOTS + 5, true), ERR_STATE_LOST);
	file_flip(f, "journal-end", (~had.sequence & 1) * MARK_HALF + 100);
	assert_int_equal(renew(f, SLOTS + 5, true), ERR_STATE_LOST);
	assert_int_equal(renew(f, SLOTS + 5, false), OK);
	assert_int_equal(fixture_open(f, SLOTS + 5), OK);
}

/* J8: and an old mark, also if corruption ends the records before it shows. */
TEST(journal_repair__old_mark__state_lost, FIXTURE)
{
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

/* An empty changeset that follows `previous`. Its time tells it from others of its slot. */
static struct paxos_write
proposal(struct fixture *f, uint64_t slot, struct hash previous, uint64_t time_ms)
{
	const struct changeset_header header = { .version = VERSION_FIRST,
		.slot = slot,
		.time_ms = time_ms,
		.previous = previous,
		.proposer = blob_of_text("r1") };
	struct paxos_write write = { .kind = PAXOS_WRITE_ACCEPTED, .slot = slot };

	assert_int_equal(changeset_encode(&f->arena, &write.value, &header, NULL, 0), OK);
	f->config.hash->blake2b(&write.hash, write.value.data, write.value.len);
	return write;
}

/* Accept a value under a new ballot, and perhaps learn that it is chosen. */
static struct location
vote(struct fixture *f, struct paxos_write write, bool is_chosen)
{
	f->ballot.round++;
	write.ballot = f->ballot;
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	const struct location at = f->journal->state.accepted_at;
	write = (struct paxos_write){
		.kind = PAXOS_WRITE_CHOSEN, .slot = write.slot, .hash = write.hash
	};
	if (is_chosen)
		assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	return at;
}

struct replayed {
	struct hash hashes[4];
	size_t n;
};

static enum status
note_replay(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	struct replayed *replayed = arg;

	(void)value;
	assert_int_equal(slot, replayed->n + 1);
	assert_in_range(slot, 1, 4);
	replayed->hashes[replayed->n++] = hash;
	return OK;
}

/* Abandon the journal at slot 0. @return what the new one replays. */
static struct replayed
abandon(struct fixture *f, struct reason *lost)
{
	struct replayed replayed = { .n = 0 };

	fixture_close(f);
	assert_int_equal(journal_abandon(&f->config, 0, &(struct hash){ 0 }, lost, &f->reason), OK);
	assert_int_equal(journal_open(&f->journal, &f->config, &f->arena, 0, note_replay, &replayed,
			     &f->durable, &f->reason),
	    OK);
	return replayed;
}

/* Of two values for a slot, the later one was chosen, and the slots after it follow that one. */
TEST(journal_abandon__two_values_for_a_slot__the_later_is_kept, FIXTURE)
{
	const struct paxos_write chosen = proposal(f, 1, (struct hash){ 0 }, 2);
	const struct paxos_write next = proposal(f, 2, chosen.hash, 3);
	struct reason lost = { "" };

	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(fixture_promise(f), OK);
	vote(f, proposal(f, 1, (struct hash){ 0 }, 1), false);
	vote(f, chosen, true);
	vote(f, next, true);
	const struct replayed replayed = abandon(f, &lost);
	assert_int_equal(replayed.n, 2);
	assert_memory_equal(&replayed.hashes[0], &chosen.hash, HASH_LEN);
	assert_memory_equal(&replayed.hashes[1], &next.hash, HASH_LEN);
	assert_string_equal(lost.text, "");
}

/* Accept two values for slot 2, and corrupt the later one. The earlier must not take its place.
 * @param last_chosen slot: 1 to 3. */
static void
expect_replaced_value_dropped(struct fixture *f, uint64_t last_chosen, const char *lost_text)
{
	const struct paxos_write first = proposal(f, 1, (struct hash){ 0 }, 1);
	const struct paxos_write later = proposal(f, 2, first.hash, 3);
	struct reason lost = { "" };

	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(fixture_promise(f), OK);
	vote(f, first, true);
	vote(f, proposal(f, 2, first.hash, 2), false);
	const struct location at = vote(f, later, last_chosen >= 2);
	if (last_chosen == 3)
		vote(f, proposal(f, 3, later.hash, 4), true);
	fixture_close(f);
	flip_segment(f, at.segment, at.offset);
	const struct replayed replayed = abandon(f, &lost);
	assert_int_equal(replayed.n, 1);
	assert_memory_equal(&replayed.hashes[0], &first.hash, HASH_LEN);
	assert_string_equal(lost.text, lost_text);
}

TEST(journal_abandon__last_accepted_value_corrupt__its_rival_is_dropped, FIXTURE)
{
	expect_replaced_value_dropped(f, 1, "the changes of slot 2 are lost");
}

TEST(journal_abandon__last_chosen_value_corrupt__its_rival_is_dropped, FIXTURE)
{
	expect_replaced_value_dropped(f, 2, "the changes of slot 2 are lost");
}

TEST(journal_abandon__earlier_chosen_value_corrupt__its_rival_is_dropped, FIXTURE)
{
	expect_replaced_value_dropped(f, 3, "the changes of slots 2 to 3 are lost");
}

TEST_MAIN(NULL, NULL)
