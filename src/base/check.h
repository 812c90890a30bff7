/*
 * Assertions, also in release builds. They end the process before a bug can
 * spread wrong data. Input from sockets, peers, files and disks is never
 * asserted, but checked and refused.
 */
#ifndef BASE_CHECK_H
#define BASE_CHECK_H

/*
 * Report a failed assertion on stderr and abort. A test may define its own.
 * @param kind "require", "ensure", "never" or "memory".
 * @param what the condition as written.
 */
_Noreturn void check_fail(const char *kind, const char *what, const char *file,
    int line);

/* A condition that the caller must ensure. */
#define require(cond)                                                          \
	((cond) ? (void)0 : check_fail("require", #cond, __FILE__, __LINE__))
/* A condition that our own code ensures. */
#define ensure(cond)                                                           \
	((cond) ? (void)0 : check_fail("ensure", #cond, __FILE__, __LINE__))
/* A place that is never reached. */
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
