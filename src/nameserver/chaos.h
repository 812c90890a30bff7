/*
 * Class CHAOS: the server's identity and version (RFC 4892: id.server,
 * hostname.bind, version.bind), if configured. whoami.e164d returns the zone
 * name and, for a signed query, the key's role and OCN. Query threads call
 * this.
 */
#ifndef NAMESERVER_CHAOS_H
#define NAMESERVER_CHAOS_H

#include "dns/reply.h"

#include <stdint.h>

struct keyring_key;
struct query_env;

/*
 * Answer a query of class CHAOS.
 * @param key that signed the query; NULL: none.
 * @return RCODE: NOERROR with a TXT record (without for other types); REFUSED:
 * an unknown name, or an empty setting.
 */
uint16_t chaos_answer(const struct query_env *env, uint64_t slot,
    const struct keyring_key *key, struct reply *reply);

#endif
