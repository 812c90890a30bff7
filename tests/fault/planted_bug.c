/*
 * A bug in a rule, for tests/system/security/test_assertions.py. An assertion fails if a request
 * writes cnam=BUG, or if an open order comes to write cnam=LATER.
 */
#include "rules/numbering/holder.h"
#include "rules/numbering/prefix_walk.h"
#include "rules/numbering/route_rule.h"

__typeof__(route_rule_check) __real_route_rule_check, __wrap_route_rule_check;

static enum status
check_name(struct validation *validation, struct write_set_name *name)
{
	struct blob cnam = { .len = 0 };
	struct prefix_walk walk;

	(void)attribute_now(name, ATTRIBUTE_CNAM, &cnam);
	/* in the middle of a walk, which has memory of its own */
	prefix_walk_begin(&walk, validation, name);
	(void)arena_alloc(walk.scratch, 32 * 1024);
	ensure(!blob_is(cnam, "BUG"));
	ensure(!blob_is(cnam, "LATER") || validation->out->is_dry);
	return prefix_walk_end(&walk, OK);
}

enum status
__wrap_route_rule_check(struct validation *validation)
{
	const enum status status = validation_each_written(validation, check_name);

	return status == OK ? __real_route_rule_check(validation) : status;
}
