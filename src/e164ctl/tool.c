/*
 * Prints the error messages of commands, and parses simple arguments.
 */
#include "e164ctl/tool.h"

#include "model/attribute.h"

#include <stdarg.h>
#include <stdlib.h>

int
tool_usage(const struct tool *tool, const char *format, ...)
{
	va_list args;

	fprintf(stderr, "e164ctl: %s: ", tool->verb);
	va_start(args, format);
	vfprintf(stderr, format, args);
	va_end(args);
	fprintf(stderr, "\ntry 'e164ctl %s --help'\n", tool->verb);
	return EXIT_USAGE;
}

int
tool_fail(enum status status, const struct reason *reason)
{
	fprintf(stderr, "e164ctl: %s\n",
	    reason != NULL && reason->text[0] != '\0' ? reason->text : status_text(status));
	if (status == ERR_NOT_RUNNING)
		return EXIT_NOT_RUNNING;
	return status == ERR_NO_QUORUM ? EXIT_NO_QUORUM : EXIT_REFUSED;
}

bool
tool_ocn(const struct tool *tool, const char *text, char out[OCN_TEXT])
{
	if (!ocn_is_valid(blob_of_text(text))) {
		(void)tool_usage(
		    tool, "'%.40s' is not an OCN: 1 to 16 characters, 0-9 and A-Z", text);
		return false;
	}
	ocn_copy(out, blob_of_text(text));
	return true;
}

bool
tool_number(uint64_t *out, const char *text, uint64_t min, uint64_t max)
{
	char *end = NULL;
	unsigned long long number = strtoull(text, &end, 10);

	if (text[0] < '0' || text[0] > '9' || *end != '\0' || number < min || number > max)
		return false;
	*out = number;
	return true;
}
