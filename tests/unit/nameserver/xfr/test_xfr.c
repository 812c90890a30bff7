/*
 * xfr: transfers as a strict secondary receives them. RFC 5936, RFC 1995, RFC
 * 8945 5.3.1.
 */
#include "unit/unit.h"

#include "dns/rdata.h"
#include "zone/sieve.h"
#include "zone/walk.h"
#include "rules/numbering/holder.h"
#include "crypto/crypto.h"
#include "thorough.h"
#include "unit/blob.h"
#include "unit/packet.h"
#include "unit/random.h"
#include "unit/nameserver/xfr/secondary.h"
#include "unit/nameserver/xfr/world.h"
#include "nameserver/xfr/xfr.h"

enum { NOW_S = 1700000000 };

static struct world world;
static struct secondary secondary;
static struct tsig_env env;
static struct tsig_key key;
static struct packet p;
static uint8_t out[MESSAGE_MAX];
static size_t longest;      /* message of the last transfer */
static size_t longest_step; /* bytes of changesets that it read at most */
static enum xfr_kind kind;
static bool is_padded;     /* queries are, over TLS */
static bool has_edns;      /* queries do */
static const char *secret; /* must not be in any message */
static unsigned n_pauses;  /* steps of the last transfer without a message */

static int
setup(void **state)
{
	static const uint8_t bytes[32] = { 1, 2, 3 };

	(void)state;
	env = (struct tsig_env){ .mac = &mac_ops_openssl };
	assert_int_equal(dname_parse(&key.name, "transfer.", 9, NULL), OK);
	key.algorithm = MAC_SHA256;
	key.mac = mac_ops_openssl.prepare(MAC_SHA256, bytes, sizeof bytes);
	world_init(&world, 2026);
	secondary = (struct secondary){ .serial = 0 };
	secret = "a secret that nobody has";
	has_edns = is_padded = false;
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	secondary_fini(&secondary);
	world_fini(&world);
	mac_ops_openssl.release(key.mac);
	return 0;
}

#define FIXTURE setup, teardown

static bool
has_secret(const uint8_t *bytes, size_t len)
{
	size_t n = strlen(secret);

	for (size_t i = 0; i + n <= len; i++) {
		if (memcmp(bytes + i, secret, n) == 0)
			return true;
	}
	return false;
}

/* Run a transfer until it ends. @return how it ended. */
static enum xfr_result
transfer(struct secondary *to, uint16_t type)
{
	const struct xfr_source source = world_source(&world);
	struct xfr_config config = { .source = &source,
		.diffs = &world.diffs,
		.env = &env,
		.apex = &world.apex,
		.version = image_current(world.image) };
	enum xfr_result result = XFR_WORKING;
	struct message m;
	struct arena arena;
	size_t len = 0;

	arena_init(&arena);
	packet_query(&p, "e164.example.", type);
	assert_int_equal(message_parse(&m, p.bytes, p.len), OK);
	m.edns.is_present = has_edns;
	m.edns.has_padding = m.is_encrypted = is_padded;
	config.message = &m;
	config.tsig = (struct tsig_state){ .key = &key, .mac_len = 32, .mac_full_len = 32 };
	config.is_incremental = type == TYPE_IXFR;
	config.serial = to->serial;
	struct xfr *xfr = xfr_create(&arena, &config);
	assert_non_null(xfr);
	longest = 0;
	longest_step = 0;
	to->n_messages = 0;
	n_pauses = 0;
	while (result == XFR_WORKING || result == XFR_MESSAGE) {
		world.bytes_read = 0;
		result = xfr_step(xfr, NOW_S, out, &len);
		longest_step = world.bytes_read > longest_step ? world.bytes_read : longest_step;
		n_pauses += result == XFR_WORKING;
		if (result == XFR_WORKING || result == XFR_FAILED)
			continue;
		secondary_receive(to, out, len);
		if (is_padded && len < MESSAGE_MAX)
			assert_int_equal(len % EDNS_PAD_BLOCK, 0);
		assert_false(has_secret(out, len));
		longest = len > longest ? len : longest;
	}
	kind = xfr_kind(xfr);
	xfr_destroy(xfr);
	arena_fini(&arena);
	if (result == XFR_LAST)
		secondary_apply(to);
	return result;
}

