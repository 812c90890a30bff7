/*
 * The invariant checks of the write set, the validation and the outcome: each
 * passes on an intact structure and fails on a broken one.
 */
#include "unit/unit.h"

#include "base/check.h"
#include "rules/validation.h"
#include "unit/rules/fixture.h"

#include <setjmp.h>
#include <string.h>

static jmp_buf on_failure;
static bool is_failure_expected;

_Noreturn void
check_fail(const char *kind, const char *what, const char *file, int line)
{
	if (!is_failure_expected)
		fail_msg("%s:%d: %s(%s)", file, line, kind, what);
	is_failure_expected = false;
	longjmp(on_failure, 1);
}

/* Assert that `check` passes, and fails while `field` has the wrong value. */
#define ASSERT_DETECTS(check, field, wrong)                                                        \
	do {                                                                                       \
		static unsigned char saved[32];                                                    \
		_Static_assert(sizeof(field) <= sizeof saved, "it fits");                          \
		check;                                                                             \
		memcpy(saved, &(field), sizeof(field));                                            \
		(field) = (wrong);                                                                 \
		is_failure_expected = true;                                                        \
		if (setjmp(on_failure) == 0) {                                                     \
			check;                                                                     \
			fail_msg("not detected: %s", #field);                                      \
		}                                                                                  \
		memcpy(&(field), saved, sizeof(field));                                            \
	} while (0)

/* Static, because longjmp may clobber local variables. */
static struct fixture *fixture;
static struct rules_env env;
static struct outcome out;
static struct validation validation;
static struct write_set_name *name;

/* A validation whose write set has one decoded number. */
static int
setup(void **state)
{
	fixture_setup_carriers(state);
	fixture = *state;
	env = (struct rules_env){ .view = &fixture->fake.view, .apex = &fixture->apex };
	out = (struct outcome){ .error_code = ERROR_CODE_NONE };
	validation = (struct validation){ .arena = &fixture->arena,
		.env = &env,
		.request = &fixture->request,
		.out = &out,
		.serial = env.view->serial };
	write_set_init(&validation.write_set, &fixture->arena, env.view, 1);
	require(write_set_get(&name, &validation.write_set, fixture_owner(fixture, "3.2.1")) == OK);
	write_set_decode(&validation.write_set, name);
	return 0;
}

#define FIXTURE setup, fixture_teardown

TEST(write_set_check_invariants__broken__detected, FIXTURE)
{
#define CHECK write_set_check_invariants(&validation.write_set)
	ASSERT_DETECTS(CHECK, validation.write_set.n_buckets, 3);
	ASSERT_DETECTS(CHECK, validation.write_set.n_names, 2);
	ASSERT_DETECTS(CHECK, name->hash, name->hash + 1);
	ASSERT_DETECTS(CHECK, name->sets->count, (uint16_t)(name->sets->count + 1));
	ASSERT_DETECTS(CHECK, name->now.rrsets.len, 0);
#undef CHECK
}

TEST(validation_check_invariants__broken__detected, FIXTURE)
{
	static struct kept_attempts public;

#define CHECK validation_check_invariants(&validation)
	ASSERT_DETECTS(CHECK, validation.write_set.n_names, 0);
	ASSERT_DETECTS(CHECK, validation.work, WORK_MAX + 1);
	ASSERT_DETECTS(CHECK, validation.serial, validation.serial + 1);
	ASSERT_DETECTS(CHECK, name->change, 1);
	public.attempts = name;
	validation.kept_attempts = &public;
	is_failure_expected = true;
	if (setjmp(on_failure) == 0) {
		CHECK;
		fail_msg("not detected: counters at a public name");
	}
#undef CHECK
}

TEST(outcome_check_invariants__broken__detected, FIXTURE)
{
	fixture_add_txt(fixture, "3.2.1", "cnam=OTHER");
	assert_int_equal(rules_validate(&fixture->arena, &env, &fixture->request, &out), OK);
	assert_int_equal(out.transaction.n_changes, 1);
#define CHECK outcome_check_invariants(&out, &fixture->request)
	ASSERT_DETECTS(CHECK, out.error_code, ERROR_CODE_LIMIT);
	ASSERT_DETECTS(CHECK, out.transaction.cached_reply.rcode, REFUSED);
	ASSERT_DETECTS(CHECK, out.is_dry, true);
	ASSERT_DETECTS(CHECK, out.validated, VALIDATED_DROPPED);
	ASSERT_DETECTS(CHECK, out.is_public, false);
	ASSERT_DETECTS(CHECK, out.at, 1);
#undef CHECK
}

TEST_MAIN(NULL, NULL)
