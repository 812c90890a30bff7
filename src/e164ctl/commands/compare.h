/* `report --compare`: finds the numbers that only a file has, or only the registry. */
#ifndef E164CTL_COMMANDS_COMPARE_H
#define E164CTL_COMMANDS_COMPARE_H

#include "e164ctl/tool.h"

#include <jansson.h>

/* Compare the file of the option --compare with the report by number, and print the differences as
 * CSV.
 * @param query selects the report's numbers; consumed.
 * @return the exit code, which is EXIT_REFUSED if there is a difference. */
int compare_with_report(const struct tool *tool, json_t *query);

#endif
