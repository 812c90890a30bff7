/* Finds the faulty entries of a routing table, as the filter `only` of GET /v1/routes does. This
 * reads the disk, so it runs on a worker. */
#ifndef API_NUMBERS_ROUTE_LIST_H
#define API_NUMBERS_ROUTE_LIST_H

#include "http/call.h"
#include "nameserver/image_entries.h"

/* Visits an entry.
 * @param lrn its routing number, which is outside the carrier's blocks; or empty if the entry's
 * fault is that it serves no number. */
typedef void route_fault_fn(void *arg, const struct entry_id *entry, struct blob lrn);

/* Visit the faulty entries of a carrier, in dialing order.
 * @return OK; ERR_TOO_LONG: the table is too large, and only its first part was examined; an error
 * of the store. */
enum status route_list_find_faults(struct http_call *call, const struct image_version *version,
    const char *ocn, route_fault_fn *visit, void *arg);

#endif
