/*
 * Name server options.
 */
#include "e164ctl/ns_option.h"

#include <stdio.h>
#include <string.h>

int
ns_option_parse(
    const struct tool *tool, const char *text, const struct dname *zone, struct init_ns *out)
{
	struct reason reason = { "" };
	const char *equals = strchr(text, '=');

	if (equals == NULL || equals == text)
		return tool_usage(tool, "--ns: expected NAME=ADDRESS, found '%.100s'", text);
	if (dname_parse(&out->name, text, (size_t)(equals - text), zone) != OK)
		return tool_usage(
		    tool, "--ns: '%.*s' is not a domain name", (int)(equals - text), text);
	if (net_address_parse_host(&out->address, equals + 1, strlen(equals + 1)))
		net_address_set_port(&out->address, 53);
	else if (net_address_parse(&out->address, equals + 1, &reason) != OK)
		return tool_usage(tool, "--ns: '%.100s' is not an IP address", equals + 1);
	return EXIT_DONE;
}
