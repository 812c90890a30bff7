/*
 * EDNS(0): the OPT pseudo record (RFC 6891) and extended errors (RFC 8914). Of a client's options
 * we use the cookie, padding and EDNS_OPTION_STORED, and ignore all others (RFC 6891 6.1.2).
 *
 *	0  1  owner: the root
 *	1  2  TYPE 41
 *	3  2  CLASS: UDP payload size of the sender
 *	5  1  TTL: upper eight bits of the RCODE
 *	6  1       version
 *	7  2       flags, 0x8000 = DO
 *	9  2  RDLENGTH
 *	11    options: code 2, length 2, data
 */
#ifndef DNS_EDNS_H
#define DNS_EDNS_H

#include "base/bytes.h"
#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

enum {
	EDNS_LEN = 11,        /* bytes of an OPT record without options */
	EDNS_ERROR_LEN = 6,   /* bytes of an extended error without text */
	EDNS_TEXT_MAX = 400,  /* bytes of text in an extended error */
	EDNS_UDP_PLAIN = 512, /* bytes over UDP without EDNS (RFC 1035 4.2.1) */
	EDNS_UDP_SIZE = 1232, /* the size that we advertise; avoids IP fragmentation */
	EDNS_PAD_BLOCK = 468, /* bytes; RFC 8467 4.1 */
	EDNS_FLAG_DO = 0x8000,
	EDNS_VERSION = 0,
	EDNS_OPTION_HEAD = 4,     /* bytes of code and length */
	EDNS_OPTION_COOKIE = 10,  /* RFC 7873 4 */
	EDNS_OPTION_PADDING = 12, /* RFC 7830 3 */
	EDNS_OPTION_ERROR = 15,   /* RFC 8914 2 */
	/* Our own option, from the range for local use (RFC 6891 9). With it, a secondary that runs
	 * e164d asks for a zone transfer of only the stored records (nameserver/xfr/stored.h). */
	EDNS_OPTION_STORED = 65164,
};

/* What a registrar says about its allow-query when a secondary polls it. The value is the only byte
 * of EDNS_OPTION_STORED in the answer. Before release 1.3, that answer lacked the option. */
enum openness { OPENNESS_UNKNOWN = 0, OPENNESS_OPEN = 1, OPENNESS_CLOSED = 2 };

/* Codes of extended errors that we send (RFC 8914 4). */
enum edns_error {
	EDNS_ERROR_NONE = -1,
	EDNS_ERROR_OTHER = 0,
	EDNS_ERROR_NOT_READY = 14,
	EDNS_ERROR_BLOCKED = 15,
	EDNS_ERROR_PROHIBITED = 18,
	EDNS_ERROR_NOT_AUTHORITATIVE = 20,
	EDNS_ERROR_NOT_SUPPORTED = 21,
};

struct edns {
	bool is_present;   /* the query has an OPT record; so must the answer */
	uint8_t version;   /* if above EDNS_VERSION: answer BADVERS */
	uint16_t flags;    /* EDNS_FLAG_DO, and any others */
	uint16_t udp_size; /* in bytes, at least EDNS_UDP_PLAIN (RFC 6891 6.2.3) */
	bool has_padding;
	/* Each of the next two fields points at the start of its option in the message, or is NULL
	 * if the option is absent. If an option is repeated, we use the first cookie, but the last
	 * EDNS_OPTION_STORED. */
	const uint8_t *cookie;
	const uint8_t *stored;
};

/*
 * Read an OPT record.
 * @param out has is_present set even on failure, because the error response must have an OPT record
 * too (RFC 6891 7).
 * @param class_, ttl the record's CLASS and TTL fields.
 * @param options its rdata.
 * @return OK; ERR_MALFORMED if an option runs past the end.
 */
enum status edns_read(struct edns *out, uint16_t class_, uint32_t ttl, struct blob options);

/* Return the first byte of EDNS_OPTION_STORED, or 0 if that option is absent or empty. */
uint8_t edns_stored_byte(const struct edns *edns);

/* Return what the answer to a secondary's poll says about the registrar's allow-query. */
enum openness edns_openness(const struct edns *answer);

/*
 * Write the OPT record of an answer.
 * @param w has w->bad set if the record does not fit.
 * @param query EDNS of the query; its DO flag is copied (RFC 3225 3).
 * @param rcode full RCODE; its upper eight bits are written here.
 * @param error extended error, or EDNS_ERROR_NONE.
 * @param text the EXTRA-TEXT of the extended error.
 */
void edns_write(struct writer *w, const struct edns *query, uint16_t rcode, enum edns_error error,
    struct blob text);

/* Add an option to the OPT record that edns_write has written.
 * @param w must contain that record and nothing else. */
void edns_add_option(struct writer *w, uint16_t code, struct blob data);

/*
 * Add padding as the last option, so that the message is a multiple of EDNS_PAD_BLOCK bytes long,
 * or as long as w allows.
 * @param w must contain the OPT record and nothing else.
 * @param others bytes of the message outside the OPT record, its TSIG included.
 */
void edns_pad(struct writer *w, size_t others);

#endif
