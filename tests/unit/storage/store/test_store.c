/*
 * store: it has the changes of all submitted slots, also after a crash.
 */
#include "model/aging.h"
#include "model/contact.h"
#include "model/port_order.h"
#include "model/semantic_check.h"
#include "unit/unit.h"

#include "dns/rdata.h"
#include "model/lrn.h"
#include "model/numbering.h"
#include "model/attribute.h"
#include "storage/store/internal.h"
#include "storage/store/node_row.h"
#include "unit/temp_dir.h"
#include "unit/random.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#endif

enum { NAMES = 200, COMMAND_CAP = 2048 };

struct fixture {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX]; /* of the store */
	struct store *store;
	struct arena arena;
	struct store_config config;
	struct reason reason;
	struct store_position at;
};

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "fatal: %s\n", why);
	_exit(9);
}

/* store_config.remove: whether the journal has everything. */
static bool is_removal_refused;
static unsigned n_removals;

static enum status
on_remove(void *arg, bool is_corrupt, const char *why, struct reason *reason)
{
	(void)arg;
	(void)is_corrupt;
	n_removals++;
	if (!is_removal_refused)
		return OK;
	reason_set(reason, "%s; and there is nothing else", why);
	return ERR_STATE_LOST;
}

static int
set_up(void **state)
{
	struct fixture *f = calloc(1, sizeof *f);

	if (f == NULL)
		return -1;
	temp_dir_make(&f->dir);
	f->config = (struct store_config){
		.directory = temp_dir_file(f->path, &f->dir, "store"),
		.cache_len = 1024 * 1024,
		.remove = on_remove,
		.fatal = on_fatal,
	};
	is_removal_refused = false;
	n_removals = 0;
	arena_init(&f->arena);
	*state = f;
	return 0;
}

static int
tear_down(void **state)
{
	struct fixture *f = *state;

	if (f->store != NULL)
		store_close(f->store);
	arena_fini(&f->arena);
	temp_dir_remove(&f->dir);
	free(f);
	return 0;
}

#define FIXTURE set_up, tear_down, struct fixture *f

static enum status
open_it(struct fixture *f)
{
	enum status status = store_open(&f->store, &f->config, &f->reason);

	if (status != OK) {
		f->store = NULL;
		return status;
	}
	f->at = store_position(f->store);
	return OK;
}

static void
close_it(struct fixture *f)
{
	store_close(f->store);
	f->store = NULL;
}

/* The owner "n<number>", below `subtree` if that is given. */
static struct blob
name(struct fixture *f, const char *subtree, unsigned number)
{
	char label[16];
	struct owner owner = { 0 };

	if (subtree != NULL)
		assert_int_equal(owner_push(&owner, subtree, strlen(subtree)), OK);
	int n = snprintf(label, sizeof label, "n%u", number);
	assert_int_equal(owner_push(&owner, label, (size_t)n), OK);
	return (struct blob){ arena_copy(&f->arena, owner.bytes, owner.len), owner.len };
}

/* A TXT record with a number, `len` bytes long. */
static struct blob
txt(struct fixture *f, uint64_t number, size_t len)
{
	uint8_t rdata[256] = { 0 };
	struct record record = { .type = TYPE_TXT, .ttl = 300, .rdata = { rdata, len } };
	struct blob out;

	assert_in_range(len, 9, 256);
	rdata[0] = (uint8_t)(len - 1);
	memcpy(rdata + 1, &number, sizeof number);
	assert_int_equal(rrsets_build(&f->arena, &out, &record, 1), OK);
	return out;
}

static void
submit(struct fixture *f, const struct name_change *changes, size_t n)
{
	struct transaction transaction = { .changes = changes, .n_changes = n };

	f->at.slot++;
	f->at.time_ms = f->at.slot * 10;
	f->at.serial = (uint32_t)(f->at.slot / 2 + 7);
	memset(f->at.hash.bytes, (int)(f->at.slot & 0xff), HASH_LEN);
	f->at.digest.lane[3] = f->at.slot;
	store_submit(
	    f->store, &f->at, (struct blob){ f->at.hash.bytes, HASH_LEN }, &transaction, 1);
}

/* Submit a slot that changes one name from `before` to `after`. */
static void
change(struct fixture *f, struct blob owner, struct blob before, struct blob after)
{
	struct name_change change = { .owner = owner };

	rrsets_diff(&f->arena, before, after, &change.removed, &change.added);
	submit(f, &change, 1);
}

static void
expect(struct fixture *f, struct blob owner, struct blob want)
{
	struct node node;

	assert_int_equal(store_get(f->store, owner, &f->arena, &node), OK);
	assert_int_equal(node.rrsets.len, want.len);
	if (want.len > 0)
		assert_memory_equal(node.rrsets.data, want.data, want.len);
}

static const struct blob nothing = { 0 };

static enum status
ignore_node(void *arg, struct blob owner, const struct node *node)
{
	(void)arg;
	(void)owner;
	(void)node;
	return OK;
}

static void
expect_unreadable(struct fixture *f, struct blob owner, uint16_t type)
{
	const struct record record = { .type = type, .rdata = blob_of_text("\1?!") };
	struct node garbage = { 0 };
	struct node node = { 0 };

	assert_int_equal(rrsets_build(&f->arena, &garbage.rrsets, &record, 1), OK);
	assert_non_null(semantic_check(owner, &node, &garbage));
	change(f, owner, nothing, garbage.rrsets);
	assert_int_equal(store_get(f->store, owner, &f->arena, &node), ERR_UNREADABLE);
	store_wait(f->store, f->at.slot);
	assert_int_equal(
	    store_walk(f->store, owner, ignore_node, NULL, &f->reason), ERR_UNREADABLE);
	assert_int_equal(store_walk(f->store, nothing, ignore_node, NULL, &f->reason), OK);
	change(f, owner, garbage.rrsets, nothing);
	expect(f, owner, nothing);
}

/* Rule: a new store is empty, at slot 0, and only its owner can read it. */
TEST(store_open__new__empty, FIXTURE)
{
	struct stat st;

	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 0);
	expect(f, name(f, NULL, 1), nothing);
	expect(f, nothing, nothing);
	assert_int_equal(stat(f->path, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0700);
}

/* Rule: no registrar accepts a private record that is malformed or of an unknown type. If one is
 * stored anyway, reading it is an error, but the store can still be copied. */
TEST(store_get__undecodable_record__unreadable, FIXTURE)
{
	const struct blob subtrees[] = { order_subtree, order_index_subtree, order_details_subtree,
		order_pending_subtree, order_declined_subtree, contact_log_subtree, aging_subtree };

	assert_int_equal(open_it(f), OK);
	for (uint16_t type = TYPE_PRIVATE_FIRST; type <= TYPE_LAST_RELEASE + 1; type++) {
		if (type != TYPE_ORDER_RECORD && type != TYPE_ORDER_NUMBERS &&
		    type != TYPE_WRAPPED_KEY)
			expect_unreadable(f, name(f, "_registry", 1), type);
	}
	for (size_t i = 0; i < sizeof subtrees / sizeof *subtrees; i++) {
		const struct owner owner = order_owner(subtrees[i], &(struct action){ { 1 } });
		expect_unreadable(f, owner_blob(&owner), TYPE_ORDER_RECORD);
	}
	expect_unreadable(f, order_book_owner, TYPE_ORDER_RECORD);
	assert_false(store_is_invalid(f->store));
}

/* Rule: a node is read as it is after the last submitted slot: at once, when
 * it was written, and after the next start. */
TEST(store_get__pending_written_reopened__same, FIXTURE)
{
	struct blob owner = name(f, "a", 1);
	struct blob v1 = txt(f, 1, 20);
	struct blob v2 = txt(f, 2, 200);

	assert_int_equal(open_it(f), OK);
	change(f, owner, nothing, v1);
	expect(f, owner, v1);
	change(f, owner, v1, v2);
	expect(f, owner, v2);
	store_wait(f->store, 2);
	expect(f, owner, v2);
	assert_int_equal(store_position(f->store).slot, 2);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 2);
	assert_int_equal(f->at.time_ms, 20);
	assert_int_equal(f->at.serial, 8);
	assert_int_equal(f->at.hash.bytes[31], 2);
	assert_int_equal(f->at.digest.lane[3], 2);
	expect(f, owner, v2);
	change(f, owner, v2, nothing);
	expect(f, owner, nothing);
	store_wait(f->store, 3);
	expect(f, owner, nothing);
}

