/*
 * journal: corruption and loss. A record that was being written is removed.
 * What was acknowledged is found, or the opening says that it is lost (J4). An
 * opening that fails changes nothing (J5).
 */
#include "fixture.h"
#include "unit/random.h"

#include <stdlib.h>
#include <unistd.h>

#define FIXTURE fixture_set_up, fixture_tear_down, struct fixture *f

enum { SLOTS = 60 }; /* a few segments */

/* Expect that opening returns one of two codes, and changes nothing. */
static void
expect_refused(struct fixture *f, enum status a, enum status b, const char *word)
{
	struct hash before = directory_hash(f);

	enum status status = fixture_open(f, 0);
	if (status != a && status != b)
		fail_msg("got %s (%s)", status_text(status), f->reason.text);
	struct hash after = directory_hash(f);
	assert_memory_equal(&before, &after, sizeof before);
	if (strstr(f->reason.text, word) == NULL)
		fail_msg("no \"%s\" in \"%s\"", word, f->reason.text);
}

/* Where the last record is. */
struct last_record {
	char name[32];
	uint64_t begin;
	uint64_t end;
	struct image_file mark_before; /* the mark without it */
	struct image_file mark;        /* the mark with it */
	struct image_file segment;     /* the segment with it */
	struct image_file previous;    /* if it begins one: the segment before */
};

/* Fill a journal, close it, and note where the last record is. */
static struct last_record
fill_and_note(struct fixture *f, uint64_t last, bool is_in_new_segment)
{
	struct last_record r = { .begin = 0 };
	char name[SEGMENT_NAME_CAP];
	size_t n_segments = 0;

	fixture_fill(f, last);
	do {
		n_segments = f->journal->n_segments;
		r.begin = f->journal->offset;
		r.mark_before = image_file_load(f, "journal-end");
		assert_int_equal(fixture_accept(f), OK);
		if (f->journal->n_segments > n_segments)
			r.begin = 0;
		if (!is_in_new_segment || r.begin == 0)
			break;
		image_file_free(&r.mark_before);
	} while (true);
	r.end = f->journal->offset;
	snprintf(
	    r.name, sizeof r.name, "journal/%s", segment_name(name, f->journal->current.number));
	uint32_t previous = f->journal->current.number - 1;
	fixture_close(f);
	r.segment = image_file_load(f, r.name);
	r.mark = image_file_load(f, "journal-end");
	if (r.begin == 0) {
		char path[32];
		snprintf(path, sizeof path, "journal/%s", segment_name(name, previous));
		r.previous = image_file_load(f, path);
	}
	return r;
}

static void
free_note(struct last_record *r)
{
	image_file_free(&r->mark_before);
	image_file_free(&r->segment);
	image_file_free(&r->previous);
	image_file_free(&r->mark);
}

/* Overwrite the last record with zeroes, from an offset on. */
static void
cut_from(struct fixture *f, const struct last_record *r, uint64_t at)
{
	uint8_t *zeroes = calloc(1, (size_t)(r->end - at) + 1);

	file_put(f, r->name, at, zeroes, (size_t)(r->end - at));
	free(zeroes);
}

/* Restore the files with the last record. @param is_marked whether the mark
 * names it. */
static void
put_back(struct fixture *f, const struct last_record *r, bool is_marked)
{
	char path[JOURNAL_PATH_CAP];
	unsigned long number = strtoul(r->name + 8, NULL, 16);
	char name[64];

	snprintf(name, sizeof name, "journal/%08lx.seg", number + 1);
	(void)unlink(fixture_path(path, f, name));
	image_file_restore(&r->segment);
	if (r->previous.data != NULL)
		image_file_restore(&r->previous);
	image_file_restore(is_marked ? &r->mark : &r->mark_before);
}

/* Expect that every record is found, in two openings. */
static void
expect_snapshot(struct fixture *f)
{
	for (int i = 0; i < 2; i++) {
		arena_reset(&f->arena);
		assert_int_equal(fixture_open(f, 0), OK);
		assert_int_equal(f->durable.accepted.slot, f->accepted_slot);
		assert_int_equal(f->n_replayed, f->accepted_slot - 1);
		fixture_close(f);
	}
}

