/*
 * Transfers of stored records: from xfr_step to the receiver, and what the receiver refuses.
 */
#include "unit/unit.h"

#include "base/compress.h"
#include "crypto/crypto.h"
#include "model/numbering.h"
#include "nameserver/query.h"
#include "nameserver/xfr/pack.h"
#include "nameserver/xfr/primary_query.h"
#include "nameserver/xfr/stored.h"
#include "nameserver/xfr/stored_receive.h"
#include "nameserver/xfr/stored_send.h"
#include "thorough.h"
#include "unit/blob.h"
#include "unit/nameserver/xfr/world.h"
#include "unit/packet.h"
#include "unit/random.h"
#include "zone/walk.h"

#define APEX "e164.example."
#define NUMBER BLOB("\0011\0012\0013")
#define SOA "\0\0\0\0\0\7\0\0\0\1\0\0\0\1\0\0\0\11\0\0\0\74" /* serial 7, expire 9 */
/* Encoded RRsets: */
#define TXT_SET "\0\20\0\0\0\74\0\1\0\2\1x"
#define SOA_RECORD(last) "\0\26\0\0\0\0\0\0\0\0\0\1\0\0\0\1\0\0\0\11\0\0\0" last
#define SOA_SET "\0\6\0\0\0\74\0\1" SOA_RECORD("\74")

enum { NOW_S = 1700000000, REGION = 16 << 20 };

static const struct tsig_env env = { .mac = &mac_ops_openssl };
static struct tsig_key key;
static struct world world;
static struct packet p;
static struct reason reason;

/* The secondary. */
static struct {
	void *region;
	void *spare;
	size_t spare_len;
	struct image *image;
	uint64_t slot;
	struct stored_receiver receiver;
} copy;

/* What the last transfer was like. */
static struct {
	enum xfr_kind kind;
	unsigned n_messages;
	unsigned n_records;
	size_t n_bytes;
	unsigned n_pauses;
	unsigned reset_at;   /* the message that began with a reset, from 1; or 0 */
	size_t longest_step; /* bytes of changesets */
} last;

static int
setup(void **state)
{
	(void)state;
	assert_int_equal(dname_parse(&key.name, "transfer.", 9, NULL), OK);
	key.algorithm = MAC_SHA256;
	key.mac = mac_ops_openssl.prepare(MAC_SHA256, (const uint8_t[32]){ 1 }, 32);
	world_init(&world, 2026);
	memset(&copy, 0, sizeof copy);
	copy.region = malloc(REGION);
	copy.spare = malloc(REGION);
	copy.spare_len = REGION;
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	image_destroy(copy.image);
	free(copy.region);
	free(copy.spare);
	world_fini(&world);
	mac_ops_openssl.release(key.mac);
	return 0;
}

#define FIXTURE setup, teardown

/* --- the secondary */

static void
begin(void)
{
	reason.text[0] = '\0';
	stored_receiver_init(&copy.receiver, &world.apex, copy.image, copy.spare, copy.spare_len);
}

static void
commit(void)
{
	(void)stored_receiver_commit(&copy.receiver, ++copy.slot);
	if (copy.receiver.has_reset) {
		void *old = copy.region;
		image_destroy(copy.image);
		copy.image = copy.receiver.image;
		copy.region = copy.spare;
		copy.spare = old;
	}
	image_release(copy.image, copy.slot);
}

/* Pass the messages of a transfer to the receiver, until either ends. */
static enum status
relay(struct xfr *xfr, struct primary_query *query)
{
	static uint8_t out[MESSAGE_MAX];
	enum status status = OK;
	struct message m;
	size_t len = 0;

	memset(&last, 0, sizeof last);
	while (status == OK && !copy.receiver.has_ended) {
		world.bytes_read = 0;
		const enum xfr_result result = xfr_step(xfr, NOW_S, out, &len);
		assert_int_not_equal(result, XFR_FAILED);
		if (world.bytes_read > last.longest_step)
			last.longest_step = world.bytes_read;
		last.n_pauses += result == XFR_WORKING;
		if (result == XFR_WORKING)
			continue;
		last.n_messages++;
		last.n_bytes += len;
		assert_int_equal(primary_query_check(query, &m, (struct blob){ out, len }, NOW_S),
		    PRIMARY_ANSWERED);
		last.n_records += m.counts[SECTION_ANSWER];
		status = stored_receive(&copy.receiver, &m, &reason);
		if (copy.receiver.has_reset && last.reset_at == 0)
			last.reset_at = last.n_messages;
		assert_true(status != OK || copy.receiver.has_ended == (result == XFR_LAST));
	}
	last.kind = xfr_kind(xfr);
	return status;
}

