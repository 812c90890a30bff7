/*
 * A strict secondary: it reads the messages of a transfer and applies them to
 * its zone (RFC 5936 2.2, RFC 1995 4). The test fails if a removed record did
 * not exist or an added one did.
 */
#ifndef UNIT_NAMESERVER_XFR_SECONDARY_H
#define UNIT_NAMESERVER_XFR_SECONDARY_H

#include "unit/unit.h"

#include <stdbool.h>

/* A record as bytes: owner, type, TTL, rdata; the SOA's serial as it came. */
struct entry {
	size_t len;
	uint8_t *bytes;
	bool is_soa;
	uint32_t serial; /* of a SOA */
};

struct entry_list {
	struct entry *list;
	size_t n;
	size_t cap;
};

struct secondary {
	struct entry_list zone; /* without a serial: 0, when empty */
	uint32_t serial;
	struct entry_list stream; /* records of the transfer that comes in */
	unsigned n_messages;
	unsigned n_differences; /* in the last transfer */
	bool was_full;          /* the last transfer was the whole zone */
};

void secondary_fini(struct secondary *secondary);

/* One message comes in. */
void secondary_receive(struct secondary *secondary, const uint8_t *message, size_t len);

/* That was the last one: apply them. */
void secondary_apply(struct secondary *secondary);

/* Both have the same records and the same serial. */
void secondary_assert_equal(struct secondary *a, struct secondary *b);

#endif
