/*
 * Ends the open port orders and the port codes (secrets that authorize one port) of a registry that
 * has lost recent changes. Any of them may have been canceled or used in the lost changes, so a
 * restore or a recovery ends them before e164d can start. The exception is an order that is so
 * large that it is carried out in parts, and has already begun. It continues, because otherwise its
 * numbers would be split between two carriers. This code runs in e164ctl, on one thread.
 */
#ifndef REPLICA_SETUP_STALE_PORTS_H
#define REPLICA_SETUP_STALE_PORTS_H

#include "base/reason.h"
#include "model/port_order.h"

struct engine;

struct stale_order {
	struct stale_order *next;
	struct port_order order;
};

struct stale_code {
	struct stale_code *next;
	struct subject number;
	char ocn[OCN_TEXT]; /* the gaining carrier */
	uint64_t until_ms;
};

struct stale_ports {
	struct arena arena; /* holds the lists; the caller owns it */
	struct stale_order *orders;
	struct stale_code *codes;
};

/*
 * Cancel the orders, void the codes, and list both in `ports`. This is done with ordinary requests,
 * so the carriers see events for it.
 * @return as store_walk and offline_decide.
 */
enum status stale_ports_end(
    struct stale_ports *ports, struct engine *engine, struct reason *reason);

#endif
