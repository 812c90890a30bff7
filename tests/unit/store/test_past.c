/*
 * store/past: events by number and by slot, also after a restart.
 */
#include "unit/unit.h"

#include "store/past.h"
#include "store/past_index.h"
#include "unit/temp_dir.h"

#include <stdlib.h>
#include <unistd.h>

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#endif

struct fixture {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX];
	struct past *past;
	struct arena arena;
	char found[512]; /* "slot.place " of each part that was read */
};

static int
set_up(void **state)
{
	struct fixture *f = calloc(1, sizeof *f);

	temp_dir_make(&f->dir);
	snprintf(f->path, sizeof f->path, "%s/past", f->dir.path);
	arena_init(&f->arena);
	f->past = past_open(f->path);
	*state = f;
	return 0;
}

static int
tear_down(void **state)
{
	struct fixture *f = *state;

	past_close(f->past);
	arena_fini(&f->arena);
	temp_dir_remove(&f->dir);
	free(f);
	return 0;
}

static struct tn
number(const char *digits)
{
	struct tn tn;

	assert_int_equal(tn_parse(&tn, digits, strlen(digits), NULL), OK);
	return tn;
}

/* Add a part with events of one or two numbers. */
static void
add(struct fixture *f, uint64_t slot, uint16_t at, const char *first,
    const char *second, bool is_block)
{
	const struct past_event events[] = {
		{ .kind = EVENT_ALLOCATED,
		    .number = number(first),
		    .is_block = is_block,
		    .to = "1510" },
		{ .kind = EVENT_PIN_SET,
		    .number = number(second != NULL ? second : first),
		    .to = "1510" },
	};
	const struct past_part part = { .slot = slot,
		.at = at,
		.time_ms = slot * 1000,
		.role = ROLE_CARRIER,
		.ocn = "1510",
		.events = events_encode(&f->arena, events,
		    second != NULL ? 2 : 1) };
	const struct past_span span = { 1, slot };
	struct reason reason;

	assert_int_equal(past_add(f->past, &part, 1, &span, &reason), OK);
}

static bool
take(void *arg, const struct past_part *part)
{
	struct fixture *f = arg;
	char text[32];

	assert_int_equal(part->time_ms, part->slot * 1000);
	assert_string_equal(part->ocn, "1510");
	snprintf(text, sizeof text, "%d.%d ", (int)part->slot, part->at);
	strcat(f->found, text);
	return true;
}

static const char *
of_number(struct fixture *f, const char *digits, bool is_block)
{
	f->found[0] = '\0';
	assert_int_equal(past_of_number(f->past, number(digits), is_block, "",
			     take, f),
	    OK);
	return f->found;
}

static const char *
after(struct fixture *f, uint64_t slot)
{
	f->found[0] = '\0';
	assert_int_equal(past_after(f->past, slot, take, f), OK);
	return f->found;
}

static void
add_some(struct fixture *f)
{
	add(f, 3, 0, "12015550001", NULL, false);
	add(f, 3, 1, "1201555", NULL, true);
	add(f, 4, 0, "12015550002", "12015550001", false);
	add(f, 900, 0, "1201555", "12015550001", false);
}

static void
read__number__its_slots_in_order(void **state)
{
	struct fixture *f = *state;

	assert_string_equal(after(f, 0), "");
	add_some(f);
	/* a part in slot 3 about another name comes, too */
	assert_string_equal(of_number(f, "12015550001", false),
	    "3.0 3.1 4.0 900.0 ");
	assert_string_equal(of_number(f, "12015550002", false), "4.0 ");
	assert_string_equal(of_number(f, "1201555", true), "3.0 3.1 ");
	assert_string_equal(of_number(f, "1201555", false), "900.0 ");
	assert_string_equal(of_number(f, "1201", false), "");
	assert_string_equal(after(f, 3), "4.0 900.0 ");
}

/* A follower asks for the slots after the last one that it has seen. If it saw
 * half of a slot, it would miss the rest. */
static void
after__slot_in_part__not_read(void **state)
{
	struct fixture *f = *state;
	const struct past_span span = { 1, 899 };
	struct reason reason;

	add_some(f);
	assert_int_equal(past_add(f->past, NULL, 0, &span, &reason), OK);
	assert_string_equal(after(f, 3), "4.0 ");
}

static void
open__again__nothing_lost(void **state)
{
	struct fixture *f = *state;

	add_some(f);
	add_some(f); /* the same once more, as after a crash */
	past_close(f->past);
	f->past = past_open(f->path);
	assert_int_equal(past_span(f->past).last, 900);
	assert_string_equal(after(f, 0), "3.0 3.1 4.0 900.0 ");
	assert_true(past_wait(f->past, 900, 0));
	assert_false(past_wait(f->past, 901, 0));
}