/* Ask the registrar for a transfer, and commit or abort it. */
static enum status
transfer(uint16_t type)
{
	const struct xfr_source source = world_source(&world);
	struct primary_query query = { .apex = &world.apex,
		.env = &env,
		.key = &key,
		.qtype = type,
		.serial = type == TYPE_IXFR ? image_serial(image_current(copy.image)) : 0 };
	uint8_t bytes[PRIMARY_QUERY_MAX];
	struct message m;
	struct xfr_config config = { .message = &m,
		.apex = &world.apex,
		.is_incremental = type == TYPE_IXFR,
		.serial = query.serial,
		.version = image_current(world.image),
		.source = &source,
		.diffs = &world.diffs,
		.env = &env };
	struct arena arena;
	struct tsig tsig;

	assert_int_equal(message_parse(&m, bytes, primary_query_write(&query, bytes, NOW_S)), OK);
	assert_int_equal(tsig_read(&tsig, m.bytes, m.len, m.tsig), OK);
	assert_int_equal(tsig_check(&config.tsig, &env, &m, &tsig, &key), OK);
	arena_init(&arena);
	struct xfr *xfr = xfr_create(&arena, &config);
	xfr_skip_repeats(xfr);
	begin();
	const enum status status = relay(xfr, &query);
	xfr_destroy(xfr);
	arena_fini(&arena);
	if (status == OK)
		commit();
	else
		stored_receiver_abort(&copy.receiver);
	return status;
}

/* --- comparing */

static void
assert_same_answers(const struct image_version *version, struct blob owner)
{
	static const uint16_t types[] = { TYPE_ANY, TYPE_NAPTR, TYPE_TXT, TYPE_SOA };
	static uint8_t out[2][QUERY_TCP_MAX];
	const struct query_view views[2] = { { .version = version },
		{ .version = image_current(copy.image) } };
	const struct query_env query_env = { .apex = world.apex };
	char name[NAME_TEXT_MAX];
	struct query_result result;
	size_t len[2];

	owner_format(name, sizeof name, owner, &world.apex);
	for (size_t t = 0; t < sizeof types / sizeof types[0]; t++) {
		packet_query(&p, name, types[t]);
		for (size_t i = 0; i < 2; i++)
			len[i] = query_answer(&query_env, &views[i], QUERY_TCP, p.bytes, p.len,
			    out[i], QUERY_TCP_MAX, &result);
		assert_true(result.rcode == RCODE_NOERROR || result.rcode == RCODE_NXDOMAIN);
		if (len[0] != len[1] || memcmp(out[0], out[1], len[0]) != 0)
			fail_msg("the answers for %s, type %u, differ", name, types[t]);
	}
}

/* The secondary has the names of a version, and answers alike at and below each. */
static void
assert_serves(const struct image_version *version)
{
	struct image_walk theirs;
	struct image_walk ours;

	assert_int_equal(image_serial(image_current(copy.image)), image_serial(version));
	assert_same_answers(version, BLOB(""));
	image_walk_begin(&theirs, version, WALK_STORED, BLOB(""), BLOB(""));
	image_walk_begin(&ours, image_current(copy.image), WALK_STORED, BLOB(""), BLOB(""));
	while (image_walk_next(&theirs)) {
		const struct blob owner = owner_blob(&theirs.owner);
		assert_true(image_walk_next(&ours) && blob_equal(owner_blob(&ours.owner), owner));
		const struct owner child = owner_join(owner, BLOB("\0017"));
		const struct owner nephew = owner_join(owner_parent(owner), BLOB("\0017\0010"));
		assert_same_answers(version, owner);
		assert_same_answers(version, owner_blob(&child));
		assert_same_answers(version, owner_blob(&nephew));
	}
	assert_false(image_walk_next(&ours));
}

static void
follow(uint16_t type)
{
	assert_int_equal(transfer(type), OK);
	assert_serves(image_current(world.image));
}

static struct blob
stored_at(const struct image *image, struct blob owner)
{
	struct node node;

	image_get(image_current(image), owner, &world.arena, &node);
	return node.rrsets;
}

/* --- the registrar */

static struct record
txt(const char *text)
{
	const size_t len = strlen(text);
	uint8_t *rdata = arena_alloc(&world.arena, len + 1);

	rdata[0] = (uint8_t)len;
	memcpy(rdata + 1, text, len);
	return (struct record){ TYPE_TXT, 300, { rdata, len + 1 } };
}

static struct record
numbering_record(struct numbering numbering)
{
	uint8_t *rdata = arena_alloc(&world.arena, NUMBERING_RDATA_MAX);

	return (struct record){ TYPE_NUMBERING, 0, { rdata, numbering_write(rdata, &numbering) } };
}

