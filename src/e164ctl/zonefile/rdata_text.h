/*
 * Converts record data between text (RFC 1035 5, RFC 3597 5) and wire form,
 * with ldns. Any thread.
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
	RDATA_TEXT_MAX = 5 * 65536, /* bytes of text, with its NUL */
	TYPE_TEXT_MAX = 16,         /* bytes of a type's name, with its NUL */
};

/*
 * Read a type such as "NAPTR" or "TYPE35" in any case. @return false if there
 * is none.
 */
bool type_parse(uint16_t *out, const char *text);

/* Write a type as "NAPTR" or "TYPE35". @param out TYPE_TEXT_MAX bytes. @return
 * out. */
const char *type_format(char *out, uint16_t type);

/* Read a time in seconds or with units, as in 1w2d3h4m5s. @return false if it
 * is malformed or needs more than 32 bits; *out is unchanged then. */
bool ttl_parse(uint32_t *out, const char *text);

/* Read a name, which may be relative to origin, or "@". @return false if it is
 * malformed. */
bool name_parse(struct dname *out, const struct word *word,
    const struct dname *origin);

/*
 * Convert the data of a record to wire form.
 *
 * @param out 65535 bytes of space.
 * @param text one line without comments and parentheses; it is destroyed.
 * @param origin origin of relative names.
 * @return OK; ERR_MALFORMED with reason.
 */
MUST_CHECK enum status rdata_parse(uint8_t *out, size_t *out_len, uint16_t type,
    char *text, const struct dname *origin, struct reason *reason);

/*
 * Convert wire form to text, from which rdata_parse makes the same bytes.
 *
 * @param out RDATA_TEXT_MAX bytes.
 * @param rdata accepted by rdata_check.
 * @return length without the NUL.
 */
size_t rdata_format(char *out, uint16_t type, struct blob rdata);

/* The same for a record of the registry, which keeps an SOA without its
 * serial. */
size_t rdata_format_stored(char *out, uint16_t type, struct blob rdata,
    uint32_t serial);

#endif
