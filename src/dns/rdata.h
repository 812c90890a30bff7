/*
 * Record types and their rdata. The table dns/rr.def lists the fields of each
 * type, and drives validation, comparison (RFC 2136 1.1) and name
 * decompression. Rdata of unknown types is opaque (RFC 3597). For the
 * presentation format see e164ctl/zonefile/.
 */
#ifndef DNS_RDATA_H
#define DNS_RDATA_H

#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"

#include <stdbool.h>
#include <stdint.h>

enum dns_type {
#define RR(name, number, layout) TYPE_##name = number,
#include "dns/rr.def"
#undef RR
	TYPE_OPT = 41,
	TYPE_TKEY = 249,
	TYPE_TSIG = 250,
	TYPE_IXFR = 251,
	TYPE_AXFR = 252,
	TYPE_MAILB = 253,
	TYPE_MAILA = 254,
	TYPE_ANY = 255,
};

enum dns_class {
	CLASS_IN = 1,
	CLASS_CH = 3,
	CLASS_NONE = 254,
	CLASS_ANY = 255,
};

enum {
	RDATA_MAX = 65535, /* bytes */
	SOA_TAIL_LEN = 20, /* bytes of SOA rdata after its names, starting with the serial */
};

struct reason;

/* Layout of a type as in dns/rr.def, or NULL if it is unknown. */
const char *rdata_layout(uint16_t type);

/* Return the name of a type, such as "NAPTR", or NULL if it is unknown. An unknown type is written
 * as TYPEnnn. */
const char *rdata_mnemonic(uint16_t type);

/* Does this type's rdata contain names that compare case-insensitively? */
bool rdata_has_names(uint16_t type);

/* Is this a type for queries and messages only, which no record in a zone can
 * have: 0, OPT, 128 to 255, 65535 (RFC 6895 3.1)? */
bool rdata_is_meta(uint16_t type);

/* One field of rdata: its letter in the layout, and its bytes. */
struct rdata_field {
	char letter;
	struct blob data;
};

/* An iterator over the fields of uncompressed rdata. */
struct rdata_walk {
	const char *layout; /* letters of the remaining fields */
	struct blob rest;   /* bytes of the remaining fields */
};

/* Begin at the first field. The rdata of an unknown type is a single opaque field, with the letter
 * 'x'. The fields point into `rdata`. */
struct rdata_walk rdata_walk_make(uint16_t type, struct blob rdata);

/* Read and validate the next field. @return false at the end or at an invalid
 * field; rdata_walk_done tells which. */
bool rdata_next_field(struct rdata_walk *walk, struct rdata_field *out);

/* Were all fields valid, with nothing left over? */
bool rdata_walk_done(const struct rdata_walk *walk);

/* Validate uncompressed rdata.
 * @return OK; ERR_MALFORMED with reason, also for a meta type (rdata_is_meta). */
enum status rdata_check(uint16_t type, struct blob rdata, struct reason *reason);

/*
 * Read and validate rdata inside a message, and expand its compressed names (RFC 3597 4).
 * @param out cap bytes; RDATA_MAX is always enough. Its contents may change even on failure.
 * @param out_len out: bytes written.
 * @param offset, len the position and length of the rdata in the message.
 * @return OK; ERR_MALFORMED (answer FORMERR), also for a meta type (rdata_is_meta); ERR_NO_SPACE.
 */
enum status rdata_read(uint8_t *out, size_t cap, size_t *out_len, uint16_t type,
    const uint8_t *message, size_t message_len, size_t offset, size_t len);

/* Are two valid rdata equal (RFC 2136 1.1.1)? Names (the fields N and n of dns/rr.def) compare
 * case-insensitively, all other fields byte for byte. */
bool rdata_equal(uint16_t type, struct blob a, struct blob b);

#endif
