/* Reads a PIN from a file or a terminal. */
#include "e164ctl/input/pin_file.h"

#include "base/text.h"
#include "csv/clean.h"

#include <stdio.h>
#include <string.h>
#include <termios.h>

static bool
read_without_echo(char out[PIN_TEXT], FILE *in)
{
	struct termios before;

	if (tcgetattr(fileno(in), &before) != 0) /* not a terminal */
		return fgets(out, PIN_TEXT, in) != NULL;
	struct termios quiet = before;
	quiet.c_lflag = (quiet.c_lflag & ~(tcflag_t)ECHO) | ECHONL;
	(void)tcsetattr(fileno(in), TCSANOW, &quiet);
	fputs("PIN: ", stderr);
	bool is_read = fgets(out, PIN_TEXT, in) != NULL;
	(void)tcsetattr(fileno(in), TCSANOW, &before);
	return is_read;
}

enum status
pin_file_read(char out[PIN_TEXT], const char *path, struct reason *reason)
{
	FILE *in = strcmp(path, "-") == 0 ? stdin : fopen(path, "r");

	if (in == NULL) {
		reason_set(reason, "%s: cannot read the file with the PIN", path);
		return ERR_IO;
	}
	bool is_read = read_without_echo(out, in);
	if (in != stdin)
		fclose(in);
	if (is_read) {
		const struct blob pin =
		    clean_trim((struct blob){ (uint8_t *)out, strcspn(out, "\r\n") });
		memmove(out, pin.data, pin.len);
		out[pin.len] = '\0';
	}
	if (is_read && out[0] != '\0' && strlen(out) <= PIN_MAX &&
	    utf8_is_text((const uint8_t *)out, strlen(out)))
		return OK;
	reason_set(reason, "%s: expected a PIN of %d to %d ASCII characters in the first line",
	    path, PIN_MIN, PIN_MAX);
	return ERR_IO;
}