/* Rule: the same while the writer is busy. */
TEST(store_get__while_writing__never_behind, FIXTURE)
{
	struct blob values[4];
	struct blob owners[40];

	SLOW_TEST();
	f->config.lag_max = 2000; /* so that it writes all the time */
	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 4; i++)
		values[i] = txt(f, i, 40 + i);
	for (unsigned i = 0; i < 40; i++) {
		owners[i] = name(f, NULL, i);
		change(f, owners[i], nothing, values[0]);
	}
	for (unsigned i = 0; i < 20000; i++) {
		unsigned k = i * 7 % 40;
		unsigned turn = i / 40;
		change(f, owners[k], values[turn % 4], values[(turn + 1) % 4]);
		expect(f, owners[k], values[(turn + 1) % 4]);
		unsigned other = (k + 7) % 40;
		expect(f, owners[other], values[(turn + (i % 40 == 39 ? 1 : 0)) % 4]);
	}
}

/* Expect that a reader returns what store_get returns. */
static void
expect_read(struct fixture *f, struct store_reader *reader, struct blob owner, struct blob value)
{
	struct node node = { .rrsets = owner };

	assert_int_equal(store_read(reader, owner, &f->arena, &node), OK);
	assert_int_equal(node.rrsets.len, value.len);
	if (value.len > 0)
		assert_memory_equal(node.rrsets.data, value.data, value.len);
}

/* Rule: a reader returns what store_get returns, in any order, also for long
 * nodes and for missing ones. */
TEST(store_read__any_order__as_store_get, FIXTURE)
{
	enum { MANY = 60 };
	struct store_reader *reader = NULL;
	struct blob values[3] = { txt(f, 1, 20), txt(f, 2, 250), txt(f, 3, 100) };
	struct blob owners[MANY];

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < MANY; i++) {
		owners[i] = name(f, NULL, i);
		if (i % 7 != 6)
			change(f, owners[i], nothing, values[i % 3]);
	}
	store_wait(f->store, MANY - MANY / 7);
	for (unsigned step = 1; step < MANY; step += 2) {
		assert_int_equal(store_read_begin(&reader, f->store), OK);
		for (unsigned n = 0, i = 0; n < MANY; n++) {
			expect_read(f, reader, owners[i], i % 7 == 6 ? nothing : values[i % 3]);
			i = (i + step) % MANY;
		}
		store_read_end(reader);
	}
}

/* Rule: a reader sees slots that are submitted while it makes the writer
 * wait. */
TEST(store_read__submitted_meanwhile__seen, FIXTURE)
{
	struct store_reader *reader = NULL;
	struct blob owner = name(f, NULL, 1);
	struct blob v1 = txt(f, 1, 20);
	struct blob v2 = txt(f, 2, 20);

	assert_int_equal(open_it(f), OK);
	change(f, owner, nothing, v1);
	assert_int_equal(store_read_begin(&reader, f->store), OK);
	expect_read(f, reader, owner, v1);
	change(f, owner, v1, v2);
	expect_read(f, reader, owner, v2);
	change(f, owner, v2, nothing);
	expect_read(f, reader, owner, nothing);
	store_read_end(reader);
	store_wait(f->store, 3);
	expect(f, owner, nothing);
}

/* Rule: several changes of one name are applied in order. */
TEST(store_submit__several_transactions__in_order, FIXTURE)
{
	struct blob owner = name(f, NULL, 1);
	struct blob v1 = txt(f, 1, 20);
	struct blob v2 = txt(f, 2, 20);
	struct name_change changes[2] = {
		{ .owner = owner, .added = v1 },
		{ .owner = owner, .removed = v1, .added = v2 },
	};
	struct node node;

	assert_int_equal(open_it(f), OK);
	submit(f, changes, 1);
	assert_int_equal(store_get(f->store, owner, &f->arena, &node), OK);
	assert_true(blob_equal(node.rrsets, v1));
	submit(f, changes + 1, 1);
	assert_int_equal(store_get(f->store, owner, &f->arena, &node), OK);
	assert_true(blob_equal(node.rrsets, v2));
	store_wait(f->store, 2);
	assert_int_equal(store_get(f->store, owner, &f->arena, &node), OK);
	assert_memory_equal(node.rrsets.data, v2.data, v2.len);
	/* an empty slot moves the position all the same */
	submit(f, NULL, 0);
	store_wait(f->store, 3);
}

/* Rule: the apex, whose owner is empty, can be stored. */
TEST(store_get__apex__kept, FIXTURE)
{
	struct blob v1 = txt(f, 1, 20);

	assert_int_equal(open_it(f), OK);
	change(f, nothing, nothing, v1);
	store_wait(f->store, 1);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	expect(f, nothing, v1);
}

/* Rule: a node of the greatest length can be stored. */
TEST(store_get__large_node__whole, FIXTURE)
{
	struct record records[RRSET_RECORDS_MAX * 20];
	struct blob owner = name(f, NULL, 1);
	struct blob large;
	size_t n = sizeof records / sizeof records[0];

	for (size_t i = 0; i < n; i++) {
		uint8_t *rdata = arena_alloc(&f->arena, 256);
		rdata[0] = 255;
		memcpy(rdata + 1, &i, sizeof i);
		records[i] = (struct record){ .type = (uint16_t)(65280 + i / RRSET_RECORDS_MAX),
			.ttl = 300,
			.rdata = { rdata, 256 } };
	}
	assert_int_equal(rrsets_build(&f->arena, &large, records, n), OK);
	assert_true(large.len > 500000);
	assert_int_equal(open_it(f), OK);
	change(f, owner, nothing, large);
	expect(f, owner, large);
	store_wait(f->store, 1);
	expect(f, owner, large);
}

/* Checks the nodes of a walk: their number, order and records. */
struct seen {
	struct fixture *f;
	unsigned count;
	unsigned stop_at;
	struct owner last;
};

static enum status
see(void *arg, struct blob owner, const struct node *node)
{
	struct seen *seen = arg;

	if (seen->count > 0)
		assert_true(owner_compare(owner_blob(&seen->last), owner) < 0);
	owner_set(&seen->last, owner);
	assert_true(node->rrsets.len > 0);
	seen->count++;
	return seen->count == seen->stop_at ? ERR_CLOSED : OK;
}

/* Rule: all nodes at or below a name, in owner order, over many bulk reads,
 * one of them longer than a bulk read. */
TEST(store_walk__tops__exactly_those_below, FIXTURE)
{
	struct owner subtree = { 0 };
	struct seen seen = { .f = f };

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 9000; i++)
		change(f,
		    name(f,
			i % 3 == 0     ? "a" :
			    i % 3 == 1 ? "b" :
					 "bb",
			i),
		    nothing, txt(f, i, 256));
	store_wait(f->store, f->at.slot);
	assert_int_equal(store_walk(f->store, nothing, see, &seen, &f->reason), OK);
	assert_int_equal(seen.count, 9000);
	assert_int_equal(owner_push(&subtree, "b", 1), OK);
	seen = (struct seen){ .f = f };
	assert_int_equal(store_walk(f->store, owner_blob(&subtree), see, &seen, &f->reason), OK);
	assert_int_equal(seen.count, 3000);
	assert_int_equal(owner_push(&subtree, "n1", 2), OK);
	seen = (struct seen){ .f = f };
	assert_int_equal(store_walk(f->store, owner_blob(&subtree), see, &seen, &f->reason), OK);
	assert_int_equal(seen.count, 1);
	seen = (struct seen){ .f = f, .stop_at = 5 };
	assert_int_equal(store_walk(f->store, nothing, see, &seen, &f->reason), ERR_CLOSED);
	assert_int_equal(seen.count, 5);
}

/* Rule: names with changes that wait can be listed. That list and a later
 * walk have every name. */
TEST(store_pending_below__written_meanwhile__none_missed, FIXTURE)
{
	enum { ROUNDS = 500 };
	struct owner subtree = { 0 };

	f->config.lag_max = 2000; /* so that it writes all the time */
	assert_int_equal(open_it(f), OK);
	assert_int_equal(owner_push(&subtree, "b", 1), OK);
	for (unsigned round = 1; round <= ROUNDS; round++) {
		struct seen seen = { .f = f };
		struct blob *waiting = NULL;
		change(f, name(f, "a", round), nothing, txt(f, round, 20));
		change(f, name(f, "b", round), nothing, txt(f, round, 20));
		size_t n = store_pending_below(f->store, owner_blob(&subtree), &f->arena, &waiting);
		for (size_t i = 0; i < n; i++)
			assert_true(owner_is_at_or_below(waiting[i], owner_blob(&subtree)));
		assert_int_equal(
		    store_walk(f->store, owner_blob(&subtree), see, &seen, &f->reason), OK);
		assert_in_range(seen.count, round - n, round);
	}
	store_wait(f->store, f->at.slot);
	struct blob *none = NULL;
	assert_int_equal(store_pending_below(f->store, owner_blob(&subtree), &f->arena, &none), 0);
}

