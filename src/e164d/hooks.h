/*
 * The functions that the engine calls: to publish a version, to send messages
 * to other registrars, or to end the process.
 */
#ifndef E164D_HOOKS_H
#define E164D_HOOKS_H

#include "base/reason.h"
#include "base/status.h"

struct server;

/* Open the engine with these functions, and publish its state.
 * @return as engine_open. */
MUST_CHECK enum status hooks_open(struct server *server, struct reason *reason);

#endif