static void
set(struct blob owner, const struct record *records, size_t n)
{
	world_begin(&world);
	world_set(&world, owner, records, n);
	world_end(&world);
}

/* A slot that gives name number n a text. */
static void
set_text(unsigned n, const char *text)
{
	const struct record record = txt(text);
	struct owner owner = { .len = 0 };
	char label[16];

	assert_int_equal(owner_push(&owner, label, (size_t)sprintf(label, "n%u", n)), OK);
	set(owner_blob(&owner), &record, 1);
}

/* A slot that gives a name records with this many bytes in all. */
static void
set_large(struct blob owner, size_t len)
{
	enum { HEAD = RRSET_HEAD_LEN + RDATA_HEAD_LEN, RDATA = 60000 };
	struct record records[NODE_LEN_MAX / RDATA + 1];
	size_t n = 0;

	for (size_t left = len; left > 0; n++) {
		const size_t rdata_len = left - HEAD < RDATA ? left - HEAD : RDATA;
		uint8_t *rdata = arena_alloc(&world.arena, rdata_len);
		random_fill(rdata, rdata_len, left);
		records[n] = (struct record){ (uint16_t)(1000 + n), 300, { rdata, rdata_len } };
		left -= HEAD + rdata_len;
	}
	set(owner, records, n);
	assert_int_equal(stored_at(world.image, owner).len, len);
}

static struct numbering
random_numbering(struct random *random, enum numbering_kind kind, unsigned n_digits)
{
	static const char *const origins[] = { "", "A", "B" };
	const uint32_t bits = random_below(random, 256);
	struct numbering out = { .kind = kind,
		.skips_table = kind == NUMBERING_ASSIGNMENT && (bits & 1) != 0,
		.is_by_port = (bits & 2) != 0,
		.is_edited = (bits & 4) != 0,
		.is_undone = (bits & 8) != 0,
		.marked = (uint8_t)(bits >> 6),
		.origin = blob_of_text(origins[random_below(random, 3)]),
		.list = blob_of_text((bits & 16) != 0 ? "list" : "") };

	if (kind == NUMBERING_ALLOCATION || (kind == NUMBERING_ASSIGNMENT && (bits & 32) != 0)) {
		out.digits.min =
		    n_digits + (kind == NUMBERING_ALLOCATION) * random_below(random, 3);
		out.digits.max = out.digits.min + random_below(random, 4);
	}
	return out;
}

/* Add a transaction for one of a few nested numbers, blocks and entries, or for a carrier. */
static void
change_randomly(struct random *random, struct blob prefix)
{
	static const enum numbering_kind kinds[] = { NUMBERING_ALLOCATION, NUMBERING_ENTRY,
		NUMBERING_ASSIGNMENT, NUMBERING_ASSIGNMENT, NUMBERING_EXTENSION, NUMBERING_NONE };
	static const char *const defaults[] = { "default-route=sip:{number}@a.example",
		"default-route=sip:{last4}@b.example", "default-lrn=+12015550000",
		"default-lrn=D123" };
	static const char *const values[] = { "lrn=+12015559999", "cnam=X", "route=none", "x=y" };
	const enum numbering_kind kind = kinds[random_below(random, 6)];
	const bool is_a = random_below(random, 2) == 0;
	const uint32_t choice = random_below(random, 4);
	struct record records[3] = { txt(is_a ? "ocn=A" : "ocn=B"), txt(values[choice]) };
	struct owner owner;

	if (kind == NUMBERING_NONE) {
		records[0] = txt(defaults[choice / 2]);
		records[1] = txt(defaults[2 + choice % 2]);
		world_set(&world, is_a ? BLOB("\4_ocn\1a") : BLOB("\4_ocn\1b"), records,
		    random_below(random, 3));
		return;
	}
	owner_set(&owner, prefix);
	for (unsigned n = 1 + random_below(random, 4); n > 0; n--)
		assert_int_equal(owner_push(&owner, &"01"[random_below(random, 2)], 1), OK);
	records[2] = numbering_record(random_numbering(random, kind, owner.len / 2));
	if (kind == NUMBERING_ALLOCATION)
		owner = owner_join(owner_blob(&owner), BLOB("\1*"));
	if (kind == NUMBERING_ENTRY)
		owner = owner_join(
		    owner_blob(&owner), is_a ? BLOB("\6_route\1a") : BLOB("\6_route\1b"));
	const size_t n = records[2].rdata.len > 0 ? 3 : 2;
	world_set(&world, owner_blob(&owner), records, random_below(random, 4) == 0 ? 0 : n);
}

