/*
 * store/events: events by number and by slot, whether they wait for the writer
 * or were written, also after a restart.
 */
#include "model/version.h"
#include "unit/unit.h"

#include "model/subject.h"
#include "storage/store/internal.h"
#include "unit/temp_dir.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#endif

struct fixture {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX];
	struct store *store;
	unsigned n_removals;
	struct arena arena;
	char found[512]; /* "slot.index " of each entry that was read */
};

static enum status
on_remove(void *arg, bool is_corrupt, const char *why, struct reason *reason)
{
	(void)is_corrupt;
	(void)why;
	(void)reason;
	((struct fixture *)arg)->n_removals++;
	return OK;
}

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "fatal: %s\n", why);
	_exit(9);
}

static void
open_store(struct fixture *f)
{
	const struct store_config config = { .directory = f->path,
		.cache_len = 4 << 20,
		.remove = on_remove,
		.fatal = on_fatal,
		.arg = f };
	struct reason reason;

#ifdef __SANITIZE_ADDRESS__
	__lsan_disable(); /* Berkeley DB leaks when its recovery fails */
#endif
	assert_int_equal(store_open(&f->store, &config, &reason), OK);
#ifdef __SANITIZE_ADDRESS__
	__lsan_enable();
#endif
}

/* Submit a slot whose transactions have these events, from the carrier 1510. */
static void
submit(struct fixture *f, uint64_t slot, const struct blob *events, size_t n)
{
	struct store_position at = { .slot = slot - 1, .time_ms = slot * 1000 };
	struct transaction transactions[3];

	if (store_last_slot(f->store) < at.slot)
		store_submit(f->store, &at, (struct blob){ 0 }, NULL, 0);
	for (size_t i = 0; i < n; i++)
		transactions[i] =
		    (struct transaction){ .actor = { .role = ROLE_CARRIER, .ocn = "1510" },
			    .events = events[i] };
	at.slot = slot;
	store_submit(f->store, &at, blob_of_text("value"), transactions, n);
}

static int
set_up(void **state)
{
	struct fixture *f = calloc(1, sizeof *f);

	temp_dir_make(&f->dir);
	snprintf(f->path, sizeof f->path, "%s/store", f->dir.path);
	arena_init(&f->arena);
	open_store(f);
	*state = f;
	return 0;
}

static int
tear_down(void **state)
{
	struct fixture *f = *state;

	store_close(f->store);
	arena_fini(&f->arena);
	temp_dir_remove(&f->dir);
	free(f);
	return 0;
}

#define FIXTURE set_up, tear_down, struct fixture *f

static struct tn
number(const char *digits)
{
	struct tn tn;

	assert_int_equal(tn_parse(&tn, digits, strlen(digits), NULL), OK);
	return tn;
}

/* Encode the events of one or two numbers. */
static struct blob
events_of(struct fixture *f, const char *first, const char *second, bool is_block)
{
	const struct history_event events[] = {
		{ .kind = EVENT_ALLOCATED,
		    .number = number(first),
		    .is_block = is_block,
		    .to = "1510" },
		{ .kind = EVENT_PIN_SET,
		    .number = number(second != NULL ? second : first),
		    .to = "1510" },
	};

	return events_encode(&f->arena, events, second != NULL ? 2 : 1);
}

static void
add(struct fixture *f, uint64_t slot, const char *first, const char *second)
{
	const struct blob events = events_of(f, first, second, false);

	submit(f, slot, &events, 1);
}

static bool
visit(void *arg, const struct history_entry *entry)
{
	struct fixture *f = arg;
	char text[32];

	assert_int_equal(entry->time_ms, entry->slot * 1000);
	assert_string_equal(entry->ocn, "1510");
	snprintf(text, sizeof text, "%d.%d ", (int)entry->slot, entry->at);
	strcat(f->found, text);
	return true;
}

static const char *
of_number(struct fixture *f, const char *digits, bool is_block)
{
	struct slots slots;

	f->found[0] = '\0';
	assert_int_equal(
	    store_slots_of_number(f->store, &slots,
		&(struct slots_query){ .number = number(digits), .is_block = is_block, .ocn = "" }),
	    OK);
	for (size_t i = 0; i < slots.n; i++)
		sprintf(f->found + strlen(f->found), "%d ", (int)slots.at[i]);
	free(slots.at);
	return f->found;
}