/* J2, J4: wherever the last record was cut, it is put back from the mark. */
TEST(journal_open__acknowledged_record_cut_everywhere__put_back, FIXTURE)
{
	struct last_record r = fill_and_note(f, SLOTS, false);

	SLOW_TEST();
	for (uint64_t at = r.begin; at < r.end; at++) {
		put_back(f, &r, true);
		cut_from(f, &r, at);
		expect_snapshot(f);
	}
	free_note(&r);
}

/* J4: the mark does not hold the first record of a segment: if it is cut, it is
 * lost. */
TEST(journal_open__acknowledged_first_record_cut__state_lost, FIXTURE)
{
	struct last_record r = fill_and_note(f, SLOTS, true);

	for (uint64_t at = HEADER_LEN; at < r.end; at += 5) {
		if (is_zero(r.segment.data + at, (size_t)(r.end - at)))
			continue; /* padding */
		put_back(f, &r, true);
		cut_from(f, &r, at);
		expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, "offset");
	}
	free_note(&r);
}

/* Accept a value of `len` bytes for the next slot. */
static void
accept_long(struct fixture *f, size_t len)
{
	uint8_t *value = calloc(1, len);
	struct paxos_write write = { .kind = PAXOS_WRITE_ACCEPTED,
		.slot = f->journal->state.applied_slot + 1,
		.ballot = f->ballot,
		.value = { value, len } };

	assert_non_null(value);
	random_fill(value, len, 1);
	f->config.hash->blake2b(&write.hash, value, len);
	assert_int_equal(fixture_promise(f), OK);
	write.ballot = f->ballot;
	f->durable.promised = f->ballot;
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	free(value);
}

/* J4: the same for a record that is too long for the mark. */
TEST(journal_open__long_record_cut__state_lost, FIXTURE)
{
	char name[SEGMENT_NAME_CAP];
	char path[32];

	f->config.segment_len = 4 * (size_t)MARK_COPY_MAX;
	assert_int_equal(fixture_open(f, 0), OK);
	for (size_t len = MARK_COPY_MAX - 200; len < MARK_COPY_MAX + 200; len += 100)
		accept_long(f, len);
	snprintf(path, sizeof path, "journal/%s", segment_name(name, f->journal->current.number));
	uint64_t end = f->journal->offset;
	fixture_close(f);
	file_flip(f, path, end - 100);
	expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, "offset");
	file_flip(f, path, end - 100);
	assert_int_equal(fixture_open(f, 0), OK);
}

static void
close_with_spare(struct fixture *f)
{
	const uint32_t spare = f->journal->current.number + 1;

	assert_int_equal(spare_claim(&f->journal->spare, spare, &f->reason), OK);
	fixture_close(f);
}

/* Rule: a crash may leave only a late sector of a long record, in the open segment or in the spare.
 * That is erased too, or a later crash would make it look like corruption. */
TEST(journal_open__only_a_late_sector_written__erased, FIXTURE)
{
	char name[SEGMENT_NAME_CAP];
	char path[32];

	f->config.segment_len = 3 * (size_t)SLICE_LEN;
	assert_int_equal(fixture_open(f, 0), OK);
	accept_long(f, MARK_COPY_MAX);
	const uint32_t current = f->journal->current.number;
	close_with_spare(f);
	for (uint32_t i = 0; i < 4; i++) {
		const uint64_t at = i % 2 == 0 ? 2 * SLICE_LEN : f->config.segment_len - 1;
		snprintf(path, sizeof path, "journal/%s", segment_name(name, current + i / 2));
		file_flip(f, path, at);
		assert_int_equal(fixture_open(f, 0), OK);
		close_with_spare(f);
		struct image_file file = image_file_load(f, path);
		assert_int_equal(file.data[at], 0);
		image_file_free(&file);
	}
}

/* J2: a record that was put back is replayed like any other. journal_check does
 * not put it back. */
TEST(journal_open__learnt_slot_cut__put_back_and_replayed, FIXTURE)
{
	struct paxos_write write = { .kind = PAXOS_WRITE_CHOSEN, .slot = 6 };
	static const uint8_t zeroes[64];

	fixture_fill(f, 5);
	struct paxos_write before = { .kind = PAXOS_WRITE_CHOSEN, .slot = 5 };
	(void)slot_value(5, &before.hash);
	assert_int_equal(journal_append(f->journal, &before, 1, &f->reason), OK);
	write.value = slot_value(6, &write.hash);
	assert_int_equal(journal_append(f->journal, &write, 1, &f->reason), OK);
	uint64_t end = f->journal->offset;
	fixture_close(f);
	file_put(f, "journal/00000001.seg", end - sizeof zeroes, zeroes, sizeof zeroes);
	struct hash old = directory_hash(f);
	assert_int_equal(journal_check(&f->config, 0, NULL, &f->reason), OK);
	struct hash new = directory_hash(f);
	assert_memory_equal(&old, &new, sizeof old);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(f->replayed_last, 6);
	fixture_expect_slot(f, 6);
}

