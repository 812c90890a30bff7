/*
 * Reads past changes from the journal, in the order of their slots. Runs on the
 * client's thread.
 */
#ifndef API_CHANGES_READ_H
#define API_CHANGES_READ_H

#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "replica/service/service.h"

#include <stdbool.h>
#include <stdint.h>

struct changes_order {
	uint64_t after_slot;
	uint64_t since_ms;   /* begin at this time; 0: after after_slot */
	uint64_t last_slot;  /* end with this one; 0: with the newest */
	struct owner number; /* only changes of this number; len 0: all */
	bool is_following;   /* go on with new changes as they are made */
};

struct changes_sink {
	void *arg;
	/* Takes the changes of one request (api/changes_format.h). Any
	 * status but OK ends changes_read, which returns it. */
	enum status (*put)(void *arg, struct blob changes);
	/* Tells whether to give up. Called for each slot, and at least ten
	 * times a second. */
	bool (*is_over)(void *arg);
};

/*
 * Pass changes to a sink. Where the journal no longer reaches back to the
 * beginning of the order, an order for one number begins with the oldest slot
 * that is kept; any other order fails.
 * @return OK; ERR_NOT_FOUND if the journal does not reach back so far;
 * ERR_CLOSED if sink->is_over said so; what sink->put returned; ERR_IO,
 * ERR_CORRUPT. With reason.
 */
MUST_CHECK enum status changes_read(struct service *service,
    const struct changes_order *order, const struct changes_sink *sink,
    struct reason *reason);

#endif
