/*
 * The numbers, blocks and ranges of a command. The registrar reads them (POST
 * /v1/parse); a list is the JSON array of its items. Both functions append
 * to one, and return the exit code after printing any errors.
 */
#ifndef E164CTL_NUMBER_LIST_H
#define E164CTL_NUMBER_LIST_H

#include "e164ctl/rest.h"

/* Read the first n arguments. */
int number_list_of_args(const struct tool *tool, json_t *list, size_t n);

/* Read a file. A line may have a port code behind its number.
 * @param path "-" is standard input. */
int number_list_of_file(const struct tool *tool, json_t *list, const char *path);

#endif
