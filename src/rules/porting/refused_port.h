/*
 * A holder can stop a port before its order exists: by a lock, a new PIN, a
 * voided code, a release, or the order of an accomplice. Such a refusal leaves
 * the event port-refused, so that the report of ports shows it. The leader's
 * engine thread calls this.
 */
#ifndef RULES_PORTING_REFUSED_PORT_H
#define RULES_PORTING_REFUSED_PORT_H

#include "rules/validation.h"

/*
 * If a refused request was a port that the holder may have stopped, add the event port-refused to
 * its transaction. The event names one number, and tells the sender no more than the refusal does.
 * @param request the request as its client sent it.
 * @return OK; the error of the view.
 */
MUST_CHECK enum status refused_port_record(
    const struct validation *refused, const struct request *request);

#endif
