/*
 * Converts UPDATE messages to requests. A 64 KB message can hold 4,500 names
 * and costs as much as a thousand queries, so a worker reads long messages,
 * round-robin by OCN.
 */
#ifndef REPLICA_INTAKE_UPDATE_READER_H
#define REPLICA_INTAKE_UPDATE_READER_H

#include "dns/message.h"
#include "replica/intake/pin_worker.h"
#include "nameserver/update.h"
#include "net/net.h"

#include <stdbool.h>

enum { UPDATE_SHORT_MAX = 2048 }; /* bytes; longer messages are "long" */

/* A message with a valid signature, and the result of reading it. */
struct update_reading {
	/* Set by the caller: */
	struct pin_job pins;    /* holds the submission, whose actor must be set */
	struct message message; /* in the arena of the submission */
	const struct dname *apex;
	bool is_private;           /* it arrived over TLS or loopback */
	bool can_check_pins;       /* there is a PIN worker */
	struct net_ticket *ticket; /* posted once a long message has been read */
	/* The reader sets the submission's request, pins.pins, and this field. */
	struct update_refusal refusal; /* ERROR_CODE_NONE: the message is valid */
};

/* Read a message now. Any thread. */
void update_reading_run(struct update_reading *reading);

/*
 * The second half of update_reading_run, for a request that did not arrive as a
 * message: check the sender's role, and extract the PINs. Any thread.
 * @param reading message and apex are not used.
 * @return OK; ERR_REFUSED with reading->refusal.
 */
MUST_CHECK enum status update_reading_admit(struct update_reading *reading);

/* Read a long message on a worker, then post its ticket. Any thread; the queue
 * owns *reading until then. */
void update_reader_submit(
    struct work_queue *queue, struct update_reading *reading, uint64_t account);

#endif
