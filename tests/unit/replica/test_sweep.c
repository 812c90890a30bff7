/*
 * replica/sweep: the leader deletes every expired record, even if the rules refuse to delete one of
 * them. The records here are aging periods, and the test plays the rules.
 */
#include "unit/unit.h"

#include "replica/sweep_kinds.h"
#include "base/text.h"
#include "model/aging.h"
#include "unit/temp_dir.h"

#include <stdlib.h>
#include <unistd.h>

enum { N_AGING = 40, N_ALL = SWEEP_NAMES_MAX + 100 };

constexpr uint64_t HOUR_MS = DAY_MS / 24;
constexpr uint64_t LAST_DAY_MS = 18292 * DAY_MS; /* 2020-01-31, when the aging periods end */

static void
on_fatal(void *arg, const char *why)
{
	(void)arg;
	fprintf(stderr, "fatal: %s\n", why);
	_exit(9);
}

static enum status
on_remove(void *arg, bool is_corrupt, const char *why, struct reason *reason)
{
	(void)arg;
	(void)is_corrupt;
	reason_set(reason, "%s", why);
	return ERR_CORRUPT;
}

/* A leader with N_AGING aging periods, from +100 on. */
struct leader {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX];
	struct arena arena;
	struct state_machine machine; /* only its store */
	struct sweep sweep;
	struct sweep_kind kind;
	uint64_t now_ms;
	bool is_refused[N_ALL]; /* the rules refuse a request with this number */
	bool is_over[N_ALL];
};

static struct blob
subject(struct leader *leader, unsigned i)
{
	uint8_t owner[] = { 1, (uint8_t)('1' + i / 100), 1, (uint8_t)('0' + i / 10 % 10), 1,
		(uint8_t)('0' + i % 10) };

	return (struct blob){ arena_copy(&leader->arena, owner, sizeof owner), sizeof owner };
}

static void
open_store(struct leader *leader)
{
	const struct store_config config = { .directory = leader->path,
		.cache_len = 1024 * 1024,
		.remove = on_remove,
		.fatal = on_fatal };
	struct reason reason = { "" };

	if (store_open(&leader->machine.store, &config, &reason) != OK)
		fail_msg("%s", reason.text);
}

/* Add or remove some entries of the aging index, and wait for the write. */
static void
change(struct leader *leader, const unsigned *which, unsigned n, bool is_added)
{
	static const uint8_t rdata[] = { 8, 'o', 'c', 'n', '=', '1', '5', '1', '0' };
	const struct record record = { .type = 16, .ttl = 300, .rdata = { rdata, sizeof rdata } };
	struct store_position at = store_position(leader->machine.store);
	struct name_change *changes = arena_alloc(&leader->arena, n * sizeof *changes);
	const struct transaction transaction = { .changes = changes, .n_changes = n };
	struct blob rrsets;

	assert_int_equal(rrsets_build(&leader->arena, &rrsets, &record, 1), OK);
	for (unsigned i = 0; i < n; i++) {
		struct owner owner;
		aging_owner(&owner, subject(leader, which[i]), blob_of_text("2020-01-31"));
		changes[i] = (struct name_change){ .owner = arena_copy_blob(
						       &leader->arena, owner_blob(&owner)) };
		*(is_added ? &changes[i].added : &changes[i].removed) = rrsets;
	}
	at.slot++;
	store_submit(leader->machine.store, &at, (struct blob){ .len = 0 }, &transaction, 1);
	store_close(leader->machine.store);
	open_store(leader);
}

static void
add_range(struct leader *leader, unsigned first, unsigned end)
{
	unsigned all[N_ALL];

	for (unsigned i = first; i < end; i++)
		all[i - first] = i;
	change(leader, all, end - first, true);
}

static int
setup(void **state)
{
	struct leader *leader = calloc(1, sizeof *leader);

	assert_non_null(leader);
	temp_dir_make(&leader->dir);
	(void)temp_dir_file(leader->path, &leader->dir, "store");
	arena_init(&leader->arena);
	open_store(leader);
	add_range(leader, 0, N_AGING);
	leader->kind = sweep_of_aging;
	leader->now_ms = LAST_DAY_MS;
	*state = leader;
	return 0;
}

static int
teardown(void **state)
{
	struct leader *leader = *state;

	store_close(leader->machine.store);
	temp_dir_remove(&leader->dir);
	arena_fini(&leader->arena);
	free(leader);
	return 0;
}

#define FIXTURE setup, teardown, struct leader *leader

