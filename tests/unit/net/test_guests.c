/*
 * net/guests: places for connections that have not identified themselves.
 */
#include "unit/unit.h"

#include "net/guests.h"

static struct guests guests;
static struct guest one[GUESTS_MAX + 1];

static void
enter(struct guest *guest, uint8_t network, enum guest_class class_)
{
	*guest = (struct guest){ .key = { { network } } };
	guests_enter(&guests, guest, class_);
}

/* Rule: no guest is replaced while there are free places. */
static void
guests_replaced__places_left__none(void **state)
{
	(void)state;
	guests_init(&guests);
	for (unsigned i = 0; i < GUESTS_MAX; i++) {
		assert_null(guests_replaced(&guests, GUEST_SILENT));
		enter(&one[i], 1, GUEST_SILENT);
	}
	assert_ptr_equal(guests_replaced(&guests, GUEST_SILENT), &one[0]);
	/* silent ones take no place from those that speak */
	assert_null(guests_replaced(&guests, GUEST_SPEAKING));
	guests_leave(&guests, &one[7]);
	assert_null(guests_replaced(&guests, GUEST_SILENT));
}

/* Rule: the network with most places gives one up, its oldest, also when
 * another network has an older one. */
static void
guests_replaced__one_network_has_most__its_oldest(void **state)
{
	(void)state;
	guests_init(&guests);
	enter(&one[0], 1, GUEST_SPEAKING);
	enter(&one[1], 2, GUEST_SPEAKING);
	for (unsigned i = 2; i < GUESTS_MAX; i++)
		enter(&one[i], 3, GUEST_SPEAKING);
	assert_ptr_equal(guests_replaced(&guests, GUEST_SPEAKING), &one[2]);
}

/* Rule: a stranger gains nothing by using another /64 of its /48 each time. */
static void
guests_replaced__many_networks_of_one_site__its_oldest(void **state)
{
	(void)state;
	guests_init(&guests);
	enter(&one[0], 1, GUEST_SPEAKING);
	enter(&one[1], 1, GUEST_SPEAKING);
	for (unsigned i = 2; i < GUESTS_MAX; i++) {
		enter(&one[i], 3, GUEST_SPEAKING);
		one[i].key.bytes[6] = (uint8_t)i;
	}
	assert_ptr_equal(guests_replaced(&guests, GUEST_SPEAKING), &one[2]);
}

/* Try n handshakes from one /48, each from another /56. @return how many may
 * begin. */
static unsigned
shake(uint8_t site, enum guest_class class_, uint64_t now_ms, unsigned n)
{
	struct guest guest = { .key = { { site } } };
	unsigned n_begun = 0;

	for (unsigned i = 0; i < n; i++) {
		guest.key.bytes[6] = (uint8_t)i;
		n_begun += guests_may_shake(&guests, &guest, class_, now_ms);
	}
	return n_begun;
}

/* Rule: a flood from one network leaves handshakes for the others, and is
 * forgotten in the next second. */
static void
guests_may_shake__one_network_floods__others_served(void **state)
{
	(void)state;
	guests_init(&guests);
	assert_int_equal(shake(1, GUEST_SPEAKING, 5000, 9999), GUEST_SHAKES);
	assert_int_equal(shake(2, GUEST_SPEAKING, 5999, 99), GUEST_SITE_SHAKES);
	assert_int_equal(shake(1, GUEST_SPEAKING, 6000, 9999), GUEST_SHAKES);
}

/* Rule: all strangers together are limited, and take nothing from expected
 * guests, who have a limit of their own. */
static void
guests_may_shake__many_networks_flood__expected_served(void **state)
{
	unsigned n = 0;

	(void)state;
	guests_init(&guests);
	for (uint8_t site = 1; site < 200; site++)
		n += shake(site, GUEST_SPEAKING, 5000, 10);
	assert_int_equal(n, 2 * GUEST_SHAKES);
	assert_int_equal(shake(1, GUEST_EXPECTED, 5000, 9999),
	    GUEST_EXPECTED_FACTOR * GUEST_SHAKES);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(guests_replaced__places_left__none),
		cmocka_unit_test(
		    guests_may_shake__one_network_floods__others_served),
		cmocka_unit_test(
		    guests_may_shake__many_networks_flood__expected_served),
		cmocka_unit_test(
		    guests_replaced__one_network_has_most__its_oldest),
		cmocka_unit_test(
		    guests_replaced__many_networks_of_one_site__its_oldest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
