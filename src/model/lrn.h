/*
 * The NAPTR record that is synthesized from an `lrn=` attribute (RFC 4769, RFC
 * 4694). The location routing number (LRN) identifies the switch that serves a
 * ported number.
 *
 *	100 100 "u" "E2U+pstn:tel" "!^(.*)$!tel:\1;npdi;rn=+<lrn>!" .
 *
 * Preference 100 ranks it after a carrier's own records, which usually start at
 * 10. Like all numbers here, an LRN includes its country code.
 */
#ifndef MODEL_LRN_H
#define MODEL_LRN_H

#include "base/bytes.h"
#include "dns/tn.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	LRN_ORDER = 100,
	LRN_PREFERENCE = 100,
	LRN_RDATA_MAX = 96, /* bytes */
};

/* Whether value has 3 to 15 digits. */
bool lrn_is_valid(struct blob value);

/*
 * Write the rdata.
 * @param out LRN_RDATA_MAX bytes.
 * @param lrn must pass lrn_is_valid.
 * @return length in bytes.
 */
size_t lrn_naptr(uint8_t *out, struct blob lrn);

#endif
