/*
 * A subscriber without a key, who presents the PIN of a number, may do there
 * what subscriber_rule.h lists, and nothing else.
 */
#include "unit/unit.h"

#include "unit/rules/scene.h"

#include <stdio.h>

enum { CODE = 77, HOUR = 3600 };

static int
setup(void **state)
{
	scene_setup_carriers(state);
	struct scene *scene = *state;
	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	return 0;
}

/* All of it in one message. */
static void
subscriber__with_pin__may(void **state)
{
	struct scene *scene = *state;

	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1.w", "contact=jo@example.org");
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_done(scene);
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1.w", "contact=jo@example.net");
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_set_pin(scene, "3.2.1", 9);
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
	assert_true(scene_has_txt(scene, "3.2.1.w", "assignee=Jo"));
	assert_int_equal(scene_count(scene, "3.2.1.w", TYPE_TXT), 2);
}

/* The subscriber, or a thief with the PIN, makes a code. */
static void
make_code(struct scene *scene)
{
	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	scene_pin(scene, "3.2.1", true);
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_done(scene);
}

/* Send the request, and see whether the code is still valid afterwards. */
static void
expect_code(struct scene *scene, bool is_valid)
{
	scene_done(scene);
	scene_as(scene, "5678");
	scene_code(scene, "3.2.1", CODE);
	assert_int_equal(scene_send(scene), is_valid ? NOERROR : NXRRSET);
	scene->request.actor = (struct actor){ .role = ROLE_NONE };
}

/* A code that was made with the PIN ends with that PIN, or with a lock. */
static void
code__new_pin_or_lock__void(void **state)
{
	struct scene *scene = *state;

	make_code(scene);
	scene_pin(scene, "3.2.1", true);
	scene_set_pin(scene, "3.2.1", 9);
	expect_code(scene, false);
	scene_pin(scene, "3.2.1", true);
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_set_pin(scene, "3.2.1", 10);
	expect_code(scene, true); /* whoever made it knows the new PIN */
	scene_as(scene, "1510");
	scene_delete_type(scene, "_pin.3.2.1", TYPE_TXT);
	expect_code(scene, false);
	scene_as(scene, "1510");
	scene_set_pin(scene, "3.2.1", 11);
	scene_done(scene);
	make_code(scene);
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "lock=port");
	expect_code(scene, false);
}

/* The carrier's code outlives both, but the subscriber can cancel it. */
static void
code__of_the_carrier__stays_until_cancelled(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	expect_code(scene, true);
	scene_pin(scene, "3.2.1", true);
	scene_set_pin(scene, "3.2.1", 9);
	scene_add_txt(scene, "3.2.1", "lock=port");
	expect_code(scene, true);
	scene_pin(scene, "3.2.1", true);
	scene_delete_type(scene, "_code.3.2.1", TYPE_TXT);
	expect_code(scene, false);
}

/* Reinstating voids any code, also if an undo does it. */
static void
code__number_reinstated__void(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=45");
	scene_done(scene);
	for (int is_undo = 0; is_undo <= 1; is_undo++) {
		scene_as(scene, "1510");
		scene_set_code(scene, "3.2.1", CODE, HOUR);
		scene_add_txt(scene, "3.2.1", "status=released");
		expect_code(scene, true);
		scene_as(scene, "1510");
		scene_add_txt(scene, is_undo ? "_undo.3.2.1" : "3.2.1",
		    is_undo ? "last" : "status=reinstated");
		expect_code(scene, false);
	}
}

/* An extension moves with its number, so a lock of its own would protect
 * nothing. */
static void
lock__extension__refused(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "3.2.1", "digits=3-5");
	scene_done(scene);
	scene_add_txt(scene, "7.3.2.1", "lock=port");
	scene_expect(scene, REFUSED, ERROR_CODE_INVALID_VALUE);
}

/* A forced undo of an earlier change does not revive a PIN that was
 * replaced. */
static void
pin__replaced_since__undo_does_not_revive_it(void **state)
{
	struct scene *scene = *state;

	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "cnam=OTHER");
	scene_done(scene);
	const size_t slot = scene->n_slots;
	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	scene_pin(scene, "3.2.1", true);
	scene_set_pin(scene, "3.2.1", 9);
	scene_done(scene);
	scene_as_authority(scene);
	scene_force(scene);
	scene_add_txt(scene, "_undo.3.2.1", scene_action(scene, slot));
	scene_done(scene);
	assert_false(scene_has_pin(scene, "3.2.1"));
}

