/*
 * Keeps a sequence of texts until it is complete, and then returns them in the same order. A short
 * sequence stays in memory, so that most commands work without a writable disk. A long one moves
 * to a temporary file that has no name.
 */
#ifndef E164CTL_TEXT_SPOOL_H
#define E164CTL_TEXT_SPOOL_H

#include <stddef.h>
#include <stdio.h>

/* A zeroed spool is empty. Its members are private. */
struct text_spool {
	char *bytes; /* the texts that are in memory, each with its NUL */
	size_t len;
	size_t cap;
	size_t at; /* where the next text to read begins */
	FILE *file;
	bool has_failed;
};

/* Append a copy of a text. If that fails, text_spool_rewind reports it. */
void text_spool_add(struct text_spool *spool, const char *text);

/* End the writing, and go to the first text. @return false after printing an error. */
bool text_spool_rewind(struct text_spool *spool);

/* Read the next text, which must exist. It is valid until the next call.
 * @return NULL after printing an error. */
const char *text_spool_next(struct text_spool *spool);

/* Free the texts, and delete the file. */
void text_spool_close(struct text_spool *spool);

#endif