/* Rule: a corrupt last record that the mark does not name is removed. */
static void
cut_everywhere(struct fixture *f, struct last_record *r)
{
	uint64_t last = f->accepted_slot;
	uint64_t step = r->begin == 0 ? 61 : 1;

	for (uint64_t at = r->begin; at <= r->end; at += step) {
		bool is_complete =
		    at > r->end - 8 && is_zero(r->segment.data + at, (size_t)(r->end - at));
		put_back(f, r, false);
		cut_from(f, r, at);
		arena_reset(&f->arena);
		assert_int_equal(fixture_open(f, 0), OK);
		assert_int_equal(f->durable.accepted.slot, is_complete ? last : last - 1);
		assert_int_equal(f->n_replayed, f->durable.accepted.slot - 1);
		/* and it goes on from there */
		if (at % 7 == 0) {
			f->accepted_slot = f->durable.accepted.slot;
			assert_int_equal(fixture_promise(f), OK);
			assert_int_equal(fixture_accept(f), OK);
			fixture_close(f);
			assert_int_equal(fixture_open(f, 0), OK);
			assert_int_equal(f->durable.accepted.slot, f->accepted_slot);
		}
		fixture_close(f);
	}
}

TEST(journal_open__unacknowledged_record_cut_everywhere__cut, FIXTURE)
{
	struct last_record r = fill_and_note(f, SLOTS, false);

	SLOW_TEST();
	cut_everywhere(f, &r);
	free_note(&r);
}

/* Rule: the same if that record begins a segment, with its header. */
TEST(journal_open__first_record_of_segment_cut__cut, FIXTURE)
{
	struct last_record r = fill_and_note(f, SLOTS, true);

	assert_int_equal(r.begin, 0);
	cut_everywhere(f, &r);
	free_note(&r);
}

/* Rule: the same if one sector of it was not written, but later ones were. */
TEST(journal_open__hole_in_unacknowledged_record__cut, FIXTURE)
{
	struct last_record r = fill_and_note(f, SLOTS, false);
	static const uint8_t zeroes[64];

	for (uint64_t at = r.begin; at + 64 < r.end; at += 16) {
		put_back(f, &r, false);
		file_put(f, r.name, at, zeroes, sizeof zeroes);
		arena_reset(&f->arena);
		assert_int_equal(fixture_open(f, 0), OK);
		assert_int_equal(f->durable.accepted.slot, f->accepted_slot - 1);
		fixture_close(f);
	}
	free_note(&r);
}

/* J4: any changed bit in an acknowledged last record is noticed. */
TEST(journal_open__flip_in_last_record__put_back, FIXTURE)
{
	struct last_record r = fill_and_note(f, SLOTS, false);

	SLOW_TEST();
	for (uint64_t at = r.begin; at < r.end; at++) {
		put_back(f, &r, true);
		file_flip(f, r.name, at);
		expect_snapshot(f);
	}
	free_note(&r);
}

/* J1: a changed bit in any record that is read is noticed; the reason names
 * segment and offset. */
TEST(journal_open__flip_in_middle__refused, FIXTURE)
{
	static const char *const names[] = { "journal/00000001.seg", "journal/00000002.seg" };

	fixture_fill(f, SLOTS);
	assert_true(f->journal->n_segments >= 3);
	fixture_close(f);
	for (size_t i = 0; i < 2; i++) {
		for (uint64_t at = HEADER_LEN; at < 15000; at += 331) {
			struct image_file file = image_file_load(f, names[i]);
			bool is_padding = file.data[at] == 0;
			if (!is_padding) {
				file_flip(f, names[i], at);
				expect_refused(f, ERR_CORRUPT, ERR_STATE_LOST, "segment 0000000");
				image_file_restore(&file);
			}
			image_file_free(&file);
		}
	}
	assert_int_equal(fixture_open(f, 0), OK);
}

