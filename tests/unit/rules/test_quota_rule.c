/*
 * Quotas (rules/access/quota_rule.h): the size limits of a name, the account of whois
 * data, and who is refused when space runs low.
 */
#include "unit/unit.h"

#include "unit/rules/fixture.h"

#include "rules/access/quota_rule.h"
#include "model/account.h"
#include "model/aging.h"

#include <stdio.h>
#include <string.h>

#define FIXTURE fixture_setup_carriers, fixture_teardown, struct fixture *fixture

enum { MIB = 1 << 20 };

/* rdata of a certificate with so many bytes in all. */
static struct blob
cert(struct fixture *fixture, size_t len)
{
	uint8_t *data = arena_alloc(&fixture->arena, len);

	data[1] = 1; /* type PKIX */
	return (struct blob){ data, len };
}

/* Add bytes at a name, and delete them again if that was allowed. */
static int
fits(struct fixture *fixture, const char *name, size_t len)
{
	fixture_add(fixture, name, TYPE_CERT, cert(fixture, len));
	int rcode = fixture_send(fixture);
	if (rcode != NOERROR)
		assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
	fixture_delete_type(fixture, name, TYPE_CERT);
	fixture_done(fixture);
	return rcode == NOERROR;
}

/* A number has 4 KiB of a carrier's data: 3 that all can read, and 1 of whois
 * data. */
TEST(limit__number_and_whois__four_kib, FIXTURE)
{
	fixture_add_txt(fixture, "7.2.1", "ocn=1510"); /* 9 bytes */
	fixture_done(fixture);
	assert_true(fits(fixture, "7.2.1", NUMBER_DATA_MAX - 9));
	assert_false(fits(fixture, "7.2.1", NUMBER_DATA_MAX - 8));
	assert_true(fits(fixture, "7.2.1.w", WHOIS_DATA_MAX));
	assert_false(fits(fixture, "7.2.1.w", WHOIS_DATA_MAX + 1));
	assert_true(fits(fixture, "*.5.2.1", BLOCK_DATA_MAX - 100));
	assert_false(fits(fixture, "*.5.2.1", BLOCK_DATA_MAX));
	assert_true(fits(fixture, "1510._ocn", CARRIER_DATA_MAX - 100));
	assert_false(fits(fixture, "1510._ocn", CARRIER_DATA_MAX + 1));
	fixture_as_authority(fixture);
	assert_true(fits(fixture, "7.2.1.w", 2 * WHOIS_DATA_MAX));
}

/* At every name that it writes, a carrier leaves room for the authority's attributes. */
TEST(limit__attributes__room_for_the_authority, FIXTURE)
{
	static const char *const names[][2] = { { "3.2.1.w", "x-note=1" },
		{ "3.2.1", "frozen=yes" }, { "1510._route.5.2.1", "lrn=+120900" },
		{ "1510._ocn", "frozen=yes" } };
	char text[16];

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		unsigned n = 0;
		fixture_as(fixture, "1510");
		do {
			snprintf(text, sizeof text, "x-%u=1", n++);
			fixture_add_txt(fixture, names[i][0], text);
		} while (fixture_send(fixture) == NOERROR);
		assert_int_equal(fixture->out.error_code, ERROR_CODE_LIMIT);
		assert_non_null(strstr(fixture->out.reason.text, "at most 90"));
		fixture_as_authority(fixture);
		fixture_add_txt(fixture, names[i][0], names[i][1]);
		fixture_done(fixture);
	}
}

/* A carrier that is already above the limit can still delete. */
TEST(limit__too_much_from_before__can_be_deleted, FIXTURE)
{
	fixture_as_authority(fixture);
	fixture_add(fixture, "3.2.1.w", TYPE_CERT, cert(fixture, 5000));
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
	fixture_same_subscriber(fixture, "3.2.1");
	fixture_delete(fixture, "3.2.1.w", TYPE_TXT, fixture_txt(fixture, "assignee=Jo"));
	fixture_done(fixture);
	fixture_delete_type(fixture, "3.2.1.w", TYPE_CERT);
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "3.2.1.w"));
}

static void
assert_account(struct fixture *fixture, const char *name, const char *ocn)
{
	struct node node = fake_view_get(&fixture->fake, fixture_owner(fixture, name));
	struct blob account;

	if (ocn == NULL) {
		assert_false(account_find(&account, node.rrsets));
		return;
	}
	assert_true(account_find(&account, node.rrsets));
	assert_true(blob_equal(account, blob_of_text(ocn)));
}

/* Whois data are charged to the holder, whoever writes them, and after a port
 * to the new holder. */