/* The number of slots that the index has for the number or block 77. */
static size_t
count_slots(struct fixture *f, bool is_block, const char *ocn, enum event_weight lightest)
{
	struct slots slots;

	assert_int_equal(store_slots_of_number(f->store, &slots,
			     &(struct slots_query){ .number = number("77"),
				 .is_block = is_block,
				 .ocn = ocn,
				 .lightest = lightest }),
	    OK);
	free(slots.at);
	return slots.n;
}

static const char *
after(struct fixture *f, uint64_t slot)
{
	f->found[0] = '\0';
	assert_int_equal(store_events_after(f->store, slot, visit, f), OK);
	return f->found;
}

static void
add_some(struct fixture *f)
{
	const struct blob both[] = { events_of(f, "12015550001", NULL, false),
		events_of(f, "1201555", NULL, true) };

	submit(f, 3, both, 2);
	add(f, 4, "12015550002", "12015550001");
}

static void
expect_some(struct fixture *f)
{
	assert_string_equal(of_number(f, "12015550001", false), "3 4 900 ");
	assert_string_equal(of_number(f, "12015550002", false), "3 4 "); /* by its block */
	assert_string_equal(of_number(f, "1201555", true), "3 ");
	assert_string_equal(of_number(f, "1201555", false), "900 ");
	assert_string_equal(of_number(f, "1201", false), "");
	assert_string_equal(after(f, 3), "4.0 900.0 ");
	assert_string_equal(after(f, UINT64_MAX), "");
}

/* Rule: events can be read as soon as their slot is submitted, wherever they
 * are. The writer is paused, so a reader that waited for it would hang. */
TEST(read__written_or_waiting__slots_in_order, FIXTURE)
{
	struct store_position at;

	assert_string_equal(after(f, 0), "");
	add_some(f);
	store_wait(f->store, 4);
	writer_pause(f->store, &at);
	add(f, 900, "1201555", "12015550001");
	expect_some(f);
	writer_resume(f->store);
	store_wait(f->store, 900);
	expect_some(f);
	store_close(f->store);
	open_store(f);
	expect_some(f);
}

enum { MANY = 6000, LONG_ENTRY = 2000 };

/* Three entries a slot. Each 30th one is long, each 7th is about blocks. */
static struct history_entry
nth_entry(struct arena *arena, unsigned i)
{
	size_t n = i % 30 == 0 ? LONG_ENTRY : 1;
	struct history_event *events = arena_alloc(arena, n * sizeof *events);
	char digits[16];

	for (size_t k = 0; k < n; k++) {
		snprintf(digits, sizeof digits, "1%03u%04u", i % 999, (unsigned)k);
		events[k] = (struct history_event){
			.number = number(digits), .is_block = i % 7 == 0 && n == 1, .to = "1510"
		};
		events[k].to[3] = (char)('0' + i % 10);
	}
	return (struct history_entry){ .slot = 1 + i / 3,
		.at = (uint16_t)(i % 3),
		.time_ms = (1 + i / 3) * 1000,
		.role = ROLE_CARRIER,
		.ocn = "1510",
		.events = events_encode(arena, events, n) };
}

static bool
visit_nth(void *arg, const struct history_entry *entry)
{
	unsigned *i = arg;
	struct arena arena;

	arena_init(&arena);
	struct history_entry wanted = nth_entry(&arena, (*i)++);
	assert_true(entry->slot == wanted.slot && entry->at == wanted.at);
	assert_true(
	    blob_equal(history_entry_encode(&arena, entry), history_entry_encode(&arena, &wanted)));
	arena_fini(&arena);
	return true;
}

