/*
 * A carrier reserves a free number of its block for a quote, by two attributes in its private table
 * (whois_entry_owner in model/scope.h), at the number's full digits:
 *
 *	reserved-for=Q-1042
 *	reserved-until=2027-02-01T00:00:00Z    optional
 *
 * A reservation counts only until its time, and only while the number is free in a block of that
 * carrier. It needs no timer to lapse. The authority's reservations are public, and have nothing to
 * do with these (rules/numbering/reservation.h). Any thread may call these functions.
 */
#ifndef MODEL_QUOTE_H
#define MODEL_QUOTE_H

#include "base/bytes.h"
#include "model/stock_syntax.h"

#include <stdint.h>

struct quote {
	struct blob text;
	uint64_t until_ms; /* since 1970; UINT64_MAX if the reservation never lapses */
};

/* Read the reservation in the records of a private entry, even if it has lapsed.
 * @return false if there is none. */
bool quote_read(struct quote *out, struct blob rrsets);

/* Like quote_read, but return false if the reservation has lapsed. The caller must also check that
 * the number is free in a block of the table's carrier. */
bool quote_counts(struct quote *out, struct blob rrsets, uint64_t now_ms);

#endif