/* Assert that the secondary has the same zone as one that begins with AXFR. */
static void
check_content(void)
{
	struct secondary newcomer = { .serial = 0 };

	assert_int_equal(transfer(&newcomer, TYPE_AXFR), XFR_LAST);
	secondary_assert_equal(&secondary, &newcomer);
	secondary_fini(&newcomer);
}

static struct record
txt(char *buffer, const char *text, uint32_t ttl)
{
	size_t len = strlen(text);

	buffer[0] = (char)len;
	memcpy(buffer + 1, text, len);
	return (struct record){ TYPE_TXT, ttl, { (const uint8_t *)buffer, len + 1 } };
}

/* A slot with one TXT at a name. */
static void
set_txt(struct blob owner, const char *text)
{
	char buffer[256];
	struct record record = txt(buffer, text, 300);

	world_begin(&world);
	world_set(&world, owner, &record, text[0] != '\0');
	world_end(&world);
}

/* --- AXFR */

/* RFC 5936 2.2: a zone of nothing but its apex. */
TEST(axfr__apex_only__two_soas, FIXTURE)
{
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	assert_true(secondary.was_full);
	assert_int_equal(secondary.serial, 2026);
	assert_int_equal(secondary.zone.n, 2);
	assert_int_equal(secondary.n_messages, 1);
}

/* Number N of 5 digits with a text of len bytes. */
static void
put_numbers(unsigned n, size_t len)
{
	char buffer[256];
	char text[256];

	memset(text, 'x', sizeof text);
	text[len] = '\0';
	for (unsigned i = 0; i < n; i++) {
		char digits[12]; /* space for any %u */
		uint8_t owner[10];
		struct record record = txt(buffer, text, 300);
		snprintf(digits, sizeof digits, "%05u", i);
		for (int k = 0; k < 5; k++) {
			owner[2 * k] = 1;
			owner[2 * k + 1] = (uint8_t)digits[k];
		}
		if (i % 1000 == 0)
			world_begin(&world);
		world.n_transactions = 0; /* not looked at */
		world_set(&world, (struct blob){ owner, 10 }, &record, 1);
		if (i % 1000 == 999 || i == n - 1)
			world_end(&world);
	}
}

/* Many messages, each filled as far as names can be pointed to. */
TEST(axfr__large_zone__messages_are_filled, FIXTURE)
{
	SLOW_TEST();
	put_numbers(5000, 100);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	assert_int_equal(secondary.zone.n, 5002);
	/* 115 to 117 bytes each, 16 KiB in a message */
	assert_in_range(secondary.n_messages, 35, 37);
	assert_in_range(longest, 16 * 1024, 17 * 1024);
}

/* An RRset of more than 64 KiB goes in several messages. */
TEST(axfr__rrset_above_64_kib__record_by_record, FIXTURE)
{
	static uint8_t rdata[RRSET_RECORDS_MAX][2048];
	struct record records[RRSET_RECORDS_MAX];

	for (unsigned i = 0; i < RRSET_RECORDS_MAX; i++) {
		memset(rdata[i], (int)i, sizeof rdata[i]);
		records[i] = (struct record){ 65280, 300, { rdata[i], sizeof rdata[i] } };
	}
	set_txt(BLOB("\1a"), "before");
	world_begin(&world);
	world_set(&world, BLOB("\1b"), records, RRSET_RECORDS_MAX);
	world_end(&world);
	set_txt(BLOB("\1c"), "behind");
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	assert_int_equal(secondary.zone.n, 2 + 100 + 2);
	assert_int_equal(secondary.n_messages, 5);
}

/* A record that leaves no space for OPT and signature goes in the next message:
 * each length around the end of the first one. Padding fills every message to a
 * block, or to the limit. */
