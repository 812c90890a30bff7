/*
 * `init`: begins a registry. Runs while e164d does not.
 */
#include "e164ctl/ns_option.h"
#include "e164ctl/tool.h"

#include "base/check.h"
#include "base/sys/file.h"
#include "replica/setup/init.h"

#include <stdio.h>
#include <string.h>

/*
 * The name 0.2.4.e164.arpa means the numbers of +420 (RFC 6116 3.2).
 * @param prefix of the command line, or NULL. @return the exit code.
 */
static int
set_prefix(const struct tool *tool, struct dname *zone, const char *prefix)
{
	char digits[APEX_DIGITS_CAP] = "";
	char name[NAME_TEXT_MAX];
	size_t n = 0;

	while (zone->bytes[2 * n] == 1 && zone->bytes[2 * n + 1] >= '0' &&
	    zone->bytes[2 * n + 1] <= '9' && n < sizeof digits - 1)
		n++;
	for (size_t i = 0; i < n; i++)
		digits[i] = (char)zone->bytes[2 * (n - 1 - i) + 1];
	if (prefix != NULL && strcmp(prefix, digits) != 0)
		return tool_usage(tool, "--prefix: the zone %s has %s%s, not those of '%.20s'",
		    dname_format(name, sizeof name, zone),
		    n > 0 ? "the numbers of +" : "all numbers", digits, prefix);
	enum status status = apex_set_digits(zone, digits);
	ensure(status == OK);
	return EXIT_DONE;
}

int
run_init(const struct tool *tool)
{
	static struct init_options options;
	const char *zone = tool_value(tool, "zone");
	const char *ns;
	uint64_t serial = 0;

	if (!tool_expect(tool, 0, 0, "") || !tool_integer(tool, "serial", &serial, 1, UINT32_MAX))
		return EXIT_USAGE;
	options.serial = (uint32_t)serial;
	if (zone != NULL &&
	    (dname_parse(&options.zone, zone, strlen(zone), NULL) != OK || options.zone.len == 1))
		return tool_usage(tool,
		    "--zone: '%.100s' is not a domain name; expected one such as e164.example",
		    zone);
	if (options.zone.len == 0)
		return tool_usage(tool,
		    "--zone is missing: the domain that the numbers will be in, such as "
		    "e164.example");
	int wrong = set_prefix(tool, &options.zone, tool_value(tool, "prefix"));
	if (wrong != EXIT_DONE)
		return wrong;
	while ((ns = tool_value_at(tool, "ns", options.n_ns)) != NULL) {
		if (options.n_ns == INIT_NS_MAX)
			return tool_usage(tool, "--ns: at most %d name servers", INIT_NS_MAX);
		int code = ns_option_parse(tool, ns, &options.zone, &options.ns[options.n_ns++]);
		if (code != EXIT_DONE)
			return code;
	}
	struct reason reason = { "" };
	enum status status = file_check_owner(tool->conf->state, &reason);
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
