/*
 * Receives one transfer of stored records (stored.h), from a primary.
 * The names go into the candidate of an image, so readers see all of a
 * transfer or nothing. The messages may be hostile. One thread at a time.
 *
 *	stored_receiver_init -> stored_receive ... until has_ended -> stored_receiver_commit
 *	                    \-> after any error, or at any time    -> stored_receiver_abort
 */
#ifndef NAMESERVER_XFR_STORED_RECEIVE_H
#define NAMESERVER_XFR_STORED_RECEIVE_H

#include "base/reason.h"
#include "dns/message.h"
#include "zone/image.h"

/* What the apex of a complete transfer says. */
struct stored_zone {
	uint32_t serial;
	uint32_t expire_s; /* of the SOA */
	bool is_signed;    /* it has a DNSKEY */
};

struct stored_receiver {
	bool has_ended;          /* the transfer is complete */
	struct stored_zone zone; /* valid once has_ended is set */
	bool has_reset;          /* `image` is a new one, in the spare region */
	struct image *image;     /* its candidate gets the names; NULL: none yet */
	/* private: */
	const struct dname *apex;
	void *spare;
	size_t spare_len;
	struct arena scratch;
	/* a name whose last piece is still to come: */
	struct owner owner;
	struct writer pieces; /* in scratch; start is NULL between names */
};

/*
 * Begin a transfer.
 * @param apex as from zone_name_parse; must live as long as the receiver.
 * @param served the image that the transfer changes, without an open candidate; NULL: there is
 * none, so it must begin with a reset.
 * @param spare, spare_len the region for a new image (image_create). Nobody may use it.
 */
void stored_receiver_init(struct stored_receiver *receiver, const struct dname *apex,
    struct image *served, void *spare, size_t spare_len);

/*
 * Apply the next message. This does not check its TSIG (primary_query.h).
 * @param message one that message_parse has accepted.
 * @return OK; otherwise abort the transfer, with reason:
 * ERR_UNSUPPORTED: it is an ordinary transfer, or has unknown serving rules;
 * ERR_NOT_OURS: it is of another zone; ERR_MALFORMED; ERR_FULL: the region is full.
 */
MUST_CHECK enum status stored_receive(
    struct stored_receiver *receiver, const struct message *message, struct reason *reason);

/*
 * End a complete transfer, and make it the current version of receiver->image. After a reset, the
 * caller owns that image, and destroys the served one when no reader uses it.
 * @param slot above that of every version that a reader may use, in either image.
 */
const struct image_version *stored_receiver_commit(struct stored_receiver *receiver, uint64_t slot);

/* End a transfer without any effect on the served image. */
void stored_receiver_abort(struct stored_receiver *receiver);

#endif