/* Rule: a changed bit in the header of a segment is noticed. */
TEST(journal_open__flip_in_header__corrupt, FIXTURE)
{
	fixture_fill(f, SLOTS);
	fixture_close(f);
	for (uint64_t at = 0; at < HEADER_LEN; at += 127) {
		file_flip(f, "journal/00000002.seg", at);
		expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "00000002.seg");
		file_flip(f, "journal/00000002.seg", at);
	}
	file_flip(f, "journal/00000001.seg", 20);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "00000001.seg");
}

/* Rule: corruption in an old segment is found when its slots are read. */
TEST(journal_open__flip_in_old_segment__corrupt_if_needed, FIXTURE)
{
	fixture_fill(f, SLOTS);
	fixture_close(f);
	file_flip(f, "journal/00000001.seg", 9000);
	assert_int_equal(fixture_open(f, SLOTS - 1), OK);
	fixture_close(f);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "00000001.seg");
}

/* Rule: with an old mark, a corrupt record in the middle is not removed. */
TEST(journal_open__later_records_behind_corruption__corrupt, FIXTURE)
{
	fixture_fill(f, 3);
	struct image_file mark = image_file_load(f, "journal-end");
	uint64_t at = f->journal->offset;
	for (int i = 0; i < 3; i++)
		assert_int_equal(fixture_accept(f), OK);
	fixture_close(f);
	image_file_restore(&mark);
	file_flip(f, "journal/00000001.seg", at + 60);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "not the last one");
	image_file_free(&mark);
}

static void
remove_name(struct fixture *f, const char *name)
{
	char path[JOURNAL_PATH_CAP];

	assert_int_equal(unlink(fixture_path(path, f, name)), 0);
}

/* Rule: a missing segment is noticed. */
TEST(journal_open__segment_deleted__refused, FIXTURE)
{
	char name[32];
	char last[SEGMENT_NAME_CAP];

	fixture_fill(f, SLOTS);
	uint32_t n = f->journal->current.number;
	fixture_close(f);
	for (uint32_t i = 1; i <= n; i++) {
		snprintf(name, sizeof name, "journal/%s", segment_name(last, i));
		struct image_file file = image_file_load(f, name);
		remove_name(f, name);
		expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, i < n ? "is missing" : "");
		image_file_restore(&file);
		image_file_free(&file);
	}
	assert_int_equal(fixture_open(f, 0), OK);
}

/* Rule: a file that is too short is noticed; the next segment is rebuilt. */
TEST(journal_open__file_cut_short__refused_or_made_again, FIXTURE)
{
	char path[JOURNAL_PATH_CAP];

	fixture_fill(f, SLOTS);
	fixture_close(f);
	struct image_file file = image_file_load(f, "journal/00000001.seg");
	assert_int_equal(truncate(file.path, 9000), 0);
	expect_refused(f, ERR_CORRUPT, ERR_STATE_LOST, "00000001");
	assert_int_equal(truncate(file.path, 100), 0);
	expect_refused(f, ERR_CORRUPT, ERR_STATE_LOST, "00000001");
	image_file_restore(&file);
	image_file_free(&file);
	assert_int_equal(fixture_open(f, 0), OK);
	(void)path;
}

/* Rule: a mark that is missing, corrupt, old, or of another format. */
TEST(journal_open__mark_missing__state_lost, FIXTURE)
{
	fixture_fill(f, 5);
	fixture_close(f);
	remove_name(f, "journal-end");
	expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, "journal-end is missing");
}

TEST(journal_open__one_half_bad__the_other_counts, FIXTURE)
{
	fixture_fill(f, 5);
	fixture_close(f);
	struct image_file mark = image_file_load(f, "journal-end");
	for (uint64_t half = 0; half < 2; half++) {
		for (uint64_t at = 0; at < HEADER_LEN + 400; at += 99) {
			image_file_restore(&mark);
			file_flip(f, "journal-end", half * MARK_HALF + at);
			arena_reset(&f->arena);
			assert_int_equal(fixture_open(f, 0), OK);
			assert_int_equal(f->durable.accepted.slot, 5);
			fixture_close(f);
			image_file_free(&mark);
			mark = image_file_load(f, "journal-end");
		}
	}
	image_file_free(&mark);
}