/* Rule: slots are found by time and serial, whether written or waiting. */
static void
expect_indices(struct fixture *f, uint64_t last)
{
	uint64_t slot = 0;

	assert_true(store_slot_at(f->store, 0, &slot));
	assert_int_equal(slot, 1);
	assert_true(store_slot_at(f->store, 10, &slot));
	assert_int_equal(slot, 1);
	assert_true(store_slot_at(f->store, 11, &slot));
	assert_int_equal(slot, 2);
	assert_true(store_slot_at(f->store, last * 10, &slot));
	assert_int_equal(slot, last);
	assert_false(store_slot_at(f->store, last * 10 + 1, &slot));
	/* serial 7 at slot 1, 8 at slots 2 and 3, 9 at slots 4 and 5 */
	assert_true(store_slot_of_serial(f->store, 7, &slot));
	assert_int_equal(slot, 1);
	assert_true(store_slot_of_serial(f->store, 8, &slot));
	assert_int_equal(slot, 2);
	assert_true(store_slot_of_serial(f->store, 9, &slot));
	assert_int_equal(slot, 4);
	assert_false(store_slot_of_serial(f->store, 6, &slot));
	assert_false(store_slot_of_serial(f->store, 1000, &slot));
}

TEST(store_slot_at__pending_and_written__found, FIXTURE)
{
	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 5; i++) {
		change(f, name(f, NULL, i), nothing, txt(f, i, 20));
	}
	expect_indices(f, 5);
	store_wait(f->store, 5);
	expect_indices(f, 5);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	expect_indices(f, 5);
}

/* Rule: slots from the future count as decided when the time went back. */
TEST(store_slot_at__time_went_back__slots_in_order, FIXTURE)
{
	uint64_t slot = 0;

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 5; i++)
		change(f, name(f, NULL, i), nothing, txt(f, i, 20));
	f->at.slot++;
	f->at.time_ms = 25;
	store_submit(f->store, &f->at, (struct blob){ .len = 0 }, NULL, 0);
	store_wait(f->store, 6);
	assert_true(store_slot_at(f->store, 21, &slot));
	assert_int_equal(slot, 3);
	assert_false(store_slot_at(f->store, 26, &slot));
}

/* Rule: a full queue makes store_submit wait, and nothing is lost. */
TEST(store_submit__more_than_lag__waits, FIXTURE)
{
	f->config.lag_max = 2000;
	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 2000; i++)
		change(f, name(f, NULL, i), nothing, txt(f, i, 200));
	store_wait(f->store, 2000);
	for (unsigned i = 0; i < 2000; i += 99)
		expect(f, name(f, NULL, i), txt(f, i, 200));
}

/* Rule: the writer lets changes gather until somebody waits for a slot; then it
 * writes all of them. */
TEST(store_submit__few_changes__gather_until_waited_for, FIXTURE)
{
	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 100; i++)
		change(f, name(f, NULL, i), nothing, txt(f, i, 20));
	assert_true(store_pending_len(f->store) > 0);
	store_wait(f->store, 1);
	assert_int_equal(store_position(f->store).slot, 100);
	assert_int_equal(store_pending_len(f->store), 0);
}

/* Add BATCH_DENSE numbers of 8 digits, `step` apart, in slots of `n` each. */
static void
add_numbers(struct fixture *f, unsigned first, unsigned step, size_t n)
{
	struct name_change *changes = arena_alloc(&f->arena, BATCH_DENSE * sizeof *changes);

	for (unsigned i = 0; i < BATCH_DENSE; i++) {
		struct owner owner = { 0 };
		char digits[16];
		snprintf(digits, sizeof digits, "%08u", first + i * step);
		for (const char *c = digits; *c != '\0'; c++)
			assert_int_equal(owner_push(&owner, c, 1), OK);
		changes[i] = (struct name_change){
			.owner = { arena_copy(&f->arena, owner.bytes, owner.len), owner.len },
			.added = txt(f, i, 20),
		};
	}
	for (size_t i = 0; i < BATCH_DENSE; i += n)
		submit(f, changes + i, n);
}

/* Rule: few neighbors in bulk transactions make a batch, and no more may wait.
 * Scattered names and small transactions gather for longer. */
TEST(store_has_bulk_pending__dense__after_a_small_batch, FIXTURE)
{
	struct store_position unused;

	assert_int_equal(open_it(f), OK);
	writer_pause(f->store, &unused);
	add_numbers(f, 10000000, 100, TRANSACTION_BULK);
	add_numbers(f, 20000000, 1, TRANSACTION_BULK / 2);
	const bool is_early =
	    store_has_bulk_pending(f->store) || batch_is_large(f->store, f->store->filling);
	add_numbers(f, 30000000, 1, TRANSACTION_BULK);
	const bool is_due = store_has_bulk_pending(f->store) &&
	    batch_is_large(f->store, f->store->filling) && !store_is_behind(f->store);
	writer_resume(f->store);
	assert_false(is_early);
	assert_true(is_due);
	store_wait(f->store, f->at.slot);
	assert_false(store_has_bulk_pending(f->store));
}

/* Rule: a checkpoint follows a batch of dense transactions, so that recovery
 * need not read its log. */
TEST(store_submit__dense__checkpoint_follows, FIXTURE)
{
	DB_LOG_STAT *log;

	assert_int_equal(open_it(f), OK);
	add_numbers(f, 10000000, 1, TRANSACTION_BULK);
	store_wait(f->store, f->at.slot);
	change(f, name(f, NULL, 1), nothing, txt(f, 1, 20));
	store_wait(f->store, f->at.slot);
	assert_int_equal(f->store->env->log_stat(f->store->env, &log, 0), 0);
	const size_t len = (size_t)log->st_wc_mbytes << 20 | log->st_wc_bytes;
	free(log);
	assert_true(len < 8 * STORE_PAGE);
}

/* Rule: names that were written make space in the queue before their batch is
 * finished. */
TEST(writer_write__some_names__wait_no_more, FIXTURE)
{
	enum { MANY = 1000 };
	struct batch *batch = batch_create();

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < MANY; i++) {
		const struct name_change change = { .owner = name(f, NULL, i),
			.added = txt(f, i, 20) };
		const struct transaction transaction = { .changes = &change, .n_changes = 1 };
		batch_add(batch, &transaction, 0);
	}
	assert_true(batch->len > MANY);
	assert_int_equal(writer_write(f->store, batch), 0);
	assert_true(batch->len < PUTS_AT_ONCE); /* what rounding leaves */
	batch_destroy(batch);
}

/* --- corrupt files, and files of others */

static void
put_file(const char *directory, const char *file, const char *text)
{
	char path[COMMAND_CAP];

	snprintf(path, sizeof path, "%s/%s", directory, file);
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
	assert_true(fd >= 0);
	assert_int_equal(write(fd, text, strlen(text)), (ssize_t)strlen(text));
	close(fd);
}

static unsigned
count_files(const char *directory)
{
	unsigned n = 0;
	DIR *dir = opendir(directory);

	assert_non_null(dir);
	for (struct dirent *e = readdir(dir); e != NULL; e = readdir(dir))
		n += e->d_name[0] != '.';
	closedir(dir);
	return n;
}

/* Rule: a directory with files of another program is not changed. */
TEST(store_open__foreign_directory__untouched, FIXTURE)
{
	assert_int_equal(mkdir(f->path, 0755), 0);
	put_file(f->path, "letters.txt", "dear all");
	assert_int_equal(open_it(f), ERR_NOT_OURS);
	assert_non_null(strstr(f->reason.text, "letters.txt"));
	assert_int_equal(count_files(f->path), 1);
	put_file(f->path, "FORMAT", "some other program\n");
	assert_int_equal(open_it(f), ERR_NOT_OURS);
	assert_int_equal(count_files(f->path), 2);
	put_file(f->path, "FORMAT", "e164d store x\n");
	assert_int_equal(open_it(f), ERR_CORRUPT);
	assert_int_equal(count_files(f->path), 2);
}

/* Rule: a store of another format stays as it is unless it can be rebuilt. */
TEST(store_open__other_format_and_no_source__untouched, FIXTURE)
{
	assert_int_equal(mkdir(f->path, 0700), 0);
	put_file(f->path, "FORMAT", "e164d store 99\n");
	put_file(f->path, "CLOSED", "");
	is_removal_refused = true;
	for (int i = 0; i < 2; i++) {
		assert_int_equal(open_it(f), ERR_STATE_LOST);
		assert_non_null(strstr(f->reason.text, "format 99"));
	}
	is_removal_refused = false;
	assert_int_equal(count_files(f->path), 2);
}