TEST(axfr__message_just_full__signature_fits, FIXTURE)
{
	static uint8_t rdata[RDATA_SENT_MAX];
	char text[251] = "";
	unsigned one_message = 0;

	SLOW_TEST();
	has_edns = true;
	memset(text, 'x', sizeof text - 1);
	for (uint8_t owner[] = { 1, 'a' }; owner[1] <= 'e'; owner[1]++)
		set_txt((struct blob){ owner, sizeof owner }, text);
	for (size_t len = sizeof rdata - 400; len <= sizeof rdata; len++) {
		const struct record record = { 65280, 300, { rdata, len } };
		world_begin(&world);
		world_set(&world, BLOB("\1f"), &record, 1);
		world_end(&world);
		assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
		assert_int_equal(secondary.zone.n, 2 + 5 + 1);
		one_message += secondary.n_messages == 1;
		is_padded = !is_padded;
	}
	assert_in_range(one_message, 1, 399);
}

/* RFC 5936 2.2: a long name and deep ones, whose labels others share. */
TEST(axfr__long_names__read_back, FIXTURE)
{
	uint8_t owner[240];

	for (unsigned i = 0; i < sizeof owner; i += 2) {
		owner[i] = 1;
		owner[i + 1] = 'a';
	}
	for (size_t len = sizeof owner; len > 0; len -= 8)
		set_txt((struct blob){ owner, len }, "deep");
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	assert_int_equal(secondary.zone.n, 2 + 30);
}

/* --- IXFR */

/* RFC 1995 2: up to date, or newer than we are: one SOA. */
TEST(ixfr__current_or_newer__one_soa, FIXTURE)
{
	secondary.serial = 2026;
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, XFR_CURRENT);
	secondary.serial = 2027;
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, XFR_CURRENT);
	assert_int_equal(secondary.zone.n, 0);
}

/* Exactly 2^31 apart, or unknown: the whole zone, never an error. */
TEST(ixfr__unknown_serial__whole_zone, FIXTURE)
{
	secondary.serial = 2026u + (1u << 31);
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_true(secondary.was_full);
	secondary.serial = 1999;
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_true(secondary.was_full);
	check_content();
}

/* Private names, and what is below w, are in no transfer. */
TEST(ixfr__private_names__not_sent, FIXTURE)
{
	secret = "PLANTED";
	put_numbers(50, 10);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	set_txt(BLOB("\11_registry\4_key\1k"), "PLANTED");
	set_txt(BLOB("\1w\1"
		     "1"),
	    "assignee=PLANTED");
	set_txt(BLOB("\1w"), "the cut is public");
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, XFR_CHANGES);
	check_content();
}

/* RFC 1995 5: many slots become one difference, without records that were added
 * and removed again. */
TEST(ixfr__many_slots__condensed, FIXTURE)
{
	put_numbers(50, 10);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	for (unsigned i = 0; i <= 2 * DIFF_STEP_SLOTS; i++) {
		char text[16];
		snprintf(text, sizeof text, "%u", i);
		set_txt(BLOB("\1"
			     "1"),
		    text);
	}
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, XFR_CHANGES);
	assert_int_equal(secondary.n_differences, 1);
	assert_int_equal(secondary.n_messages, 1);
	check_content();
}

/* A step reads only some slots, so that other transfers need not wait. */
TEST(ixfr__large_slots__a_few_in_a_step, FIXTURE)
{
	static uint8_t rdata[RRSET_RECORDS_MAX][2048];
	struct record records[RRSET_RECORDS_MAX];
	uint8_t owner[] = { 1, 'a' };

	SLOW_TEST();
	put_numbers(4000, 10);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	for (unsigned i = 0; i < RRSET_RECORDS_MAX; i++) {
		memset(rdata[i], (int)i, sizeof rdata[i]);
		records[i] = (struct record){ 65280, 300, { rdata[i], sizeof rdata[i] } };
	}
	for (; owner[1] <= 'z'; owner[1]++) {
		world_begin(&world);
		world_set(&world, (struct blob){ owner, sizeof owner }, records, RRSET_RECORDS_MAX);
		world_end(&world);
	}
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, XFR_CHANGES);
	assert_in_range(longest_step, 1, DIFF_STEP_BYTES + world.values[world.slot].len);
	check_content();
}

