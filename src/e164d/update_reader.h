/*
 * Turns UPDATE messages into requests. A message of 64 KB can hold 4,500 names,
 * and takes as long as a thousand queries. So long messages are read by a
 * worker, and the OCNs take turns.
 */
#ifndef E164D_UPDATE_READER_H
#define E164D_UPDATE_READER_H

#include "dns/message.h"
#include "e164d/pin_worker.h"
#include "nameserver/update.h"
#include "net/net.h"

#include <stdbool.h>

enum { UPDATE_SHORT_MAX = 2048 }; /* bytes; longer messages are "long" */

/* A message with a good signature. */
struct update_reading {
	/* Set by the caller: */
	struct pin_job pins;    /* its submission, with the actor */
	struct message message; /* in the arena of the submission */
	const struct dname *apex;
	bool is_private;           /* nobody else can have read the message */
	bool can_check_pins;       /* there is a PIN worker */
	struct net_ticket *ticket; /* of a long message */
	/* Set by the reader: the request of the submission, pins.pins, and: */
	struct update_refusal
	    refusal; /* cause is ERROR_CODE_NONE: it is good */
};

/* Read a message now. Any thread. */
void update_reading_run(struct update_reading *reading);

/* Read a long message on a worker, then post its ticket. Any thread; the queue
 * owns *reading until then. */
void update_reader_submit(struct work_queue *queue,
    struct update_reading *reading);

#endif