/* Rows end anywhere, also inside a slot; each entry is read once. */
TEST(add__many_rows__all_found, FIXTURE)
{
	unsigned n_read = 0;

	SLOW_TEST();
	for (unsigned i = 0; i < MANY; i += 3) {
		struct blob events[3];
		for (unsigned k = 0; k < 3; k++)
			events[k] = nth_entry(&f->arena, i + k).events;
		submit(f, 1 + i / 3, events, 3);
		if (i % 150 == 0)
			store_wait(f->store, 1 + i / 3);
		arena_reset(&f->arena);
	}
	assert_int_equal(store_events_after(f->store, 0, visit_nth, &n_read), OK);
	assert_int_equal(n_read, MANY);
	store_close(f->store);
	open_store(f);
	n_read = 0;
	assert_int_equal(store_events_after(f->store, 0, visit_nth, &n_read), OK);
	assert_int_equal(n_read, MANY);
	for (unsigned k = 0; k < 2 * 999; k += 5) {
		char wanted[sizeof f->found] = "";
		char text[64];
		for (unsigned i = k / 2; i < MANY; i += 999) {
			snprintf(text, sizeof text, "%u ", 1 + i / 3);
			if ((i % 7 == 0 && i % 30 != 0) == k % 2)
				strcat(wanted, text);
		}
		snprintf(text, sizeof text, "1%03u0000", k / 2);
		assert_string_equal(of_number(f, text, k % 2), wanted);
	}
}

static bool
count(void *arg, const struct history_entry *entry)
{
	(void)entry;
	++*(unsigned *)arg;
	return true;
}

TEST(of_number__light_events__skipped_on_request, FIXTURE)
{
	for (unsigned slot = 1; slot <= 600; slot++)
		add(f, slot, slot % 300 == 1 ? "77" : "11", "77");
	assert_int_equal(count_slots(f, false, "", WEIGHT_MIDDLE), 600);
	assert_int_equal(count_slots(f, false, "", WEIGHT_HOLDER), 2);
}

/* Add a slot with one event of the number 77, or of the block. */
static void
add_event(struct fixture *f, uint64_t slot, struct history_event event)
{
	event.number = number("77");
	const struct blob events = events_encode(&f->arena, &event, 1);
	submit(f, slot, &events, 1);
}

/* Add many events of other numbers, and wait until all is written. */
static void
add_others(struct fixture *f, uint64_t slot)
{
	for (unsigned i = 0; i < 3; i++) {
		const struct history_entry entry = nth_entry(&f->arena, 30 * i);
		submit(f, slot + i, &entry.events, 1);
	}
	store_wait(f->store, store_last_slot(f->store));
}

static bool
visit_slot(void *arg, uint64_t slot)
{
	struct fixture *f = arg;
	char text[32];

	snprintf(text, sizeof text, "%d ", (int)slot);
	strcat(f->found, text);
	return true;
}

static const char *
slots_of(struct fixture *f, const char *digits, struct history_query query)
{
	const struct tn numbers[] = { number("999"), number(digits) };

	query.numbers = numbers;
	query.n_numbers = 2;
	query.visit = visit_slot;
	query.arg = f;
	f->found[0] = '\0';
	return store_find_slots(f->store, &query) == OK ? f->found : "failed";
}

/* Rule: the slots of a number come newest first, written or not. */
TEST(find_slots__written_and_waiting__newest_first, FIXTURE)
{
	struct history_query query = { .rows_max = 20 };

	for (uint64_t slot = 10; slot <= 30; slot += 10) {
		add(f, slot, "771", "8");
		add(f, slot + 1, "77", "772");
		add(f, slot + 2, "77199", NULL);
		if (slot < 30)
			add_others(f, slot + 3);
	}
	assert_string_equal(slots_of(f, "771", query), "30 20 10 ");
	query.with_longer = true;
	query.after = 20;
	assert_string_equal(slots_of(f, "771", query), "32 30 22 ");
	assert_string_equal(slots_of(f, "1", query), "failed");
}

/* Rule: a lookup reads the rows of its numbers only, however many batches there
 * were and in whatever order the numbers came. */
TEST(find_slots__scattered_numbers__few_rows, FIXTURE)
{
	enum { NUMBERS = 1009, STEP = 389 };
	const struct history_query query = { .rows_max = 3 };
	char digits[16];
	char wanted[64];

	for (unsigned slot = 1; slot <= 3 * NUMBERS; slot++) {
		snprintf(digits, sizeof digits, "1%04u", slot * STEP % NUMBERS);
		add(f, slot, digits, NULL);
		if (slot % 50 == 0 && slot < 2 * NUMBERS)
			store_wait(f->store, slot);
	}
	for (unsigned slot = 1; slot <= NUMBERS; slot++) {
		snprintf(digits, sizeof digits, "1%04u", slot * STEP % NUMBERS);
		snprintf(
		    wanted, sizeof wanted, "%u %u %u ", slot + 2 * NUMBERS, slot + NUMBERS, slot);
		assert_string_equal(slots_of(f, digits, query), wanted);
	}
}