TEST(store_open__no_directory__io, FIXTURE)
{
	f->config.directory = "/nonexistent/a/store";
	assert_int_equal(open_it(f), ERR_IO);
	assert_non_null(strstr(f->reason.text, "/nonexistent/a/store"));
	f->config.directory = "/dev/null";
	assert_int_equal(open_it(f), ERR_IO);
}

TEST(store_open__in_use__locked, FIXTURE)
{
	struct store *other = NULL;

	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_open(&other, &f->config, &f->reason), ERR_LOCKED);
	assert_non_null(strstr(f->reason.text, "in use"));
	close_it(f);
	assert_int_equal(open_it(f), OK);
}

/* Rule: a corrupt page is found without ending the process, also if the cache
 * has a good copy, and the next opening begins again. */
TEST(store_open__corrupt_page__told, FIXTURE)
{
	char path[COMMAND_CAP];
	struct seen seen = { .f = f };

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 500; i++)
		change(f, name(f, NULL, i), nothing, txt(f, i, 200));
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_walk(f->store, nothing, see, &seen, &f->reason), OK);
	assert_int_equal(store_verify(f->store, NULL, NULL, &f->reason), OK);
	snprintf(path, sizeof path, "%s/records.db", f->path);
	int fd = open(path, O_WRONLY);
	assert_int_equal(pwrite(fd, "damage", 6, 8192L * 3 + 4000), 6);
	close(fd);
	assert_int_equal(store_verify(f->store, NULL, NULL, &f->reason), ERR_CORRUPT);
	assert_non_null(strstr(f->reason.text, "offset 24576"));
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 0);
}

/* Rule: a log that ends too early is found by the opening, not by a later
 * write. */
TEST(store_open__short_log__begins_again, FIXTURE)
{
	char command[COMMAND_CAP];

	for (unsigned i = 0; i < 2; i++) {
		assert_int_equal(open_it(f), OK);
		change(f, name(f, NULL, i), nothing, txt(f, i, 200));
		close_it(f);
		snprintf(command, sizeof command,
		    i == 0 ? "cd %s && cp log.* older" : "cd %s && mv older log.*", f->path);
		assert_int_equal(system(command), 0);
	}
#ifdef __SANITIZE_ADDRESS__
	__lsan_disable(); /* Berkeley DB does not free a failed environment */
#endif
	assert_int_equal(open_it(f), OK);
#ifdef __SANITIZE_ADDRESS__
	__lsan_enable();
#endif
	assert_int_equal(f->at.slot, 0);
}

/* Make a store with 200 names, and close it. */
static void
fill(struct fixture *f)
{
	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < 200; i++)
		change(f, name(f, NULL, i), nothing, txt(f, i, 200));
	close_it(f);
}

static void
move_file(const struct fixture *f, const char *from, const char *to)
{
	char a[COMMAND_CAP];
	char b[COMMAND_CAP];

	snprintf(a, sizeof a, "%s/%s", f->path, from);
	snprintf(b, sizeof b, "%s/%s", f->path, to);
	assert_int_equal(rename(a, b), 0);
}

/* Rule: if one database is missing, the whole store is emptied. */
TEST(store_open__database_missing__begins_again, FIXTURE)
{
	static const char *const names[] = { "records.db", "meta.db", "time.db", "serial.db" };

	for (unsigned i = 0; i < sizeof names / sizeof names[0]; i++) {
		f->at = (struct store_position){ 0 };
		fill(f);
		move_file(f, names[i], "away");
		assert_int_equal(open_it(f), OK);
		assert_int_equal(f->at.slot, 0);
		assert_int_equal(n_removals, i + 1);
		close_it(f);
	}
}

/* Rule: nothing is removed if the journal does not have it. */
TEST(store_open__removal_refused__untouched, FIXTURE)
{
	fill(f);
	move_file(f, "records.db", "away");
	is_removal_refused = true;
	assert_int_equal(open_it(f), ERR_STATE_LOST);
	assert_non_null(strstr(f->reason.text, "nothing else"));
	move_file(f, "away", "records.db");
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 200);
	put_file(f->path, "BROKEN", "");
	close_it(f);
	assert_int_equal(open_it(f), ERR_STATE_LOST);
	is_removal_refused = false;
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 0);
}

/* Rule: an intact file from an older backup is not used with the others. */
TEST(store_load__older_records__corrupt, FIXTURE)
{
	char command[COMMAND_CAP];
	struct seen seen = { .f = f };

	fill(f);
	snprintf(command, sizeof command, "cp %s/records.db %s/old", f->path, f->dir.path);
	assert_int_equal(system(command), 0);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_load(f->store, see, &seen, &f->reason), OK);
	assert_int_equal(seen.count, 200);
	change(f, name(f, NULL, 7), txt(f, 7, 200), txt(f, 8, 200));
	close_it(f);
	snprintf(command, sizeof command, "cp %s/old %s/records.db", f->dir.path, f->path);
	assert_int_equal(system(command), 0);
	assert_int_equal(open_it(f), OK);
	seen.count = 0;
	assert_int_equal(store_load(f->store, see, &seen, &f->reason), ERR_CORRUPT);
	assert_non_null(strstr(f->reason.text, "records.db"));
	close_it(f);
	/* and so it begins again */
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 0);
}

/* Rule: neighboring names can be added, changed and removed in one batch. */
TEST(store_submit__come_and_go_together__what_is_left, FIXTURE)
{
	enum { MANY = 900, BATCHES = 20, CHANGES = 400 };
	struct seen seen = { .f = f };
	struct blob now[MANY] = { 0 };
	uint64_t random = 1;
	unsigned left = 0;

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < BATCHES * CHANGES; i++) {
		random = random * 6364136223846793005u + 1442695040888963407u;
		unsigned k = (unsigned)(random >> 33) % MANY;
		bool goes = now[k].len > 0 && random >> 62 < 2;
		struct blob after = goes ? nothing : txt(f, i, 20 + (random >> 40) % 200);
		change(f, name(f, NULL, k), now[k], after);
		now[k] = after;
		if (i % CHANGES == CHANGES - 1)
			store_wait(f->store, f->at.slot);
	}
	for (unsigned k = 0; k < MANY; k++) {
		expect(f, name(f, NULL, k), now[k]);
		left += now[k].len > 0;
	}
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_load(f->store, see, &seen, &f->reason), OK);
	assert_int_equal(seen.count, left);
}

/* Open the store, call store_is_complete, and close it. */
static bool
is_complete(struct fixture *f)
{
	assert_int_equal(open_it(f), OK);
	bool result = store_is_complete(f->store);
	close_it(f);
	return result;
}

enum { MANY = 8000, CHANGING = 16, STRIDE = MANY / CHANGING };

/* Change a store while it is read: before and behind the name that was read
 * last. */
struct changing {
	struct fixture *f;
	unsigned n; /* names that came */
};

static enum status
change_another(void *arg, struct blob owner, const struct node *node)
{
	struct changing *changing = arg;
	struct fixture *f = changing->f;
	char subtree[16];

	(void)owner;
	(void)node;
	snprintf(subtree, sizeof subtree, "n%u", changing->n * 7919 % MANY);
	if (changing->n++ % CHANGING != 0)
		return OK;
	change(f, name(f, subtree, changing->n), nothing, txt(f, 1, 90));
	store_wait(f->store, f->at.slot);
	return OK;
}

/* E11: store_load notices whether a store is complete, also while it is
 * written. */
TEST(store_load__while_it_is_written__adds_up, FIXTURE)
{
	struct changing changing = { .f = f };
	char command[COMMAND_CAP];

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < MANY; i++)
		change(f, name(f, NULL, i), nothing, txt(f, i, 250));
	close_it(f);
	snprintf(command, sizeof command, "cp %s/records.db %s/old", f->path, f->dir.path);
	assert_int_equal(system(command), 0);
	assert_int_equal(open_it(f), OK);
	change(f, name(f, NULL, MANY), nothing, txt(f, 1, 200));
	assert_int_equal(store_load(f->store, change_another, &changing, &f->reason), OK);
	close_it(f);
	assert_true(is_complete(f));
	snprintf(command, sizeof command, "cp %s/old %s/records.db", f->dir.path, f->path);
	assert_int_equal(system(command), 0);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_load(f->store, change_another, &changing, &f->reason), ERR_CORRUPT);
}

