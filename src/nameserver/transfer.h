/*
 * Validates and authorizes AXFR and IXFR queries (RFC 5936 2.1, 4.2; RFC 1995
 * 2, 3). nameserver/xfr performs the transfer itself. Transfer keys and the
 * authority may have the zone. Query threads call this.
 */
#ifndef NAMESERVER_TRANSFER_H
#define NAMESERVER_TRANSFER_H

#include "dns/edns.h"
#include "dns/message.h"
#include "dns/name.h"
#include "nameserver/query.h"

#include <stdint.h>

/*
 * Classify a well-formed query with QTYPE AXFR or IXFR.
 * @param key that signed it; NULL: none.
 * @param error out: the extended error for the RCODE.
 * @param result out: wants_transfer and its fields.
 * @return RCODE_NOERROR: start the transfer if result->wants_transfer is set,
 * else answer with our SOA (IXFR over UDP); any other RCODE: refuse.
 */
uint16_t transfer_classify(const struct message *m, const struct dname *apex,
    const struct keyring_key *key, enum query_transport transport, enum edns_error *error,
    struct query_result *result);

#endif
