/*
 * Quotas (rules/access/quota_rule.h): the size limits of a name, the account of whois
 * data, and who is refused when space runs low.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include "rules/access/quota_rule.h"
#include "model/account.h"
#include "model/aging.h"

enum { MIB = 1 << 20 };

/* rdata of a certificate with so many bytes in all. */
static struct blob
cert(struct scene *scene, size_t len)
{
	uint8_t *data = arena_alloc(&scene->arena, len);

	data[1] = 1; /* type PKIX */
	return (struct blob){ data, len };
}

/* Add bytes at a name, and delete them again if that was allowed. */
static int
fits(struct scene *scene, const char *name, size_t len)
{
	scene_add(scene, name, TYPE_CERT, cert(scene, len));
	int rcode = scene_send(scene);
	if (rcode != NOERROR)
		assert_int_equal(scene->out.error_code, ERROR_CODE_LIMIT);
	scene_delete_type(scene, name, TYPE_CERT);
	scene_done(scene);
	return rcode == NOERROR;
}

/* A number has 4 KiB of a carrier's data: 3 that all can read, and 1 of whois
 * data. */
static void
limit__number_and_whois__four_kib(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "7.2.1", "ocn=1510"); /* 9 bytes */
	scene_done(scene);
	assert_true(fits(scene, "7.2.1", NUMBER_DATA_MAX - 9));
	assert_false(fits(scene, "7.2.1", NUMBER_DATA_MAX - 8));
	assert_true(fits(scene, "7.2.1.w", WHOIS_DATA_MAX));
	assert_false(fits(scene, "7.2.1.w", WHOIS_DATA_MAX + 1));
	assert_true(fits(scene, "*.5.2.1", BLOCK_DATA_MAX - 100));
	assert_false(fits(scene, "*.5.2.1", BLOCK_DATA_MAX));
	assert_true(fits(scene, "1510._ocn", CARRIER_DATA_MAX - 100));
	assert_false(fits(scene, "1510._ocn", CARRIER_DATA_MAX + 1));
	scene_as_authority(scene);
	assert_true(fits(scene, "7.2.1.w", 2 * WHOIS_DATA_MAX));
}

/* A carrier that is already above the limit can still delete. */
static void
limit__too_much_from_before__can_be_deleted(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add(scene, "3.2.1.w", TYPE_CERT, cert(scene, 5000));
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
	scene_delete(scene, "3.2.1.w", TYPE_TXT, scene_txt(scene, "assignee=Jo"));
	scene_done(scene);
	scene_delete_type(scene, "3.2.1.w", TYPE_CERT);
	scene_done(scene);
	assert_true(scene_is_empty(scene, "3.2.1.w"));
}

