/* `e164ctl join`: reads the invitation, and shows the progress of replica/setup/join.h. */
#include "e164ctl/tool.h"

#include "crypto/crypto.h"
#include "e164ctl/output/progress.h"
#include "replica/setup/init.h"
#include "replica/setup/join.h"
#include "storage/state_owner.h"

#include <string.h>

/* Progress and messages while a registrar joins. */
struct join_view {
	struct progress progress;
	bool has_begun;
};

static void
on_progress(void *arg, uint64_t n, uint64_t of)
{
	struct join_view *join_view = arg;

	if (!join_view->has_begun && n > 0)
		progress_skip(&join_view->progress, n, n, n);
	join_view->has_begun = true;
	progress_show(&join_view->progress, n, n, of);
}

static void
on_message(void *arg, const char *what)
{
	struct join_view *join_view = arg;

	progress_clear(&join_view->progress);
	fprintf(stderr, "e164ctl: %s\n", what);
}

static int
join(const struct tool *tool, struct join_options *options)
{
	struct join_view join_view = { .has_begun = false };
	struct reason reason = { "" };
	char zone[NAME_TEXT_MAX];

	dname_format(zone, sizeof zone, &options->invitation.zone);
	progress_start(&join_view.progress, "names");
	options->progress = on_progress;
	options->on_step = on_message;
	options->arg = &join_view;
	enum status status = state_owner_claim(tool->conf->state, &reason);
	if (status == OK)
		status = join_cluster(tool->conf, options, &reason);
	progress_clear(&join_view.progress);
	sec_wipe(&options->invitation, sizeof options->invitation);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr, "%s is a member of the cluster of %s; start e164d now\n",
	    tool->conf->registrar, zone);
	return EXIT_DONE;
}

int
run_join(const struct tool *tool)
{
	static struct join_options options;
	const char *invitation = tool_value(tool, "invitation");
	const char *server = tool_value(tool, "ns");
	struct reason reason = { "" };
	char line[INVITATION_TEXT] = "";
	struct init_ns ns;

	options.is_learner = tool_flag(tool, "learner");
	if (!tool_expect(tool, 0, 0, ""))
		return EXIT_USAGE;
	if (invitation == NULL)
		return tool_usage(tool,
		    "--invitation is missing: run 'e164ctl member invite NAME' on a member of "
		    "the cluster to get one");
	if (strcmp(invitation, "-") == 0 && fgets(line, sizeof line, stdin) != NULL) {
		line[strcspn(line, "\r\n")] = '\0';
		invitation = line;
	}
	const enum status parsed = invitation_parse(&options.invitation, invitation, &reason);
	sec_wipe(line, sizeof line);
	if (parsed == ERR_NEWER)
		return tool_fail(parsed, &reason);
	if (parsed != OK)
		return tool_usage(tool, "--invitation: %s", reason.text);
	if (server != NULL) {
		if (init_ns_parse(&ns, server, &options.invitation.zone, &reason) != OK)
			return tool_usage(tool, "--ns: %s", reason.text);
		options.server_name = ns.name;
		options.server = ns.address;
	}
	return join(tool, &options);
}
