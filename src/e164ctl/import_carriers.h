/*
 * The OCNs that an import gives numbers to. The registry gives numbers only to
 * carriers that it knows, by a record at <ocn>._ocn; an import makes those that
 * are missing.
 */
#ifndef E164CTL_IMPORT_CARRIERS_H
#define E164CTL_IMPORT_CARRIERS_H

#include "base/arena.h"
#include "api/csv/row.h"
#include "model/request.h"

#include <stdint.h>

enum { OCNS = 36 * 36 * 36 * 36 }; /* all that there can be */

/* A set of OCNs, a bit each. */
struct ocn_set {
	uint8_t bits[OCNS / 8];
};

/* The OCN as a number in base 36. @param ocn valid. */
static inline uint32_t
ocn_number(const char *ocn)
{
	uint32_t number = 0;

	for (unsigned i = 0; i < OCN_LEN; i++) {
		unsigned sign = ocn[i] <= '9' ? (unsigned)(ocn[i] - '0') :
						(unsigned)(ocn[i] - 'A') + 10;
		number = number * 36 + sign;
	}
	return number;
}

static inline void
ocn_set_add(struct ocn_set *set, const char *ocn)
{
	uint32_t number = ocn_number(ocn);

	set->bits[number / 8] |= (uint8_t)(1u << number % 8);
}

static inline bool
ocn_set_has(const struct ocn_set *set, uint32_t number)
{
	return (set->bits[number / 8] >> number % 8 & 1) != 0;
}

struct import_carriers {
	struct ocn_set known;  /* with records in the registry */
	struct ocn_set wanted; /* that the file gives numbers to */
	struct ocn_set named;  /* whose name is in the file, and in rrs */
	struct ocn_set needed; /* scratch space of a rehearsal */
	/* records of carriers that the import makes, in arena */
	struct arena arena;
	struct request_rr *rrs;
	size_t n_rrs;
	size_t cap;
};

/* Note the OCNs in a row of the file. */
void import_carriers_add_row(struct import_carriers *carriers,
    const struct row *row);

#endif
