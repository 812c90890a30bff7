/*
 * Opens the engine (replica/engine.h), which keeps this registrar's copy of the registry. It gets
 * the callbacks through which it publishes new versions of the zone (zone/image.h), sends messages
 * to other registrars, and terminates the process.
 */
#ifndef E164D_HOOKS_H
#define E164D_HOOKS_H

#include "base/reason.h"
#include "base/status.h"

struct server;

/* Open the engine, and make its zone and keys available to the query threads.
 * @return as engine_open. */
enum status hooks_open(struct server *server, struct reason *reason);

#endif
