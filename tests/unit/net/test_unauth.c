/*
 * net/unauth: slots for unauthenticated connections.
 */
#include "unit/unit.h"

#include "net/unauth.h"

static struct unauth_table unauth_table;
static struct unauth_conn one[UNAUTH_MAX + 1];

static void
enter(struct unauth_conn *unauth, uint8_t network, enum unauth_class class_)
{
	*unauth = (struct unauth_conn){ .key = { { network } } };
	unauth_table_enter(&unauth_table, unauth, class_);
}

/* Rule: no connection is evicted while there are free slots. */
TEST(unauth_table_victim__slots_left__none)
{
	unauth_table_init(&unauth_table);
	for (unsigned i = 0; i < UNAUTH_MAX; i++) {
		assert_null(unauth_table_victim(&unauth_table, UNAUTH_SILENT));
		enter(&one[i], 1, UNAUTH_SILENT);
	}
	assert_ptr_equal(unauth_table_victim(&unauth_table, UNAUTH_SILENT), &one[0]);
	/* silent connections use no slots of those that have sent data */
	assert_null(unauth_table_victim(&unauth_table, UNAUTH_SPEAKING));
	unauth_table_leave(&unauth_table, &one[7]);
	assert_null(unauth_table_victim(&unauth_table, UNAUTH_SILENT));
}

/* Try n handshakes from one /48, each from another /56. @return how many may
 * begin. */
static unsigned
handshake(uint8_t site, enum unauth_class class_, uint64_t now_ms, unsigned n)
{
	struct unauth_conn unauth = { .key = { { site } } };
	unsigned n_begun = 0;

	for (unsigned i = 0; i < n; i++) {
		unauth.key.bytes[6] = (uint8_t)i;
		n_begun += unauth_table_may_handshake(&unauth_table, &unauth, class_, now_ms);
	}
	return n_begun;
}

/* Rule: a flood from one network leaves handshakes for the others, and is
 * forgotten in the next second. */
TEST(unauth_table_may_handshake__one_network_floods__others_served)
{
	unauth_table_init(&unauth_table);
	assert_int_equal(handshake(1, UNAUTH_SPEAKING, 5000, 9999), UNAUTH_HANDSHAKES);
	assert_int_equal(handshake(2, UNAUTH_SPEAKING, 5999, 99), UNAUTH_SITE_HANDSHAKES);
	assert_int_equal(handshake(1, UNAUTH_SPEAKING, 6000, 9999), UNAUTH_HANDSHAKES);
}

/* Rule: unknown clients share one limit, and expected clients have their
 * own. */
TEST(unauth_table_may_handshake__many_networks_flood__expected_served)
{
	unsigned n = 0;

	unauth_table_init(&unauth_table);
	for (uint8_t site = 1; site < 200; site++)
		n += handshake(site, UNAUTH_SPEAKING, 5000, 10);
	assert_int_equal(n, 2 * UNAUTH_HANDSHAKES);
	assert_int_equal(
	    handshake(1, UNAUTH_EXPECTED, 5000, 9999), UNAUTH_EXPECTED_FACTOR * UNAUTH_HANDSHAKES);
}

/* Rule: the network with the most slots loses its oldest, even if another
 * network has an older one. */
TEST(unauth_table_victim__one_network_has_most__its_oldest)
{
	unauth_table_init(&unauth_table);
	enter(&one[0], 1, UNAUTH_SPEAKING);
	enter(&one[1], 2, UNAUTH_SPEAKING);
	for (unsigned i = 2; i < UNAUTH_MAX; i++)
		enter(&one[i], 3, UNAUTH_SPEAKING);
	assert_ptr_equal(unauth_table_victim(&unauth_table, UNAUTH_SPEAKING), &one[2]);
}

/* Rule: an attacker gains nothing by using another /64 of its /48 each time. */
TEST(unauth_table_victim__many_networks_of_one_site__its_oldest)
{
	unauth_table_init(&unauth_table);
	enter(&one[0], 1, UNAUTH_SPEAKING);
	enter(&one[1], 1, UNAUTH_SPEAKING);
	for (unsigned i = 2; i < UNAUTH_MAX; i++) {
		one[i].key = (struct client_key){ { 3, [6] = (uint8_t)i } };
		unauth_table_enter(&unauth_table, &one[i], UNAUTH_SPEAKING);
	}
	assert_ptr_equal(unauth_table_victim(&unauth_table, UNAUTH_SPEAKING), &one[2]);
}

TEST_MAIN(NULL, NULL)
