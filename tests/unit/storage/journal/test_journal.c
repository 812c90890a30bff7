/*
 * journal: what was appended is found again after any later start.
 */
#include "fixture.h"

#include <errno.h>
#include <limits.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <unistd.h>

#define FIXTURE fixture_set_up, fixture_tear_down, struct fixture *f

/* Rule: a new journal has nothing but its first incarnation. */
TEST(journal_open__new__nothing_promised, FIXTURE)
{
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(f->durable.registrar, TEST_REGISTRAR);
	assert_int_equal(f->durable.incarnation, 1);
	assert_int_equal(f->durable.promised.round, 0);
	assert_int_equal(f->durable.applied_slot, 0);
	assert_false(f->durable.accepted.is_set);
	assert_int_equal(f->n_replayed, 0);
}

/* Rule: an existing journal is not replaced by a new one. */
TEST(journal_create__again__exists, FIXTURE)
{
	char path[JOURNAL_PATH_CAP];
	struct hash before = directory_hash(f);

	assert_int_equal(journal_create(&f->config, &f->reason), ERR_EXISTS);
	struct hash after = directory_hash(f);
	assert_memory_equal(&before, &after, sizeof before);
	assert_int_equal(unlink(fixture_path(path, f, "journal/00000001.seg")), 0);
	assert_int_equal(journal_create(&f->config, &f->reason), ERR_EXISTS);
}

/* Rule: only the owner can read the files. */
TEST(journal_create__modes__owner_only, FIXTURE)
{
	char path[JOURNAL_PATH_CAP];
	struct stat st;

	assert_int_equal(stat(fixture_path(path, f, "journal-end"), &st), 0);
	assert_int_equal(st.st_mode & 0077, 0);
	assert_int_equal(stat(fixture_path(path, f, "journal"), &st), 0);
	assert_int_equal(st.st_mode & 0777, 0700);
	assert_int_equal(stat(fixture_path(path, f, "journal/00000001.seg"), &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);
	assert_int_equal(st.st_size, TEST_SEGMENT_LEN);
}

/* Rule: a journal that never existed is not the same as a lost one. */
TEST(journal_open__no_journal__not_found, FIXTURE)
{
	char path[JOURNAL_PATH_CAP];

	f->config.directory = "/nonexistent";
	assert_int_equal(fixture_open(f, 0), ERR_NOT_FOUND);
	f->config.directory = f->dir.path;
	assert_int_equal(unlink(fixture_path(path, f, "journal/00000001.seg")), 0);
	assert_int_equal(fixture_open(f, 0), ERR_STATE_LOST);
	assert_int_equal(unlink(fixture_path(path, f, "journal-end")), 0);
	assert_int_equal(fixture_open(f, 0), ERR_NOT_FOUND);
}

/* Rule: promise, accepted value and chosen slots are found as written. */
TEST(journal_open__after_appends__all_there, FIXTURE)
{
	struct hash hash;

	fixture_fill(f, 5);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(f->durable.incarnation, 2);
	assert_int_equal(f->durable.promised.round, 1);
	assert_int_equal(f->durable.promised.registrar, TEST_REGISTRAR);
	assert_int_equal(f->durable.applied_slot, 4);
	assert_true(f->durable.accepted.is_set);
	assert_int_equal(f->durable.accepted.slot, 5);
	assert_int_equal(f->n_replayed, 4);
	struct blob want = slot_value(5, &hash);
	assert_int_equal(f->durable.accepted.value.len, want.len);
	assert_memory_equal(f->durable.accepted.value.data, want.data, want.len);
	assert_memory_equal(&f->durable.accepted.hash, &hash, sizeof hash);
	(void)slot_value(4, &hash);
	assert_memory_equal(&f->durable.applied_hash, &hash, sizeof hash);
}

/* Rule: only slots above from_slot are replayed, over any number of segments,
 * and every chosen slot can be read. */
TEST(journal_open__many_segments__from_any_slot, FIXTURE)
{
	enum { LAST = 300 };

	fixture_fill(f, LAST);
	assert_true(f->journal->n_segments > 6);
	fixture_close(f);
	for (uint64_t from = 0; from < LAST; from += 23) {
		assert_int_equal(fixture_open(f, from), OK);
		assert_int_equal(f->n_replayed, LAST - 1 - from);
		assert_int_equal(f->replayed_last, LAST - 1);
		assert_int_equal(f->durable.accepted.slot, LAST);
		fixture_expect_slot(f, LAST - 1);
		fixture_expect_slot(f, 1);
		fixture_expect_slot(f, 150);
		fixture_close(f);
	}
}

/* Rule: many starts, whose incarnations and promises fill segments without a
 * single slot, do not lose the accepted value. */
TEST(journal_open__many_starts__accepted_kept, FIXTURE)
{
	fixture_fill(f, 2);
	fixture_close(f);
	for (unsigned i = 0; i < 400; i++) {
		arena_reset(&f->arena);
		assert_int_equal(fixture_open(f, i % 2), OK);
		assert_int_equal(f->durable.incarnation, i + 2);
		assert_int_equal(f->durable.promised.round, i + 1);
		assert_int_equal(f->durable.accepted.slot, 2);
		assert_int_equal(fixture_promise(f), OK);
		fixture_close(f);
	}
	assert_int_equal(fixture_open(f, 0), OK);
	assert_true(f->journal->n_segments > 2);
	assert_int_equal(fixture_accept(f), OK);
	fixture_expect_slot(f, 2);
}

/* Rule: the store may have one slot more than the journal knows to be chosen,
 * if that one was accepted. */
TEST(journal_open__store_ahead__by_the_accepted_only, FIXTURE)
{
	fixture_fill(f, 5);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 6), ERR_STATE_LOST);
	assert_int_equal(fixture_open(f, 5), OK);
	assert_int_equal(f->n_replayed, 0);
	assert_int_equal(f->durable.applied_slot, 5);
	assert_false(f->durable.accepted.is_set);
	fixture_expect_slot(f, 5);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(f->durable.applied_slot, 5);
	assert_int_equal(f->replayed_last, 5);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 6), ERR_STATE_LOST);
}

