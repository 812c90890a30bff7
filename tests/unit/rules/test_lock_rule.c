/*
 * Locks: who sets and removes them, and what they keep others from.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

enum { CODE = 77, HOUR = 3600 };

/* 1510's number 3.2.1, locked with its PIN. */
static void
lock_port(struct scene *scene)
{
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_done(scene);
}

static void
port(struct scene *scene, const char *ocn, const char *text)
{
	scene_as(scene, ocn);
	scene_add_txt(scene, "3.2.1", text);
}

/* A carrier alone could keep a customer by it. */
static void
lock_port__without_pin__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_done(scene);
	scene_add_txt(scene, "*.5.2.1", "lock=port");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	scene_add_txt(scene, "3.2.1", "lock=some");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	lock_port(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
}

/* A thief who knows the PIN gets nothing. A code of the holder ports it, and
 * the lock stays. */
static void
lock_port__port__by_code_only(void **state)
{
	struct scene *scene = *state;

	lock_port(scene);
	scene_pin(scene, "3.2.1", true);
	port(scene, "5678", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_as(scene, "1510");
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_done(scene);
	scene_code(scene, "3.2.1", CODE);
	port(scene, "5678", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
}

/* While the number ages, its subscriber ports it with the PIN alone. */
static void
lock_port__aging__pin_ports(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=45");
	scene_done(scene);
	scene_as(scene, "1510");
	lock_port(scene);
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_done(scene);
	scene_pin(scene, "3.2.1", true);
	port(scene, "5678", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
}

/* Only a delete of its very text removes a lock: clients delete and add. */
static void
lock__deletes__only_by_its_text(void **state)
{
	struct scene *scene = *state;

	lock_port(scene);
	scene_delete_name(scene, "3.2.1");
	scene_delete_type(scene, "3.2.1", TYPE_TXT);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=1510"));
	assert_int_equal(scene_count(scene, "3.2.1", TYPE_TXT), 2);
	scene_as(scene, "5678");
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "lock=port"));
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_HOLDER);
	scene_as(scene, "1510");
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "lock=port"));
	scene_done(scene);
	assert_false(scene_has_txt(scene, "3.2.1", "lock=port"));
}

/* Send what a carrier may do to a number that nobody has frozen. */
static void
expect_frozen(struct scene *scene, const char *number, const char *whois)
{
	char pin[32];

	scene_add_txt(scene, number, "cnam=X");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_add_txt(scene, number, "status=released");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_add_txt(scene, whois, "zip=1");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_set_pin(scene, number, 3);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_set_code(scene, number, CODE, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	snprintf(pin, sizeof pin, "_pin.%s", number);
	scene_delete_type(scene, pin, TYPE_TXT);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_delete(scene, number, TYPE_TXT, scene_txt(scene, "lock=all"));
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
}

/* The authority freezes a number. */
static void
lock_all__number__only_the_authority(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1", "lock=all");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	lock_port(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "3.2.1", "lock=all");
	scene_done(scene);
	scene_as(scene, "1510");
	expect_frozen(scene, "3.2.1", "3.2.1.w");
	scene_pin(scene, "3.2.1", true);
	port(scene, "5678", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_as_authority(scene);
	scene_add_txt(scene, "3.2.1", "cnam=SEIZED");
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "lock=all"));
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "cnam=X");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
}

/* At a block it counts for what its holder has inside, not for others. */
static void
lock_all__block__inherited(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1.5.2.1", "cnam=ONE");
	scene_done(scene);
	scene_as_authority(scene);
	scene_add_txt(scene, "2.5.2.1", "ocn=5678");
	scene_add_txt(scene, "*.5.2.1", "lock=all");
	scene_done(scene);
	scene_as(scene, "1510");
	expect_frozen(scene, "1.5.2.1", "1.5.2.1.w");
	expect_frozen(scene, "9.3.5.2.1", "9.3.5.2.1.w");
	scene_add_txt(scene, "*.1.5.2.1", "cnam=PART");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_as(scene, "5678");
	scene_add_txt(scene, "2.5.2.1", "cnam=TWO");
	scene_done(scene);
}

/* A frozen carrier changes nothing, and its numbers do not move. */
static void
lock_all__carrier__keys_and_numbers(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "1510._ocn", "lock=all");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_as_authority(scene);
	scene_add_txt(scene, "1510._ocn", "lock=all");
	scene_add_txt(scene, "1510._ocn", "successor=5678");
	scene_done(scene);
	scene_as(scene, "5678"); /* its delete leaves the lock */
	scene_delete(scene, "1510._ocn", TYPE_TXT, scene_txt(scene, "lock=all"));
	scene_done(scene);
	scene_as(scene, "1510");
	expect_frozen(scene, "3.2.1", "3.2.1.w");
	scene_delete(scene, "1510._ocn", TYPE_TXT, scene_txt(scene, "lock=all"));
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_pin(scene, "3.2.1", true);
	port(scene, "5678", "ocn=5678");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_as_authority(scene);
	scene_delete(scene, "1510._ocn", TYPE_TXT, scene_txt(scene, "lock=all"));
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "cnam=X");
	scene_done(scene);
}

/* The authority reads only a warning about most bad values. A lock that nothing
 * obeys would let it believe that the number is safe. */
static void
lock__unknown__refused_for_the_authority(void **state)
{
	static const char *const texts[] = { "lock=some", "lock=", "lock=\303\274", "LOCK=Port" };
	struct scene *scene = *state;

	scene_as_authority(scene);
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		scene_add_txt(scene, "3.2.1", texts[i]);
		scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
	}
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, scene_setup_carriers, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(lock_port__without_pin__refused),
		TEST(lock_port__port__by_code_only),
		TEST(lock_port__aging__pin_ports),
		TEST(lock__deletes__only_by_its_text),
		TEST(lock_all__number__only_the_authority),
		TEST(lock_all__block__inherited),
		TEST(lock_all__carrier__keys_and_numbers),
		TEST(lock__unknown__refused_for_the_authority),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
