/* Asks a name server for the serial of a zone, over UDP. */
#ifndef E164CTL_CLIENT_SOA_PROBE_H
#define E164CTL_CLIENT_SOA_PROBE_H

#include "dns/name.h"
#include "net/net.h"
#include "replica/setup/slot_bump.h"

#include <stdbool.h>
#include <stdint.h>

/*
 * Repeat the query until the SOA record arrives.
 * @param end_ms the deadline, on the monotonic clock.
 * @return false if no SOA record has arrived by then, or the server's UDP port is closed.
 */
bool soa_probe(
    uint32_t *serial, const struct net_address *server, const struct dname *zone, uint64_t end_ms);

/* Collect the serials of the secondaries in the configuration, and warn of those that do not
 * answer. All are asked at once, so this takes at most a few seconds. */
void soa_probe_secondaries(
    struct known_serials *out, const struct conf *conf, const struct dname *zone);

#endif
