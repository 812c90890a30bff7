/*
 * The NAPTR record that an attribute `lrn=` makes (RFC 4769, RFC 4694). LRN is
 * the location routing number: it says which switch serves a ported number.
 *
 * 	100 100 "u" "E2U+pstn:tel" "!^(.*)$!tel:\1;npdi;rn=+<lrn>!" .
 *
 * Preference 100 puts it behind a carrier's own records, which usually begin at
 * 10. An lrn has its country code, like all numbers here.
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
 * Write the rdata. @param out LRN_RDATA_MAX bytes.
 * @param lrn one that lrn_is_valid takes.
 * @return length, bytes.
 */
size_t lrn_naptr(uint8_t *out, struct blob lrn);

#endif
