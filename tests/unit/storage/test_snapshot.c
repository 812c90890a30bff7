/*
 * storage/snapshot_send, storage/snapshot_file: the fetch of a snapshot breaks
 * off after each frame and goes on in another process, while changes go on.
 */
#include "model/version.h"
#include "unit/replica/fixture.h"

#include "crypto/crypto.h"
#include "model/subject.h"
#include "storage/rebuild.h"
#include "storage/snapshot_send.h"
#include "storage/snapshot_file.h"

/* A name with so many records has a frame of its own. */
enum { RECORDS = 5, NAMES = 5 };

static struct engine *engine;
static struct arena arena;
static char path[2 * TEMP_PATH_MAX]; /* of the snapshot */

static int
setup(void **state)
{
	(void)state;
	arena_init(&arena);
	fixture_make(1);
	temp_dir_file(path, &dir, "snapshot");
	struct engine_config config = fixture_config();
	engine = fixture_open(&config);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	engine_close(engine);
	arena_fini(&arena);
	temp_dir_remove(&dir);
	return 0;
}

#define FIXTURE setup, teardown

/* A connection that breaks after one frame. */
struct line {
	struct snapshot_file *file;
	unsigned n;
};

static enum status
put_one(void *arg, enum peer_frame type, struct blob body, struct reason *why)
{
	struct line *line = arg;

	return line->n++ > 0 ? ERR_CLOSED : snapshot_file_put(line->file, type, body, why);
}

/* Make one attempt. @return whether the state is complete. */
static bool
bring_one_frame(struct store *store, struct pull *rest)
{
	struct snapshot_source source = { .store = store };
	struct line line = { .n = 0 };

	assert_int_equal(snapshot_file_resume(&line.file, path, &reason), OK);
	snapshot_file_remaining(line.file, rest);
	source.request = *rest;
	source.slot = store_last_slot(store);
	enum status status = snapshot_send(&source, put_one, &line, &reason);
	if (status != OK && status != ERR_CLOSED)
		fail_msg("%s: %s", status_text(status), reason.text);
	if (!snapshot_file_is_complete(line.file)) {
		snapshot_file_suspend(line.file);
		return false;
	}
	assert_int_equal(snapshot_file_finish(line.file, 0, &reason), OK);
	return true;
}

/* A slot has more than a third of a frame of them, so a frame fills up in the
 * middle of a slot. */
enum { EVENT_SLOTS = 12, EVENT_ENTRIES = 2000 };

static enum status
refuse_removal(void *arg, bool is_corrupt, const char *why, struct reason *out)
{
	(void)arg;
	(void)is_corrupt;
	reason_set(out, "%s", why);
	return ERR_CORRUPT;
}

static struct store *
open_store(const char *name)
{
	char directory[2 * TEMP_PATH_MAX];
	const struct store_config config = {
		.directory = temp_dir_file(directory, &dir, name),
		.cache_len = 4 << 20,
		.remove = refuse_removal,
		.fatal = on_fatal,
	};
	struct store *store = NULL;

	assert_int_equal(store_open(&store, &config, &reason), OK);
	return store;
}

/* Decide a slot that has events, but changes no records. */
static void
add_events(struct store *store, struct store_position *at)
{
	static struct transaction transactions[EVENT_ENTRIES];
	const struct changeset_header header = { .version = VERSION_FIRST,
		.slot = ++at->slot,
		.time_ms = ++at->time_ms,
		.previous = at->hash };
	struct blob value;
	char detail[32];

	for (unsigned i = 0; i < EVENT_ENTRIES; i++) {
		snprintf(detail, sizeof detail, "key.%u.%u.example", (unsigned)at->slot, i);
		const struct history_event event = {
			.kind = EVENT_KEY_CREATED, .to = "1510", .detail = blob_of_text(detail)
		};
		transactions[i].events = events_encode(&arena, &event, 1);
	}
	assert_int_equal(
	    changeset_encode(&arena, &value, &header, transactions, EVENT_ENTRIES), OK);
	hash_ops_sodium.blake2b(&at->hash, value.data, value.len);
	store_submit(store, at, value, transactions, EVENT_ENTRIES);
}

