/*
 * Reads the numbers, blocks and ranges that a command is given. The registrar parses the text (POST
 * /v1/parse), and returns a JSON object for each, called an item. Both functions return an exit
 * code after printing any errors.
 */
#ifndef E164CTL_INPUT_NUMBER_LIST_H
#define E164CTL_INPUT_NUMBER_LIST_H

#include "e164ctl/client/rest.h"

/* Read the first n arguments, and append their items to the JSON array `list`. */
int number_list_of_args(const struct tool *tool, json_t *list, size_t n);

/* Receives the next items of a list, as an array that it only borrows.
 * @return an exit code. Any but EXIT_DONE ends the reading. */
typedef int number_list_fn(void *arg, const json_t *items);

/* Read the file of the option --list or --compare, piece by piece. A line may have a port code
 * after its number. A later line may be damaged, so `visit` must not change the registry. Each item
 * gets the member `place`, which is its line in the file. */
int number_list_of_option(const struct tool *tool, number_list_fn *visit, void *arg);

#endif