/* A slot that gives the block 0* to 1510. */
static void
set_block(uint32_t ttl, struct digits_range digits)
{
	const struct numbering fact = {
		.kind = NUMBERING_ALLOCATION, .digits = digits, .list = BLOB("hidden-list")
	};
	uint8_t rdata[NUMBERING_RDATA_MAX];
	char buffer[256];
	const struct record records[] = { txt(buffer, "ocn=1510", ttl),
		{ TYPE_NUMBERING, 0, { rdata, numbering_write(rdata, &fact) } } };

	world_begin(&world);
	world_set(&world, BLOB("\0010\1*"), records, 2);
	world_end(&world);
}

static void
follow(enum xfr_kind expected)
{
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, expected);
	check_content();
}

/* One change of a block alters many served names. They are compared
 * in slices, and only for the first secondary that asks. */
TEST(ixfr__large_block_changes__sliced_and_shared, FIXTURE)
{
	struct secondary other = { .serial = 0 };
	static const struct digits_range changes[] = { { 4, 5 }, { 5, 5 }, { 5, 6 } };

	SLOW_TEST();
	put_numbers(1000, 5);
	set_txt(BLOB("\0010\1*"), "ocn=1510");
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	assert_int_equal(transfer(&other, TYPE_AXFR), XFR_LAST);
	for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
		set_block(60, changes[i]);
		assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
		assert_int_equal(kind, XFR_CHANGES);
		assert_true(n_pauses > 0 && longest_step > 0);
		assert_int_equal(transfer(&other, TYPE_IXFR), XFR_LAST);
		assert_int_equal(kind, XFR_CHANGES);
		assert_true(n_pauses == 0 && longest_step == 0);
		secondary_assert_equal(&secondary, &other);
		check_content();
		assert_null(world.diffs.first->next); /* only one is kept */
	}
	secondary_fini(&other);
}

/* A difference that is being computed survives the transfer that began it. */
TEST(diff__first_user_leaves__second_goes_on, FIXTURE)
{
	const struct xfr_source source = world_source(&world);
	struct diffs *all = &world.diffs;
	enum status status;

	for (unsigned i = 0; i < 2 * DIFF_STEP_SLOTS; i++)
		set_txt(BLOB("\1a"), i % 2 == 0 ? "even" : "odd");
	const struct diff_range range = { .source = &source,
		.apex = &world.apex,
		.from_slot = 1,
		.version = image_current(world.image) };
	struct diff *first = diff_acquire(all, &range);
	assert_int_equal(diff_step(all, first), ERR_BUSY);
	diff_release(all, first);
	assert_null(all->first); /* its version may be freed now */
	first = diff_acquire(all, &range);
	assert_int_equal(diff_step(all, first), ERR_BUSY);
	struct diff *second = diff_acquire(all, &range);
	assert_ptr_equal(first, second);
	diff_release(all, first);
	while ((status = diff_step(all, second)) == ERR_BUSY)
		;
	assert_int_equal(status, OK);
	assert_true(blob_is(second->names->owner, "\1a"));
	assert_null(second->names->next);
	diff_release(all, second);
}

/* A secondary gets the effects of the numbering record, but never the record.
 * The block has one number, then longer ones too, then only those. */
TEST(ixfr__only_lengths_change__names_come_and_go, FIXTURE)
{
	secret = "hidden-list";
	set_block(300, (struct digits_range){ 1, 1 });
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	assert_int_equal(secondary.zone.n, 3);
	assert_int_equal(image_records(image_current(world.image)), 3);
	set_block(300, (struct digits_range){ 1, 2 });
	follow(XFR_CHANGES);
	assert_int_equal(secondary.zone.n, 4);
	set_block(300, (struct digits_range){ 2, 2 });
	follow(XFR_CHANGES);
	assert_int_equal(secondary.zone.n, 3);
}

/* No changeset names the numbers that a default routes. */
TEST(ixfr__default_changes__has_its_numbers, FIXTURE)
{
	const struct blob carrier = BLOB("\4_ocn\0041510");

	set_block(300, (struct digits_range){ 5, 5 });
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	set_txt(carrier, "default-route=nonsense");
	follow(XFR_CHANGES);
	assert_int_equal(secondary.zone.n, 4);
	set_txt(carrier, "default-route=sip:{number}@a.example");
	follow(XFR_CHANGES);
	assert_int_equal(secondary.zone.n, 5);
	set_block(60, (struct digits_range){ 5, 5 });
	follow(XFR_CHANGES);
	set_txt(carrier, "");
	follow(XFR_CHANGES);
	assert_int_equal(secondary.zone.n, 3);
}

