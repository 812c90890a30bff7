/*
 * An import may report a port before its order is due, and so give the number to the gaining
 * carrier early. The order then only has to write its values. In the meantime the number is in
 * service, so the gaining carrier may have set newer ones, which the order must not overwrite.
 *
 * The engine thread calls these functions while it runs a stored port (stored_port.h).
 */
#ifndef RULES_PORTING_REPORTED_PORT_H
#define RULES_PORTING_REPORTED_PORT_H

#include "rules/numbering/holder.h"
#include "rules/validation.h"

/* Whether a number of an open order is already with the order's gaining carrier.
 * @param holder who holds the number before the request. */
bool reported_port_is(const struct port_order *order, const struct holder *holder);

/*
 * Leave out those changes of a port that would replace a value which the gaining carrier has set at
 * a number with port.is_reported. The new list of changes is in the validation's arena.
 * @return see validation.h.
 */
enum status reported_port_spare_values(struct request *port, struct validation *validation);

#endif
