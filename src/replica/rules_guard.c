/*
 * Runs the rules inside check_try, which traps failed assertions. The rules get a copy of their
 * environment (struct rules_env) in which each callback is wrapped. A wrapper suspends the trap
 * while it calls the original, so that assertions outside the rules stay fatal. Runs on the engine
 * thread, and on the threads of imports.
 */
#include "replica/rules_guard.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "base/sys/log.h"
#include "model/account.h"

#include <stdatomic.h>

static _Atomic uint64_t n_failures;
static _Atomic uint64_t last_failure_ms;

struct guard {
	const struct rules_env *env; /* the environment without the wrappers */
	struct reason failure;       /* empty unless an assertion has failed */
};

/* --- calls from the rules into their environment */

static enum status
get(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const enum status result = guard->env->view->get(guard->env->view->arg, owner, arena, out);
	check_resume(trap);
	return result;
}

static void
get_answer(void *arg, struct blob owner, struct arena *arena, struct node *out)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	guard->env->view->get_answer(guard->env->view->arg, owner, arena, out);
	check_resume(trap);
}

static bool
next_below(void *arg, struct blob subtree, struct blob after, struct owner *out)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const bool result =
	    guard->env->view->next_below(guard->env->view->arg, subtree, after, out);
	check_resume(trap);
	return result;
}

static uint64_t
skip_alike(void *arg, struct tn *number, unsigned n_shared)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const uint64_t result =
	    guard->env->view->skip_alike(guard->env->view->arg, number, n_shared);
	check_resume(trap);
	return result;
}

static uint32_t
prefixes(void *arg, struct tn digits)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const uint32_t result = guard->env->view->prefixes(guard->env->view->arg, digits);
	check_resume(trap);
	return result;
}

static bool
is_delegated(void *arg, struct tn digits)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const bool result = guard->env->view->is_delegated(guard->env->view->arg, digits);
	check_resume(trap);
	return result;
}

static enum status
changeset(void *arg, uint64_t slot, struct arena *arena, struct blob *value)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const enum status result =
	    guard->env->history.changeset(guard->env->history.arg, slot, arena, value);
	check_resume(trap);
	return result;
}

static enum status
find_action(
    void *arg, const struct action *action, struct arena *arena, uint64_t **slots, size_t *n)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const enum status result =
	    guard->env->history.find_action(guard->env->history.arg, action, arena, slots, n);
	check_resume(trap);
	return result;
}

static enum status
is_code_reused(void *arg, bool *out, const char *ocn, uint64_t after)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	const enum status result =
	    guard->env->history.is_code_reused(guard->env->history.arg, out, ocn, after);
	check_resume(trap);
	return result;
}

static void
find_usage(void *arg, const char *ocn, struct carrier_usage *out)
{
	const struct guard *guard = arg;
	struct check_trap *trap = check_suspend();

	guard->env->quotas.find(guard->env->quotas.arg, ocn, out);
	check_resume(trap);
}

/*
 * --- calls that lead back into the rules
 *
 * These functions walk the store and call the rules for each name or slot. The store holds a lock
 * or a cursor meanwhile, so a failed assertion must not jump out of the walk. Each visit therefore
 * has a check_try of its own, and a failure ends the walk in the ordinary way. The rules then get
 * an error, and return.
 */

struct name_visit {
	struct guard *guard;
	enum status (*each)(void *each_arg, struct blob owner);
	void *each_arg;
	struct blob owner;
	enum status status;
};

static void
run_name_visit(void *arg)
{
	struct name_visit *visit = arg;

	visit->status = visit->each(visit->each_arg, visit->owner);
}

static enum status
visit_name(void *arg, struct blob owner)
{
	struct name_visit *visit = arg;

	visit->owner = owner;
	return check_try(run_name_visit, visit, &visit->guard->failure) ? visit->status : ERR_IO;
}

static enum status
walk_private(void *arg, struct blob subtree, enum status (*each)(void *each_arg, struct blob owner),
    void *each_arg)
{
	struct name_visit visit = { .guard = arg, .each = each, .each_arg = each_arg };
	const struct view *view = visit.guard->env->view;
	struct check_trap *trap = check_suspend();

	const enum status status = view->walk_private(view->arg, subtree, visit_name, &visit);
	check_resume(trap);
	return status;
}

