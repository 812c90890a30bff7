/*
 * Converts the text of a value into a field of struct conf, and checks it
 * against the limits of its option. Any thread may call the functions.
 */
#ifndef CONF_VALUE_H
#define CONF_VALUE_H

#include "base/reason.h"
#include "base/status.h"
#include "conf/conf.h"
#include "conf/schema.h"

/*
 * Set an option, or add an item to it if it is a list.
 * @param out unchanged after an error.
 * @param text the value as written in the file.
 * @return OK; ERR_BAD_VALUE with reason ("expected ..., found ...").
 */
enum status value_set(
    struct conf *out, const struct option *option, const char *text, struct reason *reason);

/* Set an option that is a list to the empty list. */
void value_clear_list(struct conf *out, const struct option *option);

/* Set all options to their defaults. Required ones become empty. */
void value_set_defaults(struct conf *out);

#endif