/* Read the whole store, as the engine does before it relies on it. */
static enum status
load(struct fixture *f)
{
	struct seen seen = { .f = f };

	return store_load(f->store, see, &seen, &f->reason);
}

/* E11: a store that was read and closed is known to be complete, until somebody
 * touches a file. */
TEST(store_is_complete__closed_by_who_knew__until_touched, FIXTURE)
{
	static const char *const names[] = { "records.db", "meta.db" };
	char command[COMMAND_CAP];

	fill(f);
	assert_false(is_complete(f));
	assert_int_equal(open_it(f), OK);
	assert_int_equal(load(f), OK);
	assert_true(store_is_complete(f->store));
	change(f, name(f, NULL, 7), txt(f, 7, 200), txt(f, 8, 200));
	close_it(f);
	for (unsigned i = 0; i < sizeof names / sizeof names[0]; i++) {
		assert_true(is_complete(f));
		assert_true(is_complete(f));
		/* another file, even with the same bytes */
		snprintf(command, sizeof command,
		    "cd %s && cp %s new && "
		    "mv new %s",
		    f->path, names[i], names[i]);
		assert_int_equal(system(command), 0);
		assert_false(is_complete(f));
		assert_false(is_complete(f));
		assert_int_equal(open_it(f), OK);
		assert_int_equal(load(f), OK);
		close_it(f);
	}
}

/* Let a process open the store, write to it, and end without closing it.
 * @param last what it does last. */
static void
die_with_store(struct fixture *f, void (*last)(struct fixture *f))
{
	int wait_status = 0;

	pid_t pid = fork();
	if (pid == 0) {
		if (open_it(f) != OK)
			_exit(1);
		last(f);
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_int_equal(wait_status, 0);
}

static void
do_nothing(struct fixture *f)
{
	(void)f;
}

static bool
never_end(void *arg)
{
	(void)arg;
	return false;
}

/* Read the store, and then write all its pages. */
static void
load_and_write(struct fixture *f)
{
	char path[COMMAND_CAP];
	const struct timespec long_ago[2] = { { .tv_sec = 1 }, { .tv_sec = 1 } };

	snprintf(path, sizeof path, "%s/RUNNING", f->path);
	if (load(f) != OK || utimensat(AT_FDCWD, path, long_ago, 0) != 0 ||
	    store_secure_erase(f->store, never_end, NULL, &f->reason) != OK)
		_exit(1);
}

/* E11: a process that knew the store to be complete leaves it so when it is
 * killed, also after its own writes. Another one does not. */
TEST(store_is_complete__killed__as_the_process_knew, FIXTURE)
{
	fill(f);
	die_with_store(f, do_nothing);
	assert_false(is_complete(f));
	die_with_store(f, load_and_write);
	die_with_store(f, do_nothing);
	assert_true(is_complete(f));
}

/* E11: that ends with the run of the system, and when somebody else touches a
 * database. */
TEST(store_is_complete__killed_then_touched_or_booted__not, FIXTURE)
{
	static const char *const events[] = {
		"sed -i 's/[-0-9a-f]*$/another-boot/' RUNNING",
		"cp records.db new && mv new records.db && touch RUNNING",
		"cp meta.db new && mv new meta.db && touch RUNNING",
		/* the same file, as soon as the clock has moved */
		"until [ records.db -nt RUNNING ]; do touch records.db; done",
		"until [ meta.db -nt RUNNING ]; do touch meta.db; done", "touch BROKEN",
		"ln -s . BROKEN", /* cannot be written, like a file that root has created */
	};
	char command[COMMAND_CAP];

	fill(f);
	for (size_t i = 0; i < sizeof events / sizeof events[0]; i++) {
		die_with_store(f, load_and_write);
		snprintf(command, sizeof command, "cd %s && %s", f->path, events[i]);
		assert_int_equal(system(command), 0);
		assert_false(is_complete(f));
	}
}

/* One write goes on while another one begins and ends. */
static void
stay_in_write(struct fixture *f)
{
	load_and_write(f);
	running_marker_begin_write(STORE_PAGE);
	running_marker_begin_write(STORE_PAGE);
	running_marker_end_write(STORE_PAGE, true);
}

static void
write_a_part(struct fixture *f)
{
	load_and_write(f);
	running_marker_begin_write(STORE_PAGE);
	running_marker_end_write(STORE_PAGE, false);
	running_marker_begin_write(STORE_PAGE);
	running_marker_end_write(STORE_PAGE, true);
}

/* E11: a process that is killed during a write can leave half a page. */
TEST(store_is_complete__killed_in_a_write__not, FIXTURE)
{
	fill(f);
	die_with_store(f, stay_in_write);
	assert_false(is_complete(f));
	die_with_store(f, write_a_part);
	assert_false(is_complete(f));
}

static void
stay_in_log_write(struct fixture *f)
{
	load_and_write(f);
	running_marker_begin_write(STORE_LOG_BUFFER);
}

/* E11: half a write to the log damages no page. */
TEST(store_is_complete__killed_in_a_write_to_the_log__still, FIXTURE)
{
	fill(f);
	die_with_store(f, stay_in_log_write);
	assert_true(is_complete(f));
}

/* Rule: after a failed write the store is emptied, and the journal fills it
 * again. */
TEST(store_open__write_failed_before__begins_again, FIXTURE)
{
	const struct rlimit small = { 1 << 20, 1 << 20 };
	struct seen seen = { .f = f };
	int wait_status = 0;
	pid_t pid = fork();

	if (pid == 0) {
		fclose(stderr);
		signal(SIGXFSZ, SIG_IGN);
		if (setrlimit(RLIMIT_FSIZE, &small) != 0 || open_it(f) != OK)
			_exit(1);
		for (unsigned i = 0; i < 20000; i++)
			change(f, name(f, NULL, i), nothing, txt(f, i, 200));
		store_wait(f->store, 20000);
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_true(WIFEXITED(wait_status));
	assert_int_equal(WEXITSTATUS(wait_status), 9);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 0);
	assert_int_equal(store_walk(f->store, nothing, see, &seen, &f->reason), OK);
	assert_int_equal(seen.count, 0);
	change(f, name(f, NULL, 1), nothing, txt(f, 1, 20));
	close_it(f);
	/* once only */
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 1);
}

/* Rule: a change that does not fit the stored records ends the process. */
TEST(store_submit__does_not_fit__fatal, FIXTURE)
{
	int wait_status = 0;
	pid_t pid = fork();

	if (pid == 0) {
		fclose(stderr);
		if (open_it(f) != OK)
			_exit(1);
		change(f, name(f, NULL, 1), txt(f, 1, 20), nothing);
		store_wait(f->store, 1);
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &wait_status, 0), pid);
	assert_true(WIFEXITED(wait_status));
	assert_int_equal(WEXITSTATUS(wait_status), 9);
}

/* --- crashes */

/* Submit slot s: name s % NAMES gets the number s instead of s - NAMES. */
static void
submit_next(struct fixture *f)
{
	uint64_t slot = f->at.slot + 1;
	struct blob before = nothing;

	if (slot > NAMES)
		before = txt(f, slot - NAMES, 20 + slot % 97);
	change(f, name(f, NULL, (unsigned)(slot % NAMES)), before,
	    txt(f, slot, 20 + (slot + NAMES) % 97));
}

static void
run_until_killed(struct fixture *f, int progress)
{
	if (open_it(f) != OK)
		_exit(1);
	for (;;) {
		submit_next(f);
		arena_reset(&f->arena);
		if (f->at.slot % 16 == 0 && write(progress, "x", 1) != 1)
			_exit(1);
	}
}

struct checked {
	struct fixture *f;
	unsigned count;
};

/* Expect at each name the last applied slot that changed it. */
static enum status
check_node(void *arg, struct blob owner, const struct node *node)
{
	struct checked *checked = arg;
	struct fixture *f = checked->f;
	char text[8] = "";

	memcpy(text, owner.data + 2, owner.len - 2);
	unsigned number = (unsigned)strtoul(text, NULL, 10);
	uint64_t slot = f->at.slot - (f->at.slot + NAMES - number) % NAMES;
	struct blob want = txt(f, slot, 20 + (slot + NAMES) % 97);
	assert_int_equal(node->rrsets.len, want.len);
	assert_memory_equal(node->rrsets.data, want.data, want.len);
	checked->count++;
	return OK;
}

/* E2: after kill -9 at any moment, position, records, changesets and indices
 * are of one slot. */
