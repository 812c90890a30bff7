/*
 * The letters of caller names. Any thread may call this.
 */
#ifndef MODEL_LETTER_H
#define MODEL_LETTER_H

#include <stddef.h>
#include <stdint.h>

/*
 * Get the length of the letter that begins a UTF-8 text. Control characters, spaces, quotes and
 * combining marks do not count as letters, nor does any character that Unicode normalization turns
 * into ASCII punctuation.
 * @param left bytes at text, at least 1.
 * @return the length in bytes, or 0 if the text begins with another character or invalid UTF-8.
 */
size_t letter_length(const uint8_t *text, size_t left);

#endif