static void
follow_random_changes(struct blob prefix, uint64_t seed)
{
	struct random random = random_make(seed);

	follow(TYPE_AXFR);
	for (unsigned round = 0; round < (is_thorough() ? 400u : 30u); round++) {
		for (unsigned slots = random_below(&random, 5); slots > 0; slots--) {
			world_begin(&world);
			for (unsigned n = random_below(&random, WORLD_TRANSACTIONS); n > 0; n--)
				change_randomly(&random, prefix);
			world_end(&world);
		}
		const bool is_full = random_below(&random, 10) == 0;
		follow(is_full ? TYPE_AXFR : TYPE_IXFR);
		assert_int_equal(last.reset_at, is_full);
	}
}

/* --- from sender to receiver */

/* Rule: at the same serial, a secondary answers with the registrar's bytes. */
TEST(transfer__random_changes__same_answers, FIXTURE)
{
	follow_random_changes(BLOB("\0011\0012"), 1);
}

/* Rule: so it does in a zone with a prefix, here one with an open numbering plan. */
TEST(transfer__zone_with_prefix__same_answers, FIXTURE)
{
	assert_int_equal(dname_parse(&world.apex, "3.4." APEX, 4 + strlen(APEX), NULL), OK);
	assert_int_equal(apex_set_digits(&world.apex, "43"), OK);
	follow_random_changes(BLOB("\0014\0013"), 2);
}

/* Rule: a name of any valid size arrives whole. */
TEST(transfer__large_names__come_in_pieces, FIXTURE)
{
	static const size_t lens[] = { STORED_PIECE_MAX - 1, STORED_PIECE_MAX, STORED_PIECE_MAX + 1,
		2 * STORED_PIECE_MAX, MESSAGE_MAX + 1, NODE_LEN_MAX };

	follow(TYPE_AXFR);
	for (size_t i = 0; i < sizeof lens / sizeof lens[0]; i++) {
		set_large(NUMBER, lens[i]);
		follow(TYPE_IXFR);
		assert_true(
		    blob_equal(stored_at(copy.image, NUMBER), stored_at(world.image, NUMBER)));
	}
	follow(TYPE_AXFR);
	assert_true(blob_equal(stored_at(copy.image, NUMBER), stored_at(world.image, NUMBER)));
	assert_true(last.n_messages > NODE_LEN_MAX / MESSAGE_MAX);
}

/* Rule: many names arrive compressed, in few records. */
TEST(transfer__many_names__compressed, FIXTURE)
{
	enum { NAMES = 300 };
	static const char text[] = "route=sip:{number}@switch.of-a-carrier.example;user=phone, "
				   "which many numbers share";

	for (unsigned i = 0; i < NAMES; i++)
		set_text(i, text);
	follow(TYPE_AXFR);
	assert_true(last.n_messages > 1);
	assert_true(last.n_records < NAMES / 10);
	assert_true(last.n_bytes < NAMES * sizeof text / 5);
}

/* Rule: a secondary that is current gets only the SOA. */
TEST(transfer__current__only_soa, FIXTURE)
{
	follow(TYPE_AXFR);
	follow(TYPE_IXFR);
	assert_int_equal(last.kind, XFR_CURRENT);
	assert_int_equal(last.reset_at, 0);
	assert_int_equal(copy.receiver.zone.expire_s, 864000);
	assert_false(copy.receiver.zone.is_signed);
}

/* Rule: if a changeset is missing or damaged, a reset follows, even after some changes. */
TEST(transfer__changeset_lost__reset, FIXTURE)
{
	follow(TYPE_AXFR);
	for (unsigned lost = 0; lost < 6; lost++) {
		const uint64_t first = world.slot + 1;
		set(NUMBER, (struct record[]){ txt("x") }, lost % 2);
		set_text(lost, "a");
		set_text(lost, "b");
		set_text(lost, "c");
		struct blob *value = &world.values[first + lost / 2 + (lost >= 2)];
		value->len = lost % 2 == 0 ? 0 : value->len - 1;
		follow(TYPE_IXFR);
		assert_int_equal(last.kind, XFR_FULL);
		assert_int_equal(last.reset_at, lost < 2 ? 1 : 2);
	}
}

/* Rule: a serial that the registrar does not know gets a reset. */
TEST(transfer__unknown_serial__reset, FIXTURE)
{
	follow(TYPE_AXFR);
	set_text(1, "a");
	world.serials[1] = 0;
	follow(TYPE_IXFR);
	assert_int_equal(last.reset_at, 1);
}

/* Rule: a journal that is busy delays a transfer, but does not cause a reset. */
TEST(transfer__busy_journal__waits, FIXTURE)
{
	follow(TYPE_AXFR);
	set_text(1, "a");
	world.busy_reads = 3;
	follow(TYPE_IXFR);
	assert_int_equal(last.n_pauses, 3);
	assert_int_equal(last.kind, XFR_CHANGES);
}

