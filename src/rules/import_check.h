/*
 * A quick look at whether a request only adds records that are there already.
 * An import that is repeated then needs no slot. "Yes" is certain; "no" means
 * that the judge has to decide. Any thread may call it.
 */
#ifndef RULES_IMPORT_CHECK_H
#define RULES_IMPORT_CHECK_H

#include "base/status.h"
#include "model/request.h"
#include "model/view.h"
#include "rules/write_set.h"

#include <stdbool.h>

/*
 * Look for the records of a request.
 * @param arena is reset on the way.
 * @param request well formed.
 * @param out false also for requests that only the judge can decide: those with
 * prerequisites, deletes, an SOA or private names, and those at a number that
 * would get the holder of its block.
 * @return OK; ERR_IO, ERR_CORRUPT or ERR_BUSY if the view failed.
 */
MUST_CHECK enum status request_is_already_present(bool *out,
    struct arena *arena, const struct view *view,
    const struct request *request);

/*
 * A sufficient condition for the rules to accept a new number from the
 * authority. It lets an import skip the dry run for most rows of a port list.
 *
 * The rules accept a request of the authority about one number if
 * - the number is vacant (vacancy_find), and has no whois data,
 * - each change is a plain attribute (vacancy_accepts), one of them ocn=,
 * - that carrier exists, and
 * - the number has no holder, has that holder, or is taken from its holder by
 *   the prerequisite _force.N.
 *
 * Locks and quotas do not bind the authority. A rule that can refuse such a
 * request must be added here; test_vacancy compares both. Any thread may call
 * these functions, each with a write set of its own.
 */

struct vacancy {
	/* The name is a number without records. It is neither delegated nor in
	 * an aging block, and its pool allows its length and no extensions. */
	bool is_vacant;
	/* Of a number or block, also by a block around it; empty: nobody. */
	struct blob holder;
};

/*
 * Find out whether a name is vacant, and who holds it.
 * @param write set without changes; lengths_begin was called for it.
 * @param name any public name.
 * @return OK; the error of the view.
 */
MUST_CHECK enum status vacancy_find(struct vacancy *out,
    struct write_set *write_set, struct write_set_name *name);

/* Whether a change adds a valid attribute that has no side effect, at a number
 * or its whois name. */
bool vacancy_accepts(const struct request_rr *rr);

#endif