/* Without the old changesets the whole zone is sent: NSD does not ask for it
 * after an error. */
TEST(ixfr__history_trimmed__whole_zone, FIXTURE)
{
	put_numbers(50, 10);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	set_txt(BLOB("\1"
		     "1"),
	    "one");
	set_txt(BLOB("\1"
		     "2"),
	    "two");
	world.values[world.slot - 1].len = 0;
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_true(secondary.was_full);
	check_content();
}

/* A slot that cannot be read now is not gone: the secondary gets
 * differences, once there are file descriptors again. */
TEST(ixfr__history_busy__tried_again, FIXTURE)
{
	put_numbers(50, 10);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	set_txt(BLOB("\1"
		     "1"),
	    "one");
	world.busy_reads = 3;
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_false(secondary.was_full);
	check_content();
}

/* The SOA's other fields change too: before and after are both as they were. */
TEST(ixfr__soa_changes__both_right, FIXTURE)
{
	struct arena arena;
	struct node node;
	struct rrset soa;
	struct rrset ns;
	struct blob rdata;
	struct record records[2] = { { .type = TYPE_SOA } };

	arena_init(&arena);
	put_numbers(50, 10);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	set_txt(BLOB("\1"
		     "1"),
	    "one");
	image_get(image_current(world.image), BLOB(""), &arena, &node);
	assert_true(rrset_find(node.rrsets, TYPE_SOA, &soa));
	assert_true(rrset_find(node.rrsets, TYPE_NS, &ns));
	assert_true(rrset_next_rdata(&soa.rdatas, &rdata));
	records[0].rdata = rdata;
	assert_true(rrset_next_rdata(&ns.rdatas, &rdata));
	records[1] = (struct record){ TYPE_NS, 3600, rdata };
	for (uint32_t i = 1; i <= 2; i++) {
		records[0].ttl = 7200 * i;
		world_begin(&world);
		world_set(&world, BLOB(""), records, 2);
		world_end_at(&world, 4998 + i);
	}
	set_txt(BLOB("\1"
		     "2"),
	    "two");
	assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
	assert_int_equal(kind, XFR_CHANGES);
	assert_int_equal(secondary.serial, 5001);
	check_content();
	arena_fini(&arena);
}

/* --- at random */

static void
change_at_random(struct random *random)
{
	char buffers[4][256];
	struct record records[4];
	uint8_t owner[8];
	size_t len = 2 + 2 * random_below(random, 3);
	unsigned n = random_below(random, 4);

	for (size_t i = 0; i < len; i += 2) {
		owner[i] = 1;
		owner[i + 1] = (uint8_t)("0123456789w*"[random_below(random, i == 0 ? 11 : 10)]);
	}
	for (unsigned i = 0; i < n; i++) {
		char text[16];
		snprintf(text, sizeof text, "t%u", random_below(random, 4));
		records[i] = txt(buffers[i], text, 300 + random_below(random, 2));
	}
	world_set(&world, (struct blob){ owner, len }, records, n);
}

/* A number or block of any length goes to one of two carriers, or to none. */
static void
port_at_random(struct random *random)
{
	static const char *const ocns[] = { "ocn=1510", "ocn=5678", "x-a=1" };
	static const uint64_t digits[] = { 0x120999000555123, 0x120000999909090, 0x129012345678909,
		0x999999999999999 };
	char buffers[2][256];
	struct record records[2];
	const struct tn tn = tn_of_nibbles(digits[random_below(random, 4)], 15);
	const unsigned len = 1 + random_below(random, 15);
	const struct owner owner = numbers_owner(tn_prefix(tn, len), random_below(random, 2) == 0);

	records[0] = txt(buffers[0], ocns[random_below(random, 3)], 300);
	records[1] = txt(buffers[1], "cnam=STAYS", 300 + random_below(random, 2));
	world_set(&world, owner_blob(&owner), records, random_below(random, 3));
}