enum { TOPIC_TEST_SLOTS = 1500 };

static const char *const parties[] = { "", "1000", "2000", "3000", "4000" };
static const struct action own_order; /* as `submit` has it */
static const struct action other_order = { { 1 } };

static unsigned
next_random(unsigned *seed, unsigned n)
{
	*seed = *seed * 1103515245 + 12345;
	return (*seed >> 16) % n;
}

static bool
has_topic(const struct history_event *event, const struct topic_query *query)
{
	uint64_t topics = EVENT_BIT(event->kind);

	if (event->order.len > 0 && event->order.data[0] == own_order.bytes[0])
		topics |= EVENT_BIT(TOPIC_NEW_ORDER);
	const bool concerns = query->ocn[0] == '\0' || history_event_concerns(event, query->ocn);
	return concerns && (topics & query->topics) != 0;
}

/* @param events one for each slot. */
static unsigned
count_wrong_answers(struct fixture *f, const struct history_event *events)
{
	uint64_t wanted[TOPIC_TEST_SLOTS];
	unsigned n_wrong = 0;
	unsigned seed = 2;
	struct slots found;

	for (unsigned i = 0; i < 1000; i++) {
		struct topic_query query = { .wants_last = i % 2 };
		query.ocn = parties[next_random(&seed, sizeof parties / sizeof parties[0])];
		query.topics = next_random(&seed, 16);
		query.topics |= (uint64_t)next_random(&seed, 2) << TOPIC_NEW_ORDER;
		query.low = 1 + next_random(&seed, TOPIC_TEST_SLOTS / 2);
		query.high = next_random(&seed, TOPIC_TEST_SLOTS);
		size_t n = 0;
		for (uint64_t slot = query.low; slot <= query.high; slot++) {
			if (has_topic(&events[slot], &query))
				wanted[n++] = slot;
		}
		assert_int_equal(store_slots_of_topics(f->store, &found, &query), OK);
		n_wrong += found.n != (n < TOPIC_SLOTS ? n : TOPIC_SLOTS) ||
		    memcmp(found.at, wanted + (query.wants_last ? n - found.n : 0),
			found.n * sizeof *wanted) != 0;
		free(found.at);
	}
	return n_wrong;
}

/* Rule: the index names exactly the slots of a carrier and topic, from either
 * end, whether they are pending or written. */
TEST(slots_of_topics__random_queries__as_a_scan, FIXTURE)
{
	static struct history_event events[TOPIC_TEST_SLOTS];
	struct store_position at;
	unsigned seed = 1;

	for (unsigned slot = 1; slot < TOPIC_TEST_SLOTS; slot++) {
		struct history_event *event = &events[slot];
		event->kind = next_random(&seed, 3);
		strcpy(event->from, parties[next_random(&seed, 3)]);
		strcpy(event->to, parties[slot % 97 == 0 ? 3 : slot % 2]);
		if (slot % 5 == 0)
			event->order =
			    (struct blob){ slot % 3 == 0 ? own_order.bytes : other_order.bytes,
				    ACTION_LEN };
		add_event(f, slot, *event);
		if (slot % 250 == 0 && slot <= 1000)
			store_wait(f->store, slot);
		if (slot == 1000)
			writer_pause(f->store, &at);
	}
	const unsigned n_wrong = count_wrong_answers(f, events);
	writer_resume(f->store);
	assert_int_equal(n_wrong, 0);
	store_close(f->store);
	open_store(f);
	assert_int_equal(count_wrong_answers(f, events), 0);
}

static bool
count_down(void *next, uint64_t slot)
{
	assert_int_equal(slot, *(uint64_t *)next);
	*(uint64_t *)next -= 2;
	return true;
}

TEST(find_slots__any_number__all_newest_first, FIXTURE)
{
	uint64_t next = 400;

	for (uint64_t slot = 2; slot <= next; slot += 2)
		add(f, slot, "77", NULL);
	assert_int_equal(
	    store_find_slots(f->store,
		&(struct history_query){ .after = 10, .visit = count_down, .arg = &next }),
	    OK);
	assert_int_equal(next, 10);
}

/* Rule: an undo finds a change without an event, also after a join and after a
 * restart. The history does not. */