static void
assert_account(struct scene *scene, const char *name, const char *ocn)
{
	struct node node = fake_view_get(&scene->fake, scene_owner(scene, name));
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
static void
account__whois__holder_pays(void **state)
{
	struct scene *scene = *state;

	assert_account(scene, "3.2.1.w", "1510");
	scene_add_txt(scene, "1.5.2.1.w", "assignee=In Block");
	scene_done(scene);
	assert_account(scene, "1.5.2.1.w", "1510");
	scene_as_authority(scene);
	scene_add_txt(scene, "4.2.1.w", "assignee=Her");
	scene_add_txt(scene, "9.2.1.w", "assignee=Nobody's");
	scene_done(scene);
	assert_account(scene, "4.2.1.w", "5678");
	assert_account(scene, "9.2.1.w", NULL);
	scene_as(scene, "5678");
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_add_txt(scene, "3.2.1.w", "assignee=Ours");
	scene_done(scene);
	assert_account(scene, "3.2.1.w", "5678");
	scene_delete_name(scene, "3.2.1.w");
	scene_done(scene);
	assert_true(scene_is_empty(scene, "3.2.1.w"));
}

/* An aging number is charged to its last holder. Otherwise a carrier could
 * allocate and release numbers until no space is left. */
static void
account__aging__last_holder_pays(void **state)
{
	struct scene *scene = *state;
	unsigned n = 0;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=45");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_done(scene);
	for (size_t i = 0; i < scene->fake.n; i++) {
		const struct fake_name *name = &scene->fake.names[i];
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
static void
quota__memory_used_up__nothing_more(void **state)
{
	struct scene *scene = *state;

	scene->has_usage = true;
	scene->usage = (struct carrier_usage){ .image_bytes = 80 * MIB,
		.image_free = 20 * MIB,
		.image_max = 100 * MIB,
		.disk_free = MIB };
	scene_add_txt(scene, "7.2.1", "ocn=1510");
	scene_done(scene);
	scene->usage.image_bytes++;
	scene_add_txt(scene, "8.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_add_txt(scene, "3.2.1", "x-more=1");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_add_txt(scene, "3.2.1", "cnam=EMCA");
	scene_done(scene);
	scene_add_txt(scene, "3.2.1.w", "zip=07605");
	scene_done(scene);
	scene_delete_type(scene, "3.2.1", TYPE_NAPTR);
	scene_done(scene);
	scene_add_txt(scene, "7.2.1", "status=released");
	scene_done(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "8.2.1", "ocn=1510");
	scene_done(scene);
}

/* The same for the disk, which has whois data, public records and aging
 * names. */
static void
quota__disk_used_up__no_more_whois_data(void **state)
{
	struct scene *scene = *state;

	scene->has_usage = true;
	scene->usage = (struct carrier_usage){ .image_free = 100 * MIB,
		.image_max = 100 * MIB,
		.disk_bytes = 25 * MIB + 1,
		.disk_free = 100 * MIB };
	scene_add_txt(scene, "3.2.1.w", "zip=07605");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_add_txt(scene, "7.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_delete_name(scene, "3.2.1.w");
	scene_done(scene);
}

/* A carrier that has caused much history adds nothing, and can still delete. */
static void
quota__much_history__has_to_wait(void **state)
{
	struct scene *scene = *state;

	scene->has_usage = true;
	scene->usage = (struct carrier_usage){ .disk_free = 160 * MIB, .history_bytes = 10 * MIB };
	scene_add_txt(scene, "3.2.1", "cnam=A");
	scene_done(scene);
	scene->usage.history_bytes++;
	scene_add_txt(scene, "3.2.1", "cnam=B");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_delete_name(scene, "3.2.1.w");
	scene_done(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "1510._ocn", "quota=10");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "cnam=B");
	scene_done(scene);
}

static void
use_up_history(struct scene *scene)
{
	scene->has_usage = true;
	scene->usage = (struct carrier_usage){ .disk_free = MIB, .history_bytes = MIB };
}

/* These add no data, but each makes an event. */
static void
quota__much_history__no_pin_key_or_ttl(void **state)
{
	struct scene *scene = *state;

	use_up_history(scene);
	scene_set_pin(scene, "3.2.1", 9);
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_add_key(scene, "more.1510", "1510");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_change(scene, "3.2.1", CLASS_IN, TYPE_TXT, 77, scene_txt(scene, "ocn=1510"));
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
}

/* An order's author pays for its steps, so it cannot use up the holder's quota.
 * Nor can the holder make it pay for refusals. An open order always ends. */
static void
quota__steps_of_an_order__author_pays(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "5678");
	scene_add_txt(scene, "_port", "order");
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	use_up_history(scene);
	scene_add_txt(scene, "_port", "order");
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_add_txt(scene, "_port.3.2.1", "postpone=1970-02-01T00:00:00Z");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_as(scene, "1510");
	scene_add_txt(scene, "_port.3.2.1", "cancel");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	assert_int_equal(scene->out.account, account_of_carrier("1510"));
	scene_add_txt(scene, "_port.3.2.1", "approve");
	scene_done(scene);
	assert_int_equal(scene->out.account, account_of_carrier("5678"));
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
}

/* A guesser does not spend the subscriber's quota. */
static void
account__wrong_pin__not_the_subscriber(void **state)
{
	struct scene *scene = *state;

	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	for (int is_right = 0; is_right < 2; is_right++) {
		scene_pin(scene, "3.2.1", is_right);
		scene_send(scene);
		assert_int_equal(account_is_subscriber(scene->out.account), is_right);
	}
}

/* quota= is the authority's word: more, or less, than others have. */
static void
quota__given_by_the_authority__counts(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1510._ocn", "quota=100");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	scene_as_authority(scene);
	scene_add_txt(scene, "1510._ocn", "quota=90");
	scene_done(scene);
	scene_as(scene, "1510");
	scene->has_usage = true;
	scene->usage = (struct carrier_usage){
		.image_bytes = 89 * MIB, .image_free = MIB, .image_max = 100 * MIB
	};
	scene_add_txt(scene, "7.2.1", "ocn=1510");
	scene_done(scene);
	scene->usage.image_bytes = 91 * MIB;
	scene_add_txt(scene, "8.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_as_authority(scene);
	scene_add_txt(scene, "1510._ocn", "quota=5");
	scene_done(scene);
	scene_as(scene, "1510");
	scene->usage.image_bytes = 6 * MIB;
	scene->usage.image_free = 90 * MIB;
	scene_add_txt(scene, "8.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	/* no delete of the carrier removes it */
	scene_delete_name(scene, "1510._ocn");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "1510._ocn", "quota=5"));
}

/* Enable aging, and put 1510 just above its memory quota. */
static void
use_up(struct scene *scene)
{
	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=45");
	scene_done(scene);
	scene_as(scene, "1510");
	scene->has_usage = true;
	scene->usage = (struct carrier_usage){ .image_bytes = 81 * MIB,
		.image_free = 19 * MIB,
		.image_max = 100 * MIB,
		.disk_free = MIB };
}

/* A release works although its mark is longer than the records were. It pays
 * for nothing else: the records are kept. */
static void
quota__release__works_and_frees_nothing(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "7.2.1", "ocn=1510");
	scene_done(scene);
	use_up(scene);
	scene_add_txt(scene, "7.2.1", "status=released");
	scene_done(scene);
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_add_txt(scene, "8.2.1", "ocn=1510");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
}

/* Records that an undo brings back count like new ones. */
static void
quota__undo_of_a_delete__refused(void **state)
{
	struct scene *scene = *state;

	use_up(scene);
	scene_delete_type(scene, "3.2.1", TYPE_NAPTR);
	scene_done(scene);
	scene_add_txt(scene, "_undo.3.2.1", "last");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
}

/* Equal records share their memory, so a carrier could fill it by replacing
 * them with different ones of the same length. */
static void
quota__used_twice__nothing_replaced(void **state)
{
	struct scene *scene = *state;

	use_up(scene);
	scene->usage.image_free = 10 * MIB;
	scene_add_txt(scene, "3.2.1", "cnam=EMCA");
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene_delete_type(scene, "3.2.1", TYPE_NAPTR);
	scene_done(scene);
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_done(scene);
}

/* A name without space for its account ends the request, not the leader. */
static void
account__no_space_for_it__refused(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	for (unsigned i = 0; i < NODE_TYPES_MAX; i++)
		scene_add(scene, "1.5.2.1.w", (uint16_t)(1000 + i), blob_of_text("x"));
	scene_expect(scene, REFUSED, ERROR_CODE_LIMIT);
}

/* A block has millions of numbers, and each can have a port code. */
static void
account__port_code__giver_pays_until_it_is_used(void **state)
{
	struct scene *scene = *state;

	scene_set_code(scene, "1.5.2.1", 77, 3600);
	scene_done(scene);
	assert_account(scene, "1.5.2.1._pin._registry", "1510");
	scene->has_usage = true;
	scene->usage = (struct carrier_usage){ .disk_bytes = MIB, .disk_free = MIB };
	scene_set_code(scene, "2.5.2.1", 77, 3600);
	scene_expect(scene, REFUSED, ERROR_CODE_QUOTA);
	scene->has_usage = false;
	scene_as(scene, "5678");
	scene_code(scene, "1.5.2.1", 77);
	scene_add_txt(scene, "1.5.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_is_empty(scene, "1.5.2.1._pin._registry"));
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(limit__number_and_whois__four_kib),
		TEST(limit__too_much_from_before__can_be_deleted),
		TEST(account__whois__holder_pays),
		TEST(account__aging__last_holder_pays),
		TEST(quota__memory_used_up__nothing_more),
		TEST(quota__disk_used_up__no_more_whois_data),
		TEST(quota__much_history__has_to_wait),
		TEST(quota__much_history__no_pin_key_or_ttl),
		TEST(quota__steps_of_an_order__author_pays),
		TEST(account__wrong_pin__not_the_subscriber),
		TEST(quota__given_by_the_authority__counts),
		TEST(quota__release__works_and_frees_nothing),
		TEST(quota__undo_of_a_delete__refused),
		TEST(quota__used_twice__nothing_replaced),
		TEST(account__no_space_for_it__refused),
		TEST(account__port_code__giver_pays_until_it_is_used),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
