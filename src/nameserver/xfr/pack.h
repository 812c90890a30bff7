/*
 * Builds one message of a transfer, with name compression. A name is written as
 * the labels that the previous one lacks, and a pointer to the suffix that they
 * share (RFC 1035 4.1.4). Names may come in any order; owner order compresses best.
 *
 *	12  question     04 'e164' 07 'example' 00        <- offsets[0]
 *	    first name   01 '3' 01 '2' 01 '1' C0 0C       2.1 <- offsets[2]
 *	    the next     01 '4' C0 (offsets[2])
 *
 * Pointers reach only 16 KiB, and the next name may point to any label of the last.
 * So no label is written beyond that, but the records of the last name may fill the
 * message up to 64 KiB. One thread at a time.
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

/* The zone's SOA record, without its serial. */
struct zone_soa {
	uint32_t ttl;
	uint16_t len;
	uint8_t rdata[2 * DNAME_MAX + SOA_TAIL_LEN];
};

struct pack {
	uint8_t *bytes;
	size_t len;
	size_t limit;      /* bytes for header, question and records */
	unsigned n_digits; /* digits of the apex; set before pack_begin */
	uint16_t n_records;
	uint8_t n_labels;  /* of name */
	struct owner name; /* the last one written */
	/* offsets[n] is where the message has the name that consists of the first n labels of
	 * `name`, and ends[n] is the length of those labels in bytes. */
	uint16_t offsets[LABELS_MAX + 1];
	uint8_t ends[LABELS_MAX + 1]; /* see offsets */
};

/*
 * Begin a message with header and question.
 * @param question query whose QNAME is the apex.
 * @param out at least limit bytes.
 */
void pack_begin(
    struct pack *pack, const struct message *question, uint16_t flags, uint8_t *out, size_t limit);

/*
 * Append an RRset of the image.
 * @return false: it does not fit; nothing was added.
 */
MUST_CHECK bool pack_rrset(struct pack *pack, struct blob owner, const struct image_rrset *rrset);

/* Append one record. @return as pack_rrset. */
MUST_CHECK bool pack_record(
    struct pack *pack, struct blob owner, uint16_t type, uint32_t ttl, struct blob rdata);

/* Append the SOA of a serial. @return as pack_rrset. */
MUST_CHECK bool pack_soa(struct pack *pack, const struct zone_soa *soa, uint32_t serial);

/* Copy the SOA from the records of the apex. @return false: they have none, and
 * *soa is unchanged. */
bool zone_soa_read(struct zone_soa *soa, struct blob rrsets);

#endif
