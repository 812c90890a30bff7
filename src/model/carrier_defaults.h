/*
 * A carrier's defaults are the attributes default-route= and default-lrn= at OCN._ocn. These
 * functions convert them to the records that the carrier's numbers serve. zone/inheritance.h says
 * which numbers inherit them. The rules refuse an invalid default; should one be stored anyway, it
 * counts as absent. Any thread may call these functions.
 */
#ifndef MODEL_CARRIER_DEFAULTS_H
#define MODEL_CARRIER_DEFAULTS_H

#include "base/bytes.h"
#include "dns/tn.h"
#include "model/lrn.h"
#include "model/route_template.h"

#include <stdbool.h>

/* The length in bytes of the record that notes when a carrier last changed its defaults
 * (rules/access/default_rule.h). */
enum { DEFAULT_CHANGES_LEN = 64 };

/* If the carrier lacks a default, its length here is 0. This struct has no pointers, because it is
 * stored in the in-memory zone (the image). */
struct carrier_defaults {
	uint16_t route_len;
	uint8_t lrn_len;
	/* lrn_naptr caches the NAPTR record of the default routing number. Its length is 0 if that
	 * record depends on the number, as it does for a national routing number.
	 * carrier_defaults_lrn then builds the record on each call. */
	uint8_t lrn_naptr_len;
	uint8_t lrn[1 + TN_DIGITS_MAX];
	uint8_t lrn_naptr[LRN_RDATA_MAX];
	uint8_t route[ROUTE_RDATA_MAX]; /* the rdata of a NAPTR */
};

/* Read the defaults from the records of a carrier (model/rrset.h).
 * @return false if it has none. */
bool carrier_defaults_read(struct carrier_defaults *out, struct blob rrsets);

/* Whether two states of a carrier's records have different defaults. */
bool carrier_defaults_differ(struct blob before, struct blob after);

/*
 * Write a record of the default routing number.
 * @param out LRN_RDATA_MAX bytes.
 * @param type TYPE_TXT or TYPE_NAPTR.
 * @param number the number that serves the record, or the prefix of a block.
 * @return the length of the rdata in bytes. It is 0 if the carrier has no default routing number,
 * or one that does not fit this number (lrn_fits).
 */
size_t carrier_defaults_lrn(
    uint8_t *out, const struct carrier_defaults *defaults, uint16_t type, struct tn number);

#endif
