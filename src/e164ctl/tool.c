/*
 * Runs a command, prints its error messages, and parses simple arguments.
 */
#include "e164ctl/tool.h"

#include "base/sys/memory.h"
#include "crypto/crypto.h"
#include "model/attribute.h"

#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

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
	fprintf(stderr, "e164ctl: %s\n", reason_text(reason, status));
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

bool
tool_expect_registrar(const struct tool *tool)
{
	if (!conf_is_secondary(tool->conf))
		return true;
	fprintf(stderr, "e164ctl: '%s' needs a registrar, but 'primary' makes this a secondary\n",
	    tool->verb);
	return false;
}

int
tool_connect(const struct tool *tool)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	snprintf(address.sun_path, sizeof address.sun_path, "%.107s", tool->conf->control);
	if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address) == 0)
		return fd;
	close(fd);
	return -1;
}

int
tool_run(const struct tool *tool, int (*command)(const struct tool *tool))
{
	memory_forbid_dumps();
	if (sec_init() != OK) {
		fputs("e164ctl: libsodium cannot be initialized\n", stderr);
		return EXIT_REFUSED;
	}
	const int code = command(tool);
	if (fflush(stdout) == 0 && ferror(stdout) == 0)
		return code;
	fputs("e164ctl: the output could not be written\n", stderr);
	return EXIT_REFUSED;
}
