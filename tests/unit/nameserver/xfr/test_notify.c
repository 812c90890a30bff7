/*
 * xfr: NOTIFY, its answer, and name servers on loopback. RFC 1996 3, 4.7.
 */
#include "unit/unit.h"

#include "dns/message.h"
#include "dns/rdata.h"
#include "unit/blob.h"
#include "unit/packet.h"
#include "unit/nameserver/xfr/world.h"
#include "nameserver/xfr/notify.h"

enum { ID = 0x4711 };

static struct world world;
static struct packet p;

static int
setup(void **state)
{
	(void)state;
	world_init(&world, 2026);
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	world_fini(&world);
	return 0;
}

#define FIXTURE setup, teardown

/* RFC 1996 3.7: the question is the SOA; the answer section, our SOA. */
TEST(notify_write__zone__question_and_soa, FIXTURE)
{
	uint8_t out[NOTIFY_MAX];
	struct message m;
	struct message_rr rr;

	size_t len = notify_write(out, ID, &world.apex, image_current(world.image));
	assert_int_equal(message_parse(&m, out, len), OK);
	assert_int_equal(m.id, ID);
	assert_int_equal(m.flags, OPCODE_NOTIFY << 11 | FLAG_AA);
	assert_int_equal(m.qtype, TYPE_SOA);
	assert_int_equal(m.counts[SECTION_ANSWER], 1);
	assert_int_equal(message_rr_at(&m, message_records(&m), &rr), len);
	assert_int_equal(rr.type, TYPE_SOA);
	struct reader r = reader_make(out + len - SOA_TAIL_LEN, 4);
	assert_int_equal(read_u32(&r), 2026);
}

static bool
is_answer(unsigned id, unsigned flags, uint16_t *rcode)
{
	packet_begin(&p, id, flags);
	packet_name(&p, "e164.example.");
	packet_u16(&p, TYPE_SOA);
	packet_u16(&p, CLASS_IN);
	return notify_is_answer(rcode, p.bytes, p.len, ID, NULL, NULL, 0);
}

/* Only a response to this very message counts. */
TEST(notify_is_answer__others__no, FIXTURE)
{
	const unsigned notify = OPCODE_NOTIFY << 11;
	uint16_t rcode = 0;

	assert_true(is_answer(ID, FLAG_QR | notify, &rcode));
	assert_int_equal(rcode, 0);
	assert_true(is_answer(ID, FLAG_QR | notify | 5, &rcode));
	assert_int_equal(rcode, 5);
	assert_false(is_answer(ID + 1, FLAG_QR | notify, &rcode));
	assert_false(is_answer(ID, notify, &rcode));
	assert_false(is_answer(ID, FLAG_QR, &rcode));
	assert_false(notify_is_answer(&rcode, p.bytes, 11, ID, NULL, NULL, 0));
}

static void
set_address(struct blob owner, uint16_t type, const char *bytes, size_t len)
{
	const struct record record = { type, 300, { (const uint8_t *)bytes, len } };

	world_begin(&world);
	world_set(&world, owner, &record, 1);
	world_end(&world);
}

/* Only the addresses of name servers count. Those outside the zone have none here. */
TEST(name_servers_find_loopback__second_server__named, FIXTURE)
{
	static const uint8_t ns[] = "\3ns2\4e164\7example";
	static const uint8_t elsewhere[] = "\3ns3\5other";
	struct dname found;
	struct record records[4];
	struct arena arena;
	struct node node;
	struct rrset rrset;

	arena_init(&arena);
	image_get(image_current(world.image), BLOB(""), &arena, &node);
	assert_true(rrset_find(node.rrsets, TYPE_SOA, &rrset));
	records[0] = (struct record){ .type = TYPE_SOA, .ttl = 3600 };
	assert_true(rrset_next_rdata(&rrset.rdatas, &records[0].rdata));
	assert_true(rrset_find(node.rrsets, TYPE_NS, &rrset));
	records[1] = (struct record){ .type = TYPE_NS, .ttl = 3600 };
	assert_true(rrset_next_rdata(&rrset.rdatas, &records[1].rdata));
	records[2] = (struct record){ TYPE_NS, 3600, { ns, sizeof ns } };
	records[3] = (struct record){ TYPE_NS, 3600, { elsewhere, sizeof elsewhere } };
	world_begin(&world);
	world_set(&world, BLOB(""), records, 4);
	world_end(&world);
	set_address(BLOB("\6update"), TYPE_A, "\177\0\0\1", 4);
	set_address(BLOB("\3ns1"), TYPE_A, "\300\0\2\1", 4);
	assert_false(
	    name_servers_find_loopback(&found, image_current(world.image), &world.apex, &arena));
	set_address(BLOB("\3ns2"), TYPE_AAAA, (const char[16]){ [15] = 1 }, 16);
	assert_true(
	    name_servers_find_loopback(&found, image_current(world.image), &world.apex, &arena));
	assert_memory_equal(found.bytes, ns, sizeof ns);
	arena_fini(&arena);
}

TEST_MAIN(NULL, NULL)
