/* `e164ctl recover`: asks first, and then makes a cluster of one (replica/setup/recover.h). */
#include "e164ctl/tool.h"

#include "e164ctl/client/soa_probe.h"
#include "e164d/commands/ended_ports.h"
#include "replica/setup/recover.h"
#include "storage/state_dir.h"
#include "storage/state_owner.h"

#include <inttypes.h>
#include <string.h>

/* Check that there is a state directory, and that no process uses it. */
static enum status
check_state(const struct conf *conf, struct reason *reason)
{
	struct state_dir dir;

	enum status status = state_owner_claim(conf->state, reason);
	if (status == OK)
		status = state_dir_open(&dir, conf->state, conf->registrar, reason);
	if (status == OK)
		state_dir_close(&dir);
	if (status == ERR_LOCKED)
		reason_set(
		    reason, "%.300s is in use: stop e164d, then run this again", conf->state);
	return status;
}

/* Let the operator type the zone's name, as a sign that they have read the
 * warning. */
static int
confirm_zone(const struct tool *tool, struct dname *out)
{
	char line[NAME_TEXT_MAX + 2];

	fprintf(stderr,
	    "%s will leave its cluster and continue alone. All other registrars are removed,\n"
	    "and changes that only they have are lost. Clients must no longer reach them.\n"
	    "Type the name of the zone to continue: ",
	    tool->conf->registrar);
	if (fgets(line, sizeof line, stdin) == NULL)
		line[0] = '\0';
	line[strcspn(line, "\n")] = '\0';
	if (line[0] != '\0' && dname_parse(out, line, strlen(line), NULL) == OK)
		return EXIT_DONE;
	fputs("e164ctl: nothing was changed\n", stderr);
	return EXIT_REFUSED;
}

int
run_recover(const struct tool *tool)
{
	struct reason reason = { "" };
	struct dname zone;
	struct recovery done;

	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	if (!tool_flag(tool, "as-only-member"))
		return tool_usage(tool,
		    "--as-only-member is required: it confirms that this registrar will "
		    "continue alone");
	enum status status = check_state(tool->conf, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	int code = confirm_zone(tool, &zone);
	if (code != EXIT_DONE)
		return code;
	struct known_serials known;
	soa_probe_secondaries(&known, tool->conf, &zone);
	status = recover_alone(tool->conf, &zone, &known, &done, &reason);
	if (done.lost.text[0] != '\0')
		fprintf(
		    stderr, "The store has replaced the corrupt journal: %s.\n", done.lost.text);
	if (status == OK)
		ended_ports_print(&done.ended);
	arena_fini(&done.ended.arena);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr,
	    "%s is a cluster of one now; other registrars removed: %u. Retained changes begin at "
	    "slot %" PRIu64 ".\n"
	    "A key that a lost change revoked or rotated works again with its old secret.\n"
	    "Check the keys and PINs before you let e164d serve others.\n"
	    "Start e164d, then invite new registrars.\n",
	    tool->conf->registrar, done.n_removed, done.first_slot);
	return EXIT_DONE;
}
