/* What `port` and `subscriber` share with the commands for port orders. */
#ifndef E164CTL_PORT_ORDERS_H
#define E164CTL_PORT_ORDERS_H

#include "e164ctl/rest.h"

/* Print a line with the id, state and times of an object of the schema Port. */
void port_order_print_state(FILE *out, const json_t *order);

/* Take a step of the order that the argument names, and print its new state.
 * @param body is consumed; may be NULL.
 * @return the exit code: EXIT_REFUSED also if the port has failed. */
int port_order_step(const struct tool *tool, const char *step, json_t *body);

/* Copy --note and the claimant's options into the body of a request.
 * @return the exit code. */
int port_order_add_texts(const struct tool *tool, json_t *body);

#endif
