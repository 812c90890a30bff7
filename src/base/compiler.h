/*
 * Compiler extensions beyond C17. Compilers without them ignore these macros.
 */
#ifndef BASE_COMPILER_H
#define BASE_COMPILER_H

#if defined(__has_attribute)
#if __has_attribute(uninitialized)
/*
 * Exempts a local variable from automatic zeroing (-ftrivial-auto-var-init).
 * Use it for large variables on hot paths that are written before they are
 * read.
 */
#define UNINITIALIZED __attribute__((uninitialized))
#endif
#endif
#ifndef UNINITIALIZED
#define UNINITIALIZED
#endif

/* Inlines all calls in a function. Use it only where a profile shows a gain. */
#ifdef __GNUC__
#define FLATTEN __attribute__((flatten))
#else
#define FLATTEN
#endif

#endif
