/*
 * The command `init` creates a new registry. It runs before e164d is first started.
 */
#include "e164ctl/tool.h"

#include "model/zone_prefix.h"
#include "replica/setup/init.h"
#include "storage/state_owner.h"

#include <stdio.h>

int
run_init(const struct tool *tool)
{
	static struct init_options options;
	const char *zone = tool_value(tool, "zone");
	const char *country = tool_value(tool, "country");
	const char *ns;
	struct reason reason = { "" };
	uint64_t serial = 0;

	if (!tool_expect(tool, 0, 0, "") || !tool_integer(tool, "serial", &serial, 1, UINT32_MAX))
		return EXIT_USAGE;
	options.serial = (uint32_t)serial;
	if (zone == NULL)
		return tool_usage(tool,
		    "--zone is missing: the domain that the numbers will be in, such as "
		    "e164.example");
	enum status status =
	    zone_name_parse(&options.zone, zone, tool_value(tool, "prefix"), &reason);
	if (status != OK)
		return tool_usage(
		    tool, "--%s: %s", status == ERR_MALFORMED ? "zone" : "prefix", reason.text);
	if (country != NULL && !country_parse(options.country, country))
		return tool_usage(tool, "--country: " COUNTRY_EXPECTED);
	while ((ns = tool_value_at(tool, "ns", options.n_ns)) != NULL) {
		if (options.n_ns == INIT_NS_MAX)
			return tool_usage(tool, "--ns: at most %d name servers", INIT_NS_MAX);
		if (init_ns_parse(&options.ns[options.n_ns++], ns, &options.zone, &reason) != OK)
			return tool_usage(tool, "--ns: %s", reason.text);
	}
	status = state_owner_claim(tool->conf->state, &reason);
	if (status == OK)
		status = init_cluster(tool->conf, &options, &reason);
	if (status != OK)
		return tool_fail(status, &reason);
	fprintf(stderr,
	    "created a registry in %s\n"
	    "the authority's TSIG key is in %s/authority.key\n"
	    "the private key for backups is in %s/backup.key: move it off this machine and keep it "
	    "safe; no backup can be restored without it\n"
	    "start e164d now\n",
	    tool->conf->state, tool->conf->state, tool->conf->state);
	return EXIT_DONE;
}
