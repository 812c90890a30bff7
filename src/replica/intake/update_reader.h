/*
 * Converts UPDATE messages to requests. A 64 KB message can hold 4,500 names and costs as much as a
 * thousand queries. So long messages are read on a worker thread, where the carriers take turns.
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
	struct update_refusal refusal; /* ERROR_CODE_NONE if the message is valid */
};

/* Read a message now. Any thread. */
void update_reading_run(struct update_reading *reading);

/*
 * Check the sender's role, and extract the PINs from the request. update_reading_run does this
 * after parsing, so call it directly only for a request that did not arrive as a DNS message. Any
 * thread may call this.
 * @param reading its `message` and `apex` are not used.
 * @return OK; ERR_REFUSED with reading->refusal.
 */
enum status update_reading_admit(struct update_reading *reading);

/* Read a long message on a worker thread, then post reading->ticket. The queue owns *reading until
 * the ticket is posted. Any thread may call this. */
void update_reader_submit(
    struct work_queue *queue, struct update_reading *reading, uint64_t account);

#endif