TEST(journal_open__both_halves_bad__state_lost, FIXTURE)
{
	char path[JOURNAL_PATH_CAP];

	fixture_fill(f, 5);
	fixture_close(f);
	file_flip(f, "journal-end", 200);
	file_flip(f, "journal-end", MARK_HALF + 200);
	expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, "both halves");
	assert_int_equal(truncate(fixture_path(path, f, "journal-end"), 0), 0);
	expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, "both halves");
}

/* J3: the journal may have one record more than the mark names, not two. */
TEST(journal_open__mark_older__one_record_only, FIXTURE)
{
	fixture_fill(f, 5);
	struct image_file two = image_file_load(f, "journal-end");
	assert_int_equal(fixture_accept(f), OK);
	struct image_file one = image_file_load(f, "journal-end");
	assert_int_equal(fixture_accept(f), OK);
	fixture_close(f);
	image_file_restore(&two);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "old journal-end");
	image_file_restore(&one);
	assert_int_equal(fixture_open(f, 0), OK);
	assert_int_equal(f->durable.accepted.slot, 7);
	image_file_free(&one);
	image_file_free(&two);
}

/* J2: a journal older than its mark has lost state, unless only the record is
 * missing that the mark holds. */
TEST(journal_open__journal_older_than_mark__state_lost, FIXTURE)
{
	fixture_fill(f, 5);
	struct image_file two = image_file_load(f, "journal/00000001.seg");
	assert_int_equal(fixture_accept(f), OK);
	struct image_file one = image_file_load(f, "journal/00000001.seg");
	assert_int_equal(fixture_accept(f), OK);
	fixture_close(f);
	image_file_restore(&two);
	expect_refused(f, ERR_STATE_LOST, ERR_STATE_LOST, "lost");
	image_file_restore(&one);
	expect_snapshot(f);
	image_file_free(&one);
	image_file_free(&two);
}

/* J1: the record that the mark names must be the same one. */
TEST(journal_open__another_history__corrupt, FIXTURE)
{
	fixture_fill(f, 5);
	struct image_file old = image_file_load(f, "journal/00000001.seg");
	struct image_file mark = image_file_load(f, "journal-end");
	assert_int_equal(fixture_accept(f), OK);
	fixture_close(f);
	struct image_file new_mark = image_file_load(f, "journal-end");
	image_file_restore(&old);
	image_file_restore(&mark);
	assert_int_equal(fixture_open(f, 0), OK); /* incarnation instead */
	fixture_close(f);
	image_file_restore(&new_mark);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "do not belong together");
	image_file_free(&old);
	image_file_free(&mark);
	image_file_free(&new_mark);
}

TEST(journal_open__wrong_registrar__foreign, FIXTURE)
{
	fixture_fill(f, 2);
	fixture_close(f);
	f->config.registrar = TEST_REGISTRAR + 1;
	expect_refused(f, ERR_NOT_OURS, ERR_NOT_OURS, "another registrar");
}

/* Write another version number into a header, and correct its checksum. */
static void
set_format(struct fixture *f, const char *name, uint32_t format)
{
	uint8_t data[HEADER_LEN];
	struct image_file file = image_file_load(f, name);
	struct hash hash;

	memcpy(data, file.data, HEADER_LEN);
	put_u32(data + 8, format);
	f->config.hash->blake2b(&hash, data, HEADER_CHECKSUM_AT);
	memcpy(data + HEADER_CHECKSUM_AT, &hash, HASH_LEN);
	file_put(f, name, 0, data, sizeof data);
	image_file_free(&file);
}

TEST(journal_open__other_format__refused, FIXTURE)
{
	fixture_fill(f, 2);
	fixture_close(f);
	struct image_file mark = image_file_load(f, "journal-end");
	set_format(f, "journal-end", 99);
	expect_refused(f, ERR_NEWER, ERR_NEWER, "journal-end needs cluster version 99, but");
	image_file_restore(&mark);
	set_format(f, "journal/00000001.seg", 99);
	expect_refused(f, ERR_NEWER, ERR_NEWER, ".seg needs cluster version 99, but");
	image_file_free(&mark);
}

/* Rule: a record with the right checksum that contradicts the ones before it is
 * refused. */
