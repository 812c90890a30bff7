/* Asks a name server for the serial of a zone, over UDP. */
#ifndef CMD_SOA_PROBE_H
#define CMD_SOA_PROBE_H

#include "dns/name.h"
#include "net/net.h"

#include <stdbool.h>
#include <stdint.h>

/*
 * Ask again and again until the SOA comes.
 * @param end_ms of the monotonic clock.
 * @return false: no SOA has come until then, or the port is closed.
 */
bool soa_probe(uint32_t *serial, const struct net_address *server,
    const struct dname *zone, uint64_t end_ms);

#endif
