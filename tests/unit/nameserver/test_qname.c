/*
 * nameserver/qname: names ready for look-up.
 */
#include "unit/unit.h"

#include "nameserver/qname.h"

#include "unit/packet.h"
#include "unit/qname.h"

static struct dname apex;
static struct query_name name;

static bool
make(const char *text)
{
	struct packet p = { .len = 0 };

	packet_name(&p, text);
	return query_name_make(&name, p.bytes, p.len, &apex);
}

static int
setup(void **state)
{
	(void)state;
	assert_int_equal(dname_parse(&apex, "e164.Example.", 13, NULL), OK);
	return 0;
}

/* Rule: labels in reverse order and lower case, and the number in them. */
TEST(query_name_make__in_zone__owner_and_number)
{
	assert_true(make("_SIP.a.3.2.1.E164.example."));
	assert_int_equal(name.qname.owner.len, 13);
	assert_memory_equal(name.qname.owner.data,
	    "\1"
	    "1\1"
	    "2\1"
	    "3\1a\4_sip",
	    13);
	assert_int_equal(name.qname.n_labels, 5);
	assert_int_equal(name.qname.n_digits, 3);
	assert_true(name.qname.tn.packed == 0x3123000000000000u);
	assert_true(make("e164.example."));
	assert_int_equal(name.qname.owner.len, 0);
	assert_int_equal(name.qname.n_labels, 0);
	assert_int_equal(name.qname.n_digits, 0);
}

/* Rule: a number has up to 15 labels of one digit; the characters beside the
 * digits are none. */
TEST(query_name_make__almost_numbers__digits_end)
{
	static const struct {
		const char *text;
		uint64_t packed;
	} cases[] = {
		{ "0.9.1.e164.example.", 0x3190000000000000u },
		{ "/.9.1.e164.example.", 0x2190000000000000u },
		{ ":.9.1.e164.example.", 0x2190000000000000u },
		{ "123.1.e164.example.", 0x1100000000000000u },
		{ "5.4.3.2.1.0.9.8.7.6.5.4.3.2.1.e164.example.", 0xf123456789012345u },
		{ "6.5.4.3.2.1.0.9.8.7.6.5.4.3.2.1.e164.example.", 0xf123456789012345u },
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		assert_true(make(cases[i].text));
		assert_int_equal(name.qname.tn.packed, cases[i].packed);
		assert_int_equal(name.qname.n_digits, cases[i].packed >> 60);
	}
}

/* Rule: a name whose last labels are not the apex is outside. */
TEST(query_name_make__outside__false)
{
	static const char *const names[] = { ".", "example.", "164.example.", "xe164.example.",
		"e164.example.org.", "e165.example.", "1.e164.exampl." };

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		assert_false(make(names[i]));
	static const uint8_t hidden[] = "\16x\4e164\7example";
	assert_false(query_name_make(&name, hidden, sizeof hidden, &apex));
}

/* Rule: the same as dns/name and image give, one by one, for any name. */
TEST(query_name_make__random_names__as_the_slow_way)
{
	static const char letters[] = "0123456789aZ*_";
	uint32_t random = 12345;

	for (unsigned round = 0; round < 20000; round++) {
		struct packet p = { .len = 0 };
		random = random * 1103515245u + 12345u;
		unsigned n = (random >> 16) % 20;
		for (unsigned i = 0; i < n; i++) {
			random = random * 1103515245u + 12345u;
			unsigned len = (random >> 28) > 2 ? 1 : 1 + (random >> 16) % 9;
			packet_u8(&p, len);
			for (; len > 0; len--) {
				random = random * 1103515245u + 12345u;
				packet_u8(&p, (unsigned char)letters[(random >> 16) % 14]);
			}
		}
		packet_name(&p, (random & 0x10000) != 0 ? "e164.example." : "E164.exAMPLE.");
		struct dname dname;
		struct owner owner;
		struct qname qname;
		size_t offset = 0;
		assert_int_equal(dname_read(&dname, p.bytes, p.len, &offset), OK);
		assert_int_equal(owner_from_dname(&owner, &dname, &apex), OK);
		qname_make(&qname, owner_blob(&owner));
		assert_true(query_name_make(&name, p.bytes, p.len, &apex));
		assert_int_equal(name.qname.owner.len, owner.len);
		assert_memory_equal(name.qname.owner.data, owner.bytes, owner.len);
		assert_int_equal(name.qname.n_labels, qname.n_labels);
		assert_int_equal(name.qname.n_digits, qname.n_digits);
		assert_true(name.qname.tn.packed == qname.tn.packed);
	}
}

/* Rule: true for w and the names below it only. */
TEST(query_name_is_whois__names__w_alone)
{
	assert_true(make("w.e164.example."));
	assert_true(query_name_is_whois(&name));
	assert_true(make("3.2.1.W.e164.example."));
	assert_true(query_name_is_whois(&name));
	assert_true(make("w.1.e164.example."));
	assert_false(query_name_is_whois(&name));
	assert_true(make("ww.e164.example."));
	assert_false(query_name_is_whois(&name));
	assert_true(make("e164.example."));
	assert_false(query_name_is_whois(&name));
}

TEST_MAIN(setup, NULL)
