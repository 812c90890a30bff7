/*
 * Which failed assertions end only their request, and which the process. A stand-in for the rules
 * fails where the test says.
 */
#include "unit/unit.h"

#include "base/check.h"
#include "dns/message.h"
#include "replica/rules_guard.h"

#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum place {
	NOWHERE,
	IN_RULE,
	IN_NAME_VISITOR,
	IN_SLOT_VISITOR,
	IN_READ,
	IN_WALK,
	IN_SEARCH,
	IN_ALLOCATION,
};

static enum place bug;
static unsigned n_cursors; /* that the store has open */

static enum status
read_name(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	(void)arg, (void)owner, (void)arena, (void)out;
	ensure(bug != IN_READ);
	return OK;
}

static enum status
walk_names(void *arg, struct blob subtree, enum status (*each)(void *each_arg, struct blob owner),
    void *each_arg)
{
	(void)arg;
	n_cursors++;
	const enum status status = each(each_arg, subtree);
	ensure(bug != IN_WALK);
	n_cursors--;
	return status;
}

static enum status
read_slot(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	(void)arg, (void)slot, (void)arena, (void)value;
	return ERR_NOT_FOUND;
}

static enum status
search_slots(void *arg, const struct history_query *query)
{
	(void)arg;
	n_cursors++;
	(void)query->visit(query->arg, 1);
	ensure(bug != IN_SEARCH);
	n_cursors--;
	return OK;
}

static enum status
visit_name(void *arg, struct blob owner)
{
	(void)arg, (void)owner;
	ensure(bug != IN_NAME_VISITOR);
	return OK;
}

static bool
visit_slot(void *arg, uint64_t slot)
{
	(void)arg, (void)slot;
	ensure(bug != IN_SLOT_VISITOR);
	return true;
}

__typeof__(rules_validate) __wrap_rules_validate;

enum status
__wrap_rules_validate(struct arena *arena, const struct rules_env *env,
    const struct request *request, struct outcome *out)
{
	const struct view *view = env->view;
	const struct blob apex = { .len = 0 };
	struct node node;

	(void)request;
	*out = (struct outcome){ .transaction.n_changes = 1 };
	(void)arena_alloc(arena_create_child(arena), 1);
	enum status status = view->get(view->arg, apex, arena, &node);
	if (status == OK)
		status = view->walk_private(view->arg, apex, visit_name, NULL);
	if (status == OK)
		status = env->history.find_slots(
		    env->history.arg, &(struct history_query){ .visit = visit_slot });
	if (bug == IN_ALLOCATION)
		check_fail("memory", "allocation", __FILE__, __LINE__);
	ensure(bug != IN_RULE);
	return status;
}

static struct outcome
validate(enum place place)
{
	const struct view view = { .get = read_name, .walk_private = walk_names };
	const struct rules_env env = { .view = &view,
		.history = { .changeset = read_slot, .find_slots = search_slots } };
	struct outcome out;
	struct arena arena;

	bug = place;
	arena_init(&arena);
	assert_int_equal(rules_guard_validate(&arena, &env, &(struct request){ 0 }, &out), OK);
	assert_true(out.rcode == 0 || arena.total == 0);
	arena_fini(&arena);
	return out;
}

/* @param is_afterwards fail an assertion after the request too. */
static bool
aborts(enum place place, bool is_afterwards)
{
	const pid_t child = fork();
	int how;

	if (child == 0) {
		setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 });
		signal(SIGABRT, SIG_DFL);
		(void)validate(place);
		ensure(!is_afterwards);
		_exit(0);
	}
	assert_int_equal(waitpid(child, &how, 0), child);
	return WIFSIGNALED(how) && WTERMSIG(how) == SIGABRT;
}

/* Rule: the request fails without a change, and the store's walk ends in the ordinary way. A debug
 * build aborts instead. */
TEST(rules_guard_validate__rule_fails__only_its_request)
{
	for (enum place place = IN_RULE; place <= IN_SLOT_VISITOR; place++) {
#ifdef ENABLE_DEBUG
		assert_true(aborts(place, false));
#else
		const uint64_t n_before = rules_guard_failures().count;
		const struct outcome out = validate(place);
		assert_int_equal(out.validated, VALIDATED_DROPPED);
		assert_int_equal(out.rcode, RCODE_SERVFAIL);
		assert_int_equal(out.transaction.n_changes, 0);
		assert_int_equal(n_cursors, 0);
		assert_int_equal(rules_guard_failures().count, n_before + 1);
#endif
		assert_int_equal(validate(NOWHERE).rcode, 0);
	}
}

/* Rule: a corrupt registrar must not stay in office. */
TEST(rules_guard_validate__anything_else_fails__aborts)
{
	assert_false(aborts(NOWHERE, false));
	for (enum place place = IN_READ; place <= IN_ALLOCATION; place++)
		assert_true(aborts(place, false));
	assert_true(aborts(NOWHERE, true));
	assert_true(aborts(IN_NAME_VISITOR, true));
}

TEST_MAIN(NULL, NULL)