TEST(store_open__killed_anywhere__consistent, FIXTURE)
{
	uint64_t before = 0;
	unsigned seed = 99;

	SLOW_TEST();
	f->config.lag_max = 20000;
	for (unsigned round = 0; round < 40; round++) {
		int ends[2];
		char byte;
		assert_int_equal(pipe(ends), 0);
		pid_t pid = fork();
		if (pid == 0) {
			close(ends[0]);
			run_until_killed(f, ends[1]);
		}
		close(ends[1]);
		seed = seed * 1103515245 + 12345;
		for (unsigned i = 0; i < (seed >> 16) % 60; i++)
			assert_int_equal(read(ends[0], &byte, 1), 1);
		kill(pid, SIGKILL);
		assert_int_equal(waitpid(pid, NULL, 0), pid);
		close(ends[0]);
		arena_reset(&f->arena);
		enum status status = open_it(f);
		if (status != OK)
			fail_msg("%s", f->reason.text);
		assert_true(f->at.slot >= before);
		before = f->at.slot;
		assert_int_equal(f->at.digest.lane[3], f->at.slot);
		struct checked checked = { .f = f };
		assert_int_equal(
		    store_walk(f->store, nothing, check_node, &checked, &f->reason), OK);
		assert_int_equal(checked.count, f->at.slot < NAMES ? f->at.slot : NAMES);
		uint64_t slot = 0;
		assert_int_equal(store_slot_at(f->store, f->at.slot * 10, &slot), f->at.slot > 0);
		assert_int_equal(slot, f->at.slot);
		assert_false(store_slot_at(f->store, f->at.slot * 10 + 1, &slot));
		struct blob value;
		for (slot = 1; slot <= f->at.slot; slot++) {
			assert_int_equal(store_changeset(f->store, slot, &f->arena, &value), OK);
			assert_int_equal(value.data[0], slot & 0xff);
		}
		assert_int_equal(store_changeset(f->store, slot, &f->arena, &value), ERR_NOT_FOUND);
		close_it(f);
	}
	assert_true(before > 1000);
}

/* --- a full disk */

static atomic_int n_full; /* so many writes find no space */

static bool
is_full(int fd)
{
	if (fd <= STDERR_FILENO || atomic_load(&n_full) == 0)
		return false;
	atomic_fetch_sub(&n_full, 1);
	errno = ENOSPC;
	return true;
}

static atomic_int n_halved; /* so many pages that extend a file find space for only one half */
static atomic_int n_torn;   /* how often such a half was still there at the next attempt */

/* Return how many bytes of a write fit, as n_halved says. */
static size_t
fitting_len(int fd, size_t len)
{
	static _Thread_local bool is_second_half;
	static _Thread_local bool is_retry;
	struct stat info;

	if (is_second_half) {
		is_second_half = false;
		is_retry = true;
		return 0;
	}
	if ((!is_retry && atomic_load(&n_halved) == 0) || fstat(fd, &info) != 0)
		return len;
	if (is_retry && info.st_size % STORE_PAGE != 0)
		atomic_fetch_add(&n_torn, 1);
	is_retry = false;
	if (len != STORE_PAGE || lseek(fd, 0, SEEK_CUR) < info.st_size ||
	    atomic_load(&n_halved) == 0)
		return len;
	atomic_fetch_sub(&n_halved, 1);
	is_second_half = true;
	return len / 2;
}

/* These are called instead of the functions of the C library, also by Berkeley
 * DB. */
ssize_t
write(int fd, const void *data, size_t len)
{
	const size_t fitting = fitting_len(fd, len);

	if (fitting == 0 && len > 0) {
		errno = ENOSPC;
		return -1;
	}
	return is_full(fd) ? -1 : syscall(SYS_write, fd, data, fitting);
}

ssize_t
pwrite(int fd, const void *data, size_t len, off_t offset)
{
	return is_full(fd) ? -1 : syscall(SYS_pwrite64, fd, data, len, offset);
}

/* Rule: writes wait until there is space, and nothing is lost. */
TEST(store_submit__disk_full__waits_for_space, FIXTURE)
{
	assert_int_equal(open_it(f), OK);
	for (int i = 0; i < 2 * NAMES; i++)
		submit_next(f);
	atomic_store(&n_full, 2);
	store_wait(f->store, f->at.slot);
	assert_int_equal(atomic_load(&n_full), 0);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(f->at.slot, 2 * NAMES);
}

/* Rule: no file ends with half a page while a write waits for space, because the process may end
 * then. The whole page is written later. */
TEST(store_close__space_for_half_a_page__taken_back, FIXTURE)
{
	assert_int_equal(open_it(f), OK);
	for (int i = 0; i < NAMES; i++)
		submit_next(f);
	atomic_store(&n_halved, 2);
	store_wait(f->store, f->at.slot);
	assert_int_equal(f->store->env->memp_sync(f->store->env, NULL), 0);
	assert_int_equal(atomic_exchange(&n_halved, 0), 0);
	assert_int_equal(atomic_load(&n_torn), 0);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	struct checked checked = { .f = f };
	assert_int_equal(store_walk(f->store, nothing, check_node, &checked, &f->reason), OK);
	assert_int_equal(checked.count, NAMES);
}

/* Rule: a process can end although the disk is full. The next one finds a sound
 * store, with some of the slots. */
TEST(store_close__disk_full__valid_afterwards, FIXTURE)
{
	int exit_code = -1;

	SLOW_TEST();
	pid_t child = fork();
	if (child == 0) {
		if (open_it(f) != OK)
			_exit(1);
		for (int i = 0; i < NAMES; i++)
			submit_next(f);
		store_wait(f->store, f->at.slot);
		submit_next(f);
		atomic_store(&n_full, INT_MAX);
		store_close(f->store);
		_exit(42);
	}
	assert_int_equal(waitpid(child, &exit_code, 0), child);
	assert_int_equal(WEXITSTATUS(exit_code), 42);
	assert_int_equal(open_it(f), OK);
	assert_in_range(f->at.slot, NAMES, NAMES + 1);
	struct checked checked = { .f = f };
	assert_int_equal(store_walk(f->store, nothing, check_node, &checked, &f->reason), OK);
	assert_int_equal(checked.count, NAMES);
}

/* --- copies */

/* Receives a snapshot, and changes some names after each piece. */
struct dump {
	struct fixture *f;
	struct store_fill *fill; /* NULL: none */
	uint64_t slot;           /* of the piece */
	unsigned n_pieces;
	unsigned n_names;
	bool is_changing;
	uint64_t now[CHANGING];   /* slots that changed them last */
	uint64_t shown[CHANGING]; /* the same when the piece was read */
};

static void
change_some(struct dump *dump)
{
	struct fixture *f = dump->f;

	for (unsigned i = 0; i < CHANGING; i++) {
		uint64_t slot = f->at.slot + 1;
		change(f, name(f, NULL, i * STRIDE), txt(f, dump->now[i], 250), txt(f, slot, 250));
		dump->now[i] = slot;
	}
	store_wait(f->store, f->at.slot);
}

static enum status
on_piece(void *arg, const struct store_position *at)
{
	struct dump *dump = arg;

	assert_true(at->slot >= dump->slot);
	dump->slot = at->slot;
	dump->n_pieces++;
	memcpy(dump->shown, dump->now, sizeof dump->now);
	if (dump->is_changing)
		change_some(dump);
	return OK;
}

static enum status
on_dumped(void *arg, struct blob owner, const struct node *node)
{
	struct dump *dump = arg;
	uint64_t slot = 0;

	dump->n_names++;
	if (dump->fill != NULL)
		store_fill(dump->fill, owner, node);
	if (!dump->is_changing)
		return OK;
	char digits[16] = "";
	memcpy(digits, owner.data + 2, owner.len - 2);
	unsigned number = (unsigned)atoi(digits);
	/* behind the heads of RRset and record and the length of the text */
	memcpy(&slot, node->rrsets.data + 11, sizeof slot);
	if (number % STRIDE == 0)
		assert_int_equal(slot, dump->shown[number / STRIDE]);
	return OK;
}

/* Rule: all nodes of a piece are of one slot, although changes go on. */
TEST(store_dump__while_it_is_written__pieces_of_one_slot, FIXTURE)
{
	struct dump dump = { .f = f, .is_changing = true };

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < MANY; i++) {
		if (i % STRIDE == 0)
			dump.now[i / STRIDE] = f->at.slot + 1;
		change(f, name(f, NULL, i), nothing, txt(f, f->at.slot + 1, 250));
	}
	store_wait(f->store, f->at.slot);
	assert_int_equal(
	    store_dump(f->store,
		&(struct store_dump){ .piece = on_piece, .each = on_dumped, .arg = &dump },
		&f->reason),
	    OK);
	assert_int_equal(dump.n_names, MANY);
	assert_true(dump.n_pieces >= 3);
	/* and on from any name */
	struct owner after;
	owner_set(&after, name(f, NULL, 0));
	dump.n_names = 0;
	dump.is_changing = false;
	assert_int_equal(
	    store_dump(f->store,
		&(struct store_dump){
		    .after = &after, .piece = on_piece, .each = on_dumped, .arg = &dump },
		&f->reason),
	    OK);
	assert_int_equal(dump.n_names, MANY - 1);
}

