/*
 * Receives one transfer of stored records (stored.h) from a primary, into an image, the in-memory
 * zone (zone/image.h). The names go into the image's candidate, which is its next and still
 * unpublished version. So readers see all of a transfer or nothing. If the transfer has a reset,
 * which means that all names follow, they go into a new image instead. The messages may be hostile.
 * Only one thread at a time may use a receiver.
 *
 *	stored_receiver_init -> stored_receive ... until has_ended -> stored_receiver_commit
 *	                    \-> after any error, or at any time    -> stored_receiver_abort
 */
#ifndef NAMESERVER_XFR_STORED_RECEIVE_H
#define NAMESERVER_XFR_STORED_RECEIVE_H

#include "base/reason.h"
#include "dns/message.h"
#include "zone/image.h"

/* What a complete transfer says about the zone, in the records of the apex. */
struct stored_zone {
	uint32_t serial;
	uint32_t expire_s; /* the EXPIRE field of the SOA */
	bool is_signed;    /* the apex has a DNSKEY */
};

struct stored_receiver {
	bool has_ended;          /* the transfer is complete */
	struct stored_zone zone; /* valid once has_ended is set */
	/* The transfer had a reset, so `image` is a new image in the memory at `spare`. */
	bool has_reset;
	/* The image whose candidate gets the names, or NULL if there is none yet. */
	struct image *image;
	/* private: */
	const struct dname *apex;
	void *spare;
	size_t spare_len;
	struct arena scratch;
	/* A name's records may arrive in several pieces. These two members collect them until the
	 * last one has come. */
	struct owner owner;
	struct writer pieces; /* writes into `scratch`; pieces.start is NULL between names */
};

/*
 * Begin a transfer.
 * @param apex as from zone_name_parse; must live as long as the receiver.
 * @param served the image that the transfer changes, which must have no open candidate. If it is
 * NULL, the transfer must begin with a reset.
 * @param spare, spare_len the memory for a new image (image_create). Nothing else may be using it.
 */
void stored_receiver_init(struct stored_receiver *receiver, const struct dname *apex,
    struct image *served, void *spare, size_t spare_len);

/*
 * Apply the next message. This does not check its TSIG (primary_query.h).
 * @param message one that message_parse has accepted.
 * @return OK, or one of the errors below. Then *reason says why, and the caller must abort the
 * transfer.
 * - ERR_UNSUPPORTED if this is an ordinary zone transfer, or has other SERVING_RULES than ours
 * - ERR_NOT_OURS if the transfer is for another zone
 * - ERR_MALFORMED
 * - ERR_FULL if the image's memory is full
 */
enum status stored_receive(
    struct stored_receiver *receiver, const struct message *message, struct reason *reason);

/*
 * End a complete transfer, and make it the current version of receiver->image. After a reset, the
 * caller owns that image, and destroys the served one when no reader uses it.
 * @param slot the sequence number of the new version. It must be higher than that of every version
 * that a reader may still use, in either image.
 */
const struct image_version *stored_receiver_commit(struct stored_receiver *receiver, uint64_t slot);

/* End a transfer without any effect on the served image. */
void stored_receiver_abort(struct stored_receiver *receiver);

#endif
