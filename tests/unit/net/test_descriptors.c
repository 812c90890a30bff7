/*
 * net/sockets: TCP clients leave enough descriptors for everything else.
 */
#include "unit/unit.h"

#include "net/sockets.h"

#include <sys/resource.h>

static void
set_limit(rlim_t soft, rlim_t hard)
{
	const struct rlimit limit = { soft, hard };

	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
}

/* Rule: the soft limit is raised as far as needed. */
static void
descriptors_for_clients__soft_limit_low__raised(void **state)
{
	struct rlimit limit;

	(void)state;
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	if (limit.rlim_max < 4096)
		SKIP_TEST("needs 4096 open files: raise ulimit -Hn");
	set_limit(256, limit.rlim_max);
	assert_int_equal(descriptors_for_clients(1024, 1), 1024);
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	assert_true(limit.rlim_cur >= 1024 + 1024 + 600); /* with HTTP */
}

/* Rule: with a low hard limit there are fewer clients, not fewer files for the
 * state. */
static void
descriptors_for_clients__hard_limit_low__fewer(void **state)
{
	(void)state;
	set_limit(1024, 1024);
	assert_int_equal(descriptors_for_clients(1024, 1), 256);
	assert_int_equal(descriptors_for_clients(1024, 3), 85);
	set_limit(16, 16);
	assert_int_equal(descriptors_for_clients(1024, 3), 1);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(descriptors_for_clients__soft_limit_low__raised),
		/* last, as a hard limit cannot be raised again */
		cmocka_unit_test(descriptors_for_clients__hard_limit_low__fewer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
