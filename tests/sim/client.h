/*
 * Simulated clients. Each has one request under way. If no answer comes, it
 * sends the same request again, also to other registrars, and gives up in the
 * end. Client 0 is the operator, who adds and removes registrars.
 */
#ifndef SIM_CLIENT_H
#define SIM_CLIENT_H

#include "network.h"

enum {
	CLIENTS_MAX = 16,
	OPERATOR = 0,
	PROVER = CLIENTS_MAX - 1, /* tests a healed quorum: heal.c */
};

struct client {
	struct op *op;     /* under way; NULL: none */
	unsigned attempts; /* how often it was sent */
	uint32_t turn;     /* rises with each request; older wake-ups are ignored */
};

/* Start all clients. */
void clients_begin(struct world *world);

/* Send the next request, or repeat the last one. */
void client_wake(struct world *world, uint32_t client);

/* Handle an answer. */
void client_answered(struct world *world, const struct packet *packet);

/* Make a request. @param pin of OP_SET_PIN, OP_PORT. */
struct op *client_op(
    struct world *world, enum op_kind kind, unsigned carrier, unsigned what, unsigned pin);

/* Send it to a running registrar, if there is one. */
void client_send(struct world *world, uint32_t client, struct op *op);

#endif
