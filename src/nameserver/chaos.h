/*
 * Class CHAOS: which server answers, and its version (RFC 4892: id.server,
 * hostname.bind, version.bind), if the settings allow that. whoami.e164d tells
 * everybody the zone, and the holder of a key its role and OCN. Query threads
 * call it.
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
