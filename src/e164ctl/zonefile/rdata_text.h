/*
 * Converts rdata between presentation format (RFC 1035 5, RFC 3597 5) and wire
 * format, using ldns. Any thread.
 */
#ifndef E164CTL_ZONEFILE_RDATA_TEXT_H
#define E164CTL_ZONEFILE_RDATA_TEXT_H

#include "base/bytes.h"
#include "base/reason.h"
#include "base/status.h"
#include "dns/name.h"
#include "e164ctl/zonefile/entry.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	RDATA_TEXT_MAX = 5 * 65536, /* including the NUL */
	TYPE_TEXT_MAX = 16,         /* of a type mnemonic, including the NUL */
};

/*
 * Parse a type such as "NAPTR" or "TYPE35", ignoring case.
 * @return false if there is no such type.
 */
bool type_parse(uint16_t *out, const char *text);

/* Write a type as "NAPTR" or "TYPE35". @param out TYPE_TEXT_MAX bytes. @return
 * out. */
const char *type_format(char *out, uint16_t type);

/* Parse a duration in seconds or with units, as in 1w2d3h4m5s.
 * @return false if it is malformed or overflows 32 bits; *out is then
 * unchanged. */
bool ttl_parse(uint32_t *out, const char *text);

/* Read a name, which may be relative to origin, or "@". @return false if it is
 * malformed. */
bool name_parse(struct dname *out, const struct word *word, const struct dname *origin);

/*
 * Convert rdata from presentation format to wire format.
 *
 * @param out has space for 65535 bytes.
 * @param text one line without comments and parentheses; it is overwritten.
 * @param origin origin of relative names.
 * @return OK; ERR_MALFORMED with reason.
 */
enum status rdata_parse(uint8_t *out, size_t *out_len, uint16_t type, char *text,
    const struct dname *origin, struct reason *reason);

/*
 * Convert rdata to presentation format. rdata_parse turns the result back into the same bytes.
 *
 * @param out RDATA_TEXT_MAX bytes.
 * @param rdata must have passed rdata_check.
 * @return length without the NUL.
 */
size_t rdata_format(char *out, uint16_t type, struct blob rdata);

#endif