static bool
append_entry(void *arg, const struct history_entry *entry)
{
	snapshot_event_write(arg, entry, history_entry_encode(&arena, entry));
	return true;
}

static struct blob
all_events(struct store *store)
{
	const size_t cap = 8 << 20;
	struct writer w = writer_make(arena_alloc(&arena, cap), cap);

	assert_int_equal(store_events_after(store, 0, append_entry, &w), OK);
	return (struct blob){ w.start, writer_len(&w) };
}

/* Decide a slot in which the authority adds a record to +1, with no event. */
static void
add_record(struct store *store, struct store_position *at)
{
	static const uint8_t owner[] = { 1, '1' };
	static const uint8_t text[] = { 0, TYPE_TXT, 0, 0, 0, 60, 0, 1, 0, 2, 1, 'x' };
	const struct name_change change = { .owner = { owner, sizeof owner },
		.added = { text, sizeof text } };
	const struct transaction transaction = {
		.actor.role = ROLE_AUTHORITY, .changes = &change, .n_changes = 1
	};
	const struct changeset_header header = { .version = VERSION_FIRST,
		.slot = ++at->slot,
		.time_ms = ++at->time_ms,
		.previous = at->hash };
	struct blob value;

	assert_int_equal(changeset_encode(&arena, &value, &header, &transaction, 1), OK);
	hash_ops_sodium.blake2b(&at->hash, value.data, value.len);
	digest_change(&at->digest, &hash_ops_sodium, &change);
	store_submit(store, at, value, &transaction, 1);
}

static bool
note_slot(void *out, uint64_t slot)
{
	*(uint64_t *)out = slot;
	return false;
}

/* Rule: a change during the transfer is in the history and the index, even if
 * the names already include it. */
TEST(rebuild_fill__names_include_a_change__history_has_it, FIXTURE)
{
	struct store *sender = open_store("sender");
	struct store *receiver = open_store("receiver");
	struct store_position at = { .slot = 0 };
	const struct tn number = subject_of(blob_of_text("\0011")).tn;
	uint64_t found = 0;
	const struct history_query query = { .numbers = &number,
		.n_numbers = 1,
		.rows_max = SIZE_MAX,
		.visit = note_slot,
		.arg = &found };
	struct pull rest;

	add_events(sender, &at);
	assert_false(bring_one_frame(sender, &rest));
	add_record(sender, &at);
	while (!bring_one_frame(sender, &rest))
		continue;
	assert_int_equal(rebuild_fill(receiver, path, NULL, &reason), OK);
	assert_int_equal(store_find_slots(receiver, &query), OK);
	assert_int_equal(found, at.slot);
	assert_true(blob_equal(all_events(receiver), all_events(sender)));
	store_close(receiver);
	store_close(sender);
}

/* Rule: if the next changeset has expired, the sender refuses to resume; it
 * does not leave a hole. */
TEST(snapshot_send__next_changeset_expired__not_found, FIXTURE)
{
	struct store *sender = open_store("sender");
	struct store_position at = { .slot = 0 };
	struct line line = { .n = 0 };
	const struct snapshot_source source = { .store = sender,
		.slot = 3,
		.request = { .kind = PULL_STATE,
		    .value = 3,
		    .last_slot = 3,
		    .names = PULL_ALL_NAMES,
		    .events_slot = 3,
		    .changes_slot = 1 } };

	while (at.slot < 3)
		add_events(sender, &at);
	store_wait(sender, 3);
	assert_int_equal(store_expire(sender, 2, 0, &reason), OK);
	assert_int_equal(snapshot_send(&source, put_one, &line, &reason), ERR_NOT_FOUND);
	store_close(sender);
}

/* Rule: the receiver ends up with exactly the sender's events, whether they
 * came in frames of their own or in the changesets that were chosen meanwhile.
 * It also has all the changesets. */
