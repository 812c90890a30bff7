/*
 * Answers the signed queries for port orders (doc/reference/update.md). All names are below
 * w.<apex>, and have TXT records with a TTL of 0:
 *
 *	_port.N                       the order of the number N
 *	ID._port.OCN._ocn             one order of that carrier, open or closed
 *	[NEXT.]open._port.OCN._ocn    a page of its open orders
 *	[NEXT.]closed._port.OCN._ocn  a page of its closed orders
 *
 * This reads the disk, so it runs on a worker.
 */
#ifndef E164D_ORDER_QUERY_H
#define E164D_ORDER_QUERY_H

#include "nameserver/whois.h"
#include "replica/service/service.h"

/*
 * Look up one of the names above.
 * @param out its records are allocated in the arena.
 * @param ocn the carrier that asks, or "" for the authority.
 * @return OK; ERR_NOT_FOUND if the name is of another kind; an error of the store.
 */
enum status order_query_find(struct whois *out, struct arena *arena,
    const struct whois_source *source, struct service *service, const char *ocn, struct blob owner);

#endif
