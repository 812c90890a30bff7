/*
 * Quoting for the commands that our messages ask the user to paste into a POSIX
 * shell. Thread-safe.
 */
#ifndef BASE_SHELL_H
#define BASE_SHELL_H

#include "base/bytes.h"

/* The most bytes that shell_write_word needs for a word of `len` bytes. */
#define SHELL_WORD_MAX(len) (20 * (len) + 2)

/*
 * Write a word so that the shell reads it back unchanged. A word that needs no quotes gets none.
 * Bytes that could control a terminal are written as calls of printf(1). A newline is written as it
 * is, because command substitution would strip it.
 * If the result does not fit, w->bad is set.
 */
void shell_write_word(struct writer *w, const char *word);

#endif