static enum status
refuse(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	(void)arg;
	(void)hash;
	(void)value;
	return slot == 3 ? ERR_DIVERGED : OK;
}

/* J5: a replay that fails ends the opening with its status and no change. */
TEST(journal_open__replay_fails__nothing_changed, FIXTURE)
{
	struct journal *journal = NULL;

	fixture_fill(f, 6);
	fixture_close(f);
	struct hash before = directory_hash(f);
	assert_int_equal(
	    journal_open(&journal, &f->config, &f->arena, 0, refuse, NULL, &f->durable, &f->reason),
	    ERR_DIVERGED);
	struct hash after = directory_hash(f);
	assert_memory_equal(&before, &after, sizeof before);
}

/* Rule: a preview reaches the accepted slot, and no further. */
TEST(journal_preview__beyond_accepted__not_found, FIXTURE)
{
	fixture_fill(f, 3);
	fixture_expect_slot(f, 3);
	assert_int_equal(
	    journal_preview(&f->config, 0, 4, refuse, NULL, &f->reason), ERR_NOT_FOUND);
}

/* Rule: a value that was not accepted before is in the CHOSEN record. */
TEST(journal_append__chosen_with_value__kept, FIXTURE)
{
	struct paxos_write write = { .kind = PAXOS_WRITE_CHOSEN, .slot = 3 };

	fixture_fill(f, 2);
	struct paxos_write two = { .kind = PAXOS_WRITE_CHOSEN, .slot = 2 };
	(void)slot_value(2, &two.hash);
	assert_int_equal(journal_append(f->journal, &two, 1, &f->reason), OK);
	write.value = slot_value(3, &write.hash);
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	fixture_expect_slot(f, 3);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(f->n_replayed, 3);
	assert_int_equal(f->durable.applied_slot, 3);
}

/* Rule: a record that is longer than a segment is refused, and no more. */
TEST(journal_append__larger_than_segment__too_long, FIXTURE)
{
	static uint8_t big[TEST_SEGMENT_LEN];
	struct paxos_write write = { .kind = PAXOS_WRITE_ACCEPTED,
		.slot = 1,
		.ballot = { 1, 1 },
		.value = { big, sizeof big } };

	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), ERR_TOO_LONG);
	assert_true(f->reason.text[0] != '\0');
	assert_int_equal(fixture_promise(f), OK);
}

/* Rule: a long value is stored compressed, and read back as it was. Damage
 * never yields another value. */
