/*
 * The carrier that holds a number can obstruct a port so that no order is ever accepted. It can
 * lock or release the number, replace its PIN, void its port code, or have an accomplice order it
 * first. So a refusal for such a reason leaves the event port-refused in the history, where the
 * report of ports shows it. The leader's engine thread calls this.
 */
#ifndef RULES_PORTING_REFUSED_PORT_H
#define RULES_PORTING_REFUSED_PORT_H

#include "rules/validation.h"

/*
 * If a refused request was a port that the holder may have stopped, add the event port-refused to
 * its transaction. The event names one number, and tells the sender no more than the refusal does.
 * @param request the request as its client sent it.
 * @return OK, or the error from reading the registry's state (model/view.h).
 */
enum status refused_port_record(const struct validation *refused, const struct request *request);

#endif