TEST(find_slots__change_without_event__found, FIXTURE)
{
	const struct history_query query = { .rows_max = 1 };
	const struct owner owner =
	    subject_owner((struct subject){ .tn = number("771") }, "below", "");
	const struct changeset_header header = { .version = VERSION_FIRST, .slot = 1 };
	const uint8_t txt[] = { 0, 16, 0, 0, 0, 60, 0, 1, 0, 2, 1, 'x' };
	const struct name_change change = { .owner = owner_blob(&owner),
		.added = { txt, sizeof txt } };
	const struct transaction transaction = { .actor.role = ROLE_AUTHORITY,
		.changes = &change,
		.n_changes = 1,
		.events = events_of(f, "772", NULL, false) };
	struct store_fill *fill = store_fill_begin(f->store);
	struct blob value;

	assert_int_equal(changeset_encode(&f->arena, &value, &header, &transaction, 1), OK);
	store_fill_changeset(fill, &header, value);
	store_fill_end(fill, &(struct store_position){ .slot = 1 });
	store_fill_finish(f->store);
	store_submit(f->store, &(struct store_position){ .slot = 2 }, value, &transaction, 1);
	for (unsigned i = 0; i < 2; i++) {
		assert_string_equal(slots_of(f, "771", query), "2 1 ");
		assert_string_equal(of_number(f, "771", false), "");
		assert_int_equal(store_find_slots(f->store,
				     &(struct history_query){ .visit = visit_slot, .arg = f }),
		    OK);
		assert_string_equal(f->found, "2 1 ");
		store_close(f->store);
		open_store(f);
	}
}

/* A carrier could time its question, and so count the events of others. */
TEST(of_number__events_of_others__not_read, FIXTURE)
{
	static const struct {
		struct history_event event;
		unsigned n;
	} life[] = {
		{ { .kind = EVENT_ALLOCATED, .to = "ZZZZ" }, 1 },
		{ { .kind = EVENT_CHANGED, .to = "ZZZZ" }, 90 },
		{ { .kind = EVENT_PORTED, .from = "ZZZZ", .to = "0000" }, 1 },
		{ { .kind = EVENT_CHANGED, .to = "0000" }, 70 },
		{ { .kind = EVENT_RELEASED, .from = "0000" }, 1 },
		{ { .kind = EVENT_LOCKED }, 1 },
	};
	uint64_t slot = 1;

	for (size_t i = 0; i < sizeof life / sizeof life[0]; i++) {
		struct history_event event = life[i].event;
		for (unsigned k = 0; k < 2 * life[i].n; k++) {
			event.is_block = k % 2;
			add_event(f, slot++, event);
		}
	}
	/* a number and a block; from memory, then from the database */
	for (unsigned i = 0; i < 4; i++) {
		if (i == 2)
			add_others(f, slot);
		assert_int_equal(count_slots(f, i % 2, "5678", WEIGHT_LOW), 0);
		assert_int_equal(count_slots(f, i % 2, "ZZZZ", WEIGHT_LOW), 92);
		assert_int_equal(count_slots(f, i % 2, "0000", WEIGHT_LOW), 72);
		assert_int_equal(count_slots(f, i % 2, "", WEIGHT_LOW), 164);
	}
}

/* Rule: a file of events that is missing, cut, or from an earlier time makes
 * the store invalid as a whole. No history is ever served with a gap. */
TEST(open__file_lost_or_old__store_emptied, FIXTURE)
{
	static const char *const harms[] = { "rm events.db", "rm index.db",
		"truncate -s 100 events.db", "mv events.old events.db", "mv index.old index.db" };
	char command[sizeof f->path + 128];

	for (unsigned i = 0; i < sizeof harms / sizeof harms[0]; i++) {
		add_some(f);
		store_close(f->store);
		snprintf(command, sizeof command,
		    "cd %s && cp events.db events.old && cp index.db index.old", f->path);
		assert_int_equal(system(command), 0);
		open_store(f);
		add_others(f, 5);
		store_close(f->store);
		snprintf(command, sizeof command, "cd %s && %s", f->path, harms[i]);
		assert_int_equal(system(command), 0);
		open_store(f);
		assert_int_equal(f->n_removals, i + 1);
		assert_int_equal(store_last_slot(f->store), 0);
	}
}

static enum status
verify(struct fixture *f)
{
	struct reason reason;

	return store_verify(f->store, NULL, NULL, &reason);
}