TEST(account__whois__holder_pays, FIXTURE)
{
	assert_account(fixture, "3.2.1.w", "1510");
	fixture_add_txt(fixture, "1.5.2.1.w", "assignee=In Block");
	fixture_done(fixture);
	assert_account(fixture, "1.5.2.1.w", "1510");
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "4.2.1.w", "assignee=Her");
	fixture_add_txt(fixture, "9.2.1.w", "assignee=Nobody's");
	fixture_done(fixture);
	assert_account(fixture, "4.2.1.w", "5678");
	assert_account(fixture, "9.2.1.w", NULL);
	fixture_as(fixture, "5678");
	fixture_pin(fixture, "3.2.1", true);
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_add_txt(fixture, "3.2.1.w", "assignee=Ours");
	fixture_done(fixture);
	assert_account(fixture, "3.2.1.w", "5678");
	fixture_same_subscriber(fixture, "3.2.1");
	fixture_delete_name(fixture, "3.2.1.w");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "3.2.1.w"));
}

/* An aging number is charged to its last holder. Otherwise a carrier could
 * allocate and release numbers until no space is left. */
TEST(account__aging__last_holder_pays, FIXTURE)
{
	unsigned n = 0;

	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
	for (size_t i = 0; i < fixture->fake.n; i++) {
		const struct fake_name *name = &fixture->fake.names[i];
		struct blob account;
		if (!owner_is_at_or_below(name->owner, aging_subtree))
			continue;
		assert_true(account_find(&account, name->node.rrsets));
		assert_true(blob_equal(account, blob_of_text("1510")));
		n++;
	}
	assert_int_equal(n, 1);
}

/* A carrier over its memory quota cannot add, but can delete, release and
 * replace. Whois data are on disk, and not affected. */
TEST(quota__memory_used_up__nothing_more, FIXTURE)
{
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .image_bytes = 80 * MIB,
		.image_free = 20 * MIB,
		.image_max = 100 * MIB,
		.disk_free = MIB };
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture->usage.image_bytes++;
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_add_txt(fixture, "3.2.1", "x-more=1");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_add_txt(fixture, "3.2.1", "cnam=EMCA");
	fixture_done(fixture);
	fixture_add_txt(fixture, "3.2.1.w", "zip=00476");
	fixture_done(fixture);
	fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
	fixture_done(fixture);
	fixture_add_txt(fixture, "7.2.1", "status=released");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_done(fixture);
}

/* The same for the disk, which has whois data, public records and aging
 * names. */
TEST(quota__disk_used_up__no_more_whois_data, FIXTURE)
{
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .image_free = 100 * MIB,
		.image_max = 100 * MIB,
		.disk_bytes = 25 * MIB + 1,
		.disk_free = 100 * MIB };
	fixture_add_txt(fixture, "3.2.1.w", "zip=00476");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_same_subscriber(fixture, "3.2.1");
	fixture_delete_name(fixture, "3.2.1.w");
	fixture_done(fixture);
}

/* A carrier that has caused much history adds nothing, and can still delete. */
TEST(quota__much_history__has_to_wait, FIXTURE)
{
	fixture->has_usage = true;
	fixture->usage =
	    (struct carrier_usage){ .disk_free = 160 * MIB, .history_bytes = 10 * MIB };
	fixture_add_txt(fixture, "3.2.1", "cnam=A");
	fixture_done(fixture);
	fixture->usage.history_bytes++;
	fixture_add_txt(fixture, "3.2.1", "cnam=B");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_same_subscriber(fixture, "3.2.1");
	fixture_delete_name(fixture, "3.2.1.w");
	fixture_done(fixture);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1510._ocn", "quota-percent=10");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "3.2.1", "cnam=B");
	fixture_done(fixture);
}

static void
use_up_history(struct fixture *fixture)
{
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .disk_free = MIB, .history_bytes = MIB };
}

/* These add no data, but each makes an event. */
TEST(quota__much_history__no_pin_key_or_ttl, FIXTURE)
{
	use_up_history(fixture);
	fixture_set_pin(fixture, "3.2.1", 9);
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_add_key(fixture, "more.1510", "1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_change(fixture, "3.2.1", CLASS_IN, TYPE_TXT, 77, fixture_txt(fixture, "ocn=1510"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
}

/* An order's author pays for its steps, so it cannot use up the holder's quota.
 * Nor can the holder make it pay for refusals. An open order always ends. */
TEST(quota__steps_of_an_order__author_pays, FIXTURE)
{
	fixture_as(fixture, "5678");
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "3.2.1", "ocn=5678");
	fixture_done(fixture);
	use_up_history(fixture);
	fixture_add_txt(fixture, "_port", "order");
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_add_txt(fixture, "_port.3.2.1", "postpone=1970-02-01T00:00:00Z");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_as(fixture, "1510");
	fixture_add_txt(fixture, "_port.3.2.1", "cancel");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	assert_int_equal(fixture->out.account, account_of_carrier("1510"));
	fixture_add_txt(fixture, "_port.3.2.1", "approve");
	fixture_done(fixture);
	assert_int_equal(fixture->out.account, account_of_carrier("5678"));
	assert_true(fixture_has_txt(fixture, "3.2.1", "ocn=5678"));
}

