/*
 * Reads the numbers, blocks and ranges that a command is given. The registrar parses the text (POST
 * /v1/parse), and returns a JSON object for each, called an item. Both functions append the items
 * to the JSON array `list`, and return an exit code after printing any errors.
 */
#ifndef E164CTL_INPUT_NUMBER_LIST_H
#define E164CTL_INPUT_NUMBER_LIST_H

#include "e164ctl/client/rest.h"

/* Read the first n arguments. */
int number_list_of_args(const struct tool *tool, json_t *list, size_t n);

/* Read the file of the option --list. A line may have a port code after its number. */
int number_list_of_option(const struct tool *tool, json_t *list);

#endif
