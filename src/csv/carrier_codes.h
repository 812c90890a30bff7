/*
 * Reads the cells that name a carrier. Such a cell has the carrier's code (OCN) in any case, or its
 * name. A code that no carrier has is a new carrier's, unless a spreadsheet may have made it by
 * dropping zeros: 822 must not take the numbers of 0822. Only one thread may use a struct at a
 * time.
 */
#ifndef CSV_CARRIER_CODES_H
#define CSV_CARRIER_CODES_H

#include "base/reason.h"
#include "model/scope.h"

#include <jansson.h>

/* The carriers of the registry, and the new ones that a file has named so far. */
struct carrier_codes {
	json_t *codes; /* a set */
	json_t *stems; /* maps a code without its leading zeros to that code */
	json_t *names; /* maps a folded name to its carrier's code, or to null if several have it */
	/* Maps a code to its carrier's folded name, or to "". A new carrier is missing until the
	 * file names it. */
	json_t *names_by_code;
	/* Most of the codes once more, by their hash. A national list looks one up in each row. */
	struct cached_code *cache;
};

/* Make an empty set of carriers, which the caller frees with carrier_codes_fini. */
struct carrier_codes carrier_codes_make(void);

/* Free the memory of a set. It may also be a zeroed struct. */
void carrier_codes_fini(struct carrier_codes *carriers);

/* Add a carrier of the registry. @param name may be empty. */
void carrier_codes_add(struct carrier_codes *carriers, const char *ocn, struct blob name);

/* Whether a text is exactly the code of a carrier. */
bool carrier_codes_has(const struct carrier_codes *carriers, struct blob text);

/* Give a new carrier its name. A carrier of the registry, or one that has a name, is left alone. */
void carrier_codes_name_new(struct carrier_codes *carriers, struct blob ocn, struct blob name);

/* Whether a code is that of a carrier which the registry has, or to which the file has given a
 * name. */
bool carrier_codes_knows(const struct carrier_codes *carriers, struct blob ocn);

/* Check that a cell of the column `carrier` has the name or the code of a row's holder.
 * @param holder its code, or empty if the row has none.
 * @return false, with a reason that quotes the cell, if it does not. */
[[nodiscard]] bool carrier_codes_check_holder(const struct carrier_codes *carriers,
    struct blob text, struct blob holder, struct reason *reason);

/* Find the code that a cell means, and add it to the set if it is new.
 * @return false, with a reason, if the cell names no carrier beyond doubt. */
bool carrier_codes_read(
    char out[OCN_TEXT], struct carrier_codes *carriers, struct blob text, struct reason *reason);

#endif
