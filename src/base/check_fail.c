/*
 * Aborts after a failed assertion, or returns to check_try. No other file of the pure (I/O-free)
 * modules writes to stderr. Thread-safe.
 */
#include "base/check.h"

#include "base/reason.h"

#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#ifdef ENABLE_DEBUG
static const bool is_always_fatal = true;
#else
static const bool is_always_fatal = false;
#endif

struct check_trap {
	jmp_buf caller;
	struct reason *failure;
};

/* The trap of this thread's innermost check_try. While this is NULL, assertions are fatal. */
static _Thread_local struct check_trap *innermost;

/* Weak, so that a test can replace it and still link check_try. */
__attribute__((weak)) void
check_fail(const char *kind, const char *what, const char *file, int line)
{
	if (innermost != NULL && !is_always_fatal && strcmp(kind, "memory") != 0) {
		reason_set(innermost->failure, "%s failed: %s (%s:%d)", kind, what, file, line);
		longjmp(innermost->caller, 1);
	}
	fprintf(stderr, "fatal: %s failed: %s (%s:%d)\n", kind, what, file, line);
	abort();
}

bool
check_try(void (*run)(void *arg), void *arg, struct reason *failure)
{
	struct check_trap *const outer = innermost;
	struct check_trap trap = { .failure = failure };

	if (setjmp(trap.caller) != 0) {
		innermost = outer;
		return false;
	}
	innermost = &trap;
	run(arg);
	innermost = outer;
	return true;
}

struct check_trap *
check_suspend(void)
{
	struct check_trap *trap = innermost;

	innermost = NULL;
	return trap;
}

void
check_resume(struct check_trap *trap)
{
	innermost = trap;
}
