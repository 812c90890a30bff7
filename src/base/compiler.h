/*
 * Extensions of GCC and Clang beyond C23.
 */
#ifndef BASE_COMPILER_H
#define BASE_COMPILER_H

#if __has_attribute(uninitialized)
/*
 * Exempts a local variable from automatic zeroing (-ftrivial-auto-var-init).
 * Use it for large variables on hot paths that are written before they are
 * read.
 */
#define UNINITIALIZED __attribute__((uninitialized))
#else
#define UNINITIALIZED
#endif

/* Inlines all calls in a function. Use it only where a profile shows a gain. */
#define FLATTEN __attribute__((flatten))

#endif
