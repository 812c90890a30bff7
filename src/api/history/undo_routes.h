/*
 * Finds the routing that a stolen key has written, and that its undo has left:
 * `route`, `lrn`, `naptr` and `inherit` of numbers, blocks and entries, and
 * `contact`, which is where notices go. A thief can make the rules refuse to undo
 * a request, by endless later changes or by one name in it that cannot be
 * reverted. This search reads each of the key's transactions once and judges each
 * name on its own, so neither trick stops it.
 * Only the thread of the undo uses this.
 */
#ifndef API_HISTORY_UNDO_ROUTES_H
#define API_HISTORY_UNDO_ROUTES_H

#include "api/history/history.h"

enum { LEFT_ROUTES_MAX = 200000 }; /* names */

struct left_routes {
	struct history_values values;
	struct arena arena; /* of one name */
	json_t *names;      /* by owner: {FIELD: {VALUE: true}}, as it would be without the key */
	json_t *found;      /* by owner: the same as the undo has left it */
	json_t *begun;   /* its keys are the owners that left_routes_finish has tried to restore */
	json_t *holders; /* by number: its holder after the transaction that is being read */
	bool is_incomplete; /* a changeset has expired, or there are too many names */
};

/* Begin, after the undo has reverted what it can. Call left_routes_fini afterwards. */
void left_routes_init(struct left_routes *out, struct http_call *call);

/* Read transaction `at` of a slot, which is the key's. Add the newest first. */
void left_routes_add(struct left_routes *routes, uint64_t slot, size_t at);

/*
 * Where the undo has stopped halfway through the key's changes of a name, it may have brought back
 * values of the key's that were gone. Set those back to what the name had before. A name that the
 * undo has not changed is only listed, because a person may have chosen to keep its values.
 * @param slot the last one before the undo began.
 */
void left_routes_finish(struct left_routes *routes, uint64_t slot);

/* List the names that still have a value of the key's.
 * @param out an array, which gets the differences as undo_advice.h describes them. */
void left_routes_list(json_t *out, struct left_routes *routes);

/* Free all that it holds. */
void left_routes_fini(struct left_routes *routes);

#endif
