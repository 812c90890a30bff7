/*
 * Builds one message of a transfer, with name compression. A name is written as the labels that the
 * previous one lacks, and a pointer to the suffix that they share (RFC 1035 4.1.4). Names may come
 * in any order; they compress best if sorted by their owner form (dns/name.h).
 *
 *	12  question     04 'e164' 07 'example' 00        <- offsets[0]
 *	    first name   01 '3' 01 '2' 01 '1' C0 0C       2.1 <- offsets[2]
 *	    the next     01 '4' C0 (offsets[2])
 *
 * A compression pointer can reach only the first 16 KiB of a message, and a name may need to point
 * to any label of the previous name. So no label is written beyond 16 KiB, although the records of
 * the last name may fill the message up to 64 KiB. Only one thread at a time may use a pack.
 */
#ifndef NAMESERVER_XFR_PACK_H
#define NAMESERVER_XFR_PACK_H

#include "dns/message.h"
#include "dns/name.h"
#include "dns/rdata.h"
#include "zone/image.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The result of filling a message. */
enum fill {
	FILL_FULL,   /* send it; there are more records */
	FILL_DONE,   /* send it; it is the last one */
	FILL_LATER,  /* not full yet: call again later */
	FILL_FAILED, /* the transfer must be aborted */
};

/* The zone's SOA record. The serial in its rdata is ignored, because pack_soa fills one in. */
struct zone_soa {
	uint32_t ttl;
	uint16_t len;
	uint8_t rdata[2 * DNAME_MAX + SOA_TAIL_LEN];
};

struct pack {
	uint8_t *bytes;
	size_t len;
	size_t limit; /* the most bytes that header, question and records may take */
	/* The count of digit labels in the apex, such as 3 for 0.2.4.e164.arpa. The caller sets
	 * this before pack_begin. */
	unsigned n_digits;
	uint16_t n_records;
	uint8_t n_labels;  /* the count of labels in `name` */
	struct owner name; /* the owner name that was written last */
	/* Take the n labels of `name` that are nearest to the apex. offsets[n] is the offset in the
	 * message of the name that they form, and ends[n] is their length in bytes. */
	uint16_t offsets[LABELS_MAX + 1];
	uint8_t ends[LABELS_MAX + 1];
};

/*
 * Begin a message with header and question.
 * @param question query whose QNAME is the apex.
 * @param out at least limit bytes.
 */
void pack_begin(
    struct pack *pack, const struct message *question, uint16_t flags, uint8_t *out, size_t limit);

/*
 * Append an RRset of the in-memory zone (zone/image.h).
 * @return false if the RRset does not fit. Nothing is added then.
 */
MUST_CHECK bool pack_rrset(struct pack *pack, struct blob owner, const struct image_rrset *rrset);

/* Append one record. @return as pack_rrset. */
MUST_CHECK bool pack_record(
    struct pack *pack, struct blob owner, uint16_t type, uint32_t ttl, struct blob rdata);

/* Append the SOA, with the given serial. @return as pack_rrset. */
MUST_CHECK bool pack_soa(struct pack *pack, const struct zone_soa *soa, uint32_t serial);

/* Copy the SOA from the records of the apex. @return false if they have no SOA. *soa is then
 * unchanged. */
bool zone_soa_read(struct zone_soa *soa, struct blob rrsets);

#endif
