/*
 * Reads the conditions of --where NAME=VALUE, which select numbers by their exact values.
 */
#ifndef E164CTL_INPUT_CONDITIONS_H
#define E164CTL_INPUT_CONDITIONS_H

#include "e164ctl/tool.h"

#include <jansson.h>

/* Read all --where options. An empty text means "not set".
 * @return a new object that has a text for each name, or NULL after printing an error. */
json_t *conditions_read(const struct tool *tool);

/* Add conditions to the query of a list, as its parameter `where`. */
void conditions_add_to_query(json_t *query, json_t *conditions);

/* Refuse an argument that has no place beside --where. It is often the second word of a value.
 * @return EXIT_USAGE. */
int conditions_refuse_argument(const struct tool *tool, const char *word);

#endif
