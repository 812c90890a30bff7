/*
 * Format of past changes in the DATA frames of the call `changes`. One payload
 * describes one request: its actor, its result, and the records removed and
 * added at each name. Of private names it tells only that records were removed
 * or added, so no secret leaves the registrar. Derived records are left out,
 * because they follow from the others.
 *
 *	 0  8  slot
 *	 8  8  time of the slot, ms since 1970
 *	16  4  serial after the slot
 *	20  1  channel
 *	21  2  RCODE
 *	23  2  error code
 *	25     actor (model/request.h)
 *	    4  number of names, and for each of them:
 *	       1  length of the owner, and the owner
 *	       4  length of the removed records, and these (model/rrset.h)
 *	       4  length of the added records, and these
 *
 * Network byte order. Any thread may call the functions.
 */
#ifndef API_CHANGES_FORMAT_H
#define API_CHANGES_FORMAT_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"
#include "model/changeset.h"

#include <stdint.h>

struct request_changes {
	uint64_t slot;
	uint64_t time_ms;
	uint32_t serial;
	enum channel channel;
	uint16_t rcode;
	uint16_t error_code;
	struct actor actor;
	uint32_t n_names;
};

/* Changes at one name. Private records appear as one TXT record that says
 * "(not shown)", or that describes the keys of DNSSEC. */
struct changes_name {
	struct blob owner;
	struct blob removed;
	struct blob added;
};

/*
 * Make the payload for one part of a changeset.
 * @param number leave out names that do not belong to it; len 0: keep all.
 * @param out allocated in arena; len 0 if no name of the part belongs to the
 * number, or if the part only moves the signing clock.
 */
void changes_format(struct arena *arena, struct blob *out,
    const struct changeset_header *header,
    const struct transaction *transaction, struct blob number);

/* Read everything before the names. @return OK; ERR_MALFORMED. */
MUST_CHECK enum status changes_parse(struct reader *r,
    struct request_changes *out);

/* Read the next name. @return OK; ERR_NOT_FOUND at the end; ERR_MALFORMED. */
MUST_CHECK enum status changes_next(struct reader *r, struct changes_name *out);

#endif
