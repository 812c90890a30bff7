/*
 * Reads the names of values as people type them, such as "Caller name" or MY-Account.
 */
#ifndef E164CTL_INPUT_VALUE_NAME_H
#define E164CTL_INPUT_VALUE_NAME_H

#include "e164ctl/tool.h"

enum { VALUE_NAME_CAP = 256 }; /* bytes, with the NUL */

/* Whether a name of the API is that of a label, a carrier's own private value. */
bool value_name_is_label(const char *name);

/* Convert a typed name to the API's spelling. An unknown name is copied, without the blanks
 * around it.
 * @return whether it is a value that clients can set, or one of reserved_for and reserved_until. */
bool value_name_read(char out[VALUE_NAME_CAP], struct blob typed);

/* Say that a name is unknown, list the known ones, and advise a label.
 * @return EXIT_USAGE. */
int value_name_refuse(const struct tool *tool, const char *name);

#endif
