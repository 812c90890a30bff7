/* A change of a subscriber's name must say whether the subscriber is the same or new. The user says
 * so with an option, or when a terminal asks. */
#ifndef E164CTL_INPUT_SUBSCRIBER_ANSWER_H
#define E164CTL_INPUT_SUBSCRIBER_ANSWER_H

#include "e164ctl/tool.h"

#include <jansson.h>

/* Return "same" for --same-subscriber, "new" for --new-subscriber, and otherwise NULL. */
const char *subscriber_answer_given(const struct tool *tool);

/* Refuse a command that has both options. @return EXIT_DONE, or EXIT_USAGE after a message. */
int subscriber_answer_check(const struct tool *tool);

/*
 * If the registrar's refusal asks that question, put it to the user at a terminal.
 * @param problem the answer to a refused call, or NULL.
 * @return "same" or "new"; NULL if there is no question, no terminal or no answer.
 */
const char *subscriber_answer_ask(const struct tool *tool, const json_t *problem);

#endif
