/*
 * Reads events for the control socket, as the authority sees them. Each DATA
 * frame has the TXT rdata of some events (model/history_entry.h), each behind
 * its length of 2 bytes. Runs on the client's thread.
 */
#ifndef API_EVENTS_READ_H
#define API_EVENTS_READ_H

#include "api/changes_read.h"
#include "base/reason.h"
#include "base/status.h"
#include "model/scope.h"
#include "replica/service/service.h"

#include <stdbool.h>
#include <stdint.h>

struct events_order {
	struct name_class name; /* the history of this number or block; no
	                         * digits: all events since a slot */
	uint64_t after_slot;
	bool wants_holder; /* as in struct history_reader */
};

/*
 * Pass events to a sink.
 * @return OK; ERR_CLOSED if
 * sink->is_over said so; what sink->put returned; ERR_IO, ERR_CORRUPT. With
 * reason.
 */
MUST_CHECK enum status events_read(struct service *service,
    const struct events_order *order, const struct changes_sink *sink,
    struct reason *reason);

#endif
