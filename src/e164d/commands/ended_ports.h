/* `backup restore` and `recover` cancel open port orders and void port codes
 * (replica/setup/stale_ports.h). This file reports those orders and codes to the operator. */
#ifndef E164D_COMMANDS_ENDED_PORTS_H
#define E164D_COMMANDS_ENDED_PORTS_H

#include "replica/setup/stale_ports.h"

/* Print the report on standard output, unless it is empty. */
void ended_ports_print(const struct stale_ports *ended);

#endif