TEST(journal_append__long_value__compressed, FIXTURE)
{
	static const uint8_t big[4 * TEST_SEGMENT_LEN] = "a changeset";
	struct paxos_write write = { .kind = PAXOS_WRITE_ACCEPTED,
		.slot = 1,
		.ballot = { 1, 1 },
		.value = { big, sizeof big } };

	f->config.hash->blake2b(&write.hash, big, sizeof big);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_true(blob_equal(f->durable.accepted.value, write.value));
	const struct location at = f->journal->state.accepted_at;
	assert_in_range(at.len, 1, 100);
	for (uint32_t i = 0; i < at.len; i++) {
		struct blob value;
		struct hash hash;
		file_flip(f, "journal/00000001.seg", at.offset + i);
		assert_true(value_read(&f->config, at, NULL, &f->arena, &value, &hash,
				&f->reason) == ERR_CORRUPT ||
		    blob_equal(value, write.value));
		file_flip(f, "journal/00000001.seg", at.offset + i);
	}
}

static atomic_int space; /* writes until the disk is full */

static ssize_t
write_if_space(int fd, const void *data, size_t len, off_t offset)
{
	if (atomic_fetch_sub(&space, 1) > 0)
		return pwrite(fd, data, len, offset);
	errno = ENOSPC;
	return -1;
}

/*
 * Rule: a full disk leaves the journal as it was, whichever write fails: to the
 * segment, to the mark, or to a new segment. The same writes can be appended
 * when there is space. Also after a restart nothing that was appended is
 * missing.
 */
TEST(journal_append__disk_full__goes_on_when_there_is_space, FIXTURE)
{
	enum { ROUNDS = 600 };
	static struct file_ops files; /* used until the fixture is torn down */
	unsigned n_full = 0;

	files = quick_files;
	files.pwrite = write_if_space;
	f->config.files = &files;
	atomic_store(&space, INT_MAX);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(fixture_promise(f), OK);
	for (int i = 1; i <= ROUNDS; i++) {
		const uint64_t before = f->journal->state.sequence;
		atomic_store(&space, i % 5);
		enum status status = fixture_accept(f);
		atomic_store(&space, INT_MAX);
		if (status == OK)
			continue;
		assert_int_equal(status, ERR_FULL);
		assert_int_equal(f->journal->state.sequence, before);
		n_full++;
		if (n_full % 3 == 0) {
			assert_int_equal(fixture_accept(f), OK);
			continue;
		}
		if (n_full % 3 == 1) {
			/* a shorter record, which may fit where that did not */
			f->durable.promised = f->ballot;
			assert_int_equal(fixture_promise(f), OK);
		}
		uint64_t slot = f->accepted_slot;
		fixture_close(f);
		arena_reset(&f->arena);
		assert_int_equal(fixture_open(f, 0), OK);
		assert_true(f->durable.accepted.slot >= slot);
		assert_int_equal(fixture_promise(f), OK);
	}
	assert_true(n_full > ROUNDS / 5 && f->journal->n_segments > 6);
	fixture_close(f);
	assert_int_equal(fixture_open(f, 0), OK);
}

static enum status
note_len(void *arg, uint64_t slot, struct hash hash, struct blob value)
{
	(void)slot;
	(void)hash;
	*(size_t *)arg = value.len;
	return OK;
}

/* Rule: a value can have any length up to that of a segment. */
TEST(journal_append__every_length__read_back, FIXTURE)
{
	static uint8_t bytes[TEST_SEGMENT_LEN];
	size_t max = TEST_SEGMENT_LEN - HEADER_LEN - 256;
	struct paxos_durable *durable = &f->durable;
	uint64_t slot = 0;

	memset(bytes, 0xa5, sizeof bytes);
	assert_int_equal(fixture_open(f, 0), OK);
	for (size_t len = 0; len <= max; len += len < 40 ? 1 : 1111) {
		struct paxos_write writes[2] = {
			{ .kind = PAXOS_WRITE_ACCEPTED,
			    .slot = slot + 1,
			    .ballot = { 1, 1 },
			    .value = { bytes, len } },
			{ .kind = PAXOS_WRITE_CHOSEN, .slot = slot + 1 },
		};
		f->config.hash->blake2b(&writes[0].hash, bytes, len);
		writes[1].hash = writes[0].hash;
		assert_int_equal(journal_append(f->journal, writes, 2, &f->reason), OK);
		slot++;
		size_t got = SIZE_MAX;
		assert_int_equal(
		    journal_preview(&f->config, slot - 1, slot, note_len, &got, &f->reason), OK);
		assert_int_equal(got, len);
	}
	fixture_close(f);
	assert_int_equal(
	    journal_open(&f->journal, &f->config, &f->arena, slot, NULL, NULL, durable, &f->reason),
	    OK);
	assert_int_equal(durable->applied_slot, slot);
}

TEST_MAIN(NULL, NULL)
