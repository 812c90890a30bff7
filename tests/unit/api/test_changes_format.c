/*
 * api/changes_format: what the call `changes` tells about a request.
 */
#include "unit/unit.h"

#include "api/changes_format.h"
#include "dns/rdata.h"
#include "model/key.h"

#include <string.h>

static struct arena arena;

static int
setup(void **state)
{
	(void)state;
	arena_init(&arena);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	arena_fini(&arena);
	return 0;
}

static struct blob
records(const char *text)
{
	uint8_t rdata[64];
	const struct record record = { .type = TYPE_TXT,
		.ttl = 300,
		.rdata = { rdata, strlen(text) + 1 } };
	struct blob out;

	rdata[0] = (uint8_t)strlen(text);
	memcpy(rdata + 1, text, strlen(text));
	assert_int_equal(rrsets_build(&arena, &out, &record, 1), OK);
	return out;
}

static struct blob
owner(const char *bytes)
{
	return (struct blob){ (const uint8_t *)bytes, strlen(bytes) };
}

/* One transaction with a number, whois data and a secret. */
static struct transaction
transaction(void)
{
	struct name_change *changes = arena_alloc(&arena, 3 * sizeof *changes);

	changes[0] = (struct name_change){ .owner = owner("\0011\0012"),
		.added = records("ocn=1510") };
	changes[1] = (struct name_change){
		.owner = owner("\11_registry\4_key\2k1"),
		.added = records("hush")
	};
	changes[2] = (struct name_change){ .owner = owner("\1w\0011\0012"),
		.removed = records("zip=07605") };
	return (struct transaction){ .channel = CHANNEL_CONTROL,
		.actor = { .role = ROLE_AUTHORITY, .registrar = "r1" },
		.changes = changes,
		.n_changes = 3 };
}

/* Read all names of a payload. @return their number. */
static unsigned
read_names(struct blob payload, struct changes_name names[4])
{
	struct reader r = reader_make(payload.data, payload.len);
	struct request_changes changes;
	unsigned n = 0;

	assert_int_equal(changes_parse(&r, &changes), OK);
	assert_int_equal(changes.slot, 7);
	assert_string_equal(changes.actor.registrar, "r1");
	while (changes_next(&r, &names[n]) == OK)
		n++;
	assert_true(reader_done(&r));
	assert_int_equal(n, changes.n_names);
	return n;
}

/* Rule: private records appear as "(not shown)". */
static void
changes_format__private_records__not_shown(void **state)
{
	const struct changeset_header header = { .slot = 7 };
	const struct transaction in = transaction();
	struct changes_name names[4];
	struct blob out;

	(void)state;
	changes_format(&arena, &out, &header, &in, (struct blob){ 0 });
	assert_null(memmem(out.data, out.len, "hush", 4));
	assert_int_equal(read_names(out, names), 3);
	assert_true(names[0].added.len > 0);
	assert_int_equal(names[1].owner.len, in.changes[1].owner.len);
	assert_true(names[1].added.len > 0);
	assert_int_equal(names[1].removed.len, 0);
	assert_true(names[2].removed.len > 0);
}

static struct blob
key_records(enum key_state state)
{
	uint8_t rdata[KEY_RDATA_MAX];
	const struct key_record key = { .version = 1,
		.state = state,
		.role = ROLE_TRANSFER,
		.algorithm = MAC_SHA256,
		.sealed = {
		    (const uint8_t *)"hush", state == KEY_ACTIVE ? 4 : 0 } };
	const struct record record = { .type = TYPE_KEY_RECORD,
		.rdata = { rdata, key_encode(rdata, &key) } };
	struct blob out;

	assert_int_equal(rrsets_build(&arena, &out, &record, 1), OK);
	return out;
}

/* Rule: a revoked key counts as removed, though a record of it stays. */
static void
changes_format__key_revoked__gone(void **state)
{
	const struct changeset_header header = { .slot = 7 };
	struct transaction in = transaction();
	struct name_change revoked = { .owner = in.changes[1].owner,
		.removed = key_records(KEY_ACTIVE),
		.added = key_records(KEY_REVOKED) };
	struct changes_name names[4];
	struct blob out;

	(void)state;
	in.changes = &revoked;
	in.n_changes = 1;
	changes_format(&arena, &out, &header, &in, (struct blob){ 0 });
	assert_int_equal(read_names(out, names), 1);
	assert_true(names[0].removed.len > 0);
	assert_int_equal(names[0].added.len, 0);
}

/* Rule: changes of a number include its own whois data and no others. */
static void
changes_format__about_a_number__its_own(void **state)
{
	const struct changeset_header header = { .slot = 7 };
	const struct transaction in = transaction();
	struct changes_name names[4];
	struct blob out;

	(void)state;
	changes_format(&arena, &out, &header, &in, owner("\0011\0012"));
	assert_int_equal(read_names(out, names), 2);
	changes_format(&arena, &out, &header, &in, owner("\0013"));
	assert_int_equal(out.len, 0);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(changes_format__private_records__not_shown),
		TEST(changes_format__key_revoked__gone),
		TEST(changes_format__about_a_number__its_own),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
