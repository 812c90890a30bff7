/*
 * Finds the day on which a port brought an assigned number to its present holder. Nothing stores
 * that day, so it is read from the number's events, on a worker.
 */
#ifndef API_HISTORY_LAST_PORT_H
#define API_HISTORY_LAST_PORT_H

#include "base/text.h"
#include "replica/service/service.h"
#include "rules/numbering/number_state.h"

/*
 * Find the day of a number's last port, in UTC. An extension has the day of its number.
 * @param out "" if the number was never ported, or if the day is unknown.
 * @param slot the position in the cluster's log at which `state` was read. Later events are
 * ignored.
 * @return OK; ERR_IO, ERR_CORRUPT: the store cannot be read.
 */
enum status last_port_find(
    char out[DATE_TEXT], struct service *service, const struct number_state *state, uint64_t slot);

/* Find when a number or block last got a holder, by a port or in any other way. Events of the
 * blocks around it do not count.
 * @return ms since 1970; 0 if it never got one, or if the history cannot tell. */
uint64_t last_move_ms(struct service *service, struct subject subject);

#endif
