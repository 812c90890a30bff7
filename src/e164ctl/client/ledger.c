/* Says at the end of a command what is known of its changes (ledger.h). */
#include "e164ctl/client/ledger.h"

#include "base/bytes.h"
#include "e164ctl/input/confirmation.h"
#include "e164ctl/input/interrupt.h"

#include <string.h>

/* The history also has the action id, which was lost with the answer, and which `undo` needs. */
static const char history[] = "history --since 1h";

/* The command that shows the effect of a call, by the beginning of its path. */
static const struct {
	const char *path;
	const char *check;
} checks[] = {
	{ "/v1/numbers", history },
	{ "/v1/transfers", history },
	{ "/v1/imports", history },
	{ "/v1/undo", history },
	{ "/v1/ports", "port list" },
	{ "/v1/port-codes", "port-code list" },
	{ "/v1/pools", "pool list" },
	{ "/v1/carriers", "carrier list" },
	{ "/v1/keys", "key list" },
	{ "/v1/members", "member list" },
	{ "/v1/leader", "member list" },
	{ "/v1/dnssec", "dnssec status" },
};

void
ledger_enter(const struct tool *tool, enum ledger_entry entry, const char *path)
{
	struct ledger *ledger = tool->ledger;

	if (entry <= ledger->sum)
		return;
	*ledger = (struct ledger){ .sum = entry };
	for (size_t i = 0; i < sizeof checks / sizeof checks[0]; i++) {
		if (text_begins_with(path, checks[i].path))
			ledger->check = checks[i].check;
	}
}

bool
ledger_has_doubt(const struct tool *tool)
{
	return tool->ledger->sum >= LEDGER_UNKNOWN;
}

static void
print_check(const struct tool *tool, const char *text)
{
	const char *check = tool->ledger->check;

	(void)fprintf(stderr, "e164ctl: %s\n", text);
	if (check == NULL || strcmp(tool->verb, "subscriber") == 0) /* a subscriber has no key */
		return;
	confirmation_print_command(
	    tool, check == history ? "to check, and to find the action id for 'undo'" : "to check");
	(void)fprintf(stderr, " %s\n", check);
}

static const char *
describe_interruption(enum ledger_entry sum, int code)
{
	if (sum == LEDGER_NOTHING)
		return "nothing was changed";
	return code == EXIT_DONE ? "the change was made nevertheless" :
				   "only the changes that are reported above were made";
}

int
ledger_close(const struct tool *tool, int code)
{
	const enum ledger_entry sum = tool->ledger->sum;
	const bool is_unprinted = sum == LEDGER_MADE && ferror(stdout) != 0;

	if (sum == LEDGER_UNKNOWN)
		print_check(tool, "the change may have been made: check before you repeat it");
	else if (is_unprinted)
		print_check(tool, "changes were made nevertheless: check before you repeat them");
	else if (sum != LEDGER_UNFINISHED && interrupt_has_signal())
		(void)fprintf(
		    stderr, "e164ctl: interrupted: %s\n", describe_interruption(sum, code));
	const bool is_in_doubt = ledger_has_doubt(tool) || is_unprinted;
	if (!is_in_doubt || interrupt_is_typed())
		interrupt_resume();
	return is_in_doubt ? EXIT_NO_QUORUM : code;
}
