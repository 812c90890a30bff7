/*
 * Formats reasons and makes them safe to print.
 */
#include "base/reason.h"

#include "base/text.h"

#include <stdio.h>
#include <string.h>

void
reason_vset(struct reason *reason, const char *format, va_list args)
{
	if (reason == NULL)
		return;
	vsnprintf(reason->text, sizeof reason->text, format, args);
	uint8_t *c = (uint8_t *)reason->text;
	size_t left = strlen(reason->text);
	while (left > 0) {
		size_t len = utf8_printable_length(c, left);
		if (len == 0) {
			*c = '?';
			len = 1;
		}
		c += len;
		left -= len;
	}
}

void
reason_set(struct reason *reason, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	reason_vset(reason, format, args);
	va_end(args);
}

const char *
reason_text(const struct reason *reason, enum status status)
{
	return reason != NULL && reason->text[0] != '\0' ? reason->text : status_text(status);
}
