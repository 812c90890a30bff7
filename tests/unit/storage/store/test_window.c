/*
 * A window answers exactly as store_get does, and both agree with a model of the names.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "model/scope.h"
#include "storage/store/internal.h"
#include "storage/store/window.h"
#include "unit/random.h"
#include "unit/temp_dir.h"

enum {
	NAMES = 1500, /* enough for several bulk reads */
	TEXT_LEN = 150,
	LONG_LEN = 40000, /* bytes of a record; a node with two is longer than a bulk read */
};

struct fixture {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX]; /* of the store */
	struct store *store;
	struct store_window *window;
	struct arena arena;
	struct reason reason;
	struct store_position at;
	/* The model: the seed of each name's records, or 0 if it has none. */
	unsigned versions[NAMES];
	unsigned n_versions;
	unsigned long_version; /* its records are very long */
	unsigned walked;       /* the last name that a walk has passed */
};

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "fatal: %s\n", why);
}

static enum status
refuse_removal(void *arg, bool is_corrupt, const char *why, struct reason *reason)
{
	(void)arg;
	(void)is_corrupt;
	reason_set(reason, "%s", why);
	return ERR_STATE_LOST;
}

static int
set_up(void **state)
{
	static struct fixture f;
	const struct store_config config = {
		.directory = f.path, .remove = refuse_removal, .fatal = on_fatal
	};

	f = (struct fixture){ .store = NULL };
	temp_dir_make(&f.dir);
	temp_dir_file(f.path, &f.dir, "store");
	arena_init(&f.arena);
	*state = &f;
	if (sec_init() != OK || store_open(&f.store, &config, &f.reason) != OK)
		return -1;
	f.at = store_position(f.store);
	f.window = store_window_create(f.store);
	return 0;
}

static int
tear_down(void **state)
{
	struct fixture *f = *state;

	store_window_destroy(f->window);
	store_close(f->store);
	arena_fini(&f->arena);
	temp_dir_remove(&f->dir);
	return 0;
}

#define FIXTURE set_up, tear_down, struct fixture *f

/* The names ascend with i. The first and the last ten are public, and surround the whois names. */
static struct blob
owner_of(struct fixture *f, unsigned i)
{
	struct owner owner = { 0 };
	char label[16];

	if (i < 10)
		assert_int_equal(owner_push(&owner, "1", 1), OK);
	else if (i < NAMES - 10)
		owner_set(&owner, whois_subtree);
	snprintf(label, sizeof label, "n%05u", i);
	assert_int_equal(owner_push(&owner, label, strlen(label)), OK);
	return arena_copy_blob(&f->arena, owner_blob(&owner));
}

static struct blob
records_of(struct fixture *f, unsigned version)
{
	const bool is_long = version == f->long_version;
	const size_t len = is_long ? LONG_LEN : TEXT_LEN;
	struct record records[2];
	struct blob out = { NULL, 0 };

	if (version == 0)
		return out;
	for (unsigned i = 0; i < 2; i++) {
		uint8_t *rdata = arena_alloc(&f->arena, len);
		random_fill(rdata, len, version);
		records[i] =
		    (struct record){ .type = (uint16_t)(700 + i), .rdata = { rdata, len } };
	}
	assert_int_equal(rrsets_build(&f->arena, &out, records, is_long ? 2 : 1), OK);
	return out;
}

/* Submit a slot that replaces or deletes the records of a name. It stays pending until `flush`. */
static void
change(struct fixture *f, unsigned i, bool is_deleted)
{
	struct name_change one = { .owner = owner_of(f, i) };

	one.removed = records_of(f, f->versions[i]);
	f->versions[i] = is_deleted ? 0 : ++f->n_versions;
	one.added = records_of(f, f->versions[i]);
	f->at.slot++;
	f->at.time_ms++;
	store_submit(f->store, &f->at, blob_of_text("changeset"),
	    &(struct transaction){ .changes = &one, .n_changes = 1 }, 1);
}

static void
flush(struct fixture *f)
{
	store_wait(f->store, f->at.slot);
}

static void
add_all(struct fixture *f)
{
	for (unsigned i = 0; i < NAMES; i++)
		change(f, i, false);
	flush(f);
}

static void
expect_name(struct fixture *f, unsigned i)
{
	struct node node;

	arena_reset(&f->arena);
	const struct blob owner = owner_of(f, i);
	const struct blob want = records_of(f, f->versions[i]);
	assert_int_equal(store_window_get(f->window, owner, &f->arena, &node), OK);
	assert_true(blob_equal(node.rrsets, want));
	assert_int_equal(store_get(f->store, owner, &f->arena, &node), OK);
	assert_true(blob_equal(node.rrsets, want));
}