/* Write several pages of history, and verify it while it grows. */
static void
add_pages(struct fixture *f)
{
	for (unsigned slot = 1; slot <= 2000; slot++) {
		const struct blob events = events_of(f, "12015550100", NULL, false);
		submit(f, slot, &events, 1);
		if (slot % 500 == 0)
			store_wait(f->store, slot);
		if (slot % 700 == 0)
			assert_int_equal(verify(f), OK);
	}
	store_close(f->store);
	open_store(f);
	assert_int_equal(verify(f), OK);
}

/* Rule: a lost row of the events or the index is found, although every page has
 * a valid checksum. */
TEST(verify__row_lost__corrupt, FIXTURE)
{
	add_pages(f);
	DB *const databases[] = { f->store->events, f->store->index };
	for (size_t i = 0; i < 2; i++) {
		DB *db = databases[i];
		DBT key = { .flags = DB_DBT_REALLOC };
		DBT value = { .flags = DB_DBT_REALLOC };
		DBC *cursor;
		assert_int_equal(db->cursor(db, NULL, &cursor, 0), 0);
		for (int row = 0; row < 3; row++)
			assert_int_equal(cursor->get(cursor, &key, &value, DB_NEXT), 0);
		assert_int_equal(cursor->close(cursor), 0);
		assert_int_equal(db->del(db, NULL, &key, 0), 0);
		assert_int_equal(verify(f), ERR_CORRUPT);
		assert_int_equal(db->put(db, NULL, &key, &value, 0), 0);
		f->store->is_invalid = false;
		assert_int_equal(verify(f), OK);
		free(key.data);
		free(value.data);
	}
}

/* Rule: a zeroed page is corrupt, and the next opening begins again. */
TEST(verify__zeroed_page__corrupt, FIXTURE)
{
	static const uint8_t zeroes[INDEX_PAGE];
	char path[sizeof f->path + 16];

	add_pages(f);
	snprintf(path, sizeof path, "%s/events.db", f->path);
	const int fd = open(path, O_WRONLY);
	assert_int_equal(pwrite(fd, zeroes, INDEX_PAGE, INDEX_PAGE), INDEX_PAGE);
	close(fd);
	assert_int_equal(verify(f), ERR_CORRUPT);
	store_close(f->store);
	open_store(f);
	assert_int_equal(f->n_removals, 1);
}

/* Rule: a store that is filled from a snapshot has the same events. */
TEST(fill__many_rows__all_found, FIXTURE)
{
	SLOW_TEST();
	struct store_fill *fill = store_fill_begin(f->store);
	unsigned n_read = 0;

	for (unsigned i = 0; i < MANY; i++) {
		const struct history_entry entry = nth_entry(&f->arena, i);
		store_fill_events(fill, &entry);
		arena_reset(&f->arena);
	}
	store_fill_end(fill, &(struct store_position){ .slot = MANY });
	store_fill_finish(f->store);
	store_close(f->store);
	open_store(f);
	assert_int_equal(store_events_after(f->store, 0, visit_nth, &n_read), OK);
	assert_int_equal(n_read, MANY);
	assert_string_equal(of_number(f, "10300007", false), "11 ");
}

/* Rule: events behind the position make the store invalid, or a replay would
 * add them twice. */
TEST(open__events_behind_position__store_emptied, FIXTURE)
{
	struct store_fill *fill = store_fill_begin(f->store);
	const struct history_entry entry = nth_entry(&f->arena, 3);

	store_fill_events(fill, &entry);
	store_fill_end(fill, &(struct store_position){ .slot = entry.slot - 1 });
	store_fill_finish(f->store);
	store_close(f->store);
	open_store(f);
	assert_int_equal(f->n_removals, 1);
	assert_string_equal(after(f, 0), "");
}

/* Rule: each entry that a snapshot may have can be read again. Its time must
 * not be taken for the layout of a row. */
TEST(fill__long_entry_of_any_time__read_again, FIXTURE)
{
	struct store_fill *fill = store_fill_begin(f->store);
	struct history_entry entry = nth_entry(&f->arena, 0);
	unsigned n = 0;

	for (uint64_t byte = 0; byte < 3; byte++) {
		entry.slot = 1 + byte;
		entry.time_ms = byte << 56;
		store_fill_events(fill, &entry);
	}
	store_fill_end(fill, &(struct store_position){ .slot = entry.slot });
	store_fill_finish(f->store);
	assert_int_equal(store_events_after(f->store, 0, count, &n), OK);
	assert_int_equal(n, 3);
}