/* Rule: a step reads a bounded number of changesets, and of their bytes, even if they have nothing
 * to send. */
TEST(transfer__many_changesets__bounded_steps, FIXTURE)
{
	static const uint8_t large[60000];
	const struct record record = { 1000, 0, { large, sizeof large } };

	follow(TYPE_AXFR);
	for (unsigned i = 0; i < 4 * DIFF_STEP_SLOTS; i++)
		set(NUMBER, NULL, 0);
	set_text(1, "a");
	follow(TYPE_IXFR);
	assert_int_equal(last.n_pauses, 4);
	for (unsigned i = 0; i < DIFF_STEP_SLOTS; i++)
		set(BLOB("\1w\0011"), &record, 1);
	set_text(1, "b");
	follow(TYPE_IXFR);
	assert_in_range(last.longest_step, 1, DIFF_STEP_BYTES + sizeof large + 1000);
	assert_int_equal(last.kind, XFR_CHANGES);
}

/* Rule: a name is sent once, however often it has changed. */
TEST(transfer__repeated_changes__each_name_once, FIXTURE)
{
	follow(TYPE_AXFR);
	for (unsigned i = 0; i < 30; i++)
		set_text(i % 3, i % 2 == 0 ? "a" : "b");
	follow(TYPE_IXFR);
	assert_int_equal(last.n_records, 3 + 1); /* and the SOA */
}

/* Rule: changesets that have nothing new do not keep the connection silent. */
TEST(transfer__long_run_of_repeats__messages_go_on, FIXTURE)
{
	follow(TYPE_AXFR);
	for (unsigned i = 0; i < 3 * STORED_PAUSES_MAX * DIFF_STEP_SLOTS + 1; i++)
		set_text(1, i % 2 == 0 ? "a" : "b");
	follow(TYPE_IXFR);
	assert_int_equal(last.kind, XFR_CHANGES);
	assert_int_equal(last.n_messages, 3 + 1);
}

/* Rule: not even the names of private and whois records are sent. The receiver would refuse them. */
TEST(transfer__private_names__not_sent, FIXTURE)
{
	const struct record record = txt("secret");

	follow(TYPE_AXFR);
	world_begin(&world);
	world_set(&world, BLOB("\1w\0011\0012\0013"), &record, 1);
	world_set(&world, BLOB("\11_registry\4_pin\0011"), &record, 1);
	world_set(&world, NUMBER, &record, 1);
	world_end(&world);
	follow(TYPE_IXFR);
	assert_int_equal(last.kind, XFR_CHANGES);
}

/* Rule: a numbering record is sent with its origin, but without its list and its marks. */
TEST(transfer__numbering_record__only_public_part, FIXTURE)
{
	follow(TYPE_AXFR);
	for (unsigned i = 0; i < 8; i++) {
		const bool is_own = (i & 1) != 0;
		const struct numbering public = { .kind = NUMBERING_ASSIGNMENT,
			.digits = { (i & 2) != 0 ? 3 : 0, (i & 2) != 0 ? 5 : 0 },
			.skips_table = (i & 4) != 0,
			.is_by_port = true,
			.origin = blob_of_text(is_own ? "A" : "RIVAL") };
		const struct numbering own = { .kind = public.kind,
			.digits = public.digits,
			.skips_table = public.skips_table,
			.is_edited = true,
			.is_undone = true,
			.marked = ROUTING_ROUTE | ROUTING_LRN,
			.origin = blob_of_text(is_own ? "A" : "RIVAL"),
			.list = BLOB("secret") };
		struct record records[] = { txt("ocn=A"),
			{ TYPE_NUMBERING + 100, 0, BYTES("last") }, numbering_record(own) };
		struct blob expected;
		set(NUMBER, records, 3);
		follow(i % 3 == 0 ? TYPE_AXFR : TYPE_IXFR);
		records[2] = numbering_record(public);
		assert_int_equal(rrsets_build(&world.arena, &expected, records,
				     records[2].rdata.len > 0 ? 3 : 2),
		    OK);
		assert_true(blob_equal(stored_at(copy.image, NUMBER), expected));
	}
}

/* Rule: a reset that does not fit changes nothing, wherever its region ends. */
TEST(transfer__reset_too_large__unchanged, FIXTURE)
{
	struct random random = random_make(3);

	set_text(1, "old");
	follow(TYPE_AXFR);
	const struct image_version *old = image_current(world.image);
	for (unsigned i = 0; i < 20; i++) {
		world_begin(&world);
		change_randomly(&random, BLOB("\0011"));
		world_end(&world);
	}
	for (copy.spare_len = 0; transfer(TYPE_AXFR) != OK; copy.spare_len += 8) {
		assert_non_null(strstr(reason.text, "the zone needs more than"));
		assert_serves(old);
	}
	assert_true(copy.spare_len > 0);
	assert_serves(image_current(world.image));
}

