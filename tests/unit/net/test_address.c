/*
 * net/address: addresses as people write them.
 */
#include "unit/unit.h"

#include "net/resolver.h"

#include <stdio.h>

/* Rule: an address survives parsing and formatting. */
TEST(net_address_parse__good__formats_back)
{
	static const char *const texts[] = { "127.0.0.1:5300", "0.0.0.0:1", "[::1]:65535",
		"[2001:db8::53]:53", "[::]:53" };

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		struct net_address address;
		struct reason reason;
		char text[NET_ADDRESS_TEXT];
		assert_int_equal(net_address_parse(&address, texts[i], &reason), OK);
		assert_string_equal(net_address_format(text, sizeof text, &address), texts[i]);
	}
}

/* Rule: everything else is refused with a reason that quotes it. */
TEST(net_address_parse__bad__reason)
{
	static const char *const texts[] = { "", "127.0.0.1", "127.0.0.1@", "127.0.0.1@0",
		"127.0.0.1@65536", "127.0.0.1@53x", "@53", "127.0.0.1@-1", "127.0.0.1@+1",
		"localhost@53", "127.0.0@53", "[::1]@53", "::1:53", "[::1]", "[::1:53", "[]:53",
		":53", "127.0.0.1:", "127.0.0.1@000053", "1@2@3",
		"1111:2222:3333:4444:5555:6666:7777:8888:9999:aaaa:bbbb@1" };

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		struct net_address address = { .len = 77 };
		struct reason reason = { "" };
		assert_int_equal(net_address_parse(&address, texts[i], &reason), ERR_MALFORMED);
		assert_int_equal(address.len, 77);
		assert_non_null(strstr(reason.text, texts[i]));
	}
}

/* Rule: an endpoint has one spelling, which survives its encoding. */
TEST(endpoint_parse__good__canonical)
{
	static const char *const texts[][2] = { { "R1@7300", "r1:7300" },
		{ "0a_b-1.example.:1", "0a_b-1.example.:1" }, { "0:0::A@53", "[::a]:53" } };

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		struct endpoint endpoint;
		char text[ENDPOINT_TEXT];
		uint8_t bytes[ENDPOINT_WIRE_MAX];
		struct writer w = writer_make(bytes, sizeof bytes);
		assert_int_equal(endpoint_parse(&endpoint, texts[i][0], NULL), OK);
		endpoint_write(&w, &endpoint);
		struct reader r = reader_make(bytes, writer_len(&w));
		assert_true(endpoint_read(&r, &endpoint));
		assert_string_equal(endpoint_format(text, &endpoint), texts[i][1]);
		bytes[3] = '\n';
		r = reader_make(bytes, writer_len(&w));
		assert_false(endpoint_read(&r, &endpoint));
	}
}

/* Rule: a mistyped address is no name, and names have the limits of DNS. */
TEST(endpoint_parse__bad__refused)
{
	static const char *const texts[] = { "r1", "r1:0", ":1", ".:1", "a..b:1", "a b:1",
		"10.0.0.256:1", "10.1:1", "[::g]:1" };
	struct endpoint endpoint;
	char text[2 * ENDPOINT_TEXT];

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		assert_int_equal(endpoint_parse(&endpoint, texts[i], NULL), ERR_MALFORMED);
	for (int last = 60; last < 64; last++) {
		snprintf(text, sizeof text, "%063d.%063d.%063d.x%0*d:1", 0, 0, 0, last, 0);
		assert_int_equal(endpoint_parse(&endpoint, text, NULL) == OK, last == 60);
	}
}

TEST_MAIN(NULL, NULL)
