/*
 * Quotes words in single quotes, inside which only the quote itself is special
 * (POSIX.1-2008, Shell Command Language, 2.2.2).
 */
#include "base/shell.h"

#include "base/text.h"

#include <string.h>

static const char plain[] =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./:=+,@-";

/* Close the quotes, write a byte as a call of printf, and reopen them: '"$(printf '\033')"' */
static void
write_octal(struct writer *w, uint8_t byte)
{
	static const char before[] = "'\"$(printf '\\";
	static const char after[] = "')\"'";

	write_bytes(w, before, strlen(before));
	for (int shift = 6; shift >= 0; shift -= 3)
		write_u8(w, (uint8_t)('0' + (byte >> shift & 7)));
	write_bytes(w, after, strlen(after));
}

void
shell_write_word(struct writer *w, const char *word)
{
	size_t left = strlen(word);

	if (left > 0 && strspn(word, plain) == left) {
		write_bytes(w, word, left);
		return;
	}
	write_u8(w, '\'');
	while (left > 0) {
		size_t len = *word == '\n' ? 1 : utf8_printable_length((const uint8_t *)word, left);
		if (len == 0) {
			write_octal(w, (uint8_t)*word);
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