/* Rule: so do changes that do not fit. */
TEST(transfer__changes_too_large__unchanged, FIXTURE)
{
	struct random random = random_make(4);
	enum status status = ERR_FULL;

	set_text(1, "old");
	set_text(2, "old");
	follow(TYPE_AXFR);
	const struct image_version *old = image_current(world.image);
	const size_t least = image_usage(copy.image).reserved;
	set_text(1, "new");
	set(BLOB("\2n2"), NULL, 0);
	for (unsigned i = 0; i < 20; i++) {
		world_begin(&world);
		change_randomly(&random, BLOB("\0011"));
		world_end(&world);
	}
	const struct blob saved = { arena_copy(&world.arena, copy.region, least), least };
	for (size_t cap = least; status != OK; cap += 8) {
		image_destroy(copy.image);
		memcpy(copy.region, saved.data, saved.len);
		assert_int_equal(image_adopt(&copy.image, copy.region, cap, saved.len), OK);
		status = transfer(TYPE_IXFR);
		assert_true(status == ERR_FULL || (status == OK && cap > least));
		assert_serves(status == OK ? image_current(world.image) : old);
	}
}

/* Rule: even the SOA alone needs space for a version. */
TEST(transfer__no_space_for_version__full, FIXTURE)
{
	follow(TYPE_AXFR);
	const size_t len = image_memory(copy.image).len;
	image_destroy(copy.image);
	assert_int_equal(image_adopt(&copy.image, copy.region, len, len), OK);
	for (unsigned i = 0; i < 10; i++) { /* versions that a reader keeps */
		image_begin(copy.image);
		if (image_candidate(copy.image) == image_current(copy.image))
			image_abort(copy.image);
		else
			(void)image_commit(copy.image, ++copy.slot, world.serial);
	}
	assert_int_equal(transfer(TYPE_IXFR), ERR_FULL);
	assert_serves(image_current(world.image));
}

/* --- messages that no registrar sends */

static void
add(const char *owner, uint16_t type, uint32_t ttl, struct blob rdata)
{
	packet_record(&p, SECTION_ANSWER, owner, type, CLASS_IN, ttl, rdata.data, rdata.len);
}

/* Begin a message whose first record would change the zone. */
static void
begin_message(void)
{
	packet_query(&p, APEX, TYPE_IXFR);
	add("new." APEX, TYPE_STORED_NAME, 0, BLOB(TXT_SET));
}

static enum status
receive_with(struct blob options)
{
	struct message m;

	packet_opt(&p, 1232, 0, options.data, options.len);
	assert_int_equal(message_parse(&m, p.bytes, p.len), OK);
	return stored_receive(&copy.receiver, &m, &reason);
}

static enum status
receive(void)
{
	return receive_with(BLOB("\xfe\x8c\0\1\1"));
}

/* Assert why the transfer has failed, and that it has changed nothing. Begin the next one. */
static void
assert_refused(enum status status, enum status expected, const char *why)
{
	if (status != expected || strstr(reason.text, why) == NULL)
		fail_msg("status %d, '%s' instead of '%s'", status, reason.text, why);
	stored_receiver_abort(&copy.receiver);
	assert_serves(image_current(world.image));
	begin();
}

struct sent {
	const char *owner;
	uint16_t type;
	uint32_t ttl;
	struct blob rdata;
};

#define NAME(owner, rrsets) { owner APEX, TYPE_STORED_NAME, 0, BYTES(rrsets) }
#define PIECE(owner, n_left, piece) { owner APEX, TYPE_STORED_NAME, n_left, BYTES(piece) }
#define END { APEX, TYPE_SOA, 0, BYTES(SOA) }
#define RESET { APEX, TYPE_STORED_RESET, 0, BYTES("") }

