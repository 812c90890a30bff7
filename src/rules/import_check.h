/*
 * A fast path that lets an import avoid a dry run. It is conservative: "yes" is
 * certain, and "no" means that the rules have to decide. Any thread may call
 * it.
 */
#ifndef RULES_IMPORT_CHECK_H
#define RULES_IMPORT_CHECK_H

#include "base/status.h"
#include "model/request.h"
#include "model/view.h"
#include "rules/write_set.h"

#include <stdbool.h>

/*
 * A sufficient condition for the rules to accept a new number from the
 * authority. It lets an import skip the dry run for most rows of a port list.
 *
 * The rules accept a request of the authority about one number if
 * - the number is vacant (vacancy_find) and has no whois data,
 * - each change is a plain attribute (vacancy_accepts), one of them ocn=,
 * - that carrier exists, and
 * - the number has no holder, already has that holder, or is ported from its
 *   holder by the prerequisite _force.N.
 *
 * Locks and quotas do not bind the authority. Any new rule that can refuse such
 * a request must be added here; test_vacancy compares the two. Each thread
 * needs its own write set.
 */

struct vacancy {
	/* The name is a number without records. It is neither delegated nor in
	 * an aging block, and its pool allows its length and no extensions. */
	bool is_vacant;
	/* Of a number or block, possibly inherited; empty: nobody. */
	struct blob holder;
};

/*
 * Find out whether a name is vacant, and who holds it.
 * @param write_set unmodified, after pool_lookup_begin.
 * @param name any public name.
 * @return OK; the error of the view.
 */
MUST_CHECK enum status vacancy_find(struct vacancy *out,
    struct write_set *write_set, struct write_set_name *name);

/* Whether a change adds a valid attribute that has no side effect, at a number
 * or its whois name. */
bool vacancy_accepts(const struct request_rr *rr);

#endif
