/*
 * The OCNs that an import gives numbers to. The registry gives numbers only to
 * carriers that it knows, by a record at <ocn>._ocn; an import makes those that
 * are missing.
 */
#ifndef CMD_IMPORT_CARRIERS_H
#define CMD_IMPORT_CARRIERS_H

#include "base/arena.h"
#include "record/request.h"
#include "zonefile/row.h"

#include <stdint.h>

enum { OCNS = 36 * 36 * 36 * 36 }; /* all that there can be */

/* A set of OCNs, a bit each. */
struct ocn_set {
	uint8_t bits[OCNS / 8];
};

struct import_carriers {
	struct ocn_set known;  /* with records in the registry */
	struct ocn_set wanted; /* that the file gives numbers to */
	struct ocn_set named;  /* whose name is in the file, and in rrs */
	struct ocn_set needed; /* scratch space of import_carriers_needed */
	/* records of carriers that the import makes, in arena */
	struct arena arena;
	struct request_rr *rrs;
	size_t n_rrs;
	size_t cap;
};

/* Note the OCNs in a row of the file. */
void import_carriers_take(struct import_carriers *carriers,
    const struct row *row);

/*
 * Find the new carriers that some changes give numbers to. A dry run adds their
 * records to its request, because they have not been made.
 * @param out room for carriers->n_rrs. @return how many.
 */
size_t import_carriers_needed(struct import_carriers *carriers,
    const struct request_rr *rrs, size_t n, struct request_rr *out);

#endif
