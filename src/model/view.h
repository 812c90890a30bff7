/*
 * A view is the interface through which the rules (src/rules) read the registry while they validate
 * a request. Public names come from the in-memory zone, including its pending changes
 * (zone/image.h). Whois and private names (model/scope.h) come from the database on disk. Tests
 * supply a small registry of their own. Only the engine thread uses a view.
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

/* A walk over one carrier's public names (view.walk_held). */
struct held_walk {
	struct blob ocn;
	enum held_names {
		HELD_SUBJECTS, /* its numbers and blocks */
		HELD_ENTRIES,  /* the entries of its routing table */
		HELD_LRNS,     /* those of both kinds that store a routing number */
	} names;
	struct tn prefix; /* only names that begin with these digits are visited; may be empty */
	/* The walk subtracts its work from this. The unit is the time to pass one of the names. */
	size_t budget;
	/* With HELD_LRNS, a visit may set these to say that the name's routing number is of no
	 * interest. `lrn` is that number, or empty if it is not a global one. The walk may then
	 * skip other names that have it. */
	bool skips_alike;
	struct tn lrn;
};

struct view {
	void *arg;
	/*
	 * Get the records stored at owner, in any scope.
	 * @param out in arena, or in memory that lives as long as the view. Its rrsets are empty if
	 * the name has no records.
	 * @return OK; ERR_IO, ERR_CORRUPT: fatal for the registrar;
	 * ERR_UNREADABLE: the request fails.
	 */
	enum status (*get)(void *arg, struct blob owner, struct arena *arena, struct node *out);
	/*
	 * Get the records that answer a query for a public name, both its own and inherited ones.
	 * If a wildcard supplies the answer, its records are returned as inherited. This pointer is
	 * NULL in views that are not used to validate requests.
	 * @param out in arena.
	 */
	void (*get_answer)(void *arg, struct blob owner, struct arena *arena, struct node *out);
	/*
	 * Find the next public name with records below `subtree`, in owner
	 * order.
	 * @param after the previous result, or a position from owner_subtree_end, or empty to start
	 * at the beginning.
	 * @return false if there are no more.
	 */
	bool (*next_below)(void *arg, struct blob subtree, struct blob after, struct owner *out);
	/*
	 * Find the numbers and blocks whose digits are a prefix of `digits`.
	 * @return a mask in which the bit prefix_position is set for each of them that has records.
	 * A block's bit is also set if any carrier's routing table has an entry for the block's
	 * prefix. A view may set further bits, which only cost the caller time.
	 */
	uint32_t (*prefixes)(void *arg, struct tn digits);
	/* Whether the number, or a prefix of it, is delegated by NS records. */
	bool (*is_delegated)(void *arg, struct tn digits);
	/*
	 * Call `each` for every whois and private name at or below `subtree`
	 * that may have records, in any order. It is slow: use it only for
	 * blocks.
	 * @return OK; ERR_IO, ERR_CORRUPT; an error of `each`, which ends the walk.
	 */
	enum status (*walk_private)(void *arg, struct blob subtree,
	    enum status (*each)(void *each_arg, struct blob owner), void *each_arg);
	/*
	 * Call `each` for a carrier's names. They may be millions, so only the authority's requests
	 * cause this walk. The pointer is NULL in a view that cannot make it.
	 * @return OK; ERR_TOO_LONG if the budget is used up; an error of `each`, which ends the
	 * walk.
	 */
	enum status (*walk_held)(void *arg, struct held_walk *walk,
	    enum status (*each)(void *each_arg, struct blob owner), void *each_arg);
	/* Whether all 1,000 numbers that consist of the prefix and three more digits have records.
	 * This pointer is NULL if the view has no fast way to tell. */
	bool (*is_full)(void *arg, struct tn prefix);
	/* Pass over the numbers that follow a stored one and are like it, as image_skip_alike does
	 * (zone/walk.h). This pointer is NULL if the view has no fast way to do that. */
	uint64_t (*skip_alike)(void *arg, struct tn *number, unsigned n_shared);
	uint32_t serial; /* SOA serial of this state */
	/* The cluster version (model/version.h) before the changes that are being validated. A rule
	 * may write only data formats that exist in this version. */
	uint8_t version;
};

#endif
