/*
 * How the judge reads the state: functions over the next version of the image
 * (public names) and the store (whois and private names). Tests supply a small
 * state of their own. Only the engine thread uses it.
 */
#ifndef MODEL_VIEW_H
#define MODEL_VIEW_H

#include "base/arena.h"
#include "base/bytes.h"
#include "base/status.h"
#include "dns/name.h"
#include "dns/tn.h"
#include "model/rrset.h"

#include <stdbool.h>
#include <stdint.h>

struct view {
	void *arg;
	/*
	 * The records that were written at owner, of any scope.
	 * @param out in arena, or in memory that lives as long as the view;
	 * rrsets.len 0: there are none.
	 * @return OK; ERR_IO, ERR_CORRUPT: the registrar cannot go on.
	 */
	enum status (*get)(void *arg, struct blob owner, struct arena *arena,
	    struct node *out);
	/*
	 * The records that a query for a public name gets: its own and those
	 * that it inherits, or those of the wildcard that answers for it, as
	 * inherited ones. NULL in views that no request is judged against.
	 * @param out in arena.
	 */
	void (*get_answer)(void *arg, struct blob owner, struct arena *arena,
	    struct node *out);
	/*
	 * Find the next public name with records below top, in owner order.
	 * @param after name found last, or a place made by owner_pass; len 0:
	 * begin.
	 * @return false: there are no more.
	 */
	bool (*next_below)(void *arg, struct blob top, struct blob after,
	    struct owner *out);
	/*
	 * Find the blocks around a number.
	 * @return bit n is set if there is a public name '*' with records
	 * directly below the first n digits.
	 */
	uint32_t (*wildcards)(void *arg, struct tn digits);
	/* Whether the number, or a prefix of it, is delegated. */
	bool (*is_delegated)(void *arg, struct tn digits);
	/*
	 * Call `each` for every whois and private name at or below top that may
	 * have records, in any order. It is slow: use it only for blocks.
	 * @return OK; ERR_IO, ERR_CORRUPT; an error of `each`, which ends it.
	 */
	enum status (*walk_private)(void *arg, struct blob top,
	    enum status (*each)(void *each_arg, struct blob owner),
	    void *each_arg);
	/* Whether all 1,000 numbers that are three digits longer than the
	 * prefix have records. NULL: the view has no quick way to tell. */
	bool (*is_full)(void *arg, struct tn prefix);
	uint32_t serial; /* SOA serial of this state */
};

#endif
