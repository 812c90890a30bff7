/*
 * replica/aging_expiry: the leader ends every expired aging period, even if the
 * rules refuse to end one of them.
 */
#include "unit/unit.h"

#include "replica/aging_expiry.h"
#include "model/aging.h"
#include "unit/temp_dir.h"

#include <stdlib.h>
#include <unistd.h>

enum { N_AGING = 40 };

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

/* A leader with long expired aging periods, from +10 to +49. */
struct leader {
	struct temp_dir dir;
	char path[2 * TEMP_PATH_MAX];
	struct arena arena;
	struct state_machine machine; /* only its store */
	struct aging_expiry ending;
	bool is_over[N_AGING];
	unsigned n_requests;
};

static struct blob
subject(struct leader *leader, unsigned i)
{
	uint8_t owner[] = { 1, (uint8_t)('1' + i / 10), 1, (uint8_t)('0' + i % 10) };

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
	struct name_change changes[N_AGING] = { 0 };
	const struct transaction transaction = { .changes = changes, .n_changes = n };
	struct blob rrsets;

	assert_int_equal(rrsets_build(&leader->arena, &rrsets, &record, 1), OK);
	for (unsigned i = 0; i < n; i++) {
		struct owner owner;
		aging_owner(&owner, subject(leader, which[i]), blob_of_text("2020-01-31"));
		changes[i].owner =
		    (struct blob){ arena_copy(&leader->arena, owner.bytes, owner.len), owner.len };
		*(is_added ? &changes[i].added : &changes[i].removed) = rrsets;
	}
	at.slot++;
	store_submit(leader->machine.store, &at, (struct blob){ .len = 0 }, &transaction, 1);
	store_close(leader->machine.store);
	open_store(leader);
}

static int
setup(void **state)
{
	struct leader *leader = calloc(1, sizeof *leader);
	unsigned all[N_AGING];

	assert_non_null(leader);
	temp_dir_make(&leader->dir);
	(void)temp_dir_file(leader->path, &leader->dir, "store");
	arena_init(&leader->arena);
	open_store(leader);
	for (unsigned i = 0; i < N_AGING; i++)
		all[i] = i;
	change(leader, all, N_AGING, true);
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

/* Answer requests until there are no more, refusing any that names a number in
 * `refused`. */
static void
run(struct leader *leader, const bool refused[N_AGING])
{
	struct submission *next;

	for (leader->n_requests = 0;; leader->n_requests++) {
		unsigned which[N_AGING];
		bool is_refused = false;
		assert_int_equal(aging_expiry_next(&leader->ending, &leader->machine, &next), OK);
		leader->ending.next_ms = 0; /* no pause */
		if (next == NULL)
			return;
		unsigned n = (unsigned)next->request.n_changes;
		assert_in_range(n, 1, N_AGING);
		for (unsigned i = 0; i < n; i++) {
			const uint8_t *owner = next->request.changes[i].owner.data;
			which[i] = (owner[1] - '1') * 10u + owner[3] - '0';
			is_refused = is_refused || refused[which[i]];
		}
		next->status = OK;
		next->outcome.rcode = is_refused ? 5 : 0;
		next->done(next);
		if (is_refused)
			continue;
		change(leader, which, n, false);
		for (unsigned i = 0; i < n; i++)
			leader->is_over[which[i]] = true;
	}
}

TEST(refused__some__all_others_end, FIXTURE)
{
	static const bool none[N_AGING];
	bool refused[N_AGING] = { [0] = true, [1] = true, [17] = true };

	run(leader, refused);
	for (unsigned i = 0; i < N_AGING; i++)
		assert_int_equal(leader->is_over[i], !refused[i]);
	assert_in_range(leader->n_requests, 1, 30);
	/* they wait for an hour, and then end like others */
	run(leader, none);
	assert_int_equal(leader->n_requests, 0);
	leader->ending.retry_ms = 0;
	run(leader, none);
	for (unsigned i = 0; i < N_AGING; i++)
		assert_true(leader->is_over[i]);
}

TEST_MAIN(NULL, NULL)