static void
expect_names(struct fixture *f, unsigned first, unsigned end)
{
	for (unsigned i = first; i < end; i++)
		expect_name(f, i);
}

static bool
never_stop(void *arg)
{
	(void)arg;
	return false;
}

/* Make the writer begin a batch, without waiting for it, so that it races with the next reads. */
static void
wake_writer(struct fixture *f)
{
	pthread_mutex_lock(&f->store->lock);
	f->store->awaited_slot = f->at.slot;
	pthread_cond_broadcast(&f->store->changed);
	pthread_mutex_unlock(&f->store->lock);
}

/* Rule: no mixture of reads, pending changes, writes and erasures makes a window answer wrongly. */
TEST(store_window_get__random_history__as_store_get, FIXTURE)
{
	expect_names(f, 0, NAMES);
	add_all(f);
	for (unsigned seed = 1; seed <= 30; seed++) {
		struct random random = random_make(seed);
		print_message("seed %u\n", seed);
		store_window_destroy(f->window);
		f->window = store_window_create(f->store);
		for (unsigned i = 0; i < NAMES; i += random_below(&random, 3)) {
			const unsigned dice = random_below(&random, 1000);
			const unsigned near = (i + NAMES - 2 + random_below(&random, 8)) % NAMES;
			if (dice < 200)
				change(f, near, dice < 60);
			else if (dice < 230)
				expect_name(f, near);
			else if (dice < 231)
				expect_name(f, random_below(&random, NAMES));
			else if (dice < 234)
				flush(f);
			else if (dice < 238)
				wake_writer(f);
			else if (dice < 239 && seed % 10 == 0)
				assert_int_equal(
				    store_secure_erase(f->store, never_stop, NULL, &f->reason), OK);
			expect_name(f, i);
		}
	}
}

/* Rule: a window does not return data that were deleted and erased after it had read them. */
TEST(store_window_get__erased_after_the_bulk_read__gone, FIXTURE)
{
	add_all(f);
	expect_names(f, 0, 100);
	change(f, 101, true);
	flush(f);
	assert_int_equal(store_secure_erase(f->store, never_stop, NULL, &f->reason), OK);
	expect_names(f, 100, NAMES);
}

/* Rule: names in order come from one bulk read. To show that, take the key away: single reads
 * would then fail. */
TEST(store_window_get__ascending_names__already_decrypted, FIXTURE)
{
	struct node node;

	add_all(f);
	expect_names(f, 0, 60);
	const struct value_key key = f->store->cipher.current;
	f->store->cipher.current.secret[0] ^= 1;
	for (unsigned i = 60; i < 120; i++) {
		assert_int_equal(store_window_get(f->window, owner_of(f, i), &f->arena, &node), OK);
		assert_true(blob_equal(node.rrsets, records_of(f, f->versions[i])));
	}
	f->store->cipher.current = key;
}

TEST(store_window_get__node_longer_than_a_bulk_read__read_singly, FIXTURE)
{
	f->long_version = 200;
	add_all(f);
	expect_names(f, 0, NAMES);
}

TEST(store_window_get__store_has_failed__error, FIXTURE)
{
	struct node node;

	add_all(f);
	expect_names(f, 0, 100);
	f->store->has_failed = true;
	const enum status want = store_get(f->store, owner_of(f, 100), &f->arena, &node);
	assert_int_not_equal(want, OK);
	assert_int_equal(store_window_get(f->window, owner_of(f, 100), &f->arena, &node), want);
	f->store->has_failed = false;
}

static enum status
expect_next(void *arg, struct blob owner, const struct node *node)
{
	struct fixture *f = arg;

	assert_true(blob_equal(owner, owner_of(f, ++f->walked)));
	assert_int_equal(node->rrsets.len, 0);
	expect_name(f, f->walked);
	return OK;
}

TEST(store_window_walk__after_a_name__later_names_without_records, FIXTURE)
{
	add_all(f);
	f->walked = 100;
	assert_int_equal(store_window_walk(f->window, whois_subtree, owner_of(f, f->walked),
			     expect_next, f, &f->reason),
	    OK);
	assert_int_equal(f->walked, NAMES - 11);
}

/* Rule: a read does not apply all pending changes of a name again. Each one that it applies takes
 * memory from the arena. */
TEST(store_get__many_pending_changes__resumes, FIXTURE)
{
	struct store_position unused;
	size_t most = 0;

	writer_pause(f->store, &unused);
	for (unsigned i = 0; i < 500; i++) {
		change(f, 20, i % 7 == 6);
		expect_name(f, 20);
		most = f->arena.total > most ? f->arena.total : most;
	}
	writer_resume(f->store);
	assert_in_range(most, 1, 50 * TEXT_LEN);
	flush(f);
	expect_name(f, 20);
}

TEST_MAIN(NULL, NULL)
