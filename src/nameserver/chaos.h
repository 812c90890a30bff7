/*
 * Class CHAOS: the server's identity and version (RFC 4892: id.server,
 * hostname.bind, version.bind), if configured. Query threads call this.
 */
#ifndef NAMESERVER_CHAOS_H
#define NAMESERVER_CHAOS_H

#include "dns/reply.h"

#include <stdint.h>

struct query_env;

/*
 * Answer a query of class CHAOS.
 * @return the RCODE. It is REFUSED if the name is unknown, or if no text is configured for it.
 * Otherwise it is NOERROR, and a query for TXT or ANY gets the text as a TXT record.
 */
uint16_t chaos_answer(const struct query_env *env, struct reply *reply);

#endif