/* A guesser does not spend the subscriber's quota. */
TEST(account__wrong_pin__not_the_subscriber, FIXTURE)
{
	fixture->request.actor = (struct actor){ .role = ROLE_NONE };
	for (int is_right = 0; is_right < 2; is_right++) {
		fixture_pin(fixture, "3.2.1", is_right);
		fixture_send(fixture);
		assert_int_equal(account_is_subscriber(fixture->out.account), is_right);
	}
}

/* quota-percent= is the authority's word: more, or less, than others have. */
TEST(quota__given_by_the_authority__counts, FIXTURE)
{
	fixture_add_txt(fixture, "1510._ocn", "quota-percent=100");
	fixture_expect(fixture, REFUSED, ERROR_CODE_NOT_AUTHORIZED);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1510._ocn", "quota-percent=90");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){
		.image_bytes = 89 * MIB, .image_free = MIB, .image_max = 100 * MIB
	};
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	fixture_done(fixture);
	fixture->usage.image_bytes = 91 * MIB;
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "1510._ocn", "quota-percent=5");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture->usage.image_bytes = 6 * MIB;
	fixture->usage.image_free = 90 * MIB;
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	/* no delete of the carrier removes it */
	fixture_delete_name(fixture, "1510._ocn");
	fixture_done(fixture);
	assert_true(fixture_has_txt(fixture, "1510._ocn", "quota-percent=5"));
}

/* Enable aging, and put 1510 just above its memory quota. */
static void
use_up(struct fixture *fixture)
{
	fixture_as_authority(fixture);
	fixture_add_txt(fixture, "12._pool", "aging=45");
	fixture_done(fixture);
	fixture_as(fixture, "1510");
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .image_bytes = 81 * MIB,
		.image_free = 19 * MIB,
		.image_max = 100 * MIB,
		.disk_free = MIB };
}

/* A release works although its mark is longer than the records were. It pays
 * for nothing else: the records are kept. */
TEST(quota__release__works_and_frees_nothing, FIXTURE)
{
	fixture_add_txt(fixture, "7.2.1", "ocn=1510");
	fixture_done(fixture);
	use_up(fixture);
	fixture_add_txt(fixture, "7.2.1", "status=released");
	fixture_done(fixture);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_add_txt(fixture, "8.2.1", "ocn=1510");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
}

/* Records that an undo brings back count like new ones. */
TEST(quota__undo_of_a_delete__refused, FIXTURE)
{
	use_up(fixture);
	fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
	fixture_done(fixture);
	fixture_add_txt(fixture, "_undo.3.2.1", "last");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
}

/* Equal records share their memory, so a carrier could fill it by replacing
 * them with different ones of the same length. */
TEST(quota__used_twice__nothing_replaced, FIXTURE)
{
	use_up(fixture);
	fixture->usage.image_free = 10 * MIB;
	fixture_add_txt(fixture, "3.2.1", "cnam=EMCA");
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture_delete_type(fixture, "3.2.1", TYPE_NAPTR);
	fixture_done(fixture);
	fixture_add_txt(fixture, "3.2.1", "status=released");
	fixture_done(fixture);
}

/* A name without space for its account ends the request, not the leader. */
TEST(account__no_space_for_it__refused, FIXTURE)
{
	fixture_as_authority(fixture);
	for (unsigned i = 0; i < NODE_TYPES_MAX; i++)
		fixture_add(fixture, "1.5.2.1.w", (uint16_t)(1000 + i), blob_of_text("x"));
	fixture_expect(fixture, REFUSED, ERROR_CODE_LIMIT);
}

/* A block has millions of numbers, and each can have a port code. */
TEST(account__port_code__giver_pays_until_it_is_used, FIXTURE)
{
	fixture_set_code(fixture, "1.5.2.1", 77, 3600);
	fixture_done(fixture);
	assert_account(fixture, "1.5.2.1._pin._registry", "1510");
	fixture->has_usage = true;
	fixture->usage = (struct carrier_usage){ .disk_bytes = MIB, .disk_free = MIB };
	fixture_set_code(fixture, "2.5.2.1", 77, 3600);
	fixture_expect(fixture, REFUSED, ERROR_CODE_QUOTA);
	fixture->has_usage = false;
	fixture_as(fixture, "5678");
	fixture_code(fixture, "1.5.2.1", 77);
	fixture_add_txt(fixture, "1.5.2.1", "ocn=5678");
	fixture_done(fixture);
	assert_true(fixture_is_empty(fixture, "1.5.2.1._pin._registry"));
}

TEST_MAIN(NULL, NULL)
