/*
 * Builds a DNS response. reply_init copies the header and question from the
 * query. The caller writes records at the tail, with compression pointers as
 * owners and uncompressed names in the rdata. reply_commit compresses those
 * names in place (RFC 1035 4.1.4, only in types that RFC 3597 4 allows) and
 * counts the records. Space for the OPT record is reserved.
 *
 *	bytes                         len        limit            cap
 *	|header|question|records ......|..tail....|.OPT.|..working space..|
 */
#ifndef DNS_REPLY_H
#define DNS_REPLY_H

#include "base/status.h"
#include "dns/message.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	REPLY_NAMES = 64,           /* names that later ones can point to */
	REPLY_POINTER_MAX = 0x3fff, /* highest offset that fits a pointer */
	/* The bytes of a record before its rdata, if its owner is a compression pointer. */
	REPLY_RECORD_FIXED = 12,
};

/* The compression table: offset and uncompressed length of each name. */
struct reply_names {
	uint16_t n;
	uint8_t len[REPLY_NAMES];
	uint16_t offset[REPLY_NAMES];
};

struct reply {
	uint8_t *bytes;
	size_t len;   /* bytes written */
	size_t limit; /* bytes that may be sent, without OPT */
	size_t cap;   /* bytes of the buffer */
	const struct message *query;
	const uint8_t *cookie; /* COOKIE_LEN bytes for the OPT record, or NULL */
	uint8_t openness;      /* an enum openness for the OPT record, if it is known and fits */
	uint16_t flags;        /* QR, AA, TC, ...; without the RCODE */
	/* The length of the TSIG record that will follow the OPT record. Padding takes it into
	 * account. */
	uint16_t tsig_len;
	uint16_t counts[SECTIONS];
	struct reply_names names; /* empty until a record is compressed */
};

/*
 * Begin an answer with the question, if the query has a valid one. Opcode, RD
 * and CD are copied, all other flags are clear (RFC 4035 3.2.2).
 * @param out buffer of the answer, at least 512 bytes.
 * @param max bytes that may be sent, OPT included; at least 512.
 */
void reply_init(
    struct reply *reply, const struct message *query, uint8_t *out, size_t cap, size_t max);

/*
 * Reserve space for a cookie, which reply_finish writes. Call this before
 * adding records; the query must have EDNS.
 * @param cookie must live until reply_finish.
 */
void reply_set_cookie(struct reply *reply, const uint8_t *cookie);

/* Where to write the next record. */
static inline uint8_t *
reply_tail(const struct reply *reply)
{
	return reply->bytes + reply->len;
}

/* Return how many bytes may be written at the tail for records of this type. For a type whose names
 * reply_commit compresses, this can be more than may be sent, because the records will shrink. */
size_t reply_space(const struct reply *reply, uint16_t type);

/*
 * Add the records that the caller has just written at the tail to a section. There are `count` of
 * them, all of one type, in `len` bytes. Sections must be filled in order.
 * @return false if they do not fit; they are not in the answer then.
 */
MUST_CHECK bool reply_commit(
    struct reply *reply, enum message_section section, uint16_t type, uint16_t count, size_t len);

/* Remove all records but OPT and set TC (RFC 2181 9). */
void reply_truncate(struct reply *reply);

/*
 * Skip the first n labels of a name, and return the offset of the rest. A compression pointer can
 * refer to that offset only if it is at most REPLY_POINTER_MAX.
 * @param offset where the name begins in this answer. The name must have at least n labels.
 */
size_t reply_suffix(const struct reply *reply, size_t offset, unsigned n);

/* Are the names at two offsets of this answer equal? */
bool reply_names_equal(const struct reply *reply, size_t a, size_t b);

/*
 * Finish the answer: write counts, flags and RCODE, and OPT if the query had it.
 * @param rcode may be above 15.
 * @param error an extended error, or EDNS_ERROR_NONE. It is left out if the query had no EDNS, or
 * if there is no space for it.
 * @return length of the message in bytes.
 */
size_t reply_finish(struct reply *reply, uint16_t rcode, enum edns_error error);

/* Finish the answer as reply_finish does, but add EXTRA-TEXT to the extended error (RFC 8914 2).
 * @param text UTF-8; truncated to EDNS_TEXT_MAX bytes, or to what fits. */
size_t reply_finish_with_text(
    struct reply *reply, uint16_t rcode, enum edns_error error, const char *text);

#endif