/* Assert that the quick walk finds what a look at every name finds. */
static void
check_walk(struct tn prefix, struct tn from)
{
	const struct image_version *version = image_current(world.image);
	struct owner at = { .len = 0 };
	struct image_number number;
	struct numbers_walk walk;
	struct node node;
	struct blob ocn;

	numbers_begin(&walk, version,
	    &(struct selection){ .holder = "1510", .prefix = prefix, .from = from });
	while (image_next_below(version, BLOB(""), owner_blob(&at), &at)) {
		image_get(version, owner_blob(&at), &world.arena, &node);
		if (!attribute_in(node.rrsets, ATTRIBUTE_OCN, &ocn) ||
		    !blob_equal(ocn, BLOB("1510")) ||
		    tn_compare(name_classify(owner_blob(&at)).tn, from) < 0 ||
		    !tn_is_prefix(prefix, name_classify(owner_blob(&at)).tn))
			continue;
		assert_int_equal(numbers_next(&walk, &number), NUMBERS_FOUND);
		const struct owner found = numbers_owner(number.tn, number.is_block);
		assert_true(blob_equal(owner_blob(&found), owner_blob(&at)));
	}
	assert_int_equal(numbers_next(&walk, &number), NUMBERS_END);
}

/* Give a name a holder and one more attribute, in a slot of its own. */
static void
hold(struct tn tn, bool is_block, const char *ocn, const char *other)
{
	const struct owner owner = numbers_owner(tn, is_block);
	char buffers[2][256];
	const struct record records[] = { txt(buffers[0], ocn, 300), txt(buffers[1], other, 300) };

	world_begin(&world);
	world_set(&world, owner_blob(&owner), records, 2);
	world_end(&world);
}

static bool
has_acme(void *n_tests, struct blob rrsets, const char *holder)
{
	struct blob cnam;

	(void)holder;
	++*(unsigned *)n_tests;
	return attribute_in(rrsets, ATTRIBUTE_CNAM, &cnam) && blob_is(cnam, "ACME");
}

static bool
finds(const struct selection *selection, const struct image_number *wanted)
{
	struct image_number number;
	struct numbers_walk walk;

	numbers_begin(&walk, image_current(world.image), selection);
	while (numbers_find_next(&walk, &number)) {
		if (tn_compare(number.tn, wanted->tn) == 0 && number.is_block == wanted->is_block)
			return selection->sieve == NULL || number.is_marked;
	}
	return false;
}

/* Traits and the sieve miss nothing that a name serves, even if the walk begins
 * after the name from which it inherits. */
TEST(numbers_walk__traits_and_sieve__miss_nothing, FIXTURE)
{
	static const char *const ocns[] = { "ocn=1510", "ocn=1510", "ocn=5678", "x-a=1" };
	static const char *const others[] = { "frozen=yes", "cnam=ACME", "cnam=OTHER", "x-b=1",
		"x-b=2", "x-b=3" };
	static const uint64_t digits[] = { 0x1209990, 0x1209000, 0x9999999 };
	static struct sieve sieve;
	struct random random = random_make(9);
	struct image_number number;
	struct numbers_walk walk;
	unsigned n_tests = 0;
	struct node node;
	struct blob lock;

	for (unsigned i = 0; i < 1000; i++) {
		const struct tn tn = tn_of_nibbles(digits[i % 3], 7);
		hold(tn_prefix(tn, 1 + random_below(&random, 7)), random_below(&random, 2) == 0,
		    ocns[random_below(&random, 4)], others[random_below(&random, 6)]);
		const struct image_version *now = image_current(world.image);
		struct selection one = { .holder = "1510" };
		sieve = (struct sieve){ .test = has_acme, .arg = &n_tests };
		numbers_begin(&walk, now, &one);
		while (numbers_find_next(&walk, &number)) {
			const struct owner owner = numbers_owner(number.tn, number.is_block);
			image_get_answer(now, owner_blob(&owner), &world.arena, &node);
			const struct blob all = node_served(&world.arena, &node);
			one.from = number.tn;
			one.sieve = NULL;
			one.trait = TRAIT_BLOCK;
			assert_true(finds(&one, &number) == number.is_block);
			one.trait = TRAIT_LOCKED;
			if (attribute_in(all, ATTRIBUTE_FROZEN, &lock))
				assert_true(finds(&one, &number));
			one.trait = 0;
			one.sieve = &sieve;
			if (has_acme(&n_tests, all, NULL))
				assert_true(finds(&one, &number));
		}
		arena_fini(&sieve.arena);
	}
}