enum { MANY = 6000, LONG_PART = 2000 };

/* Three parts a slot. Each 30th one is long, each 7th is about blocks. */
static struct past_part
nth_part(struct arena *arena, unsigned i)
{
	size_t n = i % 30 == 0 ? LONG_PART : 1;
	struct past_event *events = arena_alloc(arena, n * sizeof *events);
	char digits[16];

	for (size_t k = 0; k < n; k++) {
		snprintf(digits, sizeof digits, "1%03u%04u", i % 999,
		    (unsigned)k);
		events[k] = (struct past_event){ .number = number(digits),
			.is_block = i % 7 == 0 && n == 1,
			.to = "1510" };
		events[k].to[3] = (char)('0' + i % 10);
	}
	return (struct past_part){ .slot = 1 + i / 3,
		.at = (uint16_t)(i % 3),
		.time_ms = (1 + i / 3) * 1000,
		.role = ROLE_CARRIER,
		.ocn = "1510",
		.events = events_encode(arena, events, n) };
}

static bool
take_nth(void *arg, const struct past_part *part)
{
	unsigned *i = arg;
	struct arena arena;

	arena_init(&arena);
	struct past_part wanted = nth_part(&arena, (*i)++);
	assert_true(part->slot == wanted.slot && part->at == wanted.at);
	assert_true(blob_equal(past_part_encode(&arena, part),
	    past_part_encode(&arena, &wanted)));
	arena_fini(&arena);
	return true;
}

/* Rows and runs end anywhere, also inside a slot; each part is read once. */
static void
add__several_runs__all_found(void **state)
{
	struct fixture *f = *state;
	struct reason reason;
	unsigned n_read = 0;

	_Static_assert(MANY / 30 * LONG_PART > 3 * PAST_RUN, "several runs");
	for (unsigned i = 0; i < MANY; i += 5) {
		struct past_part parts[5];
		for (unsigned k = 0; k < 5; k++)
			parts[k] = nth_part(&f->arena, i + k);
		assert_int_equal(past_add(f->past, parts, 5,
				     &(struct past_span){ 1, (i + 5) / 3 },
				     &reason),
		    OK);
		arena_reset(&f->arena);
	}
	past_close(f->past);
	f->past = past_open(f->path);
	assert_int_equal(past_after(f->past, 0, take_nth, &n_read), OK);
	assert_int_equal(n_read, MANY);
	for (unsigned k = 0; k < 2 * 999; k += 5) {
		char wanted[sizeof f->found] = "";
		char text[64];
		for (unsigned i = k / 2; i < MANY; i += 999) {
			snprintf(text, sizeof text, "%u.0 %u.1 %u.2 ",
			    1 + i / 3, 1 + i / 3, 1 + i / 3);
			if ((i % 7 == 0 && i % 30 != 0) == k % 2)
				strcat(wanted, text);
		}
		snprintf(text, sizeof text, "1%03u0000", k / 2);
		assert_string_equal(of_number(f, text, k % 2), wanted);
	}
}

static bool
count(void *arg, const struct past_part *part)
{
	(void)part;
	++*(unsigned *)arg;
	return true;
}

/* Berkeley DB leaks 296 bytes of its own when its recovery fails. */
static struct past *
open_damaged(const char *path)
{
#ifdef __SANITIZE_ADDRESS__
	__lsan_disable();
#endif
	struct past *past = past_open(path);
#ifdef __SANITIZE_ADDRESS__
	__lsan_enable();
#endif
	return past;
}

/* The journal may no longer have the events, so the index must not take them
 * with it. */
static void
open__index_lost_or_damaged__made_again(void **state)
{
	struct fixture *f = *state;
	char path[sizeof f->path + 32];
	struct reason reason;
	unsigned n = 0;

	snprintf(path, sizeof path, "%s/index.db", f->path);
	for (unsigned round = 0; round < 2; round++) {
		for (unsigned i = 0; i <= PAST_RUN / LONG_PART; i++) {
			struct past_part part = nth_part(&f->arena, 30 * n++);
			const struct past_span span = { 1, part.slot };
			assert_int_equal(past_add(f->past, &part, 1, &span,
					     &reason),
			    OK);
		}
		past_close(f->past);
		assert_int_equal(round == 0 ? unlink(path) :
					      truncate(path, 100),
		    0);
		f->past = round == 0 ? past_open(f->path) :
				       open_damaged(f->path);
		assert_string_equal(of_number(f, "10300007", false), "11.0 ");
	}
}

