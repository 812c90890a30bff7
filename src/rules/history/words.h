/*
 * Builds the `detail` text of a history event, which lists what has changed. It consists of
 * distinct words that are separated by commas, such as "cnam,lrn". The thread that owns the arena
 * calls this.
 */
#ifndef RULES_HISTORY_WORDS_H
#define RULES_HISTORY_WORDS_H

#include "base/arena.h"
#include "base/bytes.h"

#include <stdbool.h>

struct words {
	/* A buffer of 255 bytes, the greatest length of a detail. The text has no NUL. */
	uint8_t *text;
	size_t len;
};

/* Begin an empty list in an arena. */
struct words words_begin(struct arena *arena);

/* Get the list as it is now. */
struct blob words_blob(const struct words *words);

/* Whether a text can be a word: printable ASCII without spaces or commas. */
bool words_can_have(struct blob text);

/* Add a word to the list. It is ignored if words_can_have rejects it, if the list already has it,
 * or if it does not fit. */
void words_add(struct words *words, struct blob word);

/* Call words_add for each word of another comma-separated list. */
void words_add_all(struct words *words, struct blob list);

#endif