static bool
add_counters(void *arg, const struct statistics_row *row)
{
	for (size_t i = 0; i < STATISTICS_COLUMNS; i++)
		((uint64_t *)arg)[i] += row->counts[i];
	return true;
}

static uint64_t
counter(struct fixture *f, enum statistics_table table, unsigned column, const char *subject,
    uint32_t first_day)
{
	const struct statistics_query query = { table, subject, first_day };
	uint64_t sums[STATISTICS_COLUMNS] = { 0 };

	store_wait(f->store, store_last_slot(f->store));
	assert_int_equal(store_statistics(f->store, &query, add_counters, sums), OK);
	return sums[column];
}

/* Rule: a refused number counts once in any period that has a refusal, however
 * the refusals are spread over days, batches and restarts. */
TEST(statistics__repeated_refusal__number_counts_once, FIXTURE)
{
	enum { DAYS = 150, DAY_SLOTS = 86400 };
	static const char *const subjects[] = { "", "L", "G" };
	const struct history_event refusal = { .kind = EVENT_PORT_REFUSED,
		.number = number("77"),
		.from = "L",
		.to = "G",
		.detail = blob_of_text("locked") };
	const struct blob events = events_encode(&f->arena, &refusal, 1);

	for (unsigned i = 0; i < 2 * DAYS; i++) {
		submit(f, 1 + i * DAY_SLOTS / 2, &events, 1);
		if (i % 77 == 0) {
			store_close(f->store);
			open_store(f);
		}
	}
	for (unsigned day = 0; day <= DAYS; day++) {
		const char *who = subjects[day % 3];
		assert_int_equal(
		    counter(f, STATISTICS_PORTS, PORTS_ORDERS, who, day), 2 * (DAYS - day));
		assert_int_equal(counter(f, STATISTICS_PORTS, PORTS_NUMBERS, who, day), day < DAYS);
		assert_int_equal(
		    counter(f, STATISTICS_PORT_TOTALS, TOTAL_REFUSED, "L", day), day < DAYS);
	}
	assert_int_equal(counter(f, STATISTICS_PORTS, PORTS_ORDERS, "T", 0), 0);
}

/* Count a port without an order, as the writer would in a batch of an import. */
static void
count_imported_port(struct fixture *f, const char *to, bool is_bulk_ahead)
{
	struct history_event port = { .kind = EVENT_PORTED, .number = number("77"), .from = "L" };
	const struct batch nothing = { .n_events = 0 };
	DB_TXN *txn = NULL;

	snprintf(port.to, sizeof port.to, "%s", to);
	statistics_add(&f->store->counted,
	    &(struct history_entry){ .events = events_encode(&f->arena, &port, 1) });
	assert_int_equal(f->store->env->txn_begin(f->store->env, NULL, &txn, 0), 0);
	assert_int_equal(counters_write(f->store, txn, &nothing, is_bulk_ahead), 0);
	assert_int_equal(txn->commit(txn, 0), 0);
}

/* Rule: the ports of bulk work are all counted once it ends, however long it is, and also if a
 * restart interrupts it. */
TEST(statistics__long_import__each_port_counts_once, FIXTURE)
{
	enum { BATCHES = 300 };

	for (unsigned i = 0; i < BATCHES; i++)
		count_imported_port(f, i % 3 == 0 ? "G" : "T", true);
	assert_in_range(counter(f, STATISTICS_PORTS, PORTS_NUMBERS, "", 0), 1, BATCHES - 1);
	store_close(f->store);
	open_store(f);
	for (unsigned i = 1; i <= 2; i++) {
		count_imported_port(f, "G", false);
		assert_int_equal(counter(f, STATISTICS_PORTS, PORTS_NUMBERS, "", 0), BATCHES + i);
		assert_int_equal(counter(f, STATISTICS_PORTS, PORTS_NUMBERS, "L", 0), BATCHES + i);
		assert_int_equal(
		    counter(f, STATISTICS_PORTS, PORTS_NUMBERS, "G", 0), BATCHES / 3 + i);
	}
}

TEST_MAIN(NULL, NULL)