/* A thief with the PIN cannot get around the lock. */
static void
subscriber__locked__no_code_and_no_unlock(void **state)
{
	struct scene *scene = *state;

	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_done(scene);
	scene_pin(scene, "3.2.1", true);
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_pin(scene, "3.2.1", true);
	scene_delete(scene, "3.2.1", TYPE_TXT, scene_txt(scene, "lock=port"));
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	assert_true(scene_has_txt(scene, "3.2.1", "lock=port"));
}

/* Nothing without the right PIN, nothing at other numbers, nothing else. */
static void
subscriber__anything_else__refused(void **state)
{
	struct scene *scene = *state;

	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	scene_pin(scene, "3.2.1", false);
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	assert_int_equal(scene_attempts(scene, "3.2.1", "anon"), 1);
	static const char *const lines[][2] = {
		{ "3.2.1", "cnam=MINE" },
		{ "3.2.1", "ocn=1510" },
		{ "3.2.1", "status=released" },
		{ "3.2.1.w", "assignee=Me" },
		{ "4.2.1", "lock=port" },
		{ "4.2.1.w", "contact=me@example.net" },
		{ "1510._ocn", "contact=me" },
		{ "*.5.2.1", "cnam=X" },
		{ "host", "text" },
	};
	for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
		scene_pin(scene, "3.2.1", true);
		scene_add_txt(scene, lines[i][0], lines[i][1]);
		scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	}
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "lock=all");
	scene_expect(scene, REFUSED, ERROR_CODE_LOCKED);
	scene_pin(scene, "3.2.1", true);
	scene_delete_type(scene, "_pin.3.2.1", TYPE_TXT);
	scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
}

/* A subscriber whose carrier has released the number gets a code and ports
 * it. */
static void
subscriber__aging__gets_a_code(void **state)
{
	struct scene *scene = *state;

	scene_as_authority(scene);
	scene_add_txt(scene, "12._pool", "aging=45");
	scene_done(scene);
	scene_as(scene, "1510");
	scene_add_txt(scene, "3.2.1", "status=released");
	scene_done(scene);
	scene->request.actor = (struct actor){ .role = ROLE_NONE };
	scene_pin(scene, "3.2.1", true);
	scene_set_code(scene, "3.2.1", CODE, HOUR);
	scene_done(scene);
	scene_as(scene, "5678");
	scene_code(scene, "3.2.1", CODE);
	scene_add_txt(scene, "3.2.1", "ocn=5678");
	scene_done(scene);
	assert_true(scene_has_txt(scene, "3.2.1", "ocn=5678"));
}

/* Whois data are the holder's. Anybody can ask without a key, with a PIN that
 * may be wrong, and gets a refusal: nobody looks for the OCN of such a
 * client. */
static void
subscriber__tests_whois_data__refused(void **state)
{
	static const char *const names[] = { "3.2.1.w", "1.5.2.1.w", "9.2.1.w" };
	struct scene *scene = *state;

	for (size_t i = 0; i < 6; i++) {
		scene_pin(scene, "3.2.1", i < 3);
		scene_prereq(scene, names[i % 3], CLASS_NONE, TYPE_ANY, none);
		scene_expect(scene, REFUSED, ERROR_CODE_NOT_AUTHORISED);
	}
}

/* Unauthenticated clients cannot lock the subscriber out, and write to the
 * state only once an hour. */
static void
subscriber__after_wrong_pins__does_not_wait(void **state)
{
	struct scene *scene = *state;

	for (size_t i = 0; i < 20; i++) {
		scene_pin(scene, "3.2.1", false);
		scene_expect(scene, NXRRSET, ERROR_CODE_PIN_WRONG);
	}
	scene_pin(scene, "3.2.1", true);
	scene_add_txt(scene, "3.2.1", "lock=port");
	scene_done(scene);
	assert_int_equal(scene_attempts(scene, "3.2.1", "anon"), 1);
}

int
main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, scene_teardown)
	const struct CMUnitTest tests[] = {
		TEST(subscriber__with_pin__may),
		TEST(code__new_pin_or_lock__void),
		TEST(code__of_the_carrier__stays_until_cancelled),
		TEST(code__number_reinstated__void),
		TEST(lock__extension__refused),
		TEST(pin__replaced_since__undo_does_not_revive_it),
		TEST(subscriber__locked__no_code_and_no_unlock),
		TEST(subscriber__anything_else__refused),
		TEST(subscriber__after_wrong_pins__does_not_wait),
		TEST(subscriber__aging__gets_a_code),
		TEST(subscriber__tests_whois_data__refused),
	};
#undef TEST
	return cmocka_run_group_tests(tests, NULL, NULL);
}