TEST(journal_open__impossible_records__corrupt, FIXTURE)
{
	const struct entry bad[] = {
		{ .kind = ENTRY_INCARNATION, .incarnation = 1 },
		{ .kind = ENTRY_PROMISE, .ballot = { 1, TEST_REGISTRAR } },
		{ .kind = ENTRY_ACCEPTED, .slot = 9, .ballot = { 9, 1 } },
		{ .kind = ENTRY_ACCEPTED, .slot = 5, .ballot = { 0, 1 } },
		{ .kind = ENTRY_CHOSEN, .slot = 6 },
		{ .kind = ENTRY_CHOSEN, .slot = 5, .hash = { { 1 } } },
	};

	fixture_fill(f, 5);
	uint64_t at = f->journal->offset;
	struct journal_state before = f->journal->state;
	fixture_close(f);
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
		uint8_t data[256];
		struct hash chain;
		record_encode(
		    data, &bad[i], 1, before.sequence + 1, &before.chain, &chain, f->config.hash);
		file_put(
		    f, "journal/00000001.seg", at, data, record_padded(record_len(&bad[i], 1)));
		expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "contradicts");
	}
}

/* Write a header with the right checksum. */
static void
put_header(const struct fixture *f, const char *name, struct header *header)
{
	uint8_t data[HEADER_LEN];

	header_encode(data, header, f->config.hash);
	file_put(f, name, 0, data, sizeof data);
}

/* Rule: the first segment begins with an empty state; a header that says
 * otherwise is refused. */
TEST(journal_open__first_segment_begins_late__corrupt, FIXTURE)
{
	struct header header = { .kind = HEADER_SEGMENT,
		.registrar = TEST_REGISTRAR,
		.segment = FIRST_SEGMENT,
		.segment_len = TEST_SEGMENT_LEN,
		.state = { .applied_slot = 9 } };
	struct header mark = { .kind = HEADER_MARK,
		.registrar = TEST_REGISTRAR,
		.segment = FIRST_SEGMENT,
		.segment_len = TEST_SEGMENT_LEN };

	put_header(f, "journal/00000001.seg", &header);
	put_header(f, "journal-end", &mark);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "does not follow");
}

/* Rule: a header and the records before it must agree about the accepted value.
 * Otherwise the result would depend on where reading begins. */
TEST(journal_open__header_tells_other_value__corrupt, FIXTURE)
{
	struct last_record last = fill_and_note(f, SLOTS, true);
	struct header header;

	assert_int_equal(header_decode(&header, last.segment.data, HEADER_SEGMENT, TEST_REGISTRAR,
			     f->config.hash),
	    OK);
	assert_true(header.state.is_accepted);
	header.state.accepted_at.offset ^= 8;
	put_header(f, last.name, &header);
	expect_refused(f, ERR_CORRUPT, ERR_CORRUPT, "corrupt");
	free_note(&last);
}

/* Rule: an entry with the largest number is refused: nothing could follow
 * it. */
TEST(state_apply__largest_number__corrupt, FIXTURE)
{
	struct journal_state at_start = { .applied_slot = UINT64_MAX - 1 };
	const struct entry incarnation = { .kind = ENTRY_INCARNATION, .incarnation = UINT64_MAX };
	const struct entry accepted = { .kind = ENTRY_ACCEPTED, .slot = UINT64_MAX };
	const struct entry chosen = {
		.kind = ENTRY_CHOSEN, .slot = UINT64_MAX, .value = { (const uint8_t *)"v", 1 }
	};
	struct location at = { 0 };

	assert_int_equal(state_apply(&at_start, &incarnation, at, &at), ERR_CORRUPT);
	assert_int_equal(state_apply(&at_start, &accepted, at, &at), ERR_CORRUPT);
	assert_int_equal(state_apply(&at_start, &chosen, at, &at), ERR_CORRUPT);
}

/* Rule: the same in a header. */
TEST(header_decode__largest_number__corrupt, FIXTURE)
{
	uint8_t data[HEADER_LEN];
	struct header headers[3] = {
		{ .kind = HEADER_MARK, .state = { .incarnation = UINT64_MAX } },
		{ .kind = HEADER_MARK, .state = { .applied_slot = UINT64_MAX } },
		{ .kind = HEADER_MARK, .state = { .sequence = UINT64_MAX } },
	};
	struct header out;

	for (size_t i = 0; i < 3; i++) {
		headers[i].registrar = TEST_REGISTRAR;
		header_encode(data, &headers[i], f->config.hash);
		assert_int_equal(
		    header_decode(&out, data, HEADER_MARK, TEST_REGISTRAR, f->config.hash),
		    ERR_CORRUPT);
	}
}

TEST_MAIN(NULL, NULL)
