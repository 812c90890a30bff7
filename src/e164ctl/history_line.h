/*
 * Events as e164ctl prints them. They come as TXT rdata, from the control
 * socket as well as by DNS: a string `name=value` for each field
 * (model/history_entry.h).
 */
#ifndef E164CTL_HISTORY_LINE_H
#define E164CTL_HISTORY_LINE_H

#include "api/json_message.h"
#include "base/bytes.h"

#include <stdbool.h>
#include <stddef.h>

/* Get the value of a field. @param out cap bytes; "" if there is none.
 * @return out. */
char *history_line_field(char *out, size_t cap, struct blob txt,
    const char *name);

/* The slot of an event. */
uint64_t history_line_slot(struct blob txt);

/* Whether the event is allocated, ported or released. */
bool history_line_changes_holder(struct blob txt);

/* Print an event on one line, for people, or as a JSON object whose members are
 * all texts. */
void history_line_print(struct blob txt, bool is_json);

/* Add the fields to a JSON object. */
void history_line_fill(struct json_message *message, struct blob txt);

#endif