/* Do the next part of the sweep. @return its request, or NULL. */
static struct submission *
next(struct leader *leader)
{
	struct queue out = {};

	assert_int_equal(
	    sweep_next(&leader->sweep, &leader->kind, &leader->machine, leader->now_ms, &out), OK);
	assert_in_range(out.n, 0, 1);
	return queue_pop(&out);
}

/* Answer the next request without deleting anything, and assert how many deletions it has. */
static void
answer(struct leader *leader, size_t n_deletions, enum status status, size_t n_changed)
{
	struct submission *request = next(leader);

	assert_non_null(request);
	assert_int_equal(request->request.n_changes, n_deletions);
	assert_null(next(leader)); /* only one request is pending at a time */
	request->status = status;
	request->n_changed = n_changed;
	request->done(request);
}

/* Carry out or refuse all requests until the pass ends. @return how many there were. */
static unsigned
run(struct leader *leader)
{
	unsigned n_requests = 0;

	do {
		struct submission *request = next(leader);
		unsigned which[N_ALL];
		bool is_refused = false;
		if (request == NULL)
			continue;
		assert_in_range(++n_requests, 1, 30);
		const unsigned n = (unsigned)request->request.n_changes;
		assert_in_range(n, 1, leader->kind.deletions_max);
		for (unsigned i = 0; i < n; i++) {
			const uint8_t *owner = request->request.changes[i].owner.data;
			which[i] =
			    (owner[1] - '1') * 100U + (owner[3] - '0') * 10U + owner[5] - '0';
			is_refused |= leader->is_refused[which[i]];
		}
		request->status = OK;
		request->outcome.rcode = is_refused ? 5 : 0;
		request->n_changed = is_refused ? 0 : n;
		request->done(request);
		if (is_refused)
			continue;
		change(leader, which, n, false);
		for (unsigned i = 0; i < n; i++)
			leader->is_over[which[i]] = true;
	} while (leader->sweep.is_running);
	return n_requests;
}

TEST(sweep_next__some_refused__all_others_end, FIXTURE)
{
	leader->is_refused[0] = leader->is_refused[1] = leader->is_refused[17] = true;
	(void)run(leader);
	for (unsigned i = 0; i < N_AGING; i++)
		assert_int_equal(leader->is_over[i], !leader->is_refused[i]);
	/* The refused ones wait for the next hour, but a later one does not. */
	memset(leader->is_refused, 0, sizeof leader->is_refused);
	add_range(leader, N_AGING, N_AGING + 1);
	leader->now_ms += HOUR_MS - 1;
	assert_int_equal(run(leader), 1);
	assert_true(leader->is_over[N_AGING] && !leader->is_over[0] && !leader->is_over[17]);
	leader->now_ms++;
	assert_int_equal(run(leader), 1);
	for (unsigned i = 0; i < N_AGING; i++)
		assert_true(leader->is_over[i]);
}

TEST(sweep_next__not_expired__no_request, FIXTURE)
{
	leader->now_ms--;
	assert_int_equal(run(leader), 0);
	leader->now_ms++;
	assert_int_equal(run(leader), 1);
}

/* A pass waits for another interval, which may be an earlier one. */
TEST(sweep_next__pass_has_ended__waits_for_interval, FIXTURE)
{
	leader->now_ms += DAY_MS;
	assert_int_equal(run(leader), 1);
	add_range(leader, 0, 1);
	leader->now_ms += leader->kind.interval_ms - 1;
	assert_int_equal(run(leader), 0);
	leader->now_ms = LAST_DAY_MS;
	assert_int_equal(run(leader), 1);
}

/* A part is repeated while its request is undecided, or still has an effect. */
TEST(sweep_next__record_remains__repeats_until_nothing_changes, FIXTURE)
{
	leader->kind.deletions_max = 30;
	answer(leader, 30, ERR_NO_QUORUM, 0);
	answer(leader, 30, OK, 1);
	answer(leader, 30, OK, 0);
	answer(leader, N_AGING - 30, OK, 0);
	assert_null(next(leader));
}

/* Keep all numbers but the last one, +699. */
static enum sweep_verdict
examine_last(struct sweep_deletion *out, const struct sweep_name *name)
{
	const enum sweep_verdict verdict = sweep_of_aging.examine(out, name);

	return blob_is(owner_blob(&out->owner), "\0016\0019\0019") ? verdict : SWEEP_KEEP;
}

TEST(sweep_next__many_names_to_keep__reads_them_in_parts, FIXTURE)
{
	add_range(leader, N_AGING, N_ALL);
	leader->kind.examine = examine_last;
	assert_null(next(leader));
	assert_int_equal(run(leader), 1);
	assert_true(leader->is_over[N_ALL - 1]);
}

TEST_MAIN(NULL, NULL)