TEST(snapshot_send__one_frame_each_time__same_events, FIXTURE)
{
	struct store *sender = open_store("sender");
	struct store *receiver = open_store("receiver");
	struct store_position at = { .slot = 0 };
	unsigned n_resumed = 0; /* in the middle of the events */
	struct pull rest;

	while (at.slot < EVENT_SLOTS)
		add_events(sender, &at);
	for (unsigned n = 0; !bring_one_frame(sender, &rest); n++) {
		n_resumed += rest.events_slot > 0 && rest.events_slot < EVENT_SLOTS;
		if (rest.events_slot < EVENT_SLOTS)
			add_events(sender, &at);
		assert_in_range(n, 0, 40);
	}
	assert_true(n_resumed >= 3);
	assert_int_equal(rebuild_fill(receiver, path, NULL, &reason), OK);
	assert_int_equal(store_last_slot(receiver), at.slot);
	assert_true(blob_equal(all_events(receiver), all_events(sender)));
	assert_int_equal(store_first_slot(receiver), 1);
	for (uint64_t slot = 1; slot <= at.slot; slot++) {
		struct blob sent;
		struct blob got;
		assert_int_equal(store_changeset(sender, slot, &arena, &sent), OK);
		assert_int_equal(store_changeset(receiver, slot, &arena, &got), OK);
		assert_true(blob_equal(got, sent));
	}
	store_close(receiver);
	store_close(sender);
}

/* Rule: a resumed transfer repeats nothing, and yields a consistent state. */
TEST(snapshot_send__one_frame_each_time__complete, FIXTURE)
{
	static const char *const names[NAMES] = { "b", "d", "f", "h", "j" };
	static const char *const more[] = { "a", "c", "e", "g", "i", "k" };
	struct engine_status now;
	struct snapshot_header header;
	struct snapshot_sink sink = { .state = NULL };
	struct pull rest;
	unsigned n = 0;

	for (unsigned i = 0; i < NAMES; i++)
		fixture_add_long(engine, names[i], RECORDS);
	while (!bring_one_frame(engine_store(engine), &rest)) {
		/* a name before those that have come, and one after them */
		if (rest.names != PULL_ALL_NAMES && n < sizeof more / sizeof more[0])
			fixture_add_long(engine, more[n], RECORDS);
		assert_in_range(n++, 0, 40);
	}
	assert_true(n > NAMES + 2);
	engine_status(engine, &now);
	assert_int_equal(snapshot_file_read_header(&header, path, &reason), OK);
	assert_int_equal(header.at.slot, now.slot_applied);
	assert_int_equal(snapshot_file_read(path, &sink, &reason), OK);
	assert_true(digest_equal(&sink.digest, &now.digest));
}

/* Rule: a complete snapshot that only lacks its name is not fetched again. */
TEST(snapshot_file_resume__all_but_its_name__whole, FIXTURE)
{
	char unfinished[2 * TEMP_PATH_MAX + 4];
	struct snapshot_file *file = NULL;
	struct snapshot_header header;
	struct pull rest;

	while (!bring_one_frame(engine_store(engine), &rest))
		continue;
	snprintf(unfinished, sizeof unfinished, "%s.new", path);
	assert_int_equal(rename(path, unfinished), 0);
	assert_int_equal(snapshot_file_resume(&file, path, &reason), OK);
	assert_true(snapshot_file_is_complete(file));
	assert_int_equal(snapshot_file_finish(file, 0, &reason), OK);
	assert_int_equal(snapshot_file_read_header(&header, path, &reason), OK);
	assert_int_equal(header.at.slot, 1);
}

/* Rule: a registrar that cannot complete an unfinished snapshot says so before
 * it sends any of it. */
TEST(snapshot_send__other_has_more__busy, FIXTURE)
{
	struct line line = { .n = 0 };
	struct snapshot_source source = { .store = engine_store(engine),
		.slot = 1,
		.request = { .kind = PULL_STATE, .value = 1, .last_slot = 2 } };

	assert_int_equal(snapshot_send(&source, put_one, &line, &reason), ERR_BUSY);
	assert_int_equal(line.n, 0);
}

TEST_MAIN(NULL, NULL)