/* Of each holder's time only the newest minor events are read. */
static void
of_number__many_changes__bounded(void **state)
{
	struct fixture *f = *state;
	unsigned n = 0;

	for (unsigned slot = 1; slot <= 600; slot++)
		add(f, slot, 0, slot % 300 == 1 ? "77" : "11", "77", false);
	assert_int_equal(past_of_number(f->past, number("77"), false, "", count,
			     &n),
	    OK);
	assert_int_equal(n, 2 * (1 + EVENTS_MINOR_MAX));
}

/* Add a slot with one event of the number 77, or of the block. */
static void
add_event(struct fixture *f, uint64_t slot, struct past_event event)
{
	struct reason reason;

	event.number = number("77");
	const struct past_part part = { .slot = slot,
		.role = ROLE_AUTHORITY,
		.events = events_encode(&f->arena, &event, 1) };
	assert_int_equal(past_add(f->past, &part, 1,
			     &(struct past_span){ 1, slot }, &reason),
	    OK);
}

/* Add so many events of other numbers that the index writes a run. */
static void
fill_run(struct fixture *f, uint64_t slot)
{
	struct reason reason;

	for (unsigned i = 0; i <= PAST_RUN / LONG_PART; i++) {
		struct past_part part = nth_part(&f->arena, 30 * i);
		part.slot = slot + i;
		assert_int_equal(past_add(f->past, &part, 1,
				     &(struct past_span){ 1, part.slot },
				     &reason),
		    OK);
	}
}

static unsigned
parts_read(struct fixture *f, bool is_block, const char *ocn)
{
	unsigned n = 0;

	assert_int_equal(past_of_number(f->past, number("77"), is_block, ocn,
			     count, &n),
	    OK);
	return n;
}

/* A carrier could time its question, and so count the events of others. */
static void
of_number__events_of_others__not_read(void **state)
{
	static const struct {
		struct past_event event;
		unsigned n;
	} life[] = {
		{ { .kind = EVENT_ALLOCATED, .to = "ZZZZ" }, 1 },
		{ { .kind = EVENT_CHANGED, .to = "ZZZZ" }, 90 },
		{ { .kind = EVENT_PORTED, .from = "ZZZZ", .to = "0000" }, 1 },
		{ { .kind = EVENT_CHANGED, .to = "0000" }, 70 },
		{ { .kind = EVENT_RELEASED, .from = "0000" }, 1 },
		{ { .kind = EVENT_LOCKED }, 1 },
	};
	struct fixture *f = *state;
	uint64_t slot = 1;

	for (size_t i = 0; i < sizeof life / sizeof life[0]; i++) {
		struct past_event event = life[i].event;
		for (unsigned k = 0; k < 2 * life[i].n; k++) {
			event.is_block = k % 2;
			add_event(f, slot++, event);
		}
	}
	/* a number and a block; from memory, then from a run */
	for (unsigned i = 0; i < 4; i++) {
		if (i == 2)
			fill_run(f, slot);
		assert_int_equal(parts_read(f, i % 2, "5678"), 0);
		assert_int_equal(parts_read(f, i % 2, "ZZZZ"), 92);
		assert_int_equal(parts_read(f, i % 2, "0000"), 72);
		assert_int_equal(parts_read(f, i % 2, ""), 164);
	}
}

/* Damage costs the past, which others have; it never keeps e164d from
 * starting. */
static void
open__damaged__begins_anew(void **state)
{
	struct fixture *f = *state;
	char path[sizeof f->path + 32];

	add_some(f);
	past_close(f->past);
	snprintf(path, sizeof path, "%s/past.db", f->path);
	FILE *file = fopen(path, "r+");
	assert_non_null(file);
	for (int i = 0; i < 4096; i++)
		fputc(0x5a, file);
	fclose(file);
	f->past = past_open(f->path);
	assert_int_equal(past_span(f->past).last, 0);
	snprintf(path, sizeof path, "%s/damaged/past.db", f->path);
	assert_int_equal(access(path, R_OK), 0);
	add_some(f);
	assert_string_equal(after(f, 0), "3.0 3.1 4.0 900.0 ");
}

int
main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(read__number__its_slots_in_order),
		TEST(after__slot_in_part__not_read),
		TEST(open__again__nothing_lost),
		TEST(add__several_runs__all_found),
		TEST(open__index_lost_or_damaged__made_again),
		TEST(of_number__many_changes__bounded),
		TEST(of_number__events_of_others__not_read),
		TEST(open__damaged__begins_anew),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
