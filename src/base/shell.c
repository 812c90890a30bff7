/*
 * Quotes words in single quotes, inside which only the quote itself is special
 * (POSIX.1-2008, Shell Command Language, 2.2.2).
 */
#include "base/shell.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>

static const char plain[] =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./:=+,@-";

void
shell_write_word(struct writer *w, const char *word)
{
	size_t left = strlen(word);
	char escape[SHELL_WORD_MAX(1)];

	if (left > 0 && strspn(word, plain) == left) {
		write_bytes(w, word, left);
		return;
	}
	write_u8(w, '\'');
	while (left > 0) {
		size_t len = *word == '\n' ? 1 : utf8_printable_length((const uint8_t *)word, left);
		if (len == 0) {
			snprintf(escape, sizeof escape, "'\"$(printf '\\%03o')\"'", (uint8_t)*word);
			write_bytes(w, escape, strlen(escape));
			len = 1;
		} else if (*word == '\'') {
			write_bytes(w, "'\\''", 4);
		} else {
			write_bytes(w, word, len);
		}
		word += len;
		left -= len;
	}
	write_u8(w, '\'');
}
