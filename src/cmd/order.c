/*
 * Reads the command line of a carrier's command.
 */
#include "cmd/order.h"

#include "base/check.h"
#include "registry/pin.h"

#include <getopt.h>
#include <string.h>

enum {
	TTL = 300,        /* seconds, without --ttl */
	TTL_MOST = 86400, /* largest --ttl */
	HOUR = 3600,
	CODE_HOURS = 24, /* without --hours */
};

static const struct option long_options[] = {
	{ "ocn", required_argument, NULL, 'o' },
	{ "for", required_argument, NULL, 'o' },
	{ "code", required_argument, NULL, 'c' },
	{ "hours", required_argument, NULL, 'h' },
	{ "pin-file", required_argument, NULL, 'p' },
	{ "new-pin-file", required_argument, NULL, 'n' },
	{ "new-pin", no_argument, NULL, 'N' },
	{ "code-for", required_argument, NULL, 'o' },
	{ "lock", no_argument, NULL, 'l' },
	{ "ttl", required_argument, NULL, 't' },
	{ "dry-run", no_argument, NULL, 'd' },
	{ "force", no_argument, NULL, 'f' },
	{ "all", no_argument, NULL, 'a' },
	{ "json", no_argument, NULL, 'j' },
	{ NULL, 0, NULL, 0 },
};

int
order_parse(const struct tool *tool, struct order *out)
{
	struct reason reason = { "" };
	uint64_t ttl = TTL;
	uint64_t hours = CODE_HOURS;
	int n_rest = 0;
	int opt;

	*out = (struct order){ 0 };
	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?' ||
		    (opt == 't' &&
			!tool_option_number(tool, "ttl", &ttl, 0, TTL_MOST)) ||
		    (opt == 'h' &&
			!tool_option_number(tool, "hours", &hours, 1,
			    CODE_TTL_MAX / HOUR)))
			return EXIT_USAGE;
		out->ocn = opt == 'o' ? optarg : out->ocn;
		out->code = opt == 'c' ? optarg : out->code;
		out->pin_file = opt == 'p' ? optarg : out->pin_file;
		out->new_pin_file = opt == 'n' ? optarg : out->new_pin_file;
		out->wants_pin = out->wants_pin || opt == 'N';
		out->is_locking = out->is_locking || opt == 'l';
		out->is_dry = out->is_dry || opt == 'd';
		out->is_forced = out->is_forced || opt == 'f';
		out->is_all = out->is_all || opt == 'a';
		out->is_json = out->is_json || opt == 'j';
	}
	out->ttl = (uint32_t)ttl;
	out->code_ttl = (uint32_t)hours * HOUR;
	if (out->pin_file != NULL && out->code != NULL)
		return tool_usage(tool,
		    "expected --pin-file or --code, not both");
	if (out->wants_pin && out->new_pin_file != NULL)
		return tool_usage(tool,
		    "expected --new-pin or --new-pin-file, not both");
	char **rest = tool_rest(tool, &n_rest);
	if (n_rest < 1)
		return tool_usage(tool,
		    "expected a number such as +12015550123, or a block such "
		    "as '1201555*'");
	if (subject_parse(&out->subject, rest[0], strlen(rest[0]), &reason) !=
	    OK)
		return tool_usage(tool, "'%.100s': %s", rest[0], reason.text);
	out->numbers = rest;
	do
		out->n_numbers++;
	while (out->n_numbers < n_rest &&
	    subject_parse(&out->subject, rest[out->n_numbers],
		strlen(rest[out->n_numbers]), &reason) == OK);
	out->words = rest + out->n_numbers;
	out->n_words = n_rest - out->n_numbers;
	order_select(out, 0);
	return EXIT_DONE;
}

void
order_select(struct order *order, int i)
{
	const char *text = order->numbers[i];
	struct reason reason;

	require(i < order->n_numbers);
	enum status status = subject_parse(&order->subject, text, strlen(text),
	    &reason);
	ensure(status == OK); /* order_parse has read it, too */
	(void)subject_format(order->title, order->subject);
}