/* Rule: a store that was filled from a dump has the same nodes, and takes
 * further slots. */
TEST(store_fill__dump_of_another__same, FIXTURE)
{
	struct fixture other = *f;
	struct dump dump = { .f = f };
	const struct blob v1 = txt(f, 1, 200);
	const struct blob v2 = txt(f, 2, 200);

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < NAMES; i++)
		change(f, name(f, NULL, i), nothing, v1);
	store_wait(f->store, NAMES);
	other.config.directory = temp_dir_file(other.path, &f->dir, "other");
	arena_init(&other.arena);
	assert_int_equal(open_it(&other), OK);
	dump.fill = store_fill_begin(other.store);
	assert_int_equal(
	    store_dump(f->store,
		&(struct store_dump){ .piece = on_piece, .each = on_dumped, .arg = &dump },
		&f->reason),
	    OK);
	store_fill_end(dump.fill, &f->at);
	other.at = f->at;
	change(&other, name(f, NULL, 3), v1, v2);
	store_fill_finish(other.store);
	close_it(&other);
	assert_int_equal(open_it(&other), OK);
	assert_int_equal(other.at.slot, NAMES + 1);
	expect(&other, name(f, NULL, 2), v1);
	expect(&other, name(f, NULL, 3), v2);
	dump.fill = NULL;
	assert_int_equal(store_load(other.store, on_dumped, &dump, &f->reason), OK);
	close_it(&other);
	arena_fini(&other.arena);
}

/* Rule: a store that was only filled in part is emptied. */
TEST(store_fill__not_finished__begins_again, FIXTURE)
{
	const struct blob v1 = txt(f, 1, 200);
	const struct node node = { .rrsets = v1 };

	assert_int_equal(open_it(f), OK);
	struct store_fill *fill = store_fill_begin(f->store);
	store_fill(fill, name(f, NULL, 1), &node);
	f->at.slot = 7;
	store_fill_end(fill, &f->at);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_int_equal(n_removals, 1);
	assert_int_equal(f->at.slot, 0);
	expect(f, name(f, NULL, 1), nothing);
}

/* The records of a number with an lrn=, and a NAPTR record for another. */
static struct blob
ported(struct fixture *f, const char *lrn, const char *routed, uint32_t ttl)
{
	uint8_t text[ATTRIBUTE_RDATA_MAX];
	uint8_t naptr[LRN_RDATA_MAX];
	const struct record records[] = {
		{ TYPE_TXT, 300, blob_of_text("\10ocn=1510") },
		{ TYPE_TXT, 300,
		    { text, attribute_write(text, ATTRIBUTE_LRN, blob_of_text(lrn)) } },
		{ TYPE_NAPTR, ttl,
		    { naptr, lrn_naptr(naptr, blob_of_text(routed), (struct tn){ 0 }) } },
	};
	struct blob out;

	assert_int_equal(rrsets_build(&f->arena, &out, records, 3), OK);
	return out;
}

/* Rule: the store abbreviates a node only if it can compute exactly its
 * records again. */
TEST(value_make__ported_number__abbreviated, FIXTURE)
{
	const char *lrn = "+12012000000";
	const struct node nodes[] = {
		{ .rrsets = ported(f, lrn, lrn, 300) },
		{ .rrsets = ported(f, lrn, lrn, 60) },
		{ .rrsets = ported(f, lrn, "+12012000001", 300) },
		{ .rrsets = ported(f, "x", lrn, 300) },
		{ .rrsets = ported(f, "+123", "+123", 300) }, /* before ocn= */
		{ .rrsets = txt(f, 1, 20) },
	};

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < sizeof nodes / sizeof nodes[0]; i++) {
		assert_int_equal(
		    value_make(&f->store->cipher, name(f, NULL, i), &nodes[i], &f->arena).len,
		    i == 0     ? 22 :
			i == 4 ? 14 :
				 CIPHER_HEADER_LEN + nodes[i].rrsets.len);
		change(f, name(f, NULL, i), nothing, nodes[i].rrsets);
		store_wait(f->store, f->at.slot);
		expect(f, name(f, NULL, i), nodes[i].rrsets);
	}
}

/* Rule: the numbering record of a port list keeps a number in a short form. */
TEST(value_make__listed_number__abbreviated, FIXTURE)
{
	static const uint8_t rdata[200] = "\3\0\0\0\0\5ports";
	static const size_t lens[] = { 11, NUMBERING_RDATA_MAX, sizeof rdata, 0 };
	const char *lrn = "+12012000000";

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < sizeof lens / sizeof lens[0]; i++) {
		const struct record record = { TYPE_NUMBERING, 0, { rdata, lens[i] } };
		const struct blob owner = name(f, NULL, i);
		struct node node = { 0 };
		struct blob numbering;
		assert_int_equal(rrsets_build(&f->arena, &numbering, &record, 1), OK);
		assert_int_equal(rrsets_patch(&f->arena, &node.rrsets, ported(f, lrn, lrn, 300),
				     nothing, numbering),
		    OK);
		const struct blob value = value_make(&f->store->cipher, owner, &node, &f->arena);
		assert_int_equal(
		    value.len, i < 2 ? 23 + lens[i] : CIPHER_HEADER_LEN + node.rrsets.len);
		assert_int_equal(semantic_check(owner, &node, &node) == NULL, i == 0);
		change(f, owner, nothing, node.rrsets);
		store_wait(f->store, f->at.slot);
		expect(f, owner, node.rrsets);
	}
}

enum { MODEL_NAMES = 3000 };

/* What a store should hold, in the order of the owners. */
struct model {
	struct blob owners[MODEL_NAMES];
	struct blob rrsets[MODEL_NAMES];
	unsigned next; /* of a walk */
};

static bool
model_has_next(struct model *model)
{
	while (model->next < MODEL_NAMES && model->rrsets[model->next].len == 0)
		model->next++;
	return model->next < MODEL_NAMES;
}

static enum status
model_expect(void *arg, struct blob owner, const struct node *node)
{
	struct model *model = arg;

	assert_true(model_has_next(model));
	assert_true(blob_equal(owner, model->owners[model->next]));
	assert_true(blob_equal(node->rrsets, model->rrsets[model->next++]));
	return OK;
}

/* None, a short form, or records from tiny to longer than a page. */
static struct blob
random_rrsets(struct fixture *f, struct random *random)
{
	static const uint8_t rdata[2 * STORE_PAGE];
	const unsigned kind = random_below(random, 16);
	const char *lrn = kind % 2 == 0 ? "+12012000000" : "+120120001";
	const struct record record = { 1000, 300,
		{ rdata, random_below(random, kind == 15 ? sizeof rdata : NODE_ROW_LEN) } };
	struct blob out = nothing;

	if (kind >= 12)
		assert_int_equal(rrsets_build(&f->arena, &out, &record, 1), OK);
	else if (kind >= 4)
		out = ported(f, lrn, lrn, 300);
	return out;
}

static bool
never_stops(void *arg)
{
	(void)arg;
	return false;
}

/* Rule: however rows split, shrink and vanish, reads and walks find exactly
 * what was written. The second half of the names is private. */
TEST(store_submit__random_changes__same_as_a_model, FIXTURE)
{
	static struct model model;
	struct random random = random_make(49);

	assert_int_equal(open_it(f), OK);
	for (unsigned i = 0; i < MODEL_NAMES; i++) {
		char text[32];
		snprintf(
		    text, sizeof text, "%s\4%04u", i < MODEL_NAMES / 2 ? "" : "\11_registry", i);
		model.owners[i] = arena_copy_blob(&f->arena, blob_of_text(text));
	}
	for (unsigned round = 0; round < 24; round++) {
		const unsigned from = random_below(&random, MODEL_NAMES);
		for (unsigned i = from; i < MODEL_NAMES;
		    i += 1 + random_below(&random, 1 + round % 3 * 9)) {
			const struct blob new =
			    round % 7 == 6 ? nothing : random_rrsets(f, &random);
			change(f, model.owners[i], model.rrsets[i], new);
			model.rrsets[i] = new;
		}
		store_wait(f->store, f->at.slot);
		if (round == 10)
			assert_int_equal(
			    store_secure_erase(f->store, never_stops, NULL, &f->reason), OK);
		for (unsigned i = 0; i < MODEL_NAMES; i++)
			expect(f, model.owners[i], model.rrsets[i]);
		model.next = from + 1;
		assert_int_equal(store_walk_after(f->store, nothing, model.owners[from],
				     model_expect, &model, &f->reason),
		    OK);
		assert_false(model_has_next(&model));
	}
	model.next = 0;
	assert_int_equal(store_load(f->store, model_expect, &model, &f->reason), OK);
}

