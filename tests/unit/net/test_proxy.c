/*
 * A PROXYv2 header names the client, and says whether it came by TLS.
 */
#include "unit/unit.h"

#include "net/proxy.h"

#define SIGNATURE "\r\n\r\n\0\r\nQUIT\n"
#define IPV4 "\300\0\2\7\177\0\0\1\0\11\0\65"
#define MAPPED "\0\0\0\0\0\0\0\0\0\0\377\377\300\0\2\7"
#define IPV6 "\40\1\15\270\0\0\0\0\0\0\0\0\0\0\0\1"
#define ROW(bytes, client, is_tls)                                             \
	{                                                                      \
		SIGNATURE bytes, sizeof SIGNATURE bytes - 1, client, is_tls    \
	}

static const struct {
	const char *bytes;
	size_t len;
	const char *client; /* NULL: malformed */
	bool is_tls;
} table[] = {
	ROW("\41\21\0\14" IPV4, "192.0.2.7@9", false),
	ROW("\41\21\0\24" IPV4 "\40\0\5\1\0\0\0\0", "192.0.2.7@9", true),
	ROW("\41\21\0\24" IPV4 "\40\0\5\6\0\0\0\0", "192.0.2.7@9", false),
	ROW("\41\21\0\24" IPV4 "\41\0\5\1\0\0\0\0", "192.0.2.7@9", false),
	ROW("\41\21\0\17" IPV4 "\40\0\0", "192.0.2.7@9", false),
	ROW("\41\41\0\44" IPV6 MAPPED "\0\11\0\65", "2001:db8::1@9", false),
	ROW("\41\41\0\44" MAPPED IPV6 "\0\11\0\65", "192.0.2.7@9", false),
	ROW("\40\0\0\0", "127.0.0.1@1", false),
	ROW("\41\21\0\24" IPV4 "\40\0\6\1\0\0\0\0", NULL, false),
	ROW("\41\41\0\14" IPV4, NULL, false),
	ROW("\41\61\0\14" IPV4, NULL, false),
	ROW("\21\21\0\14" IPV4, NULL, false),
	ROW("\41\21\377\377" IPV4, NULL, false),
};

/* Each header is read as the table says, and no part of one is a header. */
static void
proxy_header_read__table__as_said(void **state)
{
	char text[NET_ADDRESS_TEXT];
	struct reason reason;

	(void)state;
	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
		struct blob header = { (const uint8_t *)table[i].bytes, 0 };
		struct net_client client = { .is_tls = true };
		assert_int_equal(net_address_parse(&client.address,
				     "127.0.0.1@1", &reason),
		    OK);
		for (; header.len < table[i].len; header.len++)
			assert_false(proxy_header_read(&client, header));
		assert_int_equal(proxy_header_read(&client, header),
		    table[i].client != NULL);
		if (table[i].client == NULL)
			continue;
		assert_string_equal(net_address_format(text, sizeof text,
					&client.address),
		    table[i].client);
		assert_int_equal(client.is_tls, table[i].is_tls);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(proxy_header_read__table__as_said),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
