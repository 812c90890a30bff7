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

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(guests_replaced__places_left__none),
		cmocka_unit_test(
		    guests_replaced__one_network_has_most__its_oldest),
		cmocka_unit_test(
		    guests_replaced__many_networks_of_one_site__its_oldest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
