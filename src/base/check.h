/*
 * Assertions. They stay enabled in release builds, and abort the process before a bug can spread
 * bad data. Input from sockets, peers, files and disks is never asserted: it is validated and
 * rejected.
 *
 * Code that has changed nothing yet cannot have damaged any data. It may run in check_try, which
 * turns a failed assertion into an error.
 */
#ifndef BASE_CHECK_H
#define BASE_CHECK_H

#include <stdbool.h>

struct check_trap;
struct reason;

/*
 * Report a failed assertion on stderr and abort. A test may define its own.
 * @param kind "require", "ensure", "never" or "memory".
 * @param what the condition as written.
 */
_Noreturn void check_fail(const char *kind, const char *what, const char *file, int line);

/*
 * Call run(arg). If an assertion fails on this thread during the call, abandon `run` and return
 * instead of aborting. So `run` must hold no lock, change nothing that outlives the call, and
 * allocate only from its caller's arena. A lack of memory still aborts, as does every failed
 * assertion in a debug build.
 * @param failure out: the assertion and its place in the source.
 * @return false if an assertion has failed.
 */
bool check_try(void (*run)(void *arg), void *arg, struct reason *failure);

/* Make assertions fatal again within check_try, around a call that check_try must not abandon
 * halfway, such as one that takes a lock.
 * @return what to pass to check_resume afterwards. */
struct check_trap *check_suspend(void);
void check_resume(struct check_trap *trap);

/* A precondition: the caller's responsibility. */
#define require(cond) ((cond) ? (void)0 : check_fail("require", #cond, __FILE__, __LINE__))
/* An invariant or postcondition of our own code. */
#define ensure(cond) ((cond) ? (void)0 : check_fail("ensure", #cond, __FILE__, __LINE__))
/* Marks unreachable code. */
#define never(what) check_fail("never", what, __FILE__, __LINE__)

/*
 * Call a function that asserts the invariants of a structure. It runs only in
 * builds with --enable-debug or --enable-asan, so it may be slow. It must have
 * no side effects.
 */
#ifdef ENABLE_DEBUG
#define debug_check(call) (call)
#else
#define debug_check(call) (0 ? (call) : (void)0)
#endif

#endif
