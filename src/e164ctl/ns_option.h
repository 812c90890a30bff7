/*
 * Shared by the commands that name a name server: init and join.
 */
#ifndef E164CTL_NS_OPTION_H
#define E164CTL_NS_OPTION_H

#include "base/reason.h"
#include "base/status.h"
#include "e164ctl/tool.h"
#include "replica/setup/init.h"

/*
 * Read the value of --ns, NAME=ADDRESS.
 *
 * @param zone the zone that relative names belong to.
 * @return EXIT_DONE; EXIT_USAGE after printing an error.
 */
int ns_option_parse(
    const struct tool *tool, const char *text, const struct dname *zone, struct init_ns *out);

#endif