static enum status
walk_held(void *arg, struct held_walk *walk, enum status (*each)(void *each_arg, struct blob owner),
    void *each_arg)
{
	struct name_visit visit = { .guard = arg, .each = each, .each_arg = each_arg };
	const struct view *view = visit.guard->env->view;
	struct check_trap *trap = check_suspend();

	const enum status status = view->walk_held(view->arg, walk, visit_name, &visit);
	check_resume(trap);
	return status;
}

struct slot_visit {
	struct guard *guard;
	const struct history_query *query;
	uint64_t slot;
	bool wants_more;
};

static void
run_slot_visit(void *arg)
{
	struct slot_visit *visit = arg;

	visit->wants_more = visit->query->visit(visit->query->arg, visit->slot);
}

static bool
visit_slot(void *arg, uint64_t slot)
{
	struct slot_visit *visit = arg;

	visit->slot = slot;
	return check_try(run_slot_visit, visit, &visit->guard->failure) && visit->wants_more;
}

static enum status
find_slots(void *arg, const struct history_query *query)
{
	struct guard *guard = arg;
	struct slot_visit visit = { .guard = guard, .query = query };
	struct history_query guarded = *query;
	struct check_trap *trap = check_suspend();

	guarded.visit = visit_slot;
	guarded.arg = &visit;
	const enum status status =
	    guard->env->history.find_slots(guard->env->history.arg, &guarded);
	check_resume(trap);
	return guard->failure.text[0] == '\0' ? status : ERR_IO;
}

/* --- one request */

struct attempt {
	struct guard *guard;
	struct arena *arena;
	const struct request *request;
	struct outcome *out;
	enum status status;
};

static void
run_attempt(void *arg)
{
	struct attempt *attempt = arg;
	struct guard *guard = attempt->guard;
	struct rules_env env = *guard->env;
	const struct view view = { .arg = guard,
		.get = get,
		.get_answer = get_answer,
		.next_below = next_below,
		.prefixes = prefixes,
		.is_delegated = is_delegated,
		.walk_private = walk_private,
		.walk_held = env.view->walk_held != NULL ? walk_held : NULL,
		.skip_alike = env.view->skip_alike != NULL ? skip_alike : NULL,
		.serial = env.view->serial,
		.version = env.view->version };

	env.view = &view;
	if (env.history.changeset != NULL)
		env.history = (struct history_view){ guard, changeset, find_slots, find_action,
			env.history.is_code_reused != NULL ? is_code_reused : NULL };
	if (env.quotas.find != NULL)
		env.quotas = (struct quotas_view){ guard, find_usage };
	attempt->status = rules_validate(attempt->arena, &env, attempt->request, attempt->out);
}

enum status
rules_guard_validate(struct arena *arena, const struct rules_env *env,
    const struct request *request, struct outcome *out)
{
	const struct arena_mark mark = arena_mark(arena);
	struct guard guard = { .env = env };
	struct attempt attempt = {
		.guard = &guard, .arena = arena, .request = request, .out = out
	};

	if (check_try(run_attempt, &attempt, &guard.failure) && guard.failure.text[0] == '\0')
		return attempt.status;
	arena_rewind(arena, &mark);
	last_failure_ms = clock_mono_ms();
	n_failures++;
	const struct log_field fields[] = { log_text("reason", guard.failure.text),
		log_text("ocn", request->actor.ocn[0] != '\0' ? request->actor.ocn : "-") };
	log_event(LOG_ASSERTION_FAILED, LOG_FIELDS(fields));
	*out = (struct outcome){ .validated = VALIDATED_DROPPED,
		.rcode = error_code_rcode(ERROR_CODE_FAILED),
		.error_code = ERROR_CODE_FAILED,
		.account = account_of_request(request) };
	reason_set(&out->reason,
	    "this request failed because of an internal error in e164d, and changed nothing: tell "
	    "the registry's operator");
	return OK;
}

struct rules_failures
rules_guard_failures(void)
{
	const uint64_t count = n_failures;

	return (struct rules_failures){ count, last_failure_ms };
}
