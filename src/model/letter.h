/*
 * The letters of caller names. Any thread may call this.
 */
#ifndef MODEL_LETTER_H
#define MODEL_LETTER_H

#include <stddef.h>
#include <stdint.h>

/*
 * Get the length of the letter that begins a UTF-8 text. No letter is a control, a space, a quote
 * or a combining mark, or becomes ASCII punctuation under normalization.
 * @param left bytes at text, at least 1.
 * @return bytes; 0 for any other character, and for invalid UTF-8.
 */
size_t letter_length(const uint8_t *text, size_t left);

#endif
