/*
 * Validates and authorizes AXFR and IXFR queries (RFC 5936 2.1, 4.2; RFC 1995 2, 3). nameserver/xfr
 * performs the transfer itself. Only keys with the role `transfer` or `authority` may transfer the
 * zone. Query threads call this.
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
 * @param key the key that signed the query, or NULL if it is not signed.
 * @param error out: the extended error for the RCODE.
 * @param result out: this sets wants_transfer, is_incremental and client_serial.
 * @return the RCODE with which to refuse the query, or RCODE_NOERROR if it is accepted. In that
 * case, start the transfer if result->wants_transfer is set. If it is not set, the query is an IXFR
 * over UDP, and must be answered with our SOA.
 */
uint16_t transfer_classify(const struct message *m, const struct dname *apex,
    const struct keyring_key *key, enum query_transport transport, enum edns_error *error,
    struct query_result *result);

#endif