static const struct {
	const char *why;
	struct sent records[2];
} bad_records[] = {
	{ "outside the zone", { { "a.example.", TYPE_STORED_NAME, 0, BYTES(TXT_SET) } } },
	{ "not public", { NAME("1.w.", TXT_SET) } },
	{ "not public", { NAME("1._pin._registry.", TXT_SET) } },
	{ "not public", { NAME("_pin.1.", TXT_SET) } },
	{ "invalid records", { NAME("a.", TXT_SET "x") } },
	{ "invalid records", { NAME("a.", TXT_SET TXT_SET) } },
	{ "invalid records", { NAME("a.", "\0\20\0\0\0\74\0\1\0\2\2x") } },
	{ "invalid records", { PIECE("a.", 1, TXT_SET), NAME("a.", "x") } },
	/* an allocation at a number */
	{ "invalid records", { NAME("1.", "\xff\x14\0\0\0\0\0\1\0\6\1\0\0\0\0\0") } },
	{ "too many records", { PIECE("a.", NODE_LEN_MAX, "x") } },
	{ "too many records", { PIECE("a.", UINT32_MAX, "x") } },
	{ "do not fit together", { PIECE("a.", 1, "x"), NAME("b.", "x") } },
	{ "do not fit together", { PIECE("a.", 1, "x"), NAME("a.", "xx") } },
	{ "do not fit together", { PIECE("a.", 2, "x"), NAME("a.", "x") } },
	{ "do not fit together", { PIECE("a.", 1, "x"), PIECE("a.", 1, "x") } },
	{ "out of place", { PIECE("a.", 1, "x"), END } },
	{ "out of place", { RESET } },
	{ "out of place", { { "a." APEX, TYPE_SOA, 0, BYTES(SOA) } } },
	{ "out of place", { { "a." APEX, TYPE_TXT, 0, BYTES("\1x") } } },
	{ "follows its end", { END, END } },
	{ "needs one SOA", { { APEX, TYPE_SOA, 0, BYTES("\0\0") } } },
	{ "needs one SOA", { NAME("", ""), END } },
	{ "needs one SOA", { NAME("", TXT_SET), END } },
	{ "needs one SOA",
	    { NAME("", "\0\6\0\0\0\74\0\2" SOA_RECORD("\1") SOA_RECORD("\2")), END } },
};

/* Rule: a bad record ends the transfer with a reason. The records before it have no effect, with
 * or without a reset. */
TEST(stored_receive__bad_records__refused, FIXTURE)
{
	set_text(1, "old");
	follow(TYPE_AXFR);
	begin();
	for (size_t i = 0; i < 2 * (sizeof bad_records / sizeof bad_records[0]); i++) {
		if (i % 2 == 1) {
			packet_query(&p, APEX, TYPE_AXFR);
			add(APEX, TYPE_STORED_RESET, 0, BLOB(""));
			add(APEX, TYPE_STORED_NAME, 0, BLOB(SOA_SET));
			assert_int_equal(receive(), OK);
		}
		begin_message();
		for (size_t k = 0; k < 2; k++) {
			const struct sent *sent = &bad_records[i / 2].records[k];
			if (sent->owner != NULL)
				add(sent->owner, sent->type, sent->ttl, sent->rdata);
		}
		assert_refused(receive(), ERR_MALFORMED, bad_records[i / 2].why);
	}
	begin_message();
	packet_record(&p, SECTION_ANSWER, APEX, TYPE_SOA, 3, 0, SOA, sizeof SOA - 1);
	assert_refused(receive(), ERR_MALFORMED, "outside the zone");
	stored_receiver_abort(&copy.receiver);
}

/* Rule: an RRset that would fit into no answer is refused. */
TEST(stored_receive__rrset_too_long__refused, FIXTURE)
{
	static uint8_t rrsets[RRSET_HEAD_LEN + RDATA_HEAD_LEN + RDATA_SENT_MAX + 1] = {
		4, [7] = 1
	};
	const size_t head = RRSET_HEAD_LEN + RDATA_HEAD_LEN;

	follow(TYPE_AXFR);
	begin();
	for (size_t len = RDATA_SENT_MAX; len <= RDATA_SENT_MAX + 1; len++) {
		put_u16(rrsets + RRSET_HEAD_LEN, (uint16_t)len);
		begin_message();
		add("a." APEX, TYPE_STORED_NAME, 0, (struct blob){ rrsets, head + len });
		if (len == RDATA_SENT_MAX)
			assert_int_equal(receive(), OK);
	}
	assert_refused(receive(), ERR_MALFORMED, "invalid records");
	stored_receiver_abort(&copy.receiver);
}

/* Rule: only messages of this zone, with known serving rules and some record, are applied. */
TEST(stored_receive__bad_messages__refused, FIXTURE)
{
	follow(TYPE_AXFR);
	begin();
	begin_message();
	assert_refused(receive_with(BLOB("")), ERR_UNSUPPORTED, "only ordinary zone transfers");
	begin_message();
	assert_refused(receive_with(BLOB("\xfe\x8c\0\1\2")), ERR_UNSUPPORTED, "newer rules");
	begin_message();
	assert_refused(receive_with(BLOB("\xfe\x8c\0\0\1\0\0\0")), ERR_UNSUPPORTED, "newer rules");
	packet_query(&p, "e165.example.", TYPE_AXFR);
	add(APEX, TYPE_SOA, 0, BLOB(SOA));
	assert_refused(receive(), ERR_NOT_OURS, "another zone");
	packet_query(&p, APEX, TYPE_AXFR);
	assert_refused(receive(), ERR_MALFORMED, "is empty");
	packet_query(&p, APEX, TYPE_AXFR);
	add("a." APEX, TYPE_STORED_RESET, 0, BLOB(""));
	assert_refused(receive(), ERR_MALFORMED, "out of place");
	begin_message();
	add("a." APEX, TYPE_STORED_NAME, 1, BLOB("x"));
	assert_int_equal(receive(), OK);
	packet_query(&p, APEX, TYPE_AXFR);
	add(APEX, TYPE_STORED_RESET, 0, BLOB(""));
	assert_refused(receive(), ERR_MALFORMED, "out of place");
	stored_receiver_abort(&copy.receiver);
}

