/*
 * Reads the command line of a carrier's command.
 */
#include "e164ctl/order.h"

#include "base/check.h"
#include "base/sys/clock.h"
#include "model/pin.h"

#include <ctype.h>
#include <getopt.h>
#include <string.h>

enum {
	TTL = 300,         /* seconds, without --ttl */
	TTL_LIMIT = 86400, /* largest --ttl */
	HOUR = 3600,
	LATE_MS = 60 * 1000, /* --at may name the present minute */
	CODE_HOURS = 24,     /* without --hours */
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
	{ "cancel-code", no_argument, NULL, 'x' },
	{ "lock", no_argument, NULL, 'l' },
	{ "list", required_argument, NULL, 'L' },
	{ "country", required_argument, NULL, 'C' },
	{ "at", required_argument, NULL, 'A' },
	{ "ttl", required_argument, NULL, 't' },
	{ "dry-run", no_argument, NULL, 'd' },
	{ "force", no_argument, NULL, 'f' },
	{ "all", no_argument, NULL, 'a' },
	{ "json", no_argument, NULL, 'j' },
	{ NULL, 0, NULL, 0 },
};

/* Read --at. @return false after printing an error. */
static bool
read_time(const struct tool *tool, uint64_t *at_ms)
{
	uint64_t slot;

	if (tool_since(optarg, &slot, at_ms) &&
	    *at_ms + LATE_MS > clock_wall_ms())
		return true;
	(void)tool_usage(tool,
	    "--at: expected a time in the future, in UTC, such as "
	    "2036-11-01T02:00Z; found '%.40s'",
	    optarg);
	return false;
}

static bool
is_standard_input(const char *path)
{
	return path != NULL && strcmp(path, "-") == 0;
}

/* Read the numbers. The attributes behind them begin with a letter. */
static int
read_numbers(const struct tool *tool, struct order *out)
{
	struct reason reason = { "" };

	out->words = tool_rest(tool, &out->n_words);
	if (out->list != NULL &&
	    number_list_read(&out->numbers, out->list, &reason) != OK)
		return tool_usage(tool, "%s", reason.text);
	for (; out->n_words > 0; out->words++, out->n_words--) {
		const char *word = out->words[0];
		if (number_list_add(&out->numbers, word, &reason) == OK)
			continue;
		if (out->numbers.n > 0 && isalpha((unsigned char)word[0]))
			break;
		return tool_usage(tool, "'%.100s': %s", word, reason.text);
	}
	if (out->numbers.n == 0)
		return tool_usage(tool,
		    "expected a number such as +12015550123, or a block such "
		    "as '1201555*'");
	if (out->list != NULL && out->code != NULL)
		return tool_usage(tool,
		    "with --list each code stands behind its number");
	if ((out->numbers.n > 1 || out->at_ms > 0) &&
	    (is_standard_input(out->pin_file) ||
		is_standard_input(out->new_pin_file)))
		return tool_usage(tool,
		    "the PIN is needed more than once: put it into a file");
	order_select(out, 0);
	return EXIT_DONE;
}

int
order_parse(const struct tool *tool, struct order *out)
{
	uint64_t ttl = TTL;
	uint64_t hours = CODE_HOURS;
	int opt;

	*out = (struct order){ 0 };
	while ((opt = tool_option(tool, long_options)) != -1) {
		if (opt == '?' ||
		    (opt == 'A' && !read_time(tool, &out->at_ms)) ||
		    (opt == 'C' &&
			!tool_country(tool, optarg, &out->numbers.country)) ||
		    (opt == 't' &&
			!tool_option_number(tool, "ttl", &ttl, 0, TTL_LIMIT)) ||
		    (opt == 'h' &&
			!tool_option_number(tool, "hours", &hours, 1,
			    CODE_TTL_MAX / HOUR)))
			return EXIT_USAGE;
		out->ocn = opt == 'o' ? optarg : out->ocn;
		out->list = opt == 'L' ? optarg : out->list;
		out->code = opt == 'c' ? optarg : out->code;
		out->pin_file = opt == 'p' ? optarg : out->pin_file;
		out->new_pin_file = opt == 'n' ? optarg : out->new_pin_file;
		out->wants_pin = out->wants_pin || opt == 'N';
		out->is_locking = out->is_locking || opt == 'l';
		out->cancels_code = out->cancels_code || opt == 'x';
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
	return read_numbers(tool, out);
}

void
order_select(struct order *order, size_t i)
{
	require(i < order->numbers.n);
	const struct listed_number *number = &order->numbers.items[i];

	order->subject = number->subject;
	if (order->list != NULL)
		order->code = number->code[0] != '\0' ? number->code : NULL;
	(void)subject_format(order->title, order->subject);
}