/* @return how many entries a walk reads. */
static unsigned
count_reads(struct selection selection, unsigned n_expected)
{
	struct image_number number;
	struct numbers_walk walk;

	numbers_begin(&walk, image_current(world.image), &selection);
	while (numbers_find_next(&walk, &number))
		n_expected--;
	assert_int_equal(n_expected, 0);
	return walk.n_read;
}

/* Ten exchanges have a number of each of 100 carriers. A walk reads only the
 * exchange in which it finds something, and a sieve tests templates. */
TEST(numbers_walk__mixed_carriers__reads_little, FIXTURE)
{
	const struct selection locked = { .trait = TRAIT_LOCKED };
	const struct tn rare = tn_of_nibbles(0x12015099999, 11);
	static struct sieve sieve = { .test = has_acme };
	unsigned n_tests = 0;
	char text[32];
	struct tn tn;

	for (unsigned i = 0; i < 1000; i++) {
		snprintf(text, sizeof text, "12015%03u000", i);
		assert_int_equal(tn_parse(&tn, text, 11, NULL), OK);
		snprintf(text, sizeof text, "ocn=%u", 1000 + i % 100);
		hold(tn, false, text, "lrn=+13025550000");
	}
	for (unsigned i = 0; i < 100; i++) {
		struct selection one = { .holder = "" };
		snprintf(one.holder, sizeof one.holder, "%u", 1000 + i);
		(void)count_reads(one, 10);
	}
	hold(rare, false, "ocn=1199", "lock=port");
	assert_in_range(count_reads((struct selection){ .holder = "1199" }, 1), 1, 120);
	assert_in_range(count_reads(locked, 1), 1, 120);
	hold(rare, false, "ocn=1199", "x-a=1");
	assert_int_equal(count_reads(locked, 0), 1);
	sieve.arg = &n_tests;
	(void)count_reads((struct selection){ .sieve = &sieve }, 1001);
	assert_in_range(n_tests, 101, 200);
	arena_fini(&sieve.arena);
}

/* The walk over a carrier's numbers finds all, from any position. */
TEST(numbers_walk__random_ports__as_every_name, FIXTURE)
{
	struct random random = random_make(8);

	for (unsigned i = 0; i < 160; i++) {
		const struct tn tn = tn_of_nibbles(0x120999000555123, 15);
		world_begin(&world);
		for (unsigned k = 0; k < WORLD_TRANSACTIONS; k++)
			port_at_random(&random);
		world_end(&world);
		check_walk(tn_prefix(tn, i % 8), tn_prefix(tn, random_below(&random, 16)));
	}
}

/* After any changes, a secondary that used IXFR has the same zone as one that
 * begins with AXFR. */
TEST(ixfr__random_changes__same_content, FIXTURE)
{
	struct random random = random_make(7);
	unsigned n_full = 0;

	put_numbers(300, 20);
	assert_int_equal(transfer(&secondary, TYPE_AXFR), XFR_LAST);
	for (unsigned i = 0; i < sample_size(30, 120, 120); i++) {
		unsigned n_slots = random_below(&random, i % 10 == 0 ? 250 : 4);
		while (n_slots-- > 0 && world.slot < WORLD_SLOTS - 1) {
			unsigned n = random_below(&random, WORLD_TRANSACTIONS);
			world_begin(&world);
			while (n-- > 0)
				change_at_random(&random);
			world_end(&world);
		}
		assert_int_equal(transfer(&secondary, TYPE_IXFR), XFR_LAST);
		n_full += secondary.was_full;
		check_content();
	}
	assert_int_equal(n_full, 0);
}

TEST_MAIN(NULL, NULL)
