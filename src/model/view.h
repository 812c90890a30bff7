/*
 * The interface through which the rules read the state: the in-memory zone with
 * its pending changes (zone/image.h) for public names, and the on-disk store
 * for whois and private names (model/scope.h). Tests supply a small state of
 * their own. Only the engine thread uses it.
 *
 * A view keeps no pointer into the caller's arena, which the rules may rewind.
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

/*
 * Return the position of a name among those that can enclose a number, counted from the outside in.
 * The number that consists of the first n digits comes just before the block with these digits: +1,
 * +1*, +12, +12*, and so on.
 */
static inline unsigned
prefix_position(unsigned n, bool is_block)
{
	return 2 * n + is_block;
}

struct view {
	void *arg;
	/*
	 * Get the records stored at owner, in any scope.
	 * @param out in arena, or in memory that lives as long as the view;
	 * rrsets.len 0: there are none.
	 * @return OK; ERR_IO, ERR_CORRUPT: fatal for the registrar;
	 * ERR_UNREADABLE: the request fails.
	 */
	enum status (*get)(void *arg, struct blob owner, struct arena *arena, struct node *out);
	/*
	 * Get the records that answer a query for a public name: its own and
	 * inherited ones, or those of the matching wildcard, returned as
	 * inherited. NULL in views that are not used to validate requests.
	 * @param out in arena.
	 */
	void (*get_answer)(void *arg, struct blob owner, struct arena *arena, struct node *out);
	/*
	 * Find the next public name with records below `subtree`, in owner
	 * order.
	 * @param after the previous result, or a position from
	 * owner_subtree_end; len 0: start at the beginning.
	 * @return false if there are no more.
	 */
	bool (*next_below)(void *arg, struct blob subtree, struct blob after, struct owner *out);
	/*
	 * Find the numbers and blocks whose digits are a prefix of these.
	 * @return a mask with the bit prefix_position of each that has records. A block's bit is
	 * also set if any carrier has an entry for its prefix. A view may set further bits, which
	 * only cost the caller time.
	 */
	uint32_t (*prefixes)(void *arg, struct tn digits);
	/* Whether the number, or a prefix of it, is delegated. */
	bool (*is_delegated)(void *arg, struct tn digits);
	/*
	 * Call `each` for every whois and private name at or below `subtree`
	 * that may have records, in any order. It is slow: use it only for
	 * blocks.
	 * @return OK; ERR_IO, ERR_CORRUPT; an error of `each`, which ends the walk.
	 */
	enum status (*walk_private)(void *arg, struct blob subtree,
	    enum status (*each)(void *each_arg, struct blob owner), void *each_arg);
	/* Whether all 1,000 numbers that are three digits longer than the
	 * prefix have records. NULL if the view has no fast test. */
	bool (*is_full)(void *arg, struct tn prefix);
	uint32_t serial; /* SOA serial of this state */
	/* Cluster version before the slot (model/version.h). A rule may write only
	 * the forms that this version has. */
	uint8_t version;
};

#endif