/* Rule: a damaged row is refused, or still ends with the owner in its key. */
TEST(node_row_next__damaged__stays_in_bounds, FIXTURE)
{
	static const uint8_t good[] = "\0\2\1a\0\3\1xy\1\1b\2\1z";
	const struct blob key = blob_of_text("\1b");

	for (size_t i = 0; i < 256 * (sizeof good - 1); i++) {
		uint8_t data[sizeof good - 1];
		struct node_row row;
		memcpy(data, good, sizeof data);
		data[i / 256] ^= (uint8_t)i;
		node_row_init(&row, key, data, sizeof data);
		while (node_row_next(&row))
			assert_true(row.len + row.owner.len < sizeof data);
		assert_true(row.rest.bad || blob_equal(owner_blob(&row.owner), key));
		if (i == 0)
			assert_memory_equal(row.value, "\1xz", 3);
	}
}

/* Rule: only rows without a signed request are known to have no replies. */
TEST(store_may_have_replies__row_is_extended__remembered, FIXTURE)
{
	const struct transaction signed_one = { .cached_reply.time_signed_s = 1 };

	assert_int_equal(open_it(f), OK);
	submit(f, NULL, 0);
	store_wait(f->store, 1);
	assert_false(store_may_have_replies(f->store, 1));
	f->at.slot = 2;
	store_submit(f->store, &f->at, blob_of_text("value"), &signed_one, 1);
	assert_true(store_may_have_replies(f->store, 2));
	store_wait(f->store, 2);
	submit(f, NULL, 0);
	close_it(f);
	assert_int_equal(open_it(f), OK);
	assert_true(store_may_have_replies(f->store, 2));
}

static int
decode_text(struct fixture *f, const char *text)
{
	const struct cipher cipher = { .current.tag = CIPHER_TAG_MIN };
	struct node node;

	return value_decode(&cipher, nothing, arena_copy(&f->arena, text, strlen(text) + 1),
	    strlen(text), &f->arena, &node);
}

/* Rule: a value without records, or of an unknown form, is corruption. */
TEST(value_decode__malformed__refused, FIXTURE)
{
	static const char *const values[] = { "", "\1ttl", "\1ttl.\00415101", "\1ttl.\0041510123x",
		"\1ttl.\00415101234567890123456", "\2ttl.\0041510123", "\200no data.",
		"\201an unknown key" };

	assert_int_equal(decode_text(f, "\1ttl.\0041510123"), 0);
	for (size_t i = 0; i < sizeof values / sizeof values[0]; i++)
		assert_int_equal(decode_text(f, values[i]), DB_VERIFY_BAD);
}

/* Searches in the databases so far: pages that were found in the cache. */
static uintmax_t
count_page_hits(struct fixture *f)
{
	DB_MPOOL_STAT *stat = NULL;

	assert_int_equal(f->store->env->memp_stat(f->store->env, &stat, NULL, 0), 0);
	uintmax_t n = stat->st_cache_hit;
	free(stat);
	return n;
}

/* Rule: after one search in a gap, no private name in that gap costs another, in
 * either direction. The names at the gap's ends are still found, whether they
 * share a row or not. */
TEST(store_get__in_a_known_gap__no_search, FIXTURE)
{
	struct blob value = nothing;

	assert_int_equal(open_it(f), OK);
	for (unsigned round = 0; value.len <= NODE_ROW_LEN; round++) {
		const struct blob added = txt(f, round, 250);
		assert_int_equal(rrsets_patch(&f->arena, &value, value, nothing, added), OK);
		change(f, name(f, "w", 2), nothing, added);
		change(f, name(f, "w", 6), nothing, added);
		store_wait(f->store, f->at.slot);
		expect(f, name(f, "w", 1), nothing);
		expect(f, name(f, "w", 4), nothing);
		expect(f, name(f, "w", 8), nothing);
		const uintmax_t n_hits = count_page_hits(f);
		for (unsigned i = 0; i <= 9; i++) {
			if (i != 2 && i != 6)
				expect(f, name(f, "w", i), nothing);
		}
		assert_int_equal(count_page_hits(f), n_hits);
		expect(f, name(f, "w", 2), value);
		expect(f, name(f, "w", 6), value);
	}
}

/* Rule: a name that is added in a known gap is found while it waits, while it
 * is written, and afterwards. There are more gaps than the store caches. */
TEST(store_get__added_in_a_known_gap__found, FIXTURE)
{
	const struct blob v1 = txt(f, 1, 20);
	bool is_there[NAMES] = { false };

	f->config.lag_max = 1000; /* the writer does not let changes gather */
	assert_int_equal(open_it(f), OK);
	for (unsigned step = 0; step < 3 * NAMES; step++) {
		const unsigned at = step * 37 % NAMES;
		expect(f, name(f, "w", at), is_there[at] ? v1 : nothing);
		change(
		    f, name(f, "w", at), is_there[at] ? v1 : nothing, is_there[at] ? nothing : v1);
		is_there[at] = !is_there[at];
		if (step % 7 == 0)
			store_wait(f->store, f->at.slot);
		for (unsigned i = at; i < at + NAMES; i++)
			expect(f, name(f, "w", i % NAMES), is_there[i % NAMES] ? v1 : nothing);
	}
}

/* Rule: what was absent from the empty store is found after it was filled. */
TEST(store_fill__in_a_known_gap__found, FIXTURE)
{
	const struct node node = { .rrsets = txt(f, 1, 20) };

	assert_int_equal(open_it(f), OK);
	expect(f, name(f, "w", 1), nothing);
	struct store_fill *fill = store_fill_begin(f->store);
	store_fill(fill, name(f, "w", 1), &node);
	f->at.slot = 7;
	store_fill_end(fill, &f->at);
	store_fill_finish(f->store);
	expect(f, name(f, "w", 1), node.rrsets);
}

/* Rule: a store that has failed reports it, also for a name in a known gap. */
TEST(store_get__failed_store_in_a_known_gap__io, FIXTURE)
{
	struct node node;

	/* store_close does not free a failed store, because the process ends */
#ifdef __SANITIZE_ADDRESS__
	__lsan_disable();
#endif
	assert_int_equal(open_it(f), OK);
	expect(f, name(f, "w", 1), nothing);
#ifdef __SANITIZE_ADDRESS__
	__lsan_enable();
#endif
	store_tolerate_disk_errors(f->store);
	env_fail(f->store, EIO, "write");
	assert_int_equal(store_get(f->store, name(f, "w", 1), &f->arena, &node), ERR_IO);
}

static bool are_writes_short;

__typeof__(write) __real_write, __wrap_write;

ssize_t
__wrap_write(int fd, const void *data, size_t len)
{
	return __real_write(fd, data, are_writes_short && len > 8 ? len / 2 : len);
}

/* Rule: a short write, as when the disk fills up, is continued and does not fail the store. */
TEST(store_submit__short_writes__stored, FIXTURE)
{
	are_writes_short = true;
	assert_int_equal(open_it(f), OK);
	change(f, name(f, "w", 1), nothing, txt(f, 1, 250));
	close_it(f);
	are_writes_short = false;
	assert_int_equal(open_it(f), OK);
	assert_int_equal(store_position(f->store).slot, f->at.slot);
}

/* Rule: the cache has the configured size, whether or not Berkeley DB adds to what it is given. */
TEST(store_open__small_or_large_cache__configured_size, FIXTURE)
{
	static const size_t sizes_mib[] = { 20, 499, 500, 640 };

	for (size_t i = 0; i < sizeof sizes_mib / sizeof sizes_mib[0]; i++) {
		uint32_t gib, bytes;
		int n_caches;
		f->config.cache_len = sizes_mib[i] << 20;
		assert_int_equal(open_it(f), OK);
		DB_ENV *env = f->store->env;
		assert_int_equal(env->get_cachesize(env, &gib, &bytes, &n_caches), 0);
		assert_int_equal((gib << 10) + (bytes >> 20), sizes_mib[i]);
		close_it(f);
	}
}

TEST_MAIN(NULL, NULL)
