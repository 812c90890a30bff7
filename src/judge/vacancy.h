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
 * these functions, each with a draft of its own.
 */
#ifndef JUDGE_VACANCY_H
#define JUDGE_VACANCY_H

#include "judge/draft.h"
#include "record/request.h"

#include <stdbool.h>

struct vacancy {
	/* The name is a number without records. It is neither delegated nor in
	 * an aging block, and its pool allows its length and no extensions. */
	bool is_vacant;
	/* Of a number or block, also by a block around it; empty: nobody. */
	struct blob holder;
};

/*
 * Find out whether a name is vacant, and who holds it.
 * @param draft without changes; lengths_begin was called for it.
 * @param name any public name.
 * @return OK; the error of the view.
 */
MUST_CHECK enum status vacancy_find(struct vacancy *out, struct draft *draft,
    struct draft_name *name);

/* Whether a change adds a valid attribute that has no side effect, at a number
 * or its whois name. */
bool vacancy_accepts(const struct request_rr *rr);

#endif
