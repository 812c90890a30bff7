/* What `port` and `subscriber` share with the commands for port orders. */
#ifndef E164CTL_COMMANDS_PORT_ORDERS_H
#define E164CTL_COMMANDS_PORT_ORDERS_H

#include "e164ctl/client/rest.h"

/* Print a line with the id, state and times of an object of the schema Port. */
void port_order_print_state(FILE *out, const json_t *order);

/*
 * Advance the port order that the command's argument names, and print its new state.
 * @param step the last part of the API's path, such as "approve" or "cancel".
 * @param body is consumed; may be NULL.
 * @return the exit code. It is EXIT_REFUSED also if the step was accepted, but the order is now in
 * the state "failed".
 */
int port_order_step(const struct tool *tool, const char *step, json_t *body);

/* Copy --note into the body of a request, and also the options --claimant*, which describe the
 * customer who asks for the port.
 * @return the exit code. */
int port_order_add_texts(const struct tool *tool, json_t *body);

#endif