static enum status
receive_compressed(struct blob records, uint32_t n_records, size_t n_cut)
{
	uint8_t frame[1000];
	size_t len;

	assert_true(compress_blob(frame, sizeof frame, &len, records));
	packet_query(&p, APEX, TYPE_IXFR);
	add(APEX, TYPE_STORED_ZSTD, n_records, (struct blob){ frame, len - n_cut });
	return receive();
}

/* Rule: compressed records are checked like any others, and cannot exceed a message. */
TEST(stored_receive__bad_frames__refused, FIXTURE)
{
	static const uint8_t zeros[MESSAGE_MAX];
	const struct blob name = BLOB("\1a\xc0\x0c\xff\x29\0\1\0\0\0\0\0\14" TXT_SET);
	const struct blob private = BLOB("\0011\1w\xc0\x0c\xff\x29\0\1\0\0\0\0\0\14" TXT_SET);
	const struct blob nested = BLOB("\xc0\x0c\xff\x2a\0\1\0\0\0\1\0\0");
	const struct blob large = { zeros, sizeof zeros };

	follow(TYPE_AXFR);
	begin();
	assert_int_equal(receive_compressed(name, 1, 0), OK);
	assert_refused(receive_compressed(name, 1, 1), ERR_MALFORMED, "are damaged");
	assert_refused(receive_compressed(name, 2, 0), ERR_MALFORMED, "are damaged");
	assert_refused(receive_compressed(name, 0x10001, 0), ERR_MALFORMED, "are damaged");
	assert_refused(receive_compressed(BLOB(""), 0, 0), ERR_MALFORMED, "are damaged");
	assert_refused(receive_compressed(large, 1, 0), ERR_MALFORMED, "too long");
	assert_refused(receive_compressed(private, 1, 0), ERR_MALFORMED, "not public");
	assert_refused(receive_compressed(nested, 1, 0), ERR_MALFORMED, "out of place");
	begin_message();
	add(APEX, TYPE_STORED_ZSTD, 1, BLOB(""));
	assert_refused(receive(), ERR_MALFORMED, "out of place");
	stored_receiver_abort(&copy.receiver);
}

/* Rule: the first transfer must begin with a reset. */
TEST(stored_receive__no_image_and_no_reset__refused, FIXTURE)
{
	begin();
	begin_message();
	assert_int_equal(receive(), ERR_MALFORMED);
	assert_non_null(strstr(reason.text, "does not begin with a reset"));
	stored_receiver_abort(&copy.receiver);
}

/* Rule: readers see nothing of a transfer before it is committed. A second reset forgets the
 * first. */
TEST(stored_receive__until_commit__invisible, FIXTURE)
{
	follow(TYPE_AXFR);
	begin();
	begin_message();
	assert_int_equal(receive(), OK);
	assert_serves(image_current(world.image));
	for (unsigned i = 0; i < 2; i++) {
		packet_query(&p, APEX, TYPE_AXFR);
		add(APEX, TYPE_STORED_RESET, 0, BLOB(""));
		add(APEX, TYPE_STORED_NAME, 0, BLOB(SOA_SET "\0\60\0\0\0\74\0\1\0\5\1\1\3\15k"));
		add(i == 0 ? "a." APEX : "b." APEX, TYPE_STORED_NAME, 0, BLOB(TXT_SET));
		if (i == 1)
			add(APEX, TYPE_SOA, 0, BLOB(SOA));
		assert_int_equal(receive(), OK);
		assert_serves(image_current(world.image));
	}
	commit();
	assert_int_equal(image_usage(copy.image).names, 2);
	assert_true(blob_equal(stored_at(copy.image, BLOB("\1b")), BLOB(TXT_SET)));
	assert_int_equal(image_serial(image_current(copy.image)), 7);
	assert_int_equal(copy.receiver.zone.expire_s, 9);
	assert_true(copy.receiver.zone.is_signed);
}

TEST_MAIN(NULL, NULL)
